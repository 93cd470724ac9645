"""The installation's trial boot, with Debian 13's GRUB, generated menu and systemd on mdraid.

The tests run in order on one virtual machine (docs/development/lab-vm.md). Each `boot` follows a power cut, unless the
node has rebooted by itself. A copy of Debian's kernel takes the place of Proxmox's.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import timedelta

import pytest
from helpers.kernel_trial_support import render_boot_functions

from lab.vm.machine import MachineEnded
from lab.vm.raid_node import RaidNode
from lab.vm.requirements import require_vm

pytestmark = [pytest.mark.slow, pytest.mark.weekly, pytest.mark.xdist_group("kernel-trial")]

PROXMOX = "7.0.0-1-pve"
WINDOW = timedelta(minutes=15)
OWN_CONFIG = "menuentry 'Power off' {\n    halt\n}\n"
# The copy of the kernel still reports Debian's version.
UNAME = r"uname() { sed 's/^BOOT_IMAGE=.boot.vmlinuz-\([^ ]*\).*/\1/' /proc/cmdline; }"
COPY_KERNEL = f"for file in vmlinuz initrd.img; do cp /boot/$file-*-amd64 /boot/$file-{PROXMOX}; done"
UNIT_STATE = "systemctl show --value -p ActiveState $boot_return_unit"


def run(node: RaidNode, commands: str) -> str:
    """Returns the output of commands, which can call the script's functions and must succeed."""
    result = node.run(f"set -u\n{UNAME}\n{render_boot_functions()}\n{commands}")
    result.check()
    return result.stdout


def boot(node: RaidNode) -> str:
    """Boots the node, and returns the version of the kernel that GRUB has selected."""
    node.boot()
    return run(node, "uname -r").strip()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RaidNode]:
    require_vm()
    with RaidNode(tmp_path_factory.mktemp("raid")) as node:
        node.put("/boot/grub/custom.cfg", OWN_CONFIG)
        assert run(node, "list_boot_obstacles") == ""
        run(node, f"pin_running_kernel && {COPY_KERNEL} && update-grub")
        assert "mdraid1x" in run(node, "grub-probe -t abstraction /boot/grub")
        assert run(node, "get_default_kernel") == f"/boot/vmlinuz-{PROXMOX}\n"
        yield node


@pytest.mark.parametrize(
    ("file", "symptom"), [("initrd.img", "Kernel panic"), ("vmlinuz", "load the kernel first")], ids=["panic", "image"]
)
def test_a_kernel_that_cannot_boot_falls_back(node: RaidNode, file: str, symptom: str) -> None:
    run(node, f"{COPY_KERNEL} && echo damaged >/boot/{file}-{PROXMOX} && start_kernel_trial")
    # QEMU ends when the machine reboots. The BIOS scatters cursor movements over GRUB's text.
    with pytest.raises(MachineEnded, match="has ended") as ended:
        node.boot()
    assert symptom.replace(" ", "") in re.sub(r"\x1b\[[\d;]*\w|\s", "", str(ended.value))
    node.clock_offset += WINDOW
    assert boot(node).endswith("-amd64")


def test_an_unconfirmed_kernel_falls_back_even_from_emergency_mode(node: RaidNode) -> None:
    run(node, f"{COPY_KERNEL} && sync && boot_trial_minutes=2 && start_kernel_trial")
    run(node, "sed -i 's/panic=10/& systemd.unit=emergency.target/' $boot_custom && sync")
    with pytest.raises(MachineEnded, match=r"(?s)has ended.*reboot: Restarting system"):
        node.boot()
    assert boot(node).endswith("-amd64")


def test_a_confirmed_kernel_stays(node: RaidNode) -> None:
    run(node, f"{COPY_KERNEL} && start_kernel_trial")
    assert boot(node) == PROXMOX
    assert run(node, f"{UNIT_STATE} && confirm_kernel && {UNIT_STATE}") == "active\ninactive\n"
    node.clock_offset += WINDOW
    assert boot(node) == PROXMOX
    assert "pvegen" not in run(node, "cat /proc/cmdline && find /boot /etc")
    assert run(node, "cat /boot/grub/custom.cfg") == OWN_CONFIG
