"""The requirements for a NIC that is a port of an undescribed bridge. tests/lab/inside has the real VLANs."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

MOCKS = """
phase=need call=check step=bridge
point() { :; }
need_failed() { echo "$2 $4"; }
note_warning() { echo "warning ${1##* }"; }
ip() { [ "$5" != "$address_on" ] || echo "3: $5 inet 10.0.0.11/24 scope global"; }
bridge() { printf 'port  vlan-id\\nnic0  1 PVID Egress Untagged\\n      40\\n'; }
"""


def run_on_port(root: Path, command: str, *, address_on: str = "vmbr0", is_vlan_aware: bool = False) -> str:
    """Runs the command where nic0 is the port of vmbr0, which has the VLAN 5, and nic1 is free."""
    files = {"nic0/mtu": "1500\n", "nic1/mtu": "1500\n", "nic0/brport/state": "3\n", "vmbr0/upper_vmbr0.5": ""}
    files |= {"vmbr0/bridge/vlan_filtering": f"{is_vlan_aware:d}\n", "config": "vmbr0.5        | 5  | vmbr0\n"}
    write_files(root, files)
    for link in ("nic0/master", "nic0/brport/bridge"):
        (root / link).symlink_to(root / "vmbr0")
    chapter = read_chapters("vlan-parents").replace("/sys/class/net", str(root)).replace("/proc/net/vlan", str(root))
    commands = f"{chapter}{MOCKS}address_on={address_on}\n{command}"
    return run_runtime(commands, "ifupdown2", paths={"/sys/class/net": root})


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("need_vlan_parent nic0 '' ''", ""),
        ("need_vlan_parent nic0 '' 1500", ""),
        ("need_vlan_parent nic0 '' 9000", "vlan.port_mtu"),
        ("need_vlan_parent nic1 '' 9000", ""),
        ("need_vlan_parent nic2 '' ''", "need.nic"),
        ("need_vlan_beside_bridge nic0 40 10.0.40.1", "warning PVE927\n"),
        ("need_vlan_beside_bridge nic0 40", ""),
        ("need_vlan_beside_bridge nic0 5", "vlan.on_bridge"),
        ("need_vlan_beside_bridge nic1 5 10.0.5.1", ""),
    ],
)
def test_a_vlan_on_a_port_is_refused_only_if_it_harms_the_bridge(tmp_path: Path, command: str, expected: str) -> None:
    assert run_on_port(tmp_path, command).partition("|")[0] == expected


@pytest.mark.parametrize(("vlan", "expected"), [(40, "warning PVE926\n"), (4, "")])
def test_a_vlan_aware_bridge_gets_a_warning_if_it_has_the_vlan(tmp_path: Path, vlan: int, expected: str) -> None:
    assert run_on_port(tmp_path, f"need_vlan_beside_bridge nic0 {vlan} 10.0.40.1", is_vlan_aware=True) == expected


@pytest.mark.parametrize("address_on", ["vmbr0", "vmbr0.5", "nic1"])
def test_the_advice_never_takes_the_uplink_out_of_its_bridge(tmp_path: Path, address_on: str) -> None:
    refusal = run_on_port(tmp_path, "need_interface nic0 vmbr1", address_on=address_on)
    assert refusal.startswith("need.nic_free|") and ("Remove it" in refusal) == (address_on == "nic1")
