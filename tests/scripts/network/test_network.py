"""Tests that the network files and the running kernel match the description, also after a reboot."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.network_support import (
    describe_single_node,
    read_addresses,
    read_default_routes,
    read_links,
    run_only_bridge,
)
from scripts.nodes import Nodes

pytestmark = pytest.mark.sandbox

NICS = {"eth0": ["10.0.0.251/24"], "eth1": [], "eth2": []}
# Several bridges, one of them without a port; IPv6 beside IPv4; a larger MTU; a plain NIC for a second link.
COMPLEX_NETWORK = """
address6 = "fd00::251/64"
[[node.bridge]]
name = "vmbr1"
port = "eth1"
address = "10.1.0.251/24"
mtu = 9000
[[node.bridge]]
name = "vmbr2"
[[node.interface]]
name = "eth2"
address = "10.2.0.251/24"
"""


@contextmanager
def open_node(target: str, text: str, nics: dict[str, Sequence[str]] | None = None) -> Iterator[Nodes]:
    """Yields pve1 with its script and additional NICs, for tests of the network step only."""
    with Nodes(text, ["pve1"], nics=nics or NICS, key=False) as nodes:
        yield nodes


def assert_complex_network(box: Sandbox) -> None:
    assert read_addresses(box) == {
        "eth0": [],
        "eth1": [],
        "eth2": ["10.2.0.251/24"],
        "vmbr0": ["10.0.0.251/24", "fd00::251/64"],
        "vmbr1": ["10.1.0.251/24"],
        "vmbr2": [],
    }
    found = read_links(box)
    assert found["eth0"] == ("vmbr0", 1500) and found["eth1"] == ("vmbr1", 9000) and found["eth2"] == (None, 1500)
    assert found["vmbr1"][1] == 9000
    assert read_default_routes(box) == [("10.0.0.1", "vmbr0")]


def test_bridges_mtu_ipv6_and_a_plain_nic_are_as_described_also_after_a_reboot() -> None:
    with open_node("alt-p11", describe_single_node("alt-p11", COMPLEX_NETWORK)) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        assert_complex_network(box)
        assert run_only_bridge(nodes).expect(0).changes == 0
        box.reboot()
        assert_complex_network(box)
        run_only_bridge(nodes, "verify").expect(0)
        assert run_only_bridge(nodes).expect(0).changes == 0


def test_an_address_that_changes_in_the_description_changes_on_the_node() -> None:
    with open_node("alt-p8", describe_single_node("alt-p8")) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        nodes.rebuild(describe_single_node("alt-p8", 'address = "10.0.0.77/24"'))
        assert run_only_bridge(nodes, "check").status == 2
        assert read_addresses(box)["vmbr0"] == ["10.0.0.251/24"]
        done = run_only_bridge(nodes).expect(0)
        assert done.changes > 0 and "only meaningful" not in done.stdout
        assert read_addresses(box)["vmbr0"] == ["10.0.0.77/24"]
        assert read_default_routes(box) == [("10.0.0.1", "vmbr0")]
        box.reboot()
        assert read_addresses(box)["vmbr0"] == ["10.0.0.77/24"]


@pytest.mark.weekly
def test_ipv6_on_another_interface_is_accepted_when_the_main_bridge_has_none() -> None:
    """An address that an earlier apply wrote for another interface does not count as unmanaged configuration."""
    own = """
