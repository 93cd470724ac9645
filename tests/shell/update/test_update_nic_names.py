"""update.sh pins the names of NICs before a new kernel or systemd can change them."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode

LINKS, LOCAL_LINKS = "etc/systemd/network", "usr/local/lib/systemd/network"
# The names that Proxmox's pinning tool and its helper for virtual functions take for their own pins.
PROXMOX_PIN = re.compile(r"50-(pve|pmx)-.+\.link")
OLD_POLICY = "AlternativeNamesPolicy=database onboard slot path\n"
FIRST, SECOND = "02:00:00:00:00:01", "02:00:00:00:00:02"


def format_pin(name: str, match: str, rest: str = "") -> str:
    return f"[Match]\n{match}\nType=ether\n\n[Link]\nName={name}\n{rest}"


PINS = {
    "90-pvegen-eno1.link": format_pin("eno1", f"MACAddress={FIRST}"),
    "90-pvegen-eno2.link": format_pin("eno2", f"MACAddress={SECOND}"),
    "90-pvegen-ens2v0.link": format_pin("ens2v0", "Path=pci-0000:01:10.0"),
}


@pytest.fixture
def node(tmp_path: Path) -> ScriptedNode:
    """Returns a node with two bonded NICs, two virtual functions (one is up), a NIC with a kernel name, and a
    bridge.
    """
    made = ScriptedNode(tmp_path)
    for name, files in {
        "eno1": {"address": "02:00:00:00:00:aa", "bonding_slave/perm_hwaddr": FIRST, "device/vendor": ""},
        "eno2": {"address": "02:00:00:00:00:aa", "bonding_slave/perm_hwaddr": SECOND, "device/vendor": ""},
        "ens2v0": {"address": "02:00:00:00:00:03", "device/physfn/vendor": "", "flags": "0x1003"},
        "ens2v1": {"address": "02:00:00:00:00:04", "device/physfn/vendor": "", "flags": "0x1002"},
        "eth0": {"address": "02:00:00:00:00:05", "device/vendor": ""},
        "vmbr0": {"address": "02:00:00:00:00:aa"},
    }.items():
        for path, text in files.items():
            made.write(f"sys/class/net/{name}/{path}", f"{text}\n")
    made.mock("ip", ":")
    made.mock("sync", ":")
    made.mock("udevadm", "printf '%s\\n' ID_PATH=pci-0000:01:10.0 ID_PATH_TAG=pci-0000_01_10_0")
    return made


def read_links(node: ScriptedNode, folder: str = LINKS) -> dict[str, str]:
    return {path.name: path.read_text() for path in (node.root / folder).iterdir()}


@pytest.mark.not_quick
def test_nics_and_used_virtual_functions_are_pinned_under_names_that_proxmox_ignores(node: ScriptedNode) -> None:
    for _ in range(2):
        assert node.run("require_stable_nic_names; pin_nic_names").returncode == 0
        assert not any(map(PROXMOX_PIN.fullmatch, read_links(node)))
        assert read_links(node) == PINS


@pytest.mark.not_quick
def test_a_nic_is_pinned_by_its_permanent_mac_address(node: ScriptedNode) -> None:
    node.mock(
        "ip",
        r"case $* in *eno1) echo '2: eno1: <UP> \ link/ether 02:00:00:00:00:aa permaddr 02:00:00:00:00:09\ altname x' ;; esac",
    )
    node.run("require_stable_nic_names; pin_nic_names")
    assert "MACAddress=02:00:00:00:00:09\n" in read_links(node)["90-pvegen-eno1.link"]


@pytest.mark.not_quick
def test_the_alternative_names_from_udev_are_pinned_in_place_of_their_policy(node: ScriptedNode) -> None:
    """An administrator's hook may add a name such as "uplink", and would fail if that existed already."""
    node.write(f"{LINKS}/90-pvegen-eno1.link", PINS["90-pvegen-eno1.link"] + OLD_POLICY)
    node.mock("ip", r"case $* in 'link show dev eno1') printf '    altname %s\n' ens1f0 uplink enP2p1s0f0 ;; esac")
    assert node.call("pin_nic_names").returncode == 0
    alternative_names = "AlternativeName=enP2p1s0f0\nAlternativeName=ens1f0\n"
    assert read_links(node) == PINS | {"90-pvegen-eno1.link": PINS["90-pvegen-eno1.link"] + alternative_names}


