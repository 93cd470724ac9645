"""Tests `pvegen run` with real sshds: fresh nodes reached by key form a cluster, and no temporary access remains."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.messages import has_command_message
from sandbox import Sandbox

from pvegen.remote import run_message
from scripts.nodes import PASSWORD, Nodes, describe_nodes, read_root_login_settings
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox


@pytest.mark.parametrize(("target", "count"), [("alt-p11", 3), pytest.param("alt-p8", 2, marks=pytest.mark.core)])
def test_one_command_forms_a_cluster_from_fresh_nodes(tmp_path: Path, target: str, count: int) -> None:
    with Nodes(describe_nodes(target, count), key=target == "alt-p8") as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        done = workstation.pvegen("run", "apply")
        # Nodes that are up but have not joined yet cause no warning.
        assert done.returncode == 0, done.stdout + done.stderr
        assert not has_command_message(done.stdout, "receipts", "todo"), done.stdout + done.stderr
        nodes.agree()
        for box in nodes.node.values():
            assert " pvegen " not in box.read("/root/.ssh/authorized_keys")
            assert box.run("ls /run/pvegen/desk").stdout == ""
        proved = workstation.pvegen("run", "verify", "--jobs", "3")
        assert proved.returncode == 0 and "Cluster complete" in proved.stdout, proved.stdout + proved.stderr


@pytest.mark.parametrize("target", ["alt-p11", pytest.param("pve-9", marks=pytest.mark.core)])
def test_the_suggested_commands_enable_and_then_disable_root_password_login(target: str) -> None:
    allow, end = re.findall(r"sed -i .*$", run_message("password_refused"), re.MULTILINE)
    with Sandbox(target, root_password=PASSWORD) as box:
        before = read_root_login_settings(box)
        assert before[0] == "prohibit-password"
        box.run(allow).check()
        assert read_root_login_settings(box) == ("yes", "yes")
        box.run(end).check()
        assert read_root_login_settings(box) == before


@pytest.mark.weekly
def test_run_reconnects_to_a_node_at_its_new_address(tmp_path: Path) -> None:
    """ssh knows the host key only under the old address, and the session ends when that address is removed."""
    text = describe_nodes("alt-p11", 1)
    with Nodes(text, nics={"eth0": ["10.0.0.99/24"]}) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        known = (tmp_path / "known").read_text()
        (tmp_path / "known").write_text(known.replace("10.0.0.251", "10.0.0.99"))
        done = workstation.pvegen("run", "apply", "--host", "pve1=10.0.0.99", "--", "--overwrite")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "connection lost" in done.stdout
        assert "10.0.0.251/24" in nodes["pve1"].run("ip -o addr show dev vmbr0").stdout
        (tmp_path / "known").write_text(known)
        assert "Cluster complete" in workstation.pvegen("run", "verify").stdout


TABLES_WITH_MANUAL_TASKS = """
[[user]]
name = "petr@pve"

[firewall]
management = ["10.0.0.0/24"]
"""


@pytest.mark.weekly
def test_run_confirms_the_firewall_and_lists_the_password_command_until_it_is_done(
    tmp_path: Path,
) -> None:
    with Nodes(describe_nodes("pve-9", 2, tables=TABLES_WITH_MANUAL_TASKS), key=False) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        assert run_message("firewall_confirmed") in workstation.pvegen("run", "apply", "--node", "pve1").stdout
        # pve2 is up, and has not joined yet.
        assert "down" not in workstation.pvegen("run", "verify", "--node", "pve1").stdout
        done = workstation.pvegen("run", "apply")
        assert done.returncode == 4, done.stdout + done.stderr
        next_steps = " ".join(done.stdout.split("What to do next:")[1].split())
        password = "pvegen run secret user/petr@pve"
        assert f"run {password}" in next_steps
        waits = workstation.pvegen("run", "verify")
        assert waits.returncode == 1 and "user/petr@pve" in waits.stdout.split("What to do next:")[1], waits.stdout
        assert f"\n  {password}\n" in workstation.pvegen("run", "secret", "--node", "pve1").stderr
        workstation.pvegen(*password.split()[1:], given="Sekret12\n").check_returncode()
        proved = workstation.pvegen("run", "verify")
        assert proved.returncode == 0 and "Cluster complete" in proved.stdout, proved.stdout + proved.stderr


@pytest.mark.weekly
def test_one_step_a_secret_and_the_status_need_only_everyday_commands(tmp_path: Path) -> None:
    text = describe_nodes("pve-9", 1) + '\n[[user]]\nname = "petr@pve"\n'
    with Nodes(text) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)

        def run(status: int, *words: str, given: str = "") -> str:
            done = workstation.pvegen(*words, given=given)
            output = done.stdout + done.stderr
            print(output)
            assert done.returncode == status and "pvegen run" not in output
            return output

        assert "host time " in run(1, "plan", "--only", "tiem")
        assert "The step time is as described on: pve1. " in run(0, "apply", "--yes", "--only", "time")
        assert not has_command_message(run(1, "status"), "receipts", "complete")
        assert "pvegen secret user/petr@pve" in run(4, "apply", "--yes")
        run(0, "secret", "user/petr@pve", given="long enough\n")
        run(0, "verify")
        assert "Cluster complete" in run(0, "status")