[[node.interface]]
name = "eth2"
address = "10.2.0.251/24"
address6 = "fd00:2::NN/64"
"""
    with open_node("alt-p8", describe_single_node("alt-p8", own.replace("NN", "251"))) as nodes:
        run_only_bridge(nodes).expect(0)
        nodes.rebuild(describe_single_node("alt-p8", own.replace("NN", "252")))
        assert run_only_bridge(nodes, "check").expect(2).changes > 0


@pytest.mark.trap("B12")
@pytest.mark.parametrize(("target", "port"), [("alt-p8", "veth101i0")])
def test_a_bridge_with_guests_on_it_is_not_taken_down(target: str, port: str) -> None:
    with open_node(target, describe_single_node(target)) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        box.run(f"ip link add {port} type veth peer name peer0 && ip link set {port} master vmbr0 up").check()
        # Nothing changes: nothing goes down.
        assert run_only_bridge(nodes).expect(0).changes == 0
        nodes.rebuild(describe_single_node(target, 'address = "10.0.0.77/24"'))
        before = support.take_snapshot(box, skip=[support.LOG])
        refused = run_only_bridge(nodes).expect(78)
        assert f"the network change would disconnect guests: {port} on vmbr0" in str(refused.failures)
        assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
        assert read_addresses(box)["vmbr0"] == ["10.0.0.251/24"] and read_links(box)[port][0] == "vmbr0"


@pytest.mark.weekly
def test_a_link_local_gateway_is_pinged_on_the_bridge() -> None:
    """IPv6 routers use such addresses. On another interface, the same address would belong to another machine."""
    text = describe_single_node("alt-p11", COMPLEX_NETWORK.replace("[[", 'gateway6 = "fe80::1"\n[[', 1))
    with open_node("alt-p11", text) as nodes:
        nodes.switch.ip("address add fe80::1/64 dev sw0 nodad")
        run_only_bridge(nodes).expect(0)
        run_only_bridge(nodes, "verify").expect(0)
        nodes.switch.ip("address del fe80::1/64 dev sw0")
        nodes["pve1"].run("ip neigh flush all; ip -6 neigh flush all")
        assert "gateway fe80::1 does not respond" in run_only_bridge(nodes, "verify").expect(1).failures


@pytest.mark.weekly
def test_apply_restores_a_bridge_address_that_was_removed_manually() -> None:
    with open_node("alt-p11", describe_single_node("alt-p11")) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        box.run("ip addr flush dev vmbr0").check()
        seen = run_only_bridge(nodes, "verify")
        assert seen.status == 1 and "ip address add 10.0.0.251/24 dev vmbr0" in seen.stdout
        assert run_only_bridge(nodes).expect(0).changes > 0
        assert read_addresses(box)["vmbr0"] == ["10.0.0.251/24"]


@pytest.mark.weekly
def test_apply_removes_an_address_left_on_the_bridge_port() -> None:
    """Otherwise the port and the bridge would both serve the same network, and the node could reach no other host."""
    with open_node("alt-p8", describe_single_node("alt-p8")) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        box.run("ip addr add 10.0.0.251/24 dev eth0").check()
        assert "ip address del 10.0.0.251/24 dev eth0" in run_only_bridge(nodes, "verify").stdout
        run_only_bridge(nodes)
        assert read_addresses(box)["eth0"] == [], "the port still has an address"


def test_an_unmanaged_interface_is_left_unchanged() -> None:
    """A NIC that the description does not name keeps its configuration and its address."""
    with open_node(
        "alt-p8", describe_single_node("alt-p8"), {"eth0": ["10.0.0.251/24"], "eth1": ["10.9.0.1/24"]}
    ) as nodes:
        box = nodes["pve1"]
        assert read_addresses(box)["eth1"] == ["10.9.0.1/24"]
        run_only_bridge(nodes).expect(0)
        assert read_addresses(box)["eth1"] == ["10.9.0.1/24"]
        box.reboot()
        assert read_addresses(box)["eth1"] == ["10.9.0.1/24"]


# Features this kernel lacks: text comparison --------------------------------------------------------------------------

BOND = """
nic = "bond0"
[[node.bond]]
name = "bond0"
nics = ["eth1", "eth2"]
mode = "802.3ad"
hash_policy = "layer2+3"
[[node.vlan]]
parent = "bond0"
id = 50
address = "10.5.0.251/24"
"""
ETCNET_BOND = {
    "/etc/net/ifaces/bond0/options": (
        "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth1 eth2'\nONBOOT=yes\nTYPE=bond\n"
        "BONDMODE=4\nBONDOPTIONS='miimon=100 xmit_hash_policy=layer2+3'\n"
    ),
    "/etc/net/ifaces/bond0.50/options": (
        "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='bond0'\nONBOOT=yes\nTYPE=vlan\nVID=50\n"
    ),
    "/etc/net/ifaces/bond0.50/ipv4address": "10.5.0.251/24 broadcast +\n",
    "/etc/net/ifaces/vmbr0/options": (
        "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='bond0'\nONBOOT=yes\nTYPE=bri\n"
    ),
}
INTERFACES_BOND = """\
auto bond0
iface bond0 inet manual
	bond-slaves eth1 eth2
	bond-miimon 100
	bond-mode 802.3ad
	bond-xmit-hash-policy layer2+3
