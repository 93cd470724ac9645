"""Kernel settings with a real kernel, GRUB, initramfs-tools, kmod and systemd, in a virtual machine (docs/development/lab-vm.md).

The tests run in order on one node. tests/scripts/kernel/test_kernel.py has more cases, on mocks.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from scripts import support
from scripts.support import Run
from scripts.tap import parse

from lab import real
from lab.vm.grub_node import GrubNode
from lab.vm.requirements import require_vm
from pvegen.probe.script import build_probe_script

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("kernel")]

SETTINGS = """
[kernel]
parameters = ["intel_iommu=on", "iommu=pt", "loglevel=2"]
modules = ["vfio_pci", "nf_conntrack"]
blacklist = ["evdev"]
options = { vfio_pci = "disable_idle_d3=1" }
[sysctl]
"vm.swappiness" = 10
"net.netfilter.nf_conntrack_generic_timeout" = 123
"""
RUNNING = (
    "cat /proc/sys/vm/swappiness /proc/sys/net/netfilter/nf_conntrack_generic_timeout"
    " /sys/module/vfio_pci/parameters/disable_idle_d3"
)
CMDLINE = "root=/dev/nvme0n1 iommu=soft rw\n"
# The machine has a BIOS. proxmox-boot-tool writes entries for systemd-boot if it finds /sys/firmware/efi.
USE_SYSTEMD_BOOT = f"""set -e
disk=$(echo /dev/disk/by-id/scsi-*_esp)
mkfs.vfat -I -i 1234abcd $disk && udevadm trigger --settle $disk
mount $disk /mnt && mkdir -p /mnt/loader/entries /mnt/EFI/proxmox && echo 'timeout 3' >/mnt/loader/loader.conf && umount /mnt
echo 1234-ABCD >/etc/kernel/proxmox-boot-uuids && printf '{CMDLINE}' >/etc/kernel/cmdline
mount -t tmpfs none /sys/firmware && mkdir /sys/firmware/efi
"""
SHOW_ENTRY = "mount /dev/disk/by-uuid/1234-ABCD /mnt && grep -h ^options /mnt/loader/entries/*; umount /mnt"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[GrubNode]:
    require_vm()
    with GrubNode(tmp_path_factory.mktemp("kernel"), ["esp"]) as booted:
        booted.start_network()
        yield booted


def describe(node: GrubNode, tables: str) -> None:
    text = support.ONE.format(target=real.get_target()).replace('nic = "eth0"\n', "")
    node.put(support.PLACE, support.build(text.replace('gateway = "10.0.0.1"\n', "") + tables)["pve1"])


def run_steps(node: GrubNode, action: str, steps: str = "--from kernel") -> Run:
    done = node.run(f"sh {support.PLACE} {action} {steps}")
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def test_the_driver_of_the_nic_cannot_be_blacklisted(node: GrubNode) -> None:
    describe(node, '[kernel]\nblacklist = ["virtio_net", "evdev"]\nmodules = ["vfio_virqfd"]\n')
    found = run_steps(node, "check").expect(78).failure_ids
    assert [one.split("|")[0] for one in found] == ["kernel.dispensable", "kernel.no_module"], found


def test_modules_and_sysctl_take_effect_at_once_and_a_reboot_is_reported(node: GrubNode) -> None:
    node.run("modprobe evdev").check()
    describe(node, SETTINGS)
    assert "# id: kernel.reboot|found=evdev intel_iommu iommu loglevel\n" in run_steps(node, "apply").expect(0).stdout
    assert node.run(RUNNING).check().stdout.split() == ["10", "123", "Y"]
    assert "zz-pvegen.conf" in node.run("lsinitramfs /boot/initrd.img-*").check().stdout


def test_everything_is_in_effect_after_a_reboot(node: GrubNode) -> None:
    node.reboot()
    node.start_network()
    cmdline = node.run("cat /proc/cmdline").check().stdout
    assert cmdline.endswith(" quiet intel_iommu=on iommu=pt loglevel=2\n") and "loglevel=3" not in cmdline
    assert node.run(RUNNING).check().stdout.split() == ["10", "123", "Y"]
    run_steps(node, "verify").expect(0)


def test_the_probe_finds_the_settings(node: GrubNode) -> None:
    probe = build_probe_script(["kernel", "sysctl"]).removesuffix("main\n") + "print_kernel; print_sysctl\n"
    assert set(node.run("sh -s", probe).check().stdout.splitlines()) >= {
        "kernel-parameter iommu=pt",
        "kernel-module vfio_pci",
        "kernel-blacklist evdev",
        "kernel-option vfio_pci disable_idle_d3=1",
        "sysctl vm.swappiness 10",
    }


def test_deleting_the_tables_undoes_them(node: GrubNode) -> None:
    describe(node, "")
    assert "# id: kernel.reboot|" in run_steps(node, "apply", "--from sysctl").expect(0).stdout
    assert node.run(RUNNING).check().stdout.split() == ["60", "600", "Y"]
    entries = node.run("cat /boot/grub/grub.cfg").check().stdout
    assert "iommu" not in entries and "loglevel=3" in entries
    assert "pvegen" not in node.run("lsinitramfs /boot/initrd.img-*; find /etc -name '*pvegen*'").check().stdout


def test_proxmox_boot_tool_gets_the_parameters_and_rollback_takes_them_out(node: GrubNode) -> None:
    if node.run("command -v proxmox-boot-tool mkfs.vfat").status:
        pytest.skip("The root lacks proxmox-boot-tool.")
    node.run(USE_SYSTEMD_BOOT).check()
    describe(node, '[kernel]\nparameters = ["iommu=pt"]\n')
    run_steps(node, "apply").expect(0)
    assert node.run(SHOW_ENTRY).stdout.split() == ["options", "root=/dev/nvme0n1", "rw", "iommu=pt"]
    run_steps(node, "rollback", "").expect(0)
    assert node.run(SHOW_ENTRY).stdout.split() == ["options", *CMDLINE.split()]
