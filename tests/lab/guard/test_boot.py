"""A node boots and accepts a login after harmful files, with real GRUB, systemd-boot, initramfs-tools, udev and sshd.

The tests run in order on one virtual machine (docs/development/lab-vm.md). Each script is started over SSH.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers import workstation
from helpers.site_step_support import HIDDEN_CHANGE, format_hidden_change
from scripts import support
from scripts.support import Run
from scripts.tap import parse

from lab.vm.boot_node import ESP_DISK, NIC, OVMF, PARAMETERS, ROOT, BootNode
from lab.vm.requirements import require_vm

pytestmark = [pytest.mark.vm, pytest.mark.xdist_group("boot")]

SSH = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=ERROR root@10.0.0.251"
NODE = support.remove_nic(support.ONE.format(target="pve-8"))
ESP_ENTRY = "the default boot entry on the EFI system partition"
LINK_FILES = "/etc/systemd/network"
HARMFUL_FILES = {
    "/etc/default/grub.d/zfs.cfg": ("GRUB_TIMEOUT=0", "root=ZFS=/ROOT/pve-1 does not name"),
    "/etc/modprobe.d/site.conf": ("install virtio_net /bin/false", "install virtio_net in /etc/modprobe.d/site.conf"),
    f"{LINK_FILES}/10-site.link": ("[Match]\nDriver=virtio_net\n[Link]\nName=lan0", "renames it to lan0"),
}
"""{path: (content, a part of the refusal)}"""
HARMFUL_CODE = """rm /etc/default/grub.d/zfs.cfg
printf '%s\\n' '[Match]' Driver=virtio_net '[Link]' Name=lan0 >/etc/systemd/network/10-step.link
{ update-initramfs -u && update-grub; } >/dev/null 2>&1
"""
# The second partition is for GRUB's core image.
CREATE_ESP = f"""set -e
printf '%s\\n' size=400M,type=uefi type=21686148-6449-6E6F-744E-656564454649 | sfdisk -q --label gpt {ESP_DISK}
udevadm settle
proxmox-boot-tool format {ESP_DISK}-part1 --force && udevadm trigger --settle {ESP_DISK}-part1
rm -f /etc/kernel/proxmox-boot-uuids
proxmox-boot-tool init {ESP_DISK}-part1
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BootNode]:
    require_vm()
    with BootNode(tmp_path_factory.mktemp("boot")) as booted:
        yield booted


@pytest.fixture(scope="module")
def node_with_tool(node: BootNode) -> BootNode:
    """The node, with the files of the package proxmox-kernel-helper."""
    folder = Path(os.environ.get("PVEGEN_BOOT_TOOL", "/nonexistent"))
    if not (folder / "usr/sbin/proxmox-boot-tool").exists() or not OVMF.exists():
        pytest.skip("This needs PVEGEN_BOOT_TOOL and the Debian package ovmf. See docs/development/lab-vm.md.")
    node.run("mv /usr/sbin/grub-install /usr/sbin/grub-install.real").check()
    for path in folder.rglob("*"):
        if path.is_file() and not path.is_symlink() and not path.is_relative_to(folder / "usr/share/doc"):
            node.put(f"/{path.relative_to(folder)}", path.read_text(), path.stat().st_mode & 0o777)
    node.put("/etc/kernel/cmdline", f"{ROOT} {PARAMETERS} \n")
    return node


def format_file(path: str, content: str) -> str:
    return f"[[file]]\npath = {json.dumps(path)}\ncontent = {json.dumps(content + chr(10))}\n"


def run_over_ssh(node: BootNode, call: str) -> Run:
    done = node.run(f"{SSH} sh {support.PLACE} {call}")
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def run_script(node: BootNode, tables: str, call: str) -> Run:
    node.put(support.PLACE, support.build(NODE + tables)["pve1"])
    return run_over_ssh(node, call)


def reboot_and_log_in(node: BootNode) -> list[str]:
    """Returns the new kernel command line. Fails unless the NIC is the bridge's port, and root can log in."""
    node.reboot()
    assert node.run("ls /sys/class/net/vmbr0/brif").stdout.split() == [NIC]
    return node.run(f"{SSH} cat /proc/cmdline").check().stdout.split()


def test_harmful_files_are_refused(node: BootNode) -> None:
    read_files = f"cat {' '.join(HARMFUL_FILES)}"
    before = node.run(read_files).stdout
    tables = "".join(format_file(path, content) for path, (content, _) in HARMFUL_FILES.items())
    refused = run_script(node, tables, "apply --only files").expect(78)
    assert "condition.foreseen" in refused.failure_ids, refused
    assert [cause for _, cause in HARMFUL_FILES.values() if cause not in refused.stdout] == [], refused
    assert node.run(read_files).stdout == before


