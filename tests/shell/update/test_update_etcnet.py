"""Before the upgrade to ALT p11, update.sh converts the running network and checks the file that it is given.

The output of `ip` and `bridge` is mocked here; tests/lab/inside/test_update_network.py uses the real programs.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from helpers.update_support import Result, ScriptedNode

pytestmark = pytest.mark.not_quick

INTERFACES = "etc/network/interfaces"
CONVERTED = """\
auto lo
iface lo inet loopback

auto eno1
iface eno1 inet manual
    mtu 9000

auto eno2
iface eno2 inet manual
    mtu 9000

auto eno3
iface eno3 inet dhcp

auto bond0
iface bond0 inet manual
    bond-slaves eno1 eno2
    bond-mode 802.3ad
    bond-miimon 100
    bond-xmit-hash-policy layer3+4
    bond-lacp-rate 1
    mtu 9000

auto vmbr0
iface vmbr0 inet manual
    bridge-ports bond0
    bridge-stp off
    bridge-fd 0
    bridge-vlan-aware yes
    bridge-vids 10-20 30
    mtu 9000

auto vmbr0.10
iface vmbr0.10 inet static
    address 10.0.0.1/24
    gateway 10.0.0.254
    vlan-raw-device vmbr0
    vlan-id 10
    mtu 1500
    dns-nameservers 10.0.0.53 10.0.0.54
    dns-search example.org
    post-up ip address replace 10.0.1.1/24 dev vmbr0.10
    post-up ip route replace blackhole 10.66.0.0/16
    post-up ip rule add from 10.0.1.1 lookup 20 priority 100 || true
    post-up ip route replace default via 10.0.1.254 dev vmbr0.10 table 20
    post-up ip route replace 10.8.0.0/16 via 10.0.0.2 dev vmbr0.10 metric 5

iface vmbr0.10 inet6 static
    address 2001:db8::1/64
    gateway 2001:db8::fe
