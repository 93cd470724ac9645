"""The merge of a description into /etc/network/interfaces: exact results, refusals and queries, in every awk."""

from __future__ import annotations

import difflib
import re
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.awk_support import AWKS, COMMON, run_awk
from helpers.interfaces_support import MERGE_PROGRAM, format_description, merge, query

LO = "auto lo\niface lo inet loopback\n"
NIC = f"{LO}auto eno1\niface eno1 inet static\n\taddress 10.0.0.251/24\n\tgateway 10.0.0.1\n"
BRIDGE = f"{LO}auto vmbr0\niface vmbr0 inet static\n\taddress 10.0.0.251/24\n\tgateway 10.0.0.1\n\tbridge-ports eno1\n"
ENO1 = format_description('nic = "eno1"')
ROUTE = format_description('nic = "eno1"\n[[node.route]]\nto = "10.8.0.0/16"\nvia = "10.0.0.3"')
MTU = format_description('nic = "eno1"\naddress_on = "nic"\nmtu = 9000')
BOND = '[[node.bond]]\nname = "bond0"\nnics = ["eno1", "eno2"]\n'
DNS = format_description('nic = "eno1"', 'gateway = "10.0.0.1"\nnameservers = ["10.0.0.1"]')
SEARCH = format_description('nic = "eno1"', 'gateway = "10.0.0.1"\nnameservers = ["10.0.0.1"]\nsearch = ["a.example"]')
VLAN = format_description('nic = "eno1"\naddress_vlan = 20')
VLAN_FILE = (
    NIC.replace("eno1", "vmbr0.20")
    + "auto vmbr0\niface vmbr0 inet manual\n\tbridge-ports eno1\n\tbridge-vlan-aware yes\n"
)
# The changes when the address of NIC moves to a new bridge.
MOVE = (
    "-iface eno1 inet static", "+auto vmbr0", "+iface vmbr0 inet static", "+\tbridge-ports eno1", "+\tbridge-stp off",
    "+\tbridge-fd 0", "+", "+iface eno1 inet manual",
)  # fmt: skip


class MergeCase(NamedTuple):
    """`changes` are all lines that the merge removes (-) and adds (+), in any order. `facts` is input of merge.awk."""

    description: str
    file: str
    changes: tuple[str, ...] = ()
    facts: str = ""
    classic: bool = False


def replace(old: str, new: str) -> tuple[str, str]:
    return f"-\t{old}", f"+\t{new}"


