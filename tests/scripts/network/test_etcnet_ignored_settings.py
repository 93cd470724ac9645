"""Tests network changes on settings that etcnet applies late, only to NICs, or not at all."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.join_support import wait
from scripts.network_change_support import IFACES, UNREACHABLE_GATEWAY, run_until_reverted
from scripts.network_support import describe_single_node, read_default_routes, run_only_bridge
from scripts.nodes import Nodes

pytestmark = pytest.mark.sandbox

WITH_IPV6 = describe_single_node("alt-p10", 'address6 = "fd00::251/64"')
ROUTE6 = "fd08::/64 via fd00::1"


def add_route_with_source(box: Sandbox) -> None:
    """Gives eth0 a configured IPv6 address, and a manually added route that has it as its source."""
    box.run(f"""set -e
        echo CONFIG_IPV6=yes >>{IFACES}/eth0/options
        echo fd00::251/64 >{IFACES}/eth0/ipv6address
        ip address add fd00::251/64 dev eth0 nodad
        ip route add {ROUTE6} src fd00::251
        # Duplicate address detection then outlasts the start of the network, even on a busy machine.
        for name in default eth0; do echo 8 >/proc/sys/net/ipv6/conf/$name/dad_transmits; done""").check()


def read_route6(box: Sandbox) -> str:
    return box.run("ip -6 route show fd08::/64").check().stdout


def test_an_ipv6_address_beside_a_kept_lease_is_refused() -> None:
    own = 'address = "keep"\nhosts_address = "10.0.0.251"\naddress6 = "fd00::251/64"'
    text = support.replace_each(describe_single_node("alt-p10", own), ('gateway = "10.0.0.1"\n', ""))
    with Nodes(text, key=False) as nodes:
        nodes["pve1"].run(f"echo BOOTPROTO=dhcp >>{IFACES}/eth0/options").check()
        assert "# id: net.leased" in run_only_bridge(nodes).expect(78).stdout


@pytest.mark.weekly
def test_an_ipv6_route_is_carried_over_once_its_source_address_is_usable() -> None:
    with Nodes(WITH_IPV6, key=False) as nodes:
        add_route_with_source(nodes["pve1"])
        run_only_bridge(nodes).expect(0)
        assert f"{ROUTE6} dev vmbr0 src fd00::251" in read_route6(nodes["pve1"])


@pytest.mark.weekly
def test_a_revert_restores_an_ipv6_route_with_a_source_address() -> None:
    with Nodes(support.replace_each(WITH_IPV6, UNREACHABLE_GATEWAY), key=False) as nodes:
        add_route_with_source(nodes["pve1"])
        run_until_reverted(nodes, "10.0.0.9")
        assert f"{ROUTE6} dev eth0 src fd00::251" in read_route6(nodes["pve1"])


@pytest.mark.weekly
def test_a_gateway_with_a_comment_and_the_default_sysctls_of_the_nic_survive_a_reboot() -> None:
    with Nodes(describe_single_node("alt-p10"), key=False) as nodes:
        box = nodes["pve1"]
        box.put(f"{IFACES}/eth0/ipv4route", "default via 10.0.0.1 # office\n")
        box.put(f"{IFACES}/default/sysctl.conf-eth", "proxy_arp=1\n")
        box.run("echo 1 >/proc/sys/net/ipv4/conf/eth0/proxy_arp").check()
        run_only_bridge(nodes).expect(0)
        box.reboot()
        wait(box, "grep -q 1 /proc/sys/net/ipv4/conf/vmbr0/proxy_arp", 30)
        assert read_default_routes(box) == [("10.0.0.1", "vmbr0")]


@pytest.mark.weekly
def test_rollback_restores_a_manually_added_gateway_whose_line_has_a_comment() -> None:
    with Nodes(describe_single_node("alt-p10"), key=False) as nodes:
        box = nodes["pve1"]
        box.put(f"{IFACES}/eth0/ipv4route", "default via 10.0.0.1 # office\n")
        run_only_bridge(nodes).expect(0)
        run_only_bridge(nodes, "rollback").expect(0)
        assert read_default_routes(box) == [("10.0.0.1", "eth0")]
