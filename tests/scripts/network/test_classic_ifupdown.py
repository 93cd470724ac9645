"""Network changes with classic ifupdown, the default of PVE 6: the special cases and the refusals."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sandbox import diff_trees

from scripts import support
from scripts.network_change_support import (
    UNREACHABLE_GATEWAY,
    assert_no_leftovers,
    read_network_state,
    run_network_change,
    snapshot_etc,
)
from scripts.network_support import describe_single_node, read_addresses, read_default_routes
from scripts.nodes import Nodes

pytestmark = pytest.mark.sandbox

HOTPLUG = """\
auto lo
iface lo inet loopback

allow-hotplug eth0
iface eth0 inet static
\taddress 10.0.0.251
\tnetmask 255.255.255.0
\tgateway 10.0.0.1

auto eth1
iface eth1 inet static
\taddress 10.9.0.1/24
"""
"""The Debian installer's configuration: eth0 comes up by hotplug, not at boot. eth1 is not in the description."""


@contextmanager
def start_node(text: str) -> Iterator[Nodes]:
    with Nodes(text, ["pve1"], key=False, system="pve-6", nics={"eth0": ["10.0.0.251/24"], "eth1": []}) as nodes:
        yield nodes


def configure_hotplug(nodes: Nodes) -> None:
    """Sets up the network of a plain Debian installation, with the cable of eth0 plugged in."""
    box = nodes["pve1"]
    box.run("ifdown -a --exclude=lo").check()
    box.put("/etc/network/interfaces", HOTPLUG)
    box.run("ifup -a && ifup eth0").check()
    assert read_addresses(box) == {"eth0": ["10.0.0.251/24"], "eth1": ["10.9.0.1/24"]}


def assert_refused(nodes: Nodes, why: str) -> None:
    box = nodes["pve1"]
    before, disk = read_network_state(box), snapshot_etc(box)
    assert why in str(run_network_change(nodes).expect(78).failures)
    assert read_network_state(box) == before
    assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []


def test_the_address_of_a_hotplug_interface_moves_to_the_bridge() -> None:
    with start_node(describe_single_node("pve-6")) as nodes:
        configure_hotplug(nodes)
        box = nodes["pve1"]
        run_network_change(nodes).expect(0)
        wanted = {"eth0": [], "eth1": ["10.9.0.1/24"], "vmbr0": ["10.0.0.251/24"]}
        assert read_addresses(box) == wanted and read_default_routes(box) == [("10.0.0.1", "vmbr0")]
        assert_no_leftovers(box)
        box.reboot()
        assert read_addresses(box) == wanted
        assert run_network_change(nodes).expect(0).changes == 0


def test_a_failed_network_change_restores_a_hotplug_interface() -> None:
    """Both its address and its ifupdown state are restored."""
    with start_node(support.replace_each(describe_single_node("pve-6"), UNREACHABLE_GATEWAY)) as nodes:
        configure_hotplug(nodes)
        box = nodes["pve1"]
        before, disk, state = (
            read_network_state(box),
            snapshot_etc(box),
            sorted(box.run("ifquery --state").stdout.split()),
        )
        run_network_change(nodes, "--confirm-within", "3").expect(1)
        assert read_network_state(box) == before
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []
        assert sorted(box.run("ifquery --state").stdout.split()) == state
        assert_no_leftovers(box)


def test_a_bridge_is_refused_without_bridge_utils() -> None:
    with start_node(describe_single_node("pve-6", 'address = "10.0.0.77/24"')) as nodes:
        nodes["pve1"].remove("/etc/network/if-pre-up.d/bridge")
        assert_refused(nodes, "classic ifupdown cannot bring up bridges")


BOND = """
nic = "bond0"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
"""


def test_a_bond_is_refused_without_ifenslave() -> None:
    with start_node(describe_single_node("pve-6", BOND)) as nodes:
        nodes["pve1"].remove("/etc/network/if-pre-up.d/ifenslave")
        assert_refused(nodes, "classic ifupdown cannot bring up bonds")


VLAN = """
[[node.vlan]]
parent = "eth1"
id = 60
name = "{name}"
"""


def test_a_vlan_named_vlan_id_is_refused_without_the_vlan_package() -> None:
    with start_node(describe_single_node("pve-6", VLAN.format(name="vlan60"))) as nodes:
        nodes["pve1"].remove("/etc/network/if-pre-up.d/vlan")
        assert_refused(nodes, "classic ifupdown cannot bring up VLANs named vlanID")


@pytest.mark.parametrize("name", ["storage", "vlan060"])
def test_a_vlan_with_a_custom_name_is_refused(name: str) -> None:
    with start_node(describe_single_node("pve-6", VLAN.format(name=name))) as nodes:
        assert_refused(nodes, "classic ifupdown cannot bring up VLANs with custom names")


def test_a_vlan_aware_bridge_is_refused() -> None:
    with start_node(describe_single_node("pve-6", network="vlan_aware = true")) as nodes:
        assert_refused(nodes, "classic ifupdown cannot bring up a VLAN-aware bridge")


def test_a_network_change_is_refused_if_the_ifupdown_state_is_unreadable() -> None:
    """Otherwise an active interface would stay up, and its address would be on two interfaces."""
    with start_node(describe_single_node("pve-6", 'address = "10.0.0.77/24"')) as nodes:
        box = nodes["pve1"]
        box.run("rm /usr/sbin/ifquery").check()
        assert_refused(nodes, "ifquery --state lists no interfaces")