CASES = {
    "two routes in a line": MergeCase(
        ROUTE,
        f"{BRIDGE}\tup ip route add 10.8.0.0/16 via 10.0.0.2 && ip route add 10.9.0.0/16 via 10.0.0.2\n",
        replace(
            "up ip route add 10.8.0.0/16 via 10.0.0.2 && ip route add 10.9.0.0/16 via 10.0.0.2",
            "up ip route replace 10.8.0.0/16 via 10.0.0.3 && ip route add 10.9.0.0/16 via 10.0.0.2",
        ),
    ),
    "a route keeps its attributes when it gets another router": MergeCase(
        ROUTE, f"{BRIDGE}\tup ip route add 10.8.0.0/16 via 10.0.0.2 mtu 1300\n",
        replace("up ip route add 10.8.0.0/16 via 10.0.0.2 mtu 1300", "up ip route replace 10.8.0.0/16 via 10.0.0.3 mtu 1300"),
    ),
    "a fallback route stays": MergeCase(
        ROUTE, f"{BRIDGE}\tup ip route add 10.8.0.0/16 via 10.0.0.9 metric 50\n\tup ip route add 10.8.0.0/16 via 10.0.0.2\n",
        replace("up ip route add 10.8.0.0/16 via 10.0.0.2", "post-up ip route replace 10.8.0.0/16 via 10.0.0.3 dev vmbr0"),
    ),
    "a route with a netmask is the described one": MergeCase(
        ROUTE, f"{BRIDGE}\tup route add -net 10.8.0.0 netmask 255.255.0.0 gw 10.0.0.3 vmbr0\n"
    ),
    "the other port stays": MergeCase(
        format_description('nic = "eno1"\n[[node.interface]]\nname = "eth1"\naddress = "10.5.0.1/24"\n[[node.bridge]]\nname = "vmbr1"'),
        f"{BRIDGE}auto vmbr1\niface vmbr1 inet manual\n\tbridge-ports eth2 eth1\n",
        (*replace("bridge-ports eth2 eth1", "bridge-ports eth2"), "+", "+auto eth1", "+iface eth1 inet static", "+\taddress 10.5.0.1/24"),
    ),
    "the MTU of a route is not that of the bridge": MergeCase(ENO1, f"{NIC}\tup ip route add 10.8.0.0/16 via 10.0.0.2 mtu 1300\n", MOVE),
    "an MTU on the way down is not that of the bridge": MergeCase(ENO1, f"{NIC}\tpost-down ip link set eno1 mtu 1500\n", MOVE),
    "only the prefix length of one of two addresses changes": MergeCase(
        ENO1, BRIDGE.replace("\taddress 10.0.0.251/24", "\taddress 10.0.0.7/24\n\taddress 10.0.0.251/16"),
        replace("address 10.0.0.251/16", "address 10.0.0.251/24"),
    ),
    "a backslash at the end of a file that does not change": MergeCase(ENO1, f"{BRIDGE}iface eth7 inet manual\n\tup true \\\n"),
    "a backslash at the end, and a change above it": MergeCase(
        ENO1, BRIDGE.replace(".251", ".250") + "iface eth7 inet manual\n\tup true \\\n",
        replace("address 10.0.0.250/24", "address 10.0.0.251/24"),
    ),
    "IPv6 addresses that differ in the place of their zeros": MergeCase(
        format_description('nic = "eno1"\naddress6 = "fd00:0:0:1::5/64"'),
        f"{BRIDGE}iface vmbr0 inet6 static\n\taddress fd00:0:1::5/64\n", ("+\taddress fd00:0:0:1::5/64",),
    ),
    "the old address becomes the gateway": MergeCase(
        ENO1, BRIDGE.replace("10.0.0.1\n", "10.0.0.254\n").replace(".251", ".1") + "\tup ip rule add from 10.0.0.1 lookup 9\n",
        (
            *replace("address 10.0.0.1/24", "address 10.0.0.251/24"), *replace("gateway 10.0.0.254", "gateway 10.0.0.1"),
            *replace("up ip rule add from 10.0.0.1 lookup 9", "up ip rule add from 10.0.0.251 lookup 9"),
        ),
    ),
    "a script keeps its name": MergeCase(ENO1, f"{NIC}\tpost-up /etc/network/eno1.sh\n", MOVE),
    "a script that is named after $IFACE keeps its name": MergeCase(
        ENO1, f"{NIC}\tpost-up /etc/network/$IFACE.sh $IFACE\n",
        (*MOVE, *replace("post-up /etc/network/$IFACE.sh $IFACE", "post-up /etc/network/eno1.sh $IFACE")),
    ),
    "a netmask above its address": MergeCase(
        ENO1, BRIDGE.replace("\taddress 10.0.0.251/24", "\tnetmask 255.255.255.0\n\taddress 10.0.0.251"), classic=True
    ),
    "a netmask above an address that gets a neighbour": MergeCase(
        ENO1, BRIDGE.replace("\taddress 10.0.0.251/24", "\tnetmask 255.255.0.0\n\taddress 10.7.0.5\n\taddress 10.6.0.5/24"),
        ("-\tnetmask 255.255.0.0", *replace("address 10.7.0.5", "address 10.7.0.5/16"), "+\taddress 10.0.0.251/24"),
    ),
    "a netmask that ifupdown2 has ignored": MergeCase(
        ENO1, BRIDGE.replace("\taddress 10.0.0.251/24", "\tnetmask 255.255.255.0\n\taddress 10.0.0.251"),
        ("-\tnetmask 255.255.255.0", *replace("address 10.0.0.251", "address 10.0.0.251/24")),
        facts="missing ip address del 10.0.0.251/32 dev vmbr0\n",
    ),
    "a netmask moves as it is": MergeCase(
        ENO1, NIC.replace("/24", "\n\tnetmask 255.255.255.0"), MOVE, facts="missing ip address del 10.0.0.251/24 dev eno1\n"
    ),
    "a redundant netmask stays": MergeCase(
        ENO1, BRIDGE.replace(".251/24", ".250/24\n\tnetmask 255.255.255.0"), replace("address 10.0.0.250/24", "address 10.0.0.251/24")
    ),
    "the peer of another address stays": MergeCase(
        ENO1, BRIDGE.replace(".251", ".250") + "iface vmbr0 inet static\n\taddress 10.7.0.5/32\n\tpointopoint 10.7.0.1\n",
        replace("address 10.0.0.250/24", "address 10.0.0.251/24"),
    ),
    "a glob that covers the port": MergeCase(ENO1, BRIDGE.replace("ports eno1", "ports glob eno0-3")),
    "ports on two lines": MergeCase(format_description('nic = "eno1"\nports = ["eno2"]'), f"{BRIDGE}\tbridge-ports eno2\n"),
    "ports in the stanzas of both families": MergeCase(
        format_description('nic = "eno2"'), f"{BRIDGE}iface vmbr0 inet6 manual\n\tbridge-ports eno1\n",
        ("-\tbridge-ports eno1", *replace("bridge-ports eno1", "bridge-ports eno2")),
    ),
    "a described MTU leaves a command that adds a link": MergeCase(
        MTU, f"{NIC}\tup ip link add link eno1 name mv0 mtu 1400 type macvlan\n", ("+\tmtu 9000",)
    ),
    "a described MTU leaves the rest of a command": MergeCase(
        MTU, f"{NIC}\tup ip link set eno1 mtu 1400 txqueuelen 1400\n",
        replace("up ip link set eno1 mtu 1400 txqueuelen 1400", "up ip link set eno1 mtu 9000 txqueuelen 1400"),
    ),
    "a described MTU replaces one that is written to sysfs": MergeCase(
        MTU, f"{NIC}\tup echo 1400 >/sys/class/net/eno1/mtu\n", replace("up echo 1400 >/sys/class/net/eno1/mtu", "mtu 9000")
    ),
    "a described MTU leaves that of another device": MergeCase(
        MTU, f"{NIC}\tup ip link set tun0 mtu 1400\n", ("+\tmtu 9000",), classic=True
    ),
    "an address moves to a new VLAN": MergeCase(
        format_description('nic = "vlan20"\naddress_on = "nic"\n[[node.vlan]]\nname = "vlan20"\nid = 20\nparent = "eno1"'), NIC,
        (
            "-iface eno1 inet static", "+auto vlan20", "+iface vlan20 inet static", "+\tvlan-raw-device eno1", "+\tvlan-id 20",
            "+", "+iface eno1 inet manual",
        ),
    ),
    "an alias is not an auto line": MergeCase(ENO1, f"{NIC}\talias uplink for vmbr0\n", MOVE),
    "ifupdown2 ignores an auto line below the stanza": MergeCase(
        ENO1, BRIDGE.replace("auto vmbr0\n", "") + "auto vmbr0\n", ("+auto vmbr0",)
    ),
    "classic ifupdown takes an auto line anywhere": MergeCase(ENO1, BRIDGE.replace("auto vmbr0\n", "") + "auto vmbr0\n", classic=True),
    "a trailing comment does not make a link command": MergeCase(
        ENO1, f"{NIC}\tup ip route add 10.8.0.0/16 dev eno1 # not for ethtool on eno1\n",
        (*MOVE, *replace("up ip route add 10.8.0.0/16 dev eno1 # not for ethtool on eno1", "up ip route add 10.8.0.0/16 dev vmbr0 # not for ethtool on eno1")),
    ),
    "a trailing comment does not name a routing table": MergeCase(ROUTE, f"{BRIDGE}\tup ip route add 10.8.0.0/16 via 10.0.0.3 # table 7\n"),
    "an unknown option stays where nothing moves": MergeCase(
        ENO1, BRIDGE.replace(".251", ".250") + "\tfrobnicate yes\n", replace("address 10.0.0.250/24", "address 10.0.0.251/24")
    ),
    "a default does not replace an option": MergeCase(
        format_description('nic = "eno1"\nvlan_aware = true'), f"{BRIDGE}\tbridge-vids 10 20\n", ("+\tbridge-vlan-aware yes",)
    ),
    "a bridge passes the VLAN of an undescribed interface": MergeCase(
        format_description('nic = "eno1"\nvlan_aware = true\nvlans = "10"'),
        f"{BRIDGE}\tbridge-vlan-aware yes\n\tbridge-vids 2-4094\niface storage inet manual\n\tvlan-raw-device vmbr0\n\tvlan-id 30\n",
        replace("bridge-vids 2-4094", "bridge-vids 10 30"),
    ),
    "bridge-trunk is bridge-vids": MergeCase(
        VLAN, f"{VLAN_FILE}\tbridge-trunk 10\n", replace("bridge-trunk 10", "bridge-trunk 10 20")
    ),
    "a VLAN is added before a comment": MergeCase(
        VLAN, f"{VLAN_FILE}\tbridge-vids 10 # not 20\n", replace("bridge-vids 10 # not 20", "bridge-vids 10 20 # not 20")
    ),
    "bond-ports is bond-slaves": MergeCase(
        format_description(f'nic = "bond0"\n{BOND}'),
        BRIDGE.replace("ports eno1", "ports bond0") + "auto bond0\niface bond0 inet manual\n\tbond-ports eno1 eno2\n",
    ),
    "another spelling of yes": MergeCase(format_description('nic = "eno1"\nvlan_aware = true'), f"{BRIDGE}\tbridge-vlan-aware on\n"),
    "a VLAN port without a stanza": MergeCase(
        format_description(f'nic = "bond0.10"\n{BOND}[[node.vlan]]\nparent = "bond0"\nid = 10'),
        BRIDGE.replace("ports eno1", "ports bond0.10") + "auto bond0\niface bond0 inet manual\n\tbond-slaves eno1 eno2\n",
    ),
    "a VLAN port without a stanza has the MTU of its parent": MergeCase(
        format_description('nic = "eno1.10"\nmtu = 9000\n[[node.vlan]]\nparent = "eno1"\nid = 10'),
        BRIDGE.replace("ports eno1", "ports eno1.10\n\tmtu 9000") + "auto eno1\niface eno1 inet manual\n\tmtu 9000\n",
    ),
    "a bond whose NICs name it": MergeCase(
        format_description(f'nic = "bond0"\n{BOND}'),
        BRIDGE.replace("ports eno1", "ports bond0") + "auto bond0\niface bond0 inet manual\n\tbond-slaves none\n"
        "iface eno1 inet manual\n\tbond-master bond0\niface eno2 inet manual\n\tbond-master bond0\n",
        classic=True,
    ),
    "a NIC stops naming its bond when it gets an address": MergeCase(
        format_description(f'nic = "bond0"\n{BOND}[[node.interface]]\nname = "eno3"\naddress = "10.5.0.1/24"'),
        BRIDGE.replace("ports eno1", "ports bond0") + "auto bond0\niface bond0 inet manual\n\tbond-slaves eno1 eno2\n"
        "auto eno3\niface eno3 inet manual\n\tbond-master bond0\n",
        ("-iface eno3 inet manual", "+iface eno3 inet static", *replace("bond-master bond0", "address 10.5.0.1/24")),
        classic=True,
    ),
    "a static resolv.conf has the name servers": MergeCase(DNS, BRIDGE, facts="resolver static\n"),
    "resolvconf has the name servers": MergeCase(DNS, BRIDGE, facts="resolver nameserver 10.0.0.1\n"),
    "resolvconf lacks a name server": MergeCase(
        DNS, BRIDGE, ("+\tdns-nameservers 10.0.0.1", "+\tdns-search example.org"), facts="resolver nameserver 10.0.0.10\n"
    ),
    "resolvconf lacks the search domain": MergeCase(
        SEARCH, BRIDGE, ("+\tdns-nameservers 10.0.0.1", "+\tdns-search a.example"), facts="resolver nameserver 10.0.0.1\n"
    ),
    "a name server is no longer described": MergeCase(
        DNS, f"{BRIDGE}\tdns-nameservers 10.0.0.1 10.0.0.2\n", replace("dns-nameservers 10.0.0.1 10.0.0.2", "dns-nameservers 10.0.0.1"),
        facts="resolver nameserver 10.0.0.1\nresolver nameserver 10.0.0.2\n",
    ),
    "name servers are written along with another change": MergeCase(
        DNS, NIC, (*MOVE, "+\tdns-nameservers 10.0.0.1", "+\tdns-search example.org"), facts="resolver nameserver 10.0.0.1\n"
    ),
    "an undescribed search domain stays": MergeCase(DNS, f"{BRIDGE}\tdns-search corp\n", ("+\tdns-nameservers 10.0.0.1",)),
}  # fmt: skip


