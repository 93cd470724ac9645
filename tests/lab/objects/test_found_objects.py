"""An imported description is trimmed, and its cluster is renamed, on a real Proxmox VE node."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.terminal import Terminal

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]

SETTINGS = r"""set -e
pveum role add Provision --privs VM.Allocate
pveum group add automation
pveum user add terraform@pam --groups automation
pveum user token add terraform@pam provider --privsep 0 >/dev/null
pveum acl modify / --groups automation --roles Provision
pvesm add dir vault --path /srv/vault --content backup
pvesh create /cluster/backup --id nightly --storage vault --schedule 21:00 --all 1 --prune-backups keep-last=3
pvesh set /cluster/options --description 'Rack 4' --max_workers 3
pvesh create /cluster/firewall/aliases --name office --cidr 10.9.0.0/24
for guest in 100 101; do echo 'memory: 32' >/etc/pve/qemu-server/$guest.conf; done
"""
FOUND = {
    "acl//:@automation:Provision", "firewall/alias/office", "group/automation", "job/nightly", "role/Provision",
    "member/automation:terraform@pam", "storage/vault", "token/terraform@pam!provider", "user/terraform@pam",
}  # fmt: skip
TRIMMED_TABLES = r"(?ms)^\[+(role|group|user|token|acl|storage|backup|datacenter|firewall\.alias)\]+.*?(?=^\[|\Z)"
READ_OBJECTS = "cd /etc/pve && cat user.cfg storage.cfg jobs.cfg firewall/cluster.fw | grep -v ^group:ours:"
APPLY = ("apply", "--yes", "--allow-removals", "--no-lint")


def read_except_line(screen: str) -> str:
    """Checks the removals above a question, and returns the line that keeps the found objects."""
    print(screen)
    text = " ".join(screen.split())
    assert "job/nightly: the only backup job of 2 guests; found, not created by pvegen" in text
    assert text.count("found, not created by pvegen") == len(FOUND)
    irreversible = FOUND - {"firewall/alias/office"} | {"group/ours"}
    assert f"undone: {len(irreversible)}. " in text
    (line,) = re.findall(r"except = \[.*?\]", text)
    assert set(re.findall('"(.*?)"', line)) == FOUND
    return str(line)


def test_the_printed_except_line_keeps_all_found_objects(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 1))
    node, path = nodes["pve1"], tmp_path / "cluster.toml"
    node.run(SETTINGS, timeout=600).check()
    administrator = Administrator(nodes, tmp_path)
    path.unlink()
    shutil.rmtree(tmp_path / "dist")
    assert "takes over" in administrator.run(0, "import", "10.0.0.11").stdout
    imported = path.read_text("utf-8")
    assert "Rack 4" not in imported
    imported = imported.replace("\n[datacenter]\n", '\n[datacenter]\ndescription = "Rack 4"\n')
    path.write_text(imported + format_table("[[group]]", name="ours"), "utf-8")
    (names,) = re.findall(r"existing objects: (.*?)\. ", administrator.run(0, *APPLY).stdout)
    assert set(names.split(", ")) == FOUND
    node.run("pvesh set /cluster/options --description 'Their notes'", timeout=120).check()
    before = node.run(READ_OBJECTS).check().stdout

    trimmed = re.sub(TRIMMED_TABLES, "", imported)
    path.write_text(trimmed, "utf-8")
    with Terminal(administrator.words("apply", "--no-lint"), tmp_path, administrator.env, 900) as terminal:
        terminal.answer("Type yes: ", "no\n")
        assert terminal.finish() == 4
    line = read_except_line("\n".join(terminal.lines))
    administrator.build(trimmed)
    node.put("/root/trimmed.sh", next(tmp_path.glob("dist/*/pve1.sh")).read_text("utf-8"))
    ask = "stty rows 200 cols 80; sh /root/trimmed.sh apply --ask"
    assert read_except_line(node.run(ask, answers={"Type yes:": "no"}, timeout=600).stdout) == line

    renamed = re.sub(r'(?m)^name = ".*"', 'name = "renamed"', trimmed, count=1)
    path.write_text(renamed.replace("\n[exclusive]\n", f"\n[exclusive]\n{line}\n"), "utf-8")
    refusal = administrator.run(1, *APPLY, "--only", "exclusive").stdout
    node.run(refusal.split("to the new name: ")[1].splitlines()[0]).check()
    assert "description of [datacenter]" in administrator.run(0, *APPLY).stdout
    assert node.run(READ_OBJECTS).stdout == before and "group:ours:" not in node.read("/etc/pve/user.cfg")
    options = node.read("/etc/pve/datacenter.cfg")
    assert "Their notes" in options and "max_workers" not in options
