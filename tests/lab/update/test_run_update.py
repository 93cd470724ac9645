"""`pvegen run update` over real ssh, against the real update.sh and systemd."""

from __future__ import annotations

import os
import pty
import signal
import subprocess
from pathlib import Path

import pytest
from sandbox.patience import LONGEST
from scripts.workstation import SSHWorkstation

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.node import Node
from lab.update_ha_support import MEMORY, prepare
from lab.update_scenario_support import start_updatable_cluster
from lab.updating import auto_restart_nodes, guest, running

pytestmark = pytest.mark.lab


def make_workstation(nodes: Lab, folder: Path) -> SSHWorkstation:
    return SSHWorkstation(nodes, folder, lambda number: f"10.0.0.{10 + number}")


def run_and_confirm(workstation: SSHWorkstation) -> subprocess.CompletedProcess[str]:
    """Run the update on a terminal, and answer one question with yes."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb"), open(terminal, "rb"):
        os.write(keyboard, b"yes\n\x04")
        return subprocess.run(
            workstation.words("run", "update"), cwd=workstation.folder, env=workstation.env, stdin=terminal,
            capture_output=True, text=True, check=False, timeout=600 * LONGEST,
        )  # fmt: skip


def list_log_followers(node: Node) -> list[str]:
    """Return the IDs of the processes with which `update.sh packages` shows the installation log."""
    return [line.split()[0] for line in node.run("ps -o pid=,args= -C tail").stdout.splitlines() if "--pid" in line]


@pytest.mark.mock_only
@pytest.mark.target("pve-8")
def test_interrupted_update_keeps_installing_and_the_next_run_finishes(lab: MakeLab, tmp_path: Path) -> None:
    """Ctrl+C and SIGKILL end the script, a lost connection is reestablished, and the next run finishes the update."""
    nodes = start_updatable_cluster(lab, 2)
    pve1 = nodes["pve1"]
    workstation = make_workstation(nodes, tmp_path)
    pve1.put("/root/hold", "")
    for number in (signal.SIGINT, signal.SIGKILL):
        with workstation.begin("run", "update") as process:
            nodes.until(
                lambda: pve1.exists("/run/held") and list_log_followers(pve1), "packages are being installed", 300
            )
            process.send_signal(number)
            process.communicate(timeout=90 * LONGEST)
        nodes.until(lambda: not list_log_followers(pve1), "the children of the script have ended", 20)
        nodes.until(lambda: "update.sh packages" not in pve1.run("ps -e -o args=").stdout, "the script has ended", 20)
        assert pve1.run("systemctl is-active pvegen-update").stdout == "active\n"
    with auto_restart_nodes(nodes), workstation.begin("run", "update") as process:
        nodes.until(lambda: list_log_followers(pve1), "the log is shown again", 120)
        first = list_log_followers(pve1)
        pve1.run("ps -o pid=,args= -C sshd | awk '/root@notty/ { print $1 }' | xargs kill").check()
        nodes.until(lambda: list_log_followers(pve1) not in ([], first), "pvegen has reconnected", 120)
        assert len(list_log_followers(pve1)) == 1
        pve1.remove("/root/hold")
        output, _ = process.communicate(timeout=600 * LONGEST)
    assert process.returncode == 0 and "The connection to pve1 was lost" in output, output
    assert output.endswith("Nothing is left to do.\n")


@pytest.mark.mock_only
@pytest.mark.target("pve-8")
def test_guests_stop_only_after_a_confirmation(lab: MakeLab, tmp_path: Path) -> None:
    nodes = start_updatable_cluster(lab)
    guest(nodes, "pve1", 100)
    guest(nodes, "pve2", 101, "usb0: host=1234:5678\n")
    before = running(nodes)
    workstation = make_workstation(nodes, tmp_path)
    with auto_restart_nodes(nodes):
        done = workstation.pvegen("run", "update")
        assert done.returncode == 4 and "pve2: `update.sh guests` did not finish" in done.stdout, (
            done.stdout + done.stderr
        )
        assert running(nodes) == before
        done = run_and_confirm(workstation)
    assert done.returncode == 0 and done.stdout.endswith("Nothing is left to do.\n"), done.stdout + done.stderr
    assert done.stdout.count("Type yes to go on:") == 1 and "not confirmed" not in done.stdout
    assert running(nodes) == before


@pytest.mark.target("pve-9")
def test_a_single_node_is_updated_and_rebooted(lab: MakeLab, tmp_path: Path) -> None:
    nodes = prepare(lab, tmp_path, 1)
    guest(nodes, "pve1", 100, memory=MEMORY)
    workstation = make_workstation(nodes, tmp_path)
    with auto_restart_nodes(nodes):
        done = run_and_confirm(workstation)
    assert done.returncode == 0 and done.stdout.endswith("Nothing is left to do.\n"), done.stdout + done.stderr
    assert done.stdout.count("Type yes to go on:") == 1
    assert nodes["pve1"].boots == 2 and running(nodes) == {"pve1": ["100"]}