@pytest.mark.not_quick
@pytest.mark.parametrize("function", ["pin_nic_names", "rename_old_link_files"])
def test_files_of_earlier_versions_are_renamed(node: ScriptedNode, function: str) -> None:
    """A file of Proxmox VE 8 or 9.0 has the same prefix, and must stay. So must the pin of a kernel name."""
    staying = {
        "50-pve-nic7.link": format_pin("nic7", "MACAddress=02:00:00:00:00:07"),
        "90-pvegen-eth0.link": format_pin("eth0", "MACAddress=02:00:00:00:00:05"),
    }
    old = {name: PINS[name] + OLD_POLICY for name in ("90-pvegen-eno1.link", "90-pvegen-eno2.link")}
    moving = {"50-pve-eno1.link": old["90-pvegen-eno1.link"], "90-pvegen-eno2.link": old["90-pvegen-eno2.link"]}
    for name, text in (staying | moving).items():
        node.write(f"{LOCAL_LINKS}/{name}", text)
    assert node.call(function).returncode == 0
    moved = PINS if function == "pin_nic_names" else PINS | old
    assert (read_links(node), read_links(node, LOCAL_LINKS)) == (moved, staying)


@pytest.mark.not_quick
def test_the_node_reboots_only_with_the_pins_in_its_initramfs(node: ScriptedNode) -> None:
    node.write(LOCK)
    node.write(f"{LOCAL_LINKS}/90-pvegen-eno1.link", PINS["90-pvegen-eno1.link"])
    node.write("boot/vmlinuz-6.14.8-2-pve")
    os.utime(node.write("boot/initrd.img-6.14.8-2-pve"), (1, 1))
    node.mock("systemd-run", 'shift 4; "$@"')
    # The first rebuild writes a current initramfs, and then fails to copy it to the boot partitions.
    failing = f"touch -r {node.root / LINKS} {node.root}/boot/initrd.img-*; false"
    for rebuild, status, rest in ((failing, 1, []), (":", 0, ["systemctl reboot"])):
        node.write("calls")
        node.mock("update-initramfs", rebuild)
        assert node.call("run_reboot").returncode == status
        assert node.list_calls("^update-initramfs.*|systemctl reboot") == ["update-initramfs -u -k 6.14.8-2-pve", *rest]


@pytest.mark.not_quick
def test_a_node_without_initramfs_tools_needs_no_rebuild(node: ScriptedNode) -> None:
    node.write("boot/vmlinuz-6.14.8-2-pve")
    os.utime(node.write("boot/initrd.img-6.14.8-2-pve"), (1, 1))
    node.mock("systemd-run", "false")
    assert node.run("pin_nic_names; add_link_files_to_initramfs").returncode == 0


@pytest.mark.not_quick
def test_earlier_pins_of_renamed_devices_do_not_outrank_the_new_ones(node: ScriptedNode) -> None:
    node.write(f"{LOCAL_LINKS}/90-pvegen-eth1.link", format_pin("eth1", f"MACAddress={FIRST}"))
    node.write(f"{LOCAL_LINKS}/90-pvegen-enp1v0.link", format_pin("enp1v0", "Path=pci-0000:01:10.0"))
    assert node.call("pin_nic_names").returncode == 0
    assert (read_links(node), read_links(node, LOCAL_LINKS)) == (PINS, {})


@pytest.mark.not_quick
def test_unchanged_pins_need_no_new_initramfs(node: ScriptedNode) -> None:
    node.call("pin_nic_names")
    node.write("boot/vmlinuz-6.14.8-2-pve")
    os.utime(node.root / LINKS, (1, 1))
    os.utime(node.write("boot/initrd.img-6.14.8-2-pve"), (2, 2))
    node.mock("systemd-run", "false")
    node.mock("update-initramfs", "false")
    assert node.run("pin_nic_names; add_link_files_to_initramfs").returncode == 0


@pytest.mark.not_quick
def test_a_pin_of_proxmox_replaces_that_of_the_script(node: ScriptedNode) -> None:
    node.run("require_stable_nic_names; pin_nic_names")
    proxmox = node.write(f"{LOCAL_LINKS}/50-pmx-nic0.link", format_pin("nic0", f"MACAddress={FIRST}"))
    refused = node.run("require_stable_nic_names; pin_nic_names")
    assert (
        refused.returncode == 78
        and f"eno1 may get another name at the next boot, because of {proxmox}" in refused.stderr
    )
    (node.root / "sys/class/net/eno1").rename(node.root / "sys/class/net/nic0")
    assert node.run("require_stable_nic_names; pin_nic_names").returncode == 0
    assert {*read_links(node)} == {*PINS} - {"90-pvegen-eno1.link"} and proxmox.exists()


@pytest.mark.not_quick
def test_a_nic_with_a_link_file_of_the_administrator_is_not_pinned_again(node: ScriptedNode) -> None:
    node.write(
        "etc/systemd/network/10-lan.link", f"[Match]\nPermanentMACAddress={FIRST}\n[Link]\nName=eno1\nWakeOnLan=magic\n"
    )
    assert node.run("require_stable_nic_names; pin_nic_names").returncode == 0
    assert {*read_links(node)} == {*PINS, "10-lan.link"} - {"90-pvegen-eno1.link"}