def list_changes(old: str, new: str) -> list[str]:
    """Return the removed and added lines, sorted. A line that only changes its place is not listed."""
    diff = difflib.ndiff(sorted(old.splitlines()), sorted(new.splitlines()))
    return sorted(line[0] + line[2:] for line in diff if line[0] in "+-")


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", CASES)
def test_merge_makes_exactly_these_changes(name: str, awk: str) -> None:
    case = CASES[name]
    merged = merge(case.description, case.file, case.facts, classic=case.classic, awk=awk)
    assert list_changes(case.file, merged) == sorted(case.changes), merged
    assert case.changes or merged == case.file
    assert merge(case.description, merged, case.facts, classic=case.classic, awk=awk) == merged


@pytest.mark.parametrize(
    "line",
    [
        "alias uplink",
        "post-down ip link set eno1 mtu 1500",
        "up /usr/local/bin/retry ethtool -K eno1 tso off",
        "up sh -c '/sbin/ethtool -K eno1 tso off'",
        "up for nic in eno1; do ethtool -K $nic tso off; done",
        "up ethtool -K eno1 tso off # then ip route add",
    ],
)
def test_link_settings_stay_with_the_nic(line: str) -> None:
    assert merge(ENO1, f"{NIC}\t{line}\n").endswith(f"\niface eno1 inet manual\n\t{line}\n")


