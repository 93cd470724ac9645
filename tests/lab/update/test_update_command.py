"""The screens of `pvegen update` on three nodes, while other commands look at them."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.terminal import Terminal
from scripts.workstation import SSHWorkstation

from lab.conftest import MakeLab
from lab.guest_support import guest, running
from lab.update_ha_support import MEMORY, prepare
from lab.updating import auto_restart_nodes

pytestmark = [pytest.mark.lab, pytest.mark.target("pve-9")]
NEW_USER = '\n[[user]]\nname = "anna@pve"\n'


def test_a_rolling_reboot_fits_in_40_lines_and_survives_other_commands(lab: MakeLab, tmp_path: Path) -> None:
    nodes = prepare(lab, tmp_path)
    # The lab masks logind. Unlike on a server, each `systemctl reboot` would then print two warnings.
    for node in nodes.node.values():
        node.run("systemctl unmask systemd-logind && systemctl start systemd-logind").check()
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")

    def run(command: str, status: int, given: str = "") -> None:
        done = workstation.pvegen(*command.split(), "--no-lint", given=given)
        assert done.returncode == status, done.stdout + done.stderr

    run("apply --yes", 0)
    guest(nodes, "pve1", 100, memory=MEMORY)
    guest(nodes, "pve3", 101, "serial0: /dev/ttyS0\n", memory=MEMORY)
    before = running(nodes)
    words = workstation.words("update", "--no-lint")
    with auto_restart_nodes(nodes), Terminal(words, tmp_path, workstation.env, timeout=900) as terminal:
        # The update waits at its question, after it has verified pve3 and before it does so again.
        terminal.answer("Type yes", "")
        (tmp_path / "cluster.toml").write_text(nodes.text + NEW_USER)
        run("plan", 4)
        run("secret user/anna@pve", 0, "a long password\n")
        # The device does not exist, so the guest could not start with it.
        nodes["pve3"].run("sed -i /^serial0/d /etc/pve/qemu-server/101.conf").check()
        terminal.answer("", "yes\n")
        assert terminal.finish() == 0
    assert len(terminal.lines) <= 40 and "update.sh" not in "".join(terminal.lines)
    assert " ".join(map(str.strip, terminal.lines)).endswith("Rebooted: pve1, pve2, pve3.")
    assert "pve3: evacuated; VM 101 stopped on pve3" in terminal.lines
    assert running(nodes) == before and [node.boots for node in nodes.node.values()] == [2, 2, 2]
