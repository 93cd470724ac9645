"""Tests network settings beyond a single bridge on each network manager, by checking that packets arrive."""

from __future__ import annotations

import pytest
from nodes.node import read_unpacked_programs
from sandbox import Sandbox, Switch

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

MANAGERS = ("alt-p8", "pve-9", "pve-6")
"""A target with etcnet, one with ifupdown2, and one with classic ifupdown."""

RENTED_SERVER = """
address = "10.0.0.251/32"
address6 = "fd00::251/128"
gateway6 = "fe80::1"
addresses = ["10.0.0.7/32", "fd00::7/128"]
[[node.bridge]]
name = "vmbr0"
address = "10.10.10.1/24"
masquerade = true
[[node.bridge]]
name = "vmbr1"
address = "10.0.0.65/28"
routed = true
[[node.route]]
to = "10.8.0.0/16"
via = "10.0.0.2"
metric = 50
[[node.route]]
to = "10.0.0.99/32"
via = "vmbr1"
"""
"""A rented server: its main address stays on the NIC, and the guests are behind separate bridges."""

GUEST = """
ip netns add {bridge}g && ip link add tap{bridge} type veth peer name e0 netns {bridge}g || exit 1
ip link set tap{bridge} master {bridge} up
ip -n {bridge}g link set e0 up && ip -n {bridge}g address add {address} dev e0
ip -n {bridge}g route add default via {gateway}
"""


def add_guest(box: Sandbox, bridge: str, address: str, gateway: str) -> None:
    """Attaches a guest to a bridge: a network namespace that uses the bridge's address as its gateway."""
    box.run(GUEST.format(bridge=bridge, address=address, gateway=gateway)).check()


def can_guest_reach(box: Sandbox, bridge: str, address: str) -> bool:
    return box.run(f"ip netns exec {bridge}g ping -c 1 -W 3 {address}").status == 0


def assert_rented_server_network(box: Sandbox) -> None:
    """Asserts the rented server's addresses and routes, and that masqueraded and routed guests reach the gateway."""
    found = {name: set(found) for name, found in read_addresses(box).items()}
    assert found["eth0"] == {"10.0.0.251/32", "10.0.0.7/32", "fd00::251/128", "fd00::7/128"}
    assert found["vmbr0"] == {"10.10.10.1/24"} and found["vmbr1"] == {"10.0.0.65/28"}
    assert "src 10.0.0.251 " in box.run("ip route get 10.0.0.1").stdout
    assert read_links(box)["eth0"][0] is None and read_default_routes(box) == [("10.0.0.1", "eth0")]
    assert "via 10.0.0.2 dev eth0" in box.run("ip route show 10.8.0.0/16").stdout
    assert "dev vmbr1" in box.run("ip route show 10.0.0.99").stdout
    add_guest(box, "vmbr0", "10.10.10.5/24", "10.10.10.1")
    add_guest(box, "vmbr1", "10.0.0.66/28", "10.0.0.65")
    # The switch has no route back to the first guest, and treats the second as a neighbour.
    assert can_guest_reach(box, "vmbr0", "10.0.0.1") and can_guest_reach(box, "vmbr1", "10.0.0.1")


@pytest.mark.weekly
@pytest.mark.parametrize("target", MANAGERS)
def test_address_stays_on_the_nic_and_guests_are_masqueraded_or_routed(target: str) -> None:
    text = describe_single_node(target, RENTED_SERVER, network='address_on = "nic"')
    switch = Switch("10.0.0.1/24", "fe80::1/64")
    with Nodes(text, ["pve1"], key=False, switch=switch, files=read_unpacked_programs("firewall")) as nodes:
        box = nodes["pve1"]
        run_only_bridge(nodes).expect(0)
        assert run_only_bridge(nodes).expect(0).changes == 0
        assert_rented_server_network(box)
        box.reboot()
        assert_rented_server_network(box)
        run_only_bridge(nodes, "verify").expect(0)
        # Settings that are removed from the description are left unchanged.
        box.run("ip link delete tapvmbr0 && ip link delete tapvmbr1").check()
        nodes.rebuild(text.partition('[[node.bridge]]\nname = "vmbr1"')[0].replace("masquerade = true\n", ""))
        run_only_bridge(nodes).expect(0)
        left = box.run("ip route show; iptables -t nat -S").check().stdout
        assert "10.8.0.0/16" in left and "MASQUERADE" in left


@pytest.mark.weekly
def test_the_description_in_the_guide_to_rented_servers_gives_guests_nat() -> None:
    section = (support.ROOT / "docs" / "install.md").read_text("utf-8").partition("## Install on plain Debian")[2]
    text = section.split("```toml\n")[1].partition("```")[0]
    gateway, files = "203.0.113.1", read_unpacked_programs("firewall")
    with Sandbox("pve-9", "pve1", {"eth0": ["203.0.113.5/24"]}, gateway=gateway, files=files) as box:
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box).expect(0)
        box.reboot()
        assert read_addresses(box) == {"eth0": ["203.0.113.5/32"], "vmbr0": ["10.10.10.1/24"]}
        add_guest(box, "vmbr0", "10.10.10.5/24", "10.10.10.1")
        assert can_guest_reach(box, "vmbr0", gateway)
        # The firewall stays off until a second login confirms it; test_firewall.py covers that.
        assert "local_network 203.0.113.5" in box.read("/etc/pve/firewall/cluster.fw")
        support.run(box, "verify", "--only", "bridge").expect(0)


PORTS = """
ports = ["eth1"]
addresses = ["10.0.0.7/24"]
[[node.bridge]]
name = "vmbr1"
ports = ["eth2", "eth3"]
"""


@pytest.mark.parametrize("target", MANAGERS[1:2])
def test_a_bridge_has_all_of_its_ports(target: str) -> None:
    nics = {"eth1": [], "eth2": [], "eth3": []}
    with Nodes(describe_single_node(target, PORTS), ["pve1"], key=False, more_nics=nics) as nodes:
        box = nodes["pve1"]
        # Otherwise the switch and the bridge would form a loop.
        for nic in nics:
            nodes.switch.cable("pve1", nic, plugged=False)
        run_only_bridge(nodes).expect(0)
        assert run_only_bridge(nodes).expect(0).changes == 0
        assert [read_links(box)[nic][0] for nic in ("eth0", *nics)] == ["vmbr0", "vmbr0", "vmbr1", "vmbr1"]
        assert read_addresses(box)["vmbr0"] == ["10.0.0.251/24", "10.0.0.7/24"]


@pytest.mark.weekly
@pytest.mark.parametrize("target", MANAGERS[:1])
def test_a_nic_is_found_by_its_mac_address_whatever_it_is_called(target: str) -> None:
    """The NIC has been renamed to lan0, a name that the description never contained."""
    with Nodes(describe_single_node(target), ["pve1"], key=False) as nodes:
        box = nodes["pve1"]
        mac = box.read("/sys/class/net/eth0/address").strip()
        nodes.rebuild(describe_single_node(target, f'nic = "{mac}"'))
        box.run("ip link set eth0 down && ip link set eth0 name lan0 && ip link set lan0 up").check()
        run_only_bridge(nodes).expect(0)
        assert read_links(box)["lan0"][0] == "vmbr0" and read_addresses(box)["vmbr0"] == ["10.0.0.251/24"]
        assert run_only_bridge(nodes).expect(0).changes == 0
        nodes.rebuild(describe_single_node(target, 'nic = "02:00:00:00:00:99"'))
        assert "02:00:00:00:00:99" in str(run_only_bridge(nodes).expect(78).failures)
