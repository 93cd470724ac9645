"""ALT's etcnet, as node scripts rely on it. PVEGEN_ETCNET=DIR runs these tests against the real program."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import pytest
from sandbox import Sandbox
from sandbox.systems import load_system

pytestmark = pytest.mark.sandbox
SYSTEM = "alt-p8"
IFACES = "/etc/net/ifaces"
LOG = "/run/hooks.log"
HOOK = f'#!/bin/sh\necho "${{0##*/}} $1 $NAME" >>{LOG}\n'
STATIC = {"options": "TYPE=eth\n", "ipv4address": "10.9.0.5/24\n"}
IPV6 = {"options": "TYPE=eth\nCONFIG_IPV6=yes\n", "ipv6address": "fd00:5::2/64\n"}
# No DHCP server answers. The real client gives up after DHCP_TIMEOUT seconds, unless it may take a link-local address.
DHCP = "TYPE=eth\nCONFIG_IPV6=yes\nDHCP_TIMEOUT=1\nDHCP_ARGS='--noipv4ll --oneshot --ipv4only'\nBOOTPROTO="

# Each test gets a new eth1, which is connected to nothing but its peer, and /etc/net as it was installed.
RESET = f"""
ip link delete eth1; ip link delete br7~
ip link add eth1 type veth peer name peer1 && ip link set peer1 up &&
rm -rf /etc/net {LOG} && cp -a /run/installed /etc/net
"""


@pytest.fixture(scope="module")
def shared_node() -> Iterator[Sandbox]:
    with Sandbox(SYSTEM, held=[unit for unit in load_system(SYSTEM).units if unit != "network"]) as node:
        node.run("cp -a /etc/net /run/installed").check()
        yield node


@pytest.fixture
def node(shared_node: Sandbox) -> Sandbox:
    shared_node.run(RESET).check()
    return shared_node


def write_files(node: Sandbox, files: Mapping[str, str], folder: str = "eth1") -> None:
    """Writes FILES into an interface's folder. A file that starts with #! is executable."""
    for name, text in files.items():
        path = name if name.startswith("/") else f"{IFACES}/{folder}/{name}"
        node.put(path, text, 0o755 if text.startswith("#!") else 0o644)


def start_eth1(node: Sandbox, files: Mapping[str, str]) -> None:
    write_files(node, files)
    node.run(["ifup", "eth1"]).check()


def start_network(node: Sandbox) -> None:
    node.run(["/etc/init.d/network", "start"]).check()


def run_ip(node: Sandbox, words: str) -> str:
    return node.run(["ip", *words.split()]).check().stdout


def list_addresses(node: Sandbox) -> list[str]:
    return run_ip(node, "-brief address show dev eth1 scope global").split()[2:]


def is_up(node: Sandbox, name: str) -> bool:
    return run_ip(node, f"link show dev {name} up") != ""


def read_parameter(node: Sandbox, path: str) -> str:
    return node.run(["cat", f"/proc/sys/net/{path}"]).check().stdout.strip()


# Hooks


def test_ifup_post_runs_once_with_the_interface_in_its_argument_and_in_name(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"ifup-post": HOOK})
    assert node.read(LOG) == "ifup-post eth1 eth1\n"


def test_a_failing_hook_does_not_fail_ifup(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"ifup-pre": "#!/bin/sh\nexit 1\n", "ifup-post": "#!/bin/sh\nexit 1\n"})
    assert is_up(node, "eth1")


def test_network_start_runs_ifup_post_local_before_ifup_post_and_netup_post_last(node: Sandbox) -> None:
    write_files(node, STATIC | dict.fromkeys(["ifup-post", "/etc/net/ifup-post-local", "/etc/net/netup-post"], HOOK))
    start_network(node)
    calls = [line.split()[:2] for line in node.read(LOG).splitlines()]
    assert calls == [["ifup-post-local", "eth1"], ["ifup-post", "eth1"], ["netup-post", "start"]]


