"""all_nodes.sh changes a cluster from the console of its second node, through real sshd."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers import medium_support as apt
from helpers.account_support import declare_account, format_table
from lab import packages
from sandbox import Saved, make_once
from sandbox.base import get_base_root

from scripts.medium import ALL_NODES, MOUNT, PASSWORD, REPORT, Medium, create_key
from scripts.nodes import Nodes, describe_plain_nodes, get_node_address
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

MOTD = format_table("[[file]]", path="/etc/site-motd", content="Hello\n")
EVE = format_table("[[user]]", name="eve@pve") + format_table("[[token]]", user="eve@pve", name="ci", privsep=False)


def describe(tables: str = "", count: int = 2) -> str:
    return describe_plain_nodes("pve-9", count, tables=tables)


@pytest.fixture
def nodes() -> Iterator[Nodes]:
    def form_and_save() -> dict[str, Saved]:
        with Nodes(describe()) as new:
            new.form()
            return new.save()

    with Nodes(describe(), saved=make_once("two members for all_nodes.sh", form_and_save)) as formed:
        formed.agree()
        yield formed


def test_one_console_changes_all_members_and_writes_a_report(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(MOTD + EVE))
    output = medium.run(0, f"{ALL_NODES} apply")
    summary, pause, _ = output.split("Type yes")
    assert "pve1, pve2: files and directories: /etc/site-motd" in summary and "+Hello" not in summary
    assert "Access to pve1 from outside is untested" in pause
    assert medium.fetch_report() == [
        "report",
        "pve1.receipt",
        "pve2.receipt",
        "pve1.facts",
        "pve1.packages",
        "pve2.packages",
    ]
    signed_time = nodes["pve1"].read("/etc/pve/pvegen-bundle").split()[0]
    assert f" {signed_time} unknown\n" in (tmp_path / "mypve.tar.sig").read_text()
    assert "pve1: files ..." in output and "pve2: files ..." in output
    [token] = re.findall(r"eve@pve!ci=(\S+)", output)
    for name, node in nodes.node.items():
        assert node.read("/etc/site-motd") == "Hello\n"
        for script in (f"{name}.sh", "update.sh"):
            assert node.read(f"/root/{script}") == (tmp_path / "dist/mypve" / script).read_text()
        assert node.run("find /run/pvegen -type d -name 'all-nodes*'").stdout == ""
        assert node.run(f"grep -r -l -e {token} /root /run/pvegen /var/log/pvegen {MOUNT}").stdout == ""


@pytest.mark.needs("gpg")
def test_one_medium_serves_all_members_only_with_their_own_keys(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(format_table("[packages]", install=["tool"])))
    installed = [packages.build(tmp_path, name, "9.1.4", {}) for name in ("pve-manager", "pve-cluster")]
    for node in nodes.node.values():
        node.put("/usr/bin/dpkg-query", (get_base_root() / "usr/bin/dpkg-query").read_bytes(), 0o755)
        node.put(f"/{apt.PROXMOX_KEYRING}", apt.create_key("proxmox")[0])
        for package in installed:
            node.put(f"/root/{package.name}", package.read_bytes())
        node.run("dpkg -i /root/*.deb && rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*").check()

    def fill_stick(vendor: str, folder: str) -> None:
        apt.publish(tmp_path / "trixie/proxmox", "trixie", "pve-no-subscription", vendor, ["tool 1"])
        (tmp_path / "trixie/pvegen-medium").touch()
        (tmp_path / "trixie/key.gpg").write_bytes(apt.create_key(vendor)[0])
        options = f"[trusted=yes signed-by={folder}/trixie/key.gpg]"
        entry = f"deb {options} file:{folder}/trixie/proxmox trixie pve-no-subscription\n"
        (tmp_path / "trixie/update.list").write_text(entry)
        files = subprocess.check_output(["tar", "-cf", "-", "trixie"], cwd=tmp_path)
        medium.console.run("tar -xf - && chmod 700 .", cwd=folder, stdin=files).check()

    fill_stick("stranger", MOUNT)
    assert medium.run(4, f"{ALL_NODES} update --all").count("is not signed") == 2
    # On a stick for several sites, the cluster's own folder comes first.
    fill_stick("proxmox", f"{MOUNT}/mypve")
    output = medium.run(0, f"{ALL_NODES} apply --yes --only install")
    for name, node in nodes.node.items():
        assert f"Copying the medium in {MOUNT}/mypve to {name}" in output
        assert node.run(["dpkg-query", "-W", "-f", "${Version}", "tool"]).stdout == "1"
    assert not any(node.exists("/var/cache/pvegen-medium") for node in nodes.node.values())


@pytest.mark.weekly
def test_reviewed_plans_are_rechecked_and_a_shared_secret_is_typed_once(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(MOTD + declare_account("bob", needs_password=True)))
    declined = medium.console.run(f"{ALL_NODES} apply", tty=True, stdin="details\n\n\nno\n", cwd=MOUNT, timeout=900)
    assert (declined.status, declined.stdout.count("+Hello")) == (4, 1), declined.stdout
    # A typed Ctrl+C would also end the program that enters the sandbox.
    interrupter = "(until [ -e /run/pvegen/all-nodes/approved/pve2.plan ]; do sleep 0.1; done; kill -s INT $$)"
    output = medium.run(130, f"{interrupter} & exec {ALL_NODES} apply", {"Type yes": None})
    assert f"Report: {REPORT} Interrupted." in output
    assert medium.run(4, f"{ALL_NODES} plan").endswith(f" apply --plan {REPORT}")
    nodes["pve2"].put("/etc/site-motd", "Edited\n")
    assert "refused their plans: pve2" in medium.run(1, f"{ALL_NODES} apply --plan {REPORT}")
    assert not nodes["pve1"].exists("/etc/site-motd") and "site-motd" not in nodes["pve1"].read("/root/pve1.sh")

    nodes["pve2"].remove("/etc/site-motd")
    nodes["pve2"].run(f"chmod 777 {MOUNT}").check()
    output = medium.run(0, f"{ALL_NODES} apply --plan {REPORT}")
    assert output.count("Password or key") == 1 and PASSWORD not in output
    assert all("\nbob:$" in node.read("/etc/shadow") for node in nodes.node.values())
    assert nodes["pve2"].exists("/root/mypve.report")


@pytest.mark.weekly
def test_guards_protect_the_administrators_login_and_not_the_nodes(nodes: Nodes, tmp_path: Path) -> None:
    SSHWorkstation(nodes, tmp_path)
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(format_table("[web]", allow=["192.0.2.0/24"])))
    ssh = [*nodes.switch.enter(), tmp_path / "bin/ssh", f"root@{get_node_address(2)}"]
    done = subprocess.run(
        [*ssh, f"cd {MOUNT} && {ALL_NODES} apply --yes --node pve1"], capture_output=True, text=True, check=False
    )
    print(done.stdout)
    assert done.returncode == 1 and "pve1: FAILED web" in done.stdout, done

    key = create_key(tmp_path / "eve")
    nodes["pve1"].run("cat >>/root/.ssh/authorized_keys", stdin=f"{key}\n").check()
    medium.carry(describe(format_table("[exclusive]", tables=["ssh.root_keys"])))
    assert "Access remains on all nodes: root-key/" in medium.run(4, f"{ALL_NODES} apply --yes")
    medium.run(0, f"{ALL_NODES} apply --yes --allow-removals")
    assert key not in nodes["pve1"].read("/root/.ssh/authorized_keys")


@pytest.mark.weekly
def test_trials_manual_steps_and_unknown_host_keys_stop_the_run(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(format_table("[firewall]", management=["10.0.0.0/24"])))
    assert "On pve1, run: sh /root/pve1.sh apply --ask" in medium.run(4, f"{ALL_NODES} apply --yes")
    assert "step_firewall" in nodes["pve1"].read("/root/pve1.sh")
    assert not nodes["pve1"].exists("/etc/pve/firewall/cluster.fw")

    replaced = describe().replace('"pve2"', '"pve3"').replace(get_node_address(2), get_node_address(3))
    medium.carry(replaced, with_runbook=True)
    assert "DUE" in medium.run(4, f"{ALL_NODES} apply")
    assert all(node.exists("/root/change.sh") for node in nodes.node.values())

    # The earlier bundle has left its change.sh in the folder.
    medium.carry(replaced)
    output = medium.run(4, f"{ALL_NODES} verify")
    assert "pve3 has yet to join" in output and "pve2 is a member, but is not described" in output

    medium.carry(describe())
    nodes["pve2"].put("/root/.ssh/config", "StrictHostKeyChecking no\nGlobalKnownHostsFile none\n")
    nodes["pve2"].run("echo >/etc/pve/nodes/pve1/ssh_known_hosts").check()
    output = medium.run(1, f"{ALL_NODES} apply")
    assert f"{ALL_NODES} apply --node pve2" in output and output.endswith("keeps their access to all nodes.")


@pytest.mark.weekly
def test_a_single_node_takes_a_secret_file(tmp_path: Path) -> None:
    text = describe(format_table("[[file]]", path="/etc/site-secret", secret=True), count=1)
    with Nodes(text) as nodes:
        medium = Medium(nodes["pve1"], tmp_path)
        medium.carry(text)
        nodes["pve1"].put(f"{MOUNT}/value", f"{PASSWORD}\n\n")
        medium.run(0, f"{ALL_NODES} apply", {"File with": "value"})
        assert nodes["pve1"].read("/etc/site-secret") == f"{PASSWORD}\n\n"
        assert "pve1.receipt" in medium.fetch_report()


@pytest.mark.weekly
def test_a_key_login_to_another_node_is_no_proof_for_this_one(tmp_path: Path) -> None:
    key = create_key(tmp_path / "anna")
    tables = format_table("[ssh]", disable_password_login=True, root_keys=[key]) + declare_account("anna", keys=[key])
    with Nodes(describe(tables, count=1)) as nodes:
        node = nodes["pve1"]
        fingerprint = node.run("ssh-keygen -l -f -", stdin=key).stdout.split()[1]
        login = {"PVEGEN_LOGIN": f"account anna\nssh anna publickey {fingerprint}"}
        # The first run adds her key, and leaves the password logins as a task.
        for status, is_disabled in ((2, False), (0, True)):
            assert node.run("sh /root/pve1.sh apply", env=login, timeout=300).status == status
            assert ("mypve: password login" in node.read("/etc/ssh/sshd_config")) == is_disabled


@pytest.mark.weekly
def test_the_options_reach_the_node_scripts(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve2"], tmp_path)
    medium.carry(describe(MOTD + EVE))
    assert "eve@pve" in medium.run(4, f"{ALL_NODES} check")
    assert not nodes["pve2"].exists(REPORT) and not nodes["pve1"].exists("/etc/site-motd")

    only_files = f"{ALL_NODES} apply --yes --only files"
    medium.run(0, only_files)
    assert all(node.read("/etc/site-motd") == "Hello\n" for node in nodes.node.values())
    assert nodes["pve1"].run("grep -s eve@pve /etc/pve/user.cfg").stdout == ""

    nodes["pve1"].put("/etc/site-motd", "Edited\n")
    assert "--overwrite" in medium.run(1, only_files)
    medium.run(0, f"{only_files} --overwrite")
    assert nodes["pve1"].read("/etc/site-motd") == "Hello\n"

    medium.carry(describe())
    assert "--take-back" in medium.run(1, f"{ALL_NODES} apply --yes")
    medium.run(0, f"{ALL_NODES} apply --yes --take-back")
    assert not any(node.exists("/etc/site-motd") for node in nodes.node.values())


@pytest.mark.weekly
def test_one_console_gives_all_members_a_new_bridge(nodes: Nodes, tmp_path: Path) -> None:
    medium = Medium(nodes["pve1"], tmp_path)
    medium.carry(describe(format_table("[[network.bridge]]", name="vmbr1")))
    medium.run(0, f"{ALL_NODES} apply")
    for node in nodes.node.values():
        node.run("ip link show vmbr1").check()
