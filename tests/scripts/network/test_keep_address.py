"""address = "keep": the NIC's current configuration moves to the bridge, as with the wiki's `mv eth0/* vmbr0/`."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.keep_address_support import ZONE, format_mock_getent
from scripts.network_support import read_addresses, read_default_routes, run_only_bridge
from scripts.nodes import Nodes, describe_nodes, list_leftover_files

pytestmark = pytest.mark.sandbox

KEEP = 'address = "keep"\nhosts_address = "10.0.0.251"'
DHCP = {
    "/etc/net/ifaces/eth0/options": (
        "BOOTPROTO=dhcp\nTYPE=eth\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nDISABLED=no\nNM_CONTROLLED=no\nONBOOT=yes\n"
    )
}
INTERFACES = """\
auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
	address 10.0.0.251/24
	gateway 10.0.0.1
	dns-nameservers 10.0.0.1
	# by the admin
	up ip route add 10.66.0.0/16 via 10.0.0.1
	mtu 1500

iface eth1 inet manual

source /etc/network/interfaces.d/*
"""


def create_node(target: str, **options: object) -> Nodes:
    text = describe_nodes(target, [KEEP])
    return Nodes(text, ["pve1"], key=False, nics={"eth0": ["10.0.0.251/24"], "eth1": []}, **options)


@pytest.mark.core
def test_etcnet_static_address_files_move_to_the_bridge() -> None:
    with create_node("alt-p8") as nodes:
        box = nodes["pve1"]
        old = {name: box.read(f"/etc/net/ifaces/eth0/{name}") for name in ("ipv4address", "ipv4route", "resolv.conf")}
        run_only_bridge(nodes).expect(0)
        for name, text in old.items():
            assert box.read(f"/etc/net/ifaces/vmbr0/{name}") == text
            assert not box.exists(f"/etc/net/ifaces/eth0/{name}")
        assert "BOOTPROTO=static" in box.read("/etc/net/ifaces/vmbr0/options")
        assert_address_on_bridge(box)
        assert run_only_bridge(nodes).expect(0).changes == 0
        box.reboot()
        assert_address_on_bridge(box)
        run_only_bridge(nodes, "verify").expect(0)
        assert list_leftover_files(box) == []


def assert_address_on_bridge(box: Sandbox) -> None:
    assert read_addresses(box)["vmbr0"] == ["10.0.0.251/24"] and read_addresses(box)["eth0"] == []
    assert read_default_routes(box) == [("10.0.0.1", "vmbr0")]


@pytest.mark.trap("N4")
def test_etcnet_dhcp_moves_from_the_port_to_the_bridge() -> None:
    with create_node("alt-p8", files=DHCP) as nodes:
        box = nodes["pve1"]
        for name in ("ipv4address", "ipv4route"):
            box.remove(f"/etc/net/ifaces/eth0/{name}")
        shown = run_only_bridge(nodes, "check")
        assert shown.status == 2, str(shown)
        made = shown.tap.find("/etc/net/ifaces/vmbr0/options").yaml["diff"]
        assert "+BOOTPROTO=dhcp" in made and "+TYPE=bri" in made
        port = shown.tap.find("/etc/net/ifaces/eth0/options").yaml["diff"]
        assert "-BOOTPROTO=dhcp" in port and "+BOOTPROTO=static" in port


def test_etcnet_with_nothing_to_keep_is_refused() -> None:
    odd = {path: text.replace("dhcp", "bootp") for path, text in DHCP.items()}
    with create_node("alt-p8", files=odd) as nodes:
        nodes["pve1"].remove("/etc/net/ifaces/eth0/ipv4address")
        refused = run_only_bridge(nodes).expect(78)
        assert "has no address to keep, on either the bridge or its port" in str(refused.failures)


@pytest.mark.weekly
def test_ifupdown2_takes_over_the_stanza_of_the_nic() -> None:
    with create_node("alt-p11", files={"/etc/network/interfaces": INTERFACES}) as nodes:
        box = nodes["pve1"]
        assert read_addresses(box)["eth0"] == ["10.0.0.251/24"]
        run_only_bridge(nodes).expect(0)
        text = box.read("/etc/network/interfaces")
        bridged = text.partition("auto vmbr0\n")[2].partition("\n# END")[0]
        assert "iface vmbr0 inet static\n" in bridged and "\taddress 10.0.0.251/24\n\tgateway 10.0.0.1\n" in bridged
        assert "\tup ip route add 10.66.0.0/16 via 10.0.0.1" in bridged and "bridge-ports eth0" in bridged
        assert "iface eth1 inet manual\n" in text and text.count("iface eth0 inet manual") == 1
        assert_address_on_bridge(box)
        again = box.read("/etc/network/interfaces")
        assert run_only_bridge(nodes).expect(0).changes == 0
        assert box.read("/etc/network/interfaces") == again
        box.reboot()
        assert_address_on_bridge(box)
        run_only_bridge(nodes, "verify").expect(0)


def test_ifupdown2_keeps_the_bridge_that_the_installer_made() -> None:
    with create_node("alt-p11") as nodes:
        box = nodes["pve1"]
        before = box.read("/etc/network/interfaces")
        run_only_bridge(nodes).expect(0)
        text = box.read("/etc/network/interfaces")
        assert [line for line in before.splitlines() if "address" in line or "gateway" in line or "dns" in line] == [
            line for line in text.splitlines() if "address" in line or "gateway" in line or "dns" in line
        ]
        assert_address_on_bridge(box)
        assert run_only_bridge(nodes).expect(0).changes == 0
        box.reboot()
        assert_address_on_bridge(box)


def test_ifupdown2_with_nothing_to_keep_is_refused() -> None:
    bare = {"/etc/network/interfaces": "auto lo\niface lo inet loopback\n\niface eth0 inet manual\n"}
    with create_node("alt-p11", files=bare) as nodes:
        before = support.take_snapshot(nodes["pve1"], skip=[support.LOG])
        run_only_bridge(nodes).expect(78)
        assert support.diff_snapshots(before, support.take_snapshot(nodes["pve1"], skip=[support.LOG])) == []


# Names by DNS --------------------------------------------------------------------------------------------------------

DNS = 'names = "dns"'


@pytest.mark.weekly
def test_dns_names_are_verified_and_leave_etc_hosts_unchanged() -> None:
    with Nodes(describe_nodes("alt-p8", 2, cluster=DNS), ["pve1"], key=False) as nodes:
        box = nodes["pve1"]
        hosts = box.read("/etc/hosts")
        stopped = nodes.call("pve1", "apply", "--only", "names").expect(1)
        assert "pve1 does not resolve to 10.0.0.251" in stopped.failures[0]
        box.put("/usr/sbin/getent", format_mock_getent(ZONE), 0o755)
        nodes.call("pve1", "apply", "--only", "bridge").expect(0)
        assert nodes.call("pve1", "apply", "--only", "names").expect(0).changes == 0
        assert box.read("/etc/hosts") == hosts
        box.put("/usr/sbin/getent", format_mock_getent(ZONE.replace("252", "99")), 0o755)
        assert (
            "pve2 does not resolve to 10.0.0.252, or the reverse lookup gives another name"
            in nodes.call("pve1", "verify", "--only", "names").failures
        )