# Addresses, routes and rules


def test_ipv4rule_is_applied_by_ifup_and_deleted_by_ifdown(node: Sandbox) -> None:
    before = run_ip(node, "rule")
    start_eth1(node, STATIC | {"ipv4rule": "from 10.9.0.5 table 100\nadd to 10.70.0.0/16 table 100\n"})
    rules = run_ip(node, "rule")
    assert "from 10.9.0.5 lookup 100" in rules and "to 10.70.0.0/16 lookup 100" in rules
    node.run(["ifdown", "eth1"]).check()
    assert run_ip(node, "rule") == before


def test_ipneigh_is_applied(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"ipneigh": "10.9.0.7 lladdr 02:00:00:00:00:07\n"})
    assert run_ip(node, "-4 neigh show dev eth1").split() == ["10.9.0.7", "lladdr", "02:00:00:00:00:07", "PERMANENT"]


def test_ipv4address_variable_in_a_route_is_the_first_address(node: Sandbox) -> None:
    route = "10.8.0.0/16 via 10.9.0.1 src $IPV4ADDRESS\n"
    start_eth1(node, STATIC | {"ipv4address": "10.9.0.5/24\n10.9.0.6/24\n", "ipv4route": route})
    assert "10.8.0.0/16 via 10.9.0.1 src 10.9.0.5" in run_ip(node, "route show dev eth1")


def test_an_address_or_route_with_a_trailing_comment_is_rejected_and_the_next_line_is_applied(node: Sandbox) -> None:
    files = {
        "ipv4address": "10.9.1.5/24 # office\n10.9.0.5/24\n",
        "ipv4route": "10.7.0.0/16 via 10.9.0.1 # office\n10.8.0.0/16 via 10.9.0.1\n",
    }
    start_eth1(node, STATIC | files)
    assert list_addresses(node) == ["10.9.0.5/24"]
    assert run_ip(node, "route show via 10.9.0.1").split() == ["10.8.0.0/16", "dev", "eth1"]


def test_a_trailing_comment_in_ipv6address_also_discards_the_following_lines(node: Sandbox) -> None:
    start_eth1(node, IPV6 | {"ipv6address": "fd00:5::2/64\nfd00:6::2/64 # office\nfd00:7::2/64\n"})
    assert list_addresses(node) == ["fd00:5::2/64"]


def test_ipv6_addresses_are_tentative_after_ifup_so_a_route_cannot_use_them_as_its_source(node: Sandbox) -> None:
    node.run("echo 1000 >/proc/sys/net/ipv6/conf/eth1/dad_transmits").check()  # the detection outlasts the test
    start_eth1(node, IPV6 | {"ipv6route": "fd00:7::/48 via fd00:5::1 src fd00:5::2\nfd00:8::/48 via fd00:5::1\n"})
    assert "fd00:5::2/64" in run_ip(node, "-6 address show dev eth1 tentative")
    routes = run_ip(node, "-6 route")
    assert "fd00:8::/48" in routes and "fd00:7::/48" not in routes


# DHCP


def test_ipv6address_is_ignored_with_bootproto_dhcp(node: Sandbox) -> None:
    start_eth1(node, IPV6 | {"options": f"{DHCP}dhcp\n"})
    assert is_up(node, "eth1") and "fd00:5::2" not in run_ip(node, "address show dev eth1")


def test_bootproto_dhcp_static_reads_ipv6address_and_falls_back_to_ipv4address(node: Sandbox) -> None:
    start_eth1(node, STATIC | IPV6 | {"options": f"{DHCP}dhcp-static\n"})
    assert list_addresses(node) == ["10.9.0.5/24", "fd00:5::2/64"]


