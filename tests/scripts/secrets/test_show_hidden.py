"""--show-hidden on a node with a real sshd: the lines reach the terminal, and nothing else."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.terminal import Terminal

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

SHOWN, SECRET = "Welcome aboard", "hunter2"
FILES: dict[str, str | tuple[str, int]] = {
    "/etc/app.conf": f"{SHOWN}\npassword = {SECRET}\nhttps://anna:{SECRET}@example.org\n",
    "/etc/private.conf": (f"{SECRET} a\n", 0o640),
    "/srv/closed/app.conf": f"{SECRET} b\n",
    "/etc/app.pem": f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n-----END PRIVATE KEY-----\n",
}
TABLES = "".join(f'[[file]]\npath = "{path}"\ncontent = "new\\n"\n' for path in FILES)


def test_hidden_lines_reach_only_the_terminal(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 1, tables=TABLES), files=FILES) as nodes:
        box, workstation = nodes["pve1"], SSHWorkstation(nodes, tmp_path)
        box.run("chmod 750 /srv/closed").check()
        for command in (["plan"], ["apply", "--yes"]):
            piped = workstation.pvegen(*command, "--show-hidden", "--no-lint")
            assert (piped.returncode, piped.stdout) == (2, "") and "only to a terminal" in piped.stderr
        for command, status in (["plan"], 4), (["apply", "--yes"], 0):
            words = workstation.words(*command, "--show-hidden", "--no-lint")
            with Terminal(words, tmp_path, workstation.env, timeout=300) as terminal:
                assert terminal.finish() == status
            assert f"    - {SHOWN}" in terminal.lines and "    - (hidden)  # line 2" in terminal.lines
            assert SECRET not in "\n".join(terminal.lines)
        assert (tmp_path / "plans/mypve/pve1.plan").exists() and list((tmp_path / "receipts/mypve").glob("pve1*"))
        search = ["grep", "-r", "-l", "-e", SHOWN, "-e", SECRET]
        assert subprocess.run([*search, tmp_path], capture_output=True, text=True, check=False).stdout == ""
        assert box.exists("/var/log/pvegen/mypve.log") and box.exists("/root/pve1.plan")
        found = box.run(f"grep -r -l -e '{SHOWN}' -e {SECRET} /root /var/log /run/pvegen /tmp")
        assert found.stdout == ""