"""


def test_check_shows_the_etcnet_files_for_a_bond_and_a_vlan() -> None:
    with open_node("alt-p8", describe_single_node("alt-p8", BOND)) as nodes:
        # eth0 is not in the description, so the described address would otherwise be on two interfaces.
        nodes["pve1"].run("ip address flush dev eth0").check()
        shown = run_only_bridge(nodes, "check", "--overwrite")  # eth1 and eth2 are down
        assert shown.status == 2
        for path, text in ETCNET_BOND.items():
            point = next(p for p in shown.tap.todo() if p.description == path)
            assert "".join(line[1:] + "\n" for line in point.yaml["diff"].splitlines() if line[:1] == "+") == text, path


@pytest.mark.weekly
def test_check_shows_the_ifupdown2_stanzas_for_a_bond_a_vlan_and_a_vlan_aware_bridge() -> None:
    text = describe_single_node("alt-p11", BOND, network='vlan_aware = true\nvlans = "2-100 200"')
    with open_node("alt-p11", text) as nodes:
        assert "bond0" not in run_only_bridge(nodes, "check").tap.failures()[0].description
        shown = run_only_bridge(nodes, "check", "--overwrite")  # eth1 and eth2 are down
        assert shown.status == 2
        diff = next(p for p in shown.tap.todo() if p.description == "/etc/network/interfaces").yaml["diff"]
        made = "".join(line[1:] + "\n" for line in diff.splitlines() if line[:1] in ("+", " "))
        assert INTERFACES_BOND in made, made
        assert "\tbridge-vlan-aware yes\n" in made and "\tbridge-ports bond0\n" in made
        assert "\tbridge-vids 2-100 200\n" in made
        assert "iface bond0.50 inet static\n\taddress 10.5.0.251/24\n\tvlan-raw-device bond0\n\tvlan-id 50\n" in made


TWO_VLAN_AWARE_BRIDGES = """
vlan_aware = true
[[node.bridge]]
name = "vmbr1"
port = "eth1"
vlan_aware = true
"""


@pytest.mark.parametrize(
    ("setting", "takes"),
    [("0", False), (" = 1", True)],
    ids=["as Debian has it", "set with blanks"],
)
def test_several_vlan_aware_bridges_are_refused_unless_ifupdown2_allows_them(setting: str, takes: bool) -> None:
    """By default ifupdown2 skips all but one of them and still exits with status 0."""
    conf, name = "/etc/network/ifupdown2/ifupdown2.conf", "multiple_vlan_aware_bridge_support"
    with open_node("alt-p11", describe_single_node("alt-p11", TWO_VLAN_AWARE_BRIDGES)) as nodes:
        line = f"{name}{setting if '=' in setting else f'={setting}'}"
        nodes["pve1"].run(["sed", "-i", f"s/^{name}=.*/{line}/", conf]).check()
        seen = run_only_bridge(nodes, "check")
        refused = "ifupdown2 is configured to allow only one VLAN-aware bridge" in str(seen.failures)
        assert (seen.status, refused) == ((2, False) if takes else (78, True)), str(seen)