"""
ROUTES = """\
default via 10.0.1.254 dev vmbr0.10 table 20
default via 10.0.0.254 dev vmbr0.10
default via 192.168.0.1 dev eno3 metric 204
10.0.0.0/24 dev vmbr0.10 proto kernel scope link src 10.0.0.1
10.8.0.0/16 via 10.0.0.2 dev vmbr0.10 metric 5 linkdown
10.9.0.0/16 via 10.0.0.3 dev vmbr0.10 proto ospf metric 20
10.70.0.0/16 dev wg0 scope link
blackhole 10.66.0.0/16
local 10.0.0.1 dev vmbr0.10 table local proto kernel scope host src 10.0.0.1
"""


def make_link(name: str, kind: str = "", settings: dict[str, Any] | None = None, **more: Any) -> dict[str, Any]:
    details = {"linkinfo": {"info_kind": kind, "info_data": settings or {}}} if kind else {}
    return {"ifname": name, "flags": ["BROADCAST", "UP"], "mtu": 1500, **more, **details}


def make_addresses(name: str, *addresses: str) -> dict[str, Any]:
    rows = [
        {
            "family": "inet6" if ":" in text else "inet",
            "local": text.split("/")[0],
            "prefixlen": int(text.split("/")[1]),
            "scope": "global",
        }
        for text in addresses
    ]
    return {"ifname": name, "addr_info": rows}


BOND = {
    "mode": "802.3ad",
    "miimon": 100,
    "updelay": 0,
    "arp_interval": 0,
    "xmit_hash_policy": "layer3+4",
    "ad_lacp_rate": "fast",
}
LINKS = [
    make_link("lo", mtu=65536),
    make_link("eno1", master="bond0", mtu=9000),
    make_link("eno2", master="bond0", mtu=9000),
    make_link("eno3"),
    make_link("eno4", flags=["BROADCAST"]),
    make_link("bond0", "bond", BOND, master="vmbr0", mtu=9000),
    make_link("vmbr0", "bridge", {"stp_state": 0, "forward_delay": 1500, "vlan_filtering": 1}, mtu=9000),
    make_link("vmbr0.10", "vlan", {"protocol": "802.1Q", "id": 10}, link="vmbr0"),
    # Proxmox VE and other services create these.
    make_link("tap100i0", "tun", master="vmbr0"),
    make_link("fwpr101p0", "veth", master="vmbr0"),
    make_link("vmbr1v7", "bridge"),
    make_link("eno3.7", "vlan", {"id": 7}, link="eno3", master="vmbr1v7"),
    make_link("docker0", "bridge"),
    make_link("wg0", "wireguard"),
]
ADDRESSES = [
    make_addresses("lo", "127.0.0.1/8", "::1/128"),
    make_addresses("eno3", "192.168.0.9/24"),
    make_addresses("vmbr0.10", "10.0.0.1/24", "10.0.1.1/24", "2001:db8::1/64", "fe80::1/64"),
    make_addresses("docker0", "172.17.0.1/16"),
    make_addresses("wg0", "10.70.0.1/32"),
]
UNTAGGED = {"vlan": 1, "flags": ["PVID", "Egress Untagged"]}
VLANS = [
    {"ifname": "bond0", "vlans": [UNTAGGED, {"vlan": 10, "vlanEnd": 20}, {"vlan": 30}]},
    {"ifname": "vmbr0", "vlans": [UNTAGGED, {"vlan": 10}]},
]


@pytest.fixture
def node(tmp_path: Path) -> ScriptedNode:
    made = ScriptedNode(tmp_path, "alt-p11")
    for name, text in {
        "-j -d link show": json.dumps(LINKS),
        "-j address show": json.dumps(ADDRESSES),
        "-d link show type bridge": "vlan_filtering 1\n",
        "-j -compressvlans vlan show": json.dumps(VLANS),
        "-o -f inet route show table all": ROUTES,
        "-o -f inet6 route show table all": "default via 2001:db8::fe dev vmbr0.10 metric 1024 pref medium\n",
        "-f inet rule show": "0:\tfrom all lookup local\n100:\tfrom 10.0.1.1 lookup 20\n32766:\tfrom all lookup main\n",
    }.items():
        made.write(f"ip/{name}", text)
    for program in ("ip", "bridge"):
        made.mock(program, f'cat "{made.root}/ip/$*"')
    for name, text in {
        "sysctl.conf": "# comment\nnet.ipv4.ip_forward = 0\n",
        "ifaces/default/fw/iptables/modules": "ip_conntrack\n",
        "ifaces/eno3/options": "TYPE=eth\nBOOTPROTO='dhcp'\n",
        "ifaces/eno4/options": "TYPE=eth\nONBOOT=no\n",
        "ifaces/eno4/ipv4address": "10.4.0.1/24\n",
        "ifaces/vmbr0/iplink": "mtu 9000\n",
        "ifaces/vmbr0/ifup-post": "#!/bin/sh\n# nothing yet\n",
        "ifaces/vmbr0.10/ipv4address": "10.0.0.1/24 brd +\n",
        "ifaces/vmbr0.10/ipv4route": "default via 10.0.0.254\nreplace 10.8.0.0/16 via 10.0.0.2\n",
        "ifaces/vmbr0.10/resolv.conf": "search example.org\nnameserver 10.0.0.53\nnameserver 10.0.0.54",
    }.items():
        made.write(f"etc/net/{name}", text)
    made.mock("getent", "echo 10.0.0.1 STREAM pve1")
    made.mock("rpm", "[ $1 = -qa ] || echo 8.4.1")
    return made


def check_interfaces_file(node: ScriptedNode, text: str) -> Result:
    node.write(INTERFACES, text)
    return node.call("check_upgrade")


def list_differences(result: Result) -> list[str]:
    return [line.strip() for line in result.stderr.splitlines() if line.startswith("  ")]


def test_the_printed_file_is_complete_and_accepted(node: ScriptedNode) -> None:
    refused = node.call("check_upgrade")
    assert refused.returncode == 78
    assert refused.stdout[refused.stdout.index("auto lo") :] == CONVERTED
    assert check_interfaces_file(node, CONVERTED).returncode == 0


def test_each_missing_line_is_noticed(node: ScriptedNode) -> None:
    """Lines that other lines imply are exempt."""
    implied = (
        "auto eno1",
        "auto eno2",
        "auto bond0",
        "auto vmbr0",
        "vlan-raw-device vmbr0",
        "vlan-id 10",
        "bridge-fd 0",
    )
    lines = CONVERTED.splitlines(keepends=True)
    numbers = [number for number, line in enumerate(lines) if line.startswith(("auto", " "))]
    for number in numbers:
        node.write(f"cut/{number}", "".join(lines[:number] + lines[number + 1 :]))
    loop = f'for n in {" ".join(map(str, numbers))}; do interfaces={node.root}/cut/$n; [ -n "$(compare_interfaces_file "$text")" ] || echo $n; done'
    unnoticed = node.run(f"text=$(cat)\n{loop}", CONVERTED).stdout.split()
    members_mtu = [lines.index(f"iface {name} inet manual\n") + 1 for name in ("eno1", "eno2")]
    assert {lines[number].strip() for number in map(int, unnoticed) if number not in members_mtu} == {*implied}


def test_other_spellings_and_included_files_are_accepted(node: ScriptedNode) -> None:
    text = CONVERTED
    for old, new in {
        "bond-mode 802.3ad": "bond_mode 4",
        "bond-slaves eno1 eno2": "bond-slaves eno2 \\\n eno1",
        "bridge-vids 10-20 30": "bridge-vids 2-4094",
        "bridge-stp off": "bridge_stp no",
        "address 10.0.0.1/24": "address 10.0.0.1\n\tnetmask 255.255.255.0",
        "post-up ip address replace 10.0.1.1/24 dev vmbr0.10": "address 10.0.1.1/24",
        "post-up ip route replace 10.8.0.0/16 via 10.0.0.2 dev vmbr0.10 metric 5": "up /sbin/ip r add 10.8.0.0/16 metric 5 via 10.0.0.2",
        "lookup 20 priority 100 || true": "table 20",
        "iface eno1 inet manual\n    mtu 9000": "iface eno1 inet manual",
    }.items():
        text = text.replace(old, new)
    node.write("etc/network/interfaces.d/all", text)
    done = check_interfaces_file(node, "source interfaces.d/*\n")
    assert done.returncode == 0, done.stderr


def test_differences_are_named_and_can_be_accepted(node: ScriptedNode) -> None:
    text = CONVERTED.replace("address 10.0.0.1/24", "address 10.0.0.2/24").replace("10-20 30", "10-19 30")
    differences = list_differences(check_interfaces_file(node, text))
    assert differences == [
        "missing: vmbr0 bridge-vids 10-20",
        "missing: vmbr0.10 address 10.0.0.1/24",
        "not in the running network: vmbr0.10 address 10.0.0.2/24",
    ]
    assert (
        check_interfaces_file(
            node, text + "".join(f"# REVIEWED: {line.partition(': ')[2]}\n" for line in differences)
        ).returncode
        == 0
    )


def test_unconvertible_settings_are_refused_until_they_are_marked_as_reviewed(node: ScriptedNode) -> None:
    for name, text in {
        "ifup-post-local": "ethtool -K $1 gro off\n",
        "iftab": "eno1 mac 02:00:00:00:00:01\n",
        "sysctl.conf": "net.ipv4.ip_forward = 1\n",
        "ifaces/vmbr0/ifup-post": "#!/bin/sh\niptables -t nat -A POSTROUTING -j MASQUERADE\n",
        "ifaces/vmbr0/options": "CONFIG_FW=yes\nETHTOOL_OPTIONS='speed 100'\n",
        "ifaces/vmbr0/iplink": "mtu 9000 promisc on\n",
        "ifaces/vmbr0/qos/1/qdisc": "htb\n",
        "ifaces/vmbr0/ipv4route": "10.44.0.0/16 via 10.0.0.9\n",
        "ifaces/wg0/options": "TYPE=wg\n",
    }.items():
        node.write(f"etc/net/{name}", text)
    node.write("ip/-j -d link show", json.dumps(LINKS).replace('"arp_interval": 0', '"arp_interval": 500'))
    node.write(
        "ip/-o -f inet route show table all", f"{ROUTES}10.5.0.0/16 \\\tnexthop via 10.0.0.2 dev vmbr0.10 weight 1\n"
    )
    output = node.call("check_upgrade").stdout
    printed = output[output.index("auto lo") :]
    refused = check_interfaces_file(node, printed)
    items = [
        line.replace(str(node.root), "").removeprefix("cannot be converted automatically: ")
        for line in list_differences(refused)
    ]
    assert refused.returncode == 78 and sorted(items) == [
        "/etc/net/ifaces/vmbr0/ifup-post",
        "/etc/net/ifaces/vmbr0/ipv4route has 10.44.0.0/16, which is not active",
        "/etc/net/ifaces/vmbr0/qos",
        "/etc/net/iftab",
        "/etc/net/ifup-post-local",
        "/etc/net/sysctl.conf sets net.ipv4.ip_forward=1",
        "CONFIG_FW enables the firewall rules in /etc/net/ifaces/*/fw",
        "ETHTOOL_OPTIONS in /etc/net/ifaces/vmbr0/options",
        "bond0 arp_interval 500",
        "ip route 10.5.0.0/16 nexthop via 10.0.0.2 dev vmbr0.10 weight 1",
        "promisc in /etc/net/ifaces/vmbr0/iplink",
        "wg0 is an interface of type wireguard",
    ]
    assert check_interfaces_file(node, printed.replace("MANUAL", "REVIEWED")).returncode == 0


@pytest.mark.parametrize(("enabled", "status"), [("networking", 0), ("systemd-networkd", 78)])
def test_the_network_comparison_is_skipped_only_if_the_node_uses_ifupdown2(
    node: ScriptedNode, enabled: str, status: int
) -> None:
    node.mock("systemctl", f"[ $3 = {enabled} ]")
    assert node.call("check_upgrade").returncode == status


@pytest.mark.parametrize("output", ["", "warning: vmbr0: bridge inherits mtu from its ports.\nerror: line3: invalid"])
def test_a_file_that_ifupdown2_rejects_is_refused(node: ScriptedNode, output: str) -> None:
    node.mock("ifreload", f"printf '{output}' >&2; exit 1")
    assert node.call("require_interfaces_syntax").returncode == 78


def test_an_unreadable_network_is_refused(node: ScriptedNode) -> None:
    node.write("ip/-j -d link show")
    assert "cannot read the network configuration" in check_interfaces_file(node, CONVERTED).stderr


def test_the_file_is_checked_again_before_etcnet_is_disabled(node: ScriptedNode) -> None:
    node.mock("ifreload", "echo 'warning: vmbr0: bridge inherits mtu from its ports.' >&2; exit 1")
    node.mock("dhclient", ":")
    node.write(INTERFACES, CONVERTED.replace("    gateway 10.0.0.254\n", ""))
    assert list_differences(node.call("leave_etcnet")) == ["missing: route default via 10.0.0.254"]
    assert node.list_calls("systemctl (en|dis)able.*") == []
    node.write(INTERFACES, CONVERTED)
    assert node.call("leave_etcnet").returncode == 0
    assert node.list_calls("systemctl (en|dis)able.*") == ["systemctl enable networking", "systemctl disable network"]
