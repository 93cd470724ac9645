"""`pin` and `remove_old` with the real proxmox-boot-tool, from the folder PVEGEN_BOOT_TOOL (docs/development/lab-vm.md)."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from scripts import support

from lab import packages
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.node import Node
from lab.updating import AT_BOOT, carry, offer_packages, run_all_update_steps, update
from lab.vm.boot_node import add_proxmox_packages
from lab.vm.qemu_node import QemuNode
from lab.vm.raid_node import RaidNode
from lab.vm.requirements import require_vm

OLD, NEW = "6.14.11-4-pve", "7.0.0-1-pve"
# A copy of Debian's kernel still reports Debian's version.
VM_UNAME = r"""#!/bin/sh
[ "$*" = -r ] || exec /usr/bin/uname "$@"
sed 's/^BOOT_IMAGE=.boot.vmlinuz-\([^ ]*\).*/\1/' /proc/cmdline
"""
# A lab node shares the machine's kernel. It reports the one that GRUB's menu had as the default when it booted.
LAB_UNAME = r"""#!/bin/sh
[ "$*" = -r ] || exec /usr/bin/uname.real "$@"
[ -e /run/kernel ] || sed -n 's/^set default=.*>gnulinux-\(.*\)-advanced.*/\1/p; s/.*vmlinuz-\([^ ]*\).*/\1/p' \
    /boot/grub/grub.cfg | head -n 1 >/run/kernel