def test_ipv4route_is_skipped_if_dhcp_fails(node: Sandbox) -> None:
    start_eth1(node, {"options": f"{DHCP}dhcp\n", "ipv4route": "10.8.0.0/16\n"})
    assert is_up(node, "eth1") and run_ip(node, "route show dev eth1") == ""


# Kernel parameters


def test_a_short_name_in_sysctl_conf_is_a_parameter_of_the_interface(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"sysctl.conf": "proxy_arp = 1\naccept_ra=2\nipv4_forwarding=1\n"})
    paths = ("ipv4/conf/eth1/proxy_arp", "ipv6/conf/eth1/accept_ra", "ipv4/conf/eth1/forwarding")
    assert [read_parameter(node, path) for path in paths] == ["1", "2", "1"]


def test_a_name_with_slashes_and_no_dot_is_not_applied_and_ends_sysctl_conf(node: Sandbox) -> None:
    text = "net.ipv4.conf.eth1.arp_filter=1\nnet/ipv4/conf/eth1/proxy_arp=1\nnet.ipv4.conf.eth1.arp_accept=1\n"
    start_eth1(node, STATIC | {"sysctl.conf": text})
    names = ("arp_filter", "proxy_arp", "arp_accept")
    assert [read_parameter(node, f"ipv4/conf/eth1/{name}") for name in names] == ["1", "0", "0"]


def test_the_default_sysctl_conf_of_a_type_applies_only_to_that_type_and_before_the_interfaces_own(
    node: Sandbox,
) -> None:
    write_files(
        node, {"sysctl.conf-eth": "proxy_arp=1\narp_ignore=1\n", "sysctl.conf-bri": "arp_filter=1\n"}, "default"
    )
    start_eth1(node, STATIC | {"sysctl.conf": "arp_ignore=2\n"})
    names = ("proxy_arp", "arp_ignore", "arp_filter")
    assert [read_parameter(node, f"ipv4/conf/eth1/{name}") for name in names] == ["1", "2", "0"]


def test_network_start_disables_forwarding_and_tcp_timestamps_and_enables_rp_filter(node: Sandbox) -> None:
    node.run(
        "cd /proc/sys/net/ipv4 && echo 1 | tee ip_forward tcp_timestamps && echo 0 >conf/default/rp_filter"
    ).check()
    start_network(node)
    paths = ("ip_forward", "tcp_timestamps", "conf/default/rp_filter")
    assert [read_parameter(node, f"ipv4/{path}") for path in paths] == ["0", "0", "1"]


# Which interfaces start, and how


def test_the_default_iplink_of_a_type_applies_before_the_interfaces_own(node: Sandbox) -> None:
    write_files(node, {"iplink-eth": "mtu 1400\ntxqueuelen 2000\n"}, "default")
    start_eth1(node, STATIC | {"iplink": "txqueuelen 3000\n"})
    link = run_ip(node, "link show dev eth1")
    assert "mtu 1400" in link and "qlen 3000" in link


def test_an_interface_without_options_starts_if_its_name_implies_its_type(node: Sandbox) -> None:
    write_files(node, {"ipv4address": "10.9.0.5/24\n"})
    start_network(node)
    assert is_up(node, "eth1") and "10.9.0.5/24" in run_ip(node, "address show dev eth1")


def test_keep_down_leaves_the_interface_down_without_addresses(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"options": "TYPE=eth\nKEEP_DOWN=yes\n"})
    assert not is_up(node, "eth1") and run_ip(node, "-4 address show dev eth1") == ""


def test_a_backup_folder_with_a_tilde_is_started_as_an_interface(node: Sandbox) -> None:
    write_files(node, {"options": "TYPE=bri\n"}, "br7~")
    start_network(node)
    assert is_up(node, "br7~")


def test_a_resolv_conf_with_only_a_comment_replaces_the_systems_file(node: Sandbox) -> None:
    start_eth1(node, STATIC | {"resolv.conf": "# no servers\n"})
    assert node.read("/etc/resolv.conf") == "# no servers\n"