REFUSALS = {
    "an unknown option would have to move": (ENO1, NIC, "frobnicate yes"),
    "a nested shell mixes link and address commands": (ENO1, NIC, "up sh -c 'ethtool -K $IFACE tso off; ip rule add from all'"),
    "a new stanza would follow a backslash": (ENO1, f"{NIC}iface eth7 inet manual\n", "up true \\"),
    "a glob would need another port": (ENO1, BRIDGE.replace("\tbridge-ports eno1\n", ""), "bridge-ports glob eth0-3"),
    "a pattern that awk cannot compile": (ENO1, BRIDGE.replace("\tbridge-ports eno1\n", ""), "bridge-ports regex (?:eno[9-0]"),
    "a route has several routers": (ROUTE, BRIDGE, "up ip route add 10.8.0.0/16 nexthop via 10.0.0.2 nexthop via 10.0.0.4"),
    "a route depends on the command before it": (ROUTE, BRIDGE, "up ip route add 10.9.0.0/16 via 10.0.0.2 && ip route add 10.8.0.0/16 via 10.0.0.2"),
    "another command relies on the MTU": (MTU, NIC, "up ip link set eno1 mtu 1400 && ip link set eno1.5 mtu 1400"),
    "an address cannot be read": (MTU, NIC, "address 10.0.0.300/24"),
}  # fmt: skip


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", REFUSALS)
def test_refusal_names_the_line(name: str, awk: str) -> None:
    description, file, line = REFUSALS[name]
    assert merge(description, f"{file}\t{line}\n", awk=awk) == f"unclear: {line}"


