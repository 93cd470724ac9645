"""Tests that a sandbox with the ISO's layout starts in the state that the installer leaves."""

import pytest

from . import iso
from .fixtures import MakeSandbox

pytestmark = pytest.mark.sandbox


@pytest.mark.parametrize(
    ("system", "storage"),
    [
        ("pve-9:iso-lvm", "local-lvm"),
        pytest.param("pve-8:iso-zfs-uefi", "local-zfs", marks=pytest.mark.weekly),
        pytest.param("pve-9:iso-zfs-bios", "local-zfs", marks=pytest.mark.weekly),
    ],
)
def test_node_starts_as_the_installer_leaves_it(make_sandbox: MakeSandbox, system: str, storage: str) -> None:
    node = make_sandbox(system)
    assert node.run("pvesm status | awk 'NR > 1 { print $1 }'").stdout.split() == ["local", storage]
    assert node.run("readlink /root/.ssh/authorized_keys").stdout == "/etc/pve/priv/authorized_keys\n"
    assert "permitrootlogin yes\n" in node.run("sshd -T").check().stdout
    assert "https://10.0.0.251:8006/" in node.read("/etc/issue")
    assert "Permission denied" in node.run("cp /bin/true /run && /run/true").stderr
    assert "No space left" in node.run("fallocate -l 150M /run/initramfs").stderr
    assert ("root=ZFS=rpool/" in node.read("/proc/cmdline")) == ("zfs" in system)
    assert "/pve-enterprise/binary-" in node.run("apt-get --print-uris update").check().stdout
    for nic in ("nic0", "nic1") if system.startswith("pve-9") else ():
        mac = node.run(f"cat /sys/class/net/{nic}/address").check().stdout
        assert f"MACAddress={mac}" in node.read(f"/usr/local/lib/systemd/network/50-pmx-{nic}.link")
    assert node.run("command -v sudo visudo").stdout == ""
    iso.install_sudo(node)
    assert node.run("visudo -cq && sudo -u daemon id -un").check().stdout == "daemon\n"