def test_lines_links_and_removals_that_rename_the_nic_are_refused(node: BootNode) -> None:
    """udev applies the first link file that matches, so the pin hides the second file."""
    pin, hidden = f"{LINK_FILES}/10-pin.link", f"{LINK_FILES}/20-hidden.link"
    node.put(pin, f"[Match]\nDriver=virtio_net\n[Link]\nName={NIC}\n")
    node.put(hidden, "[Match]\nDriver=virtio_net\n[Link]\nName=lan0\n")
    harmful = {
        "lines.'Name=' = 'Name=lan1'": f"{pin} renames it to lan1",
        f'link = "{hidden}"': "renames it to lan0",
        "absent = true": f"{hidden} renames it to lan0",
    }
    try:
        for entry, cause in harmful.items():
            refused = run_script(node, f'[[file]]\npath = "{pin}"\n{entry}\n', "apply --only files").expect(78)
            assert "condition.foreseen" in refused.failure_ids and cause in refused.stdout, refused
            assert f"Name={NIC}\n" in node.run(f"cat {pin}").stdout
    finally:
        node.run(f"rm -f {pin} {hidden}").check()


def test_a_file_that_locks_out_root_is_refused(node: BootNode) -> None:
    path = "/etc/ssh/sshd_config.d/site.conf"
    refused = run_script(node, format_file(path, "DenyUsers root"), "apply --only files").expect(78)
    assert "denyusers root" in refused.stdout and node.run(f"test -e {path}").status == 1, refused


def test_boot_files_that_a_site_step_has_broken_are_built_again(node: BootNode, tmp_path: Path) -> None:
    (tmp_path / "harm.sh").write_text(format_hidden_change(HARMFUL_CODE))
    step = f'[[step]]\nname = "harm"\nscript = "harm.sh"\n{HIDDEN_CHANGE}'
    view = workstation.load_view_from_text(NODE + step, tmp_path)
    node.put(support.PLACE, workstation.render_scripts(view)[0].text)
    reverted = run_over_ssh(node, "apply --only site-harm").expect(1)
    assert reverted.failure_ids == ["condition.reverted"] and "renames it to lan0" in reverted.stdout, reverted
    assert "update-initramfs" in reverted.stdout, reverted
    assert ROOT in node.run("cat /boot/grub/grub.cfg").stdout


def test_the_node_then_reboots_through_grub_and_accepts_a_login(node: BootNode) -> None:
    cmdline = reboot_and_log_in(node)
    assert cmdline[0].startswith("BOOT_IMAGE=/boot/vmlinuz-") and cmdline[3:5] == ["root=ZFS=/ROOT/pve-1", ROOT]


def test_systemd_boot_starts_our_entry_under_ovmf(node_with_tool: BootNode) -> None:
    node = node_with_tool
    node.has_uefi, node.boot_disk = True, None
    node.reboot()
    node.run(CREATE_ESP).check()
    tables = '[kernel]\nparameters = ["iommu=soft"]\noptions = { virtio_net = "napi_weight=32" }\n'
    applied = run_script(node, tables, "apply --only kernel").expect(0)
    assert "# id: kernel.reboot|found=virtio_net iommu\n" in applied.stdout, applied
    node.boot_disk = "esp"
    cmdline = reboot_and_log_in(node)
    assert cmdline[0].startswith("initrd=\\EFI\\proxmox\\") and cmdline[-1] == "iommu=soft"
    verified = run_script(node, tables, "verify --only kernel").expect(0)
    assert f"{ESP_ENTRY} " in verified.stdout and "has napi_weight=32" in verified.stdout, verified


def test_the_entries_of_grub_on_an_esp_are_read_and_written(node_with_tool: BootNode) -> None:
    node = node_with_tool
    node.has_uefi, node.boot_disk = False, None
    node.reboot()
    node.run(CREATE_ESP).check()
    # This leaves GRUB's own root=UUID=, which is another name of the root file system.
    tables = format_file("/etc/default/grub.d/zzz-site.cfg", 'GRUB_CMDLINE_LINUX=""')
    applied = run_script(node, tables, "apply --only files").expect(0)
    assert re.search(r"command line after: +root=UUID=", applied.stdout) and "kernel.reboot" in applied.stdout, applied
    node.boot_disk = "esp"
    cmdline = reboot_and_log_in(node)
    assert cmdline[0].startswith("BOOT_IMAGE=/vmlinuz-") and ROOT not in cmdline