def test_script_that_sets_another_mtu_is_refused() -> None:
    assert merge(MTU, NIC, "script-mtu eno1 1400\n") == "unclear: mtu 1400, in if-up.d or rc.local"


@pytest.mark.parametrize("awk", AWKS)
def test_file_may_have_a_relative_path(awk: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("interfaces").write_text(BRIDGE)
    assert run_awk(MERGE_PROGRAM, awk=awk, operands=["-", "interfaces"]) == BRIDGE


def test_moves_and_replaced_addresses_are_reported() -> None:
    file = NIC.replace(".251", ".250")
    assert merge(ENO1, file, output="moves") == "eno1:vmbr0\n"
    assert merge(ENO1, file, output="addresses") == "10.0.0.250=10.0.0.251\n"


def test_described_address_beside_a_lease_is_reported() -> None:
    file = f"{LO}auto eno1\niface eno1 inet dhcp\n"
    keys = 'nic = "eno1"\nhosts_address = "10.0.0.251"\n'
    description = format_description(f'{keys}address6 = "fd00::5/64"', "", "keep")
    assert merge(description, file, output="leases") == "vmbr0\n"
    assert merge(format_description(keys, "", "keep"), file, output="leases") == ""
    assert merge(format_description('nic = "eno1"\naddress6 = "fd00::5/64"'), file, output="leases") == ""


QUERIED = """\
source /etc/other/*
source-directory parts
allow-hotplug eno3 eno4
auto vmbr0 eno2
iface vmbr0 inet static
    address 10.0.0.251
    netmask 255.255.255.0
    bridge_ports eno1 \\
        regex eth.* glob swp1-2
    up ip route add default via 10.0.0.1 && ip -6 rule add iif $IFACE lookup 5 2>/dev/null
    up ip link set eno1 mtu 9000; /opt/setup vmbr0 # or /opt/other
    down /opt/teardown vmbr0
iface eno2 inet manual
    bond-master bond0
iface eno5 inet static
    alias auto eno5
    address 10.5.0.1/24
    mtu 1400
"""
ANSWERS = {
    "sources": ["/etc/other/*", "FOLDER/parts/*"],
    "hotplug": ["eno3 eno4"],
    "boot": [
        "ip address add 10.0.0.251/24 dev vmbr0",
        *(f"ip link set {port} master vmbr0" for port in ("eno1", "swp1", "swp2")),
        "ip link set eno2 master bond0",
    ],
    "gateways": ["vmbr0 10.0.0.1"],
    "mtus": ["eno1 9000", "eno5 1400"],
    "unknown-commands": ["/opt/setup vmbr0"],
    "rule-removals": ["ip -6 rule del iif vmbr0 lookup 5"],
}


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", ANSWERS)
def test_each_query_returns_the_expected_lines(name: str, awk: str) -> None:
    assert re.sub(r"(?m)^.*/parts/", "FOLDER/parts/", query(name, QUERIED, awk=awk)).splitlines() == ANSWERS[name]


@pytest.mark.needs("ifquery")
@pytest.mark.core
def test_every_option_of_ifupdown2_has_a_scope() -> None:
    """Otherwise a move is refused. That is intended for devices that we know nothing about."""
    sources = "".join(path.read_text("utf-8") for path in Path("/usr/share/ifupdown2/addons").glob("*.py"))
    options = set(re.findall(r"""["']([a-z0-9-]+)["']\s*:\s*\{\s*["']help["']""", sources))
    unknown = run_awk(
        (*COMMON, "network/interfaces/options"), 'get_option_scope($0) == "unknown"', "\n".join(options)
    ).split()
    assert len(options) > 100
    hooks = {"pre-up", "up", "post-up", "pre-down", "down", "post-down"}
    assert {name for name in unknown if not name.startswith("ovs-")} - hooks == {"ppp-physdev", "provider", "vrf-table"}


@pytest.mark.needs("ifquery")
@pytest.mark.core
def test_every_alias_of_ifupdown2_is_known() -> None:
    sources = "".join(path.read_text("utf-8") for path in Path("/usr/share/ifupdown2/addons").glob("*.py"))
    options = dict(re.findall(r"""["']([a-z-]+)["']\s*:\s*\{[^{}]*?["']aliases["']\s*:\s*\[["']([a-z-]+)""", sources))
    assert {"bond-slaves", "bridge-vids"} <= options.keys()
    program = "{ print normalize_key($0), get_option_scope(normalize_key($0)) }"
    found = run_awk((*COMMON, "network/interfaces/options"), program, "\n".join(options.values())).splitlines()
    # Nothing compares the values of tunnel options, so their scope is enough.
    for option, (key, scope) in zip(options, map(str.split, found), strict=True):
        assert scope == "link" and (key == option or option.startswith("tunnel-")), option