cat /run/kernel
"""
FILL_MODULES = """set -e
mkdir -p /lib/modules && mount -t tmpfs -o size=3m small /lib/modules
mkdir /lib/modules/6.17.4-2-pve && head -c 2M /dev/zero >/lib/modules/6.17.4-2-pve/zfs.ko
"""
UPDATE_GRUB = Path(__file__).parents[2] / "mocks/boot/usr/sbin/update-grub"


@pytest.fixture
def tool() -> Path:
    folder = Path(os.environ.get("PVEGEN_BOOT_TOOL", "/nonexistent"))
    if not (folder / "usr/sbin/proxmox-boot-tool").exists():
        pytest.skip("This needs PVEGEN_BOOT_TOOL. See docs/development/lab-vm.md.")
    return folder


def install_tool(node: Node | QemuNode, folder: Path) -> None:
    for path in folder.rglob("*"):
        if path.is_file() and not path.is_symlink() and not path.is_relative_to(folder / "usr/share/doc"):
            node.put(f"/{path.relative_to(folder)}", path.read_text(), path.stat().st_mode & 0o777)


def run_kernel_step(node: RaidNode, tables: str, call: str, status: int = 0) -> str:
    node.put(support.PLACE, support.build(support.remove_nic(support.ONE.format(target="pve-9")) + tables)["pve1"])
    done = node.run(f"sh {support.PLACE} {call} --only kernel")
    assert done.status == status, done.stdout + done.stderr
    return done.stdout


def boot(node: RaidNode) -> str:
    """Cuts the power, boots the node, and returns the kernel that GRUB has selected."""
    node.boot()
    return node.run("/usr/sbin/uname -r").check().stdout.strip()


@pytest.mark.vm
def test_the_pinned_kernel_boots_until_the_key_is_deleted(tool: Path, tmp_path: Path) -> None:
    require_vm()
    with RaidNode(tmp_path) as node:
        install_tool(node, tool)
        node.put("/usr/sbin/uname", VM_UNAME, 0o755)
        node.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
        node.put("/var/lib/dpkg/status", add_proxmox_packages(node.run("cat /var/lib/dpkg/status").stdout, "pve-9"))
        for release in (OLD, NEW):
            node.run(f"for file in vmlinuz initrd.img; do cp /boot/$file-*-amd64 /boot/$file-{release}; done").check()
        node.run("update-grub && sync").check()

        assert f"# id: kernel.reboot|found={OLD}\n" in run_kernel_step(node, f'[kernel]\npin = "{OLD}"\n', "apply")
        assert boot(node) == OLD
        run_kernel_step(node, f'[kernel]\npin = "{OLD}"\n', "verify")
        assert f"# id: kernel.reboot|found={NEW}\n" in run_kernel_step(node, "", "apply")
        assert boot(node) == NEW
        assert node.run("find /etc/kernel /etc/default -name '*pin*'").stdout == ""


def build_series(folder: Path, release: str) -> list[Path]:
    """Builds a series package and both images of a release, as debian/control.in of pve-kernel has them."""
    image, series = f"proxmox-kernel-{release}", ".".join(release.split(".")[:2])
    version = release.removesuffix("-pve")
    files = {f"/boot/vmlinuz-{release}": "\n", f"/boot/initrd.img-{release}": "\n"}
    scripts = {
        "postinst": f"/etc/kernel/postinst.d/proxmox-auto-removal {release}; update-grub",
        "postrm": "/etc/kernel/postrm.d/proxmox-auto-removal; update-grub",
    }
    relations = [f"{field}: {image}" for field in ("Provides", "Conflicts", "Replaces")]
    return [
        packages.build(folder, f"proxmox-kernel-{series}", version, {}, depends=f"{image}-signed | {image}"),
        packages.build(folder, f"{image}-signed", version, files, scripts, fields=relations),
        packages.build(folder, image, version, files, scripts),
    ]


def list_kernel_packages(node: Node) -> set[str]:
    rows = node.run("dpkg-query -W -f '${db:Status-Abbrev}${Package}\\n' 'proxmox-kernel-[0-9]*'").stdout.splitlines()
    return {row.removeprefix("ii proxmox-kernel-") for row in rows if not row.startswith("un ")}


@pytest.mark.lab
@pytest.mark.real
def test_updates_install_and_follow_a_series_and_remove_old_kernels(tool: Path, lab: MakeLab, tmp_path: Path) -> None:
    text = description(PVE, 1)
    nodes = lab(text)
    node = nodes["pve1"]
    install_tool(node, tool)
    node.put("/usr/sbin/update-grub", UPDATE_GRUB.read_text(), 0o755)
    node.put("/etc/systemd/system/pve-guests.service.d/at-boot.conf", AT_BOOT)
    node.run("mkdir -p /boot/grub /etc/default/grub.d && mv /usr/bin/uname /usr/bin/uname.real").check()
    node.put("/usr/bin/uname", LAB_UNAME, 0o755)
    node.put("/run/kernel", "6.17.4-2-pve\n")
    offered: list[Path] = []
    for release in ("6.8.12-1-pve", "6.14.8-1-pve", "6.14.11-4-pve", "6.17.2-1-pve", "6.17.4-1-pve", "6.17.4-2-pve"):
        offered += build_series(tmp_path, release)
    offer_packages(node, *offered)
    old_images = " ".join(f"proxmox-kernel-{one}-pve-signed" for one in ("6.14.8-1", "6.17.2-1", "6.17.4-1"))
    node.run(f"apt-get update && apt-get -y install proxmox-kernel-6.8 proxmox-kernel-6.14 {old_images}").check()
    node.run("apt-get -y install proxmox-kernel-6.17").check()

    # As a regular expression, the name of this series would match all kernels of 6.14 and 6.17.
    nodes.rebuild(text + '[kernel]\npin = "6.1"\nremove_old = true\n')
    nodes.carry("pve1")
    carry(nodes)
    assert "no kernel of the series 6.1 is installed" in nodes.call("pve1", "apply").expect(0).stdout
    assert "Unable to locate package proxmox-kernel-6.1." in update(nodes, "pve1").stdout

    for release in ("6.1.10-1-pve", "6.1.15-1-pve"):
        offered += build_series(tmp_path, release)
        offer_packages(node, *offered)
        node.run(FILL_MODULES).check()
        refused = update(nodes, "pve1", "guests")
        assert refused.status == 78 and "has 1 MiB free, but the new kernel needs about 2 MiB" in refused.stderr, (
            refused
        )
        node.run("umount /lib/modules").check()
        run_all_update_steps(nodes, "pve1")
        assert node.run("uname -r; cat /etc/kernel/proxmox-boot-pin").stdout.split() == [release] * 2
        # Proxmox's rule protects neither the series 6.1 and 6.8, nor the image that the latter needs.
        images = (release, "6.8.12-1-pve", "6.14.11-4-pve", "6.17.4-1-pve", "6.17.4-2-pve")
        assert list_kernel_packages(node) == {"6.1", "6.8", "6.14", "6.17", *(f"{one}-signed" for one in images)}
    assert "Nothing is left to do." in update(nodes, "pve1").check().stdout

    node.run("proxmox-boot-tool kernel pin 6.17.4-1-pve --next-boot").check()
    nodes.rebuild(text)
    nodes.carry("pve1")
    nodes.call("pve1", "apply", "--only", "kernel").expect(0)
    assert node.run("cd /etc/kernel && grep -H . *-pin").stdout == "next-boot-pin:6.17.4-1-pve\n"
