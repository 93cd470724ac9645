"""The installation writes the running network as a static one, or names what it cannot write."""

from __future__ import annotations

import ipaddress
import random

import pytest
from helpers.awk_support import AWKS, run_awk
from helpers.installation_support import ADDRESS, MAC, format_link

NIC = f"link {format_link()}\n"
CLOUD = f"""link 1: lo: <LOOPBACK,UP> mtu 65536 \\    link/loopback 00:00:00:00:00:00
link {format_link(options="mtu 1450")}
link {format_link("ens4", mac="52:54:00:00:00:02")}
address 2: ens3    inet 10.0.0.5/32 metric 100 scope global dynamic ens3\\       valid_lft 86000sec
address 2: ens3    inet 10.0.1.5/24 scope global ens3\\       valid_lft forever
address 2: ens3    inet6 fd00::77/64 scope global temporary dynamic \\       valid_lft 600sec
address 2: ens3    inet6 fd00::5/64 scope global dynamic mngtmpaddr noprefixroute \\       valid_lft 600sec
route 4 default via 172.31.1.1 dev ens3 proto dhcp src 10.0.0.5 metric 100
route 4 10.0.1.0/24 dev ens3 proto kernel scope link src 10.0.1.5
route 4 10.9.0.0/16 via 172.31.1.1 dev ens3 proto static
route 4 172.31.1.1 dev ens3 proto dhcp scope link src 10.0.0.5 metric 100
route 4 198.51.100.53 via 172.31.1.1 dev ens3 proto dhcp src 10.0.0.5 metric 100
route 4 local 10.0.0.5 dev ens3 table local proto kernel scope host src 10.0.0.5
rule 0:\tfrom all lookup local
route 6 fd00::/64 dev ens3 proto ra metric 100 expires 590sec pref medium
route 6 default nhid 7 via fe80::1 dev ens3 proto ra metric 100 expires 1790sec pref medium
route 6 default via fe80::2 dev ens3 proto ra metric 100 expires 1790sec pref medium
"""
STATIC = """auto lo
iface lo inet loopback

auto ens3
iface ens3 inet static
\taddress 10.0.0.5/32
\tgateway 172.31.1.1
\tmtu 1450
\tpost-up ip address replace 10.0.1.5/24 dev ens3
\tpost-up ip route replace 10.9.0.0/16 via 172.31.1.1 onlink dev ens3
\tpost-up ip route replace 172.31.1.1 metric 100 dev ens3

iface ens3 inet6 static
\taddress fd00::5/64
\tgateway fe80::1

source /etc/network/interfaces.d/*
"""


def read_records(output: str, awk: str = AWKS[0]) -> str:
    return run_awk(("shared/words", "shared/addresses", "install/running_network"), stdin=output, awk=awk)


@pytest.mark.parametrize("awk", AWKS)
def test_addresses_gateways_routes_and_the_mtu_become_static(awk: str) -> None:
    records = read_records(CLOUD, awk)
    assert "unsupported" not in records
    assert run_awk(["install/static_interfaces"], stdin=records, awk=awk) == STATIC


def test_a_peer_becomes_a_route() -> None:
    records = read_records(f"{NIC}address 2: ens3 inet 10.0.0.5 peer 10.0.0.1/32 scope global ens3\n")
    assert records.splitlines()[:-1] == ["address ens3 10.0.0.5/32", "route ens3 4 10.0.0.1"]


def test_the_mtu_of_a_lease_moves_from_its_routes_to_the_nic() -> None:
    records = read_records(f"{NIC}address {ADDRESS}\nroute 4 default via 10.0.0.1 dev ens3 proto dhcp mtu 1450\n")
    assert records.splitlines()[1:] == ["gateway ens3 10.0.0.1", f"nic ens3 {MAC} 1450"]


def test_the_port_of_a_bond_is_identified_by_its_permanent_address() -> None:
    port = format_link(mac=f"02:00:00:00:00:09 permaddr {MAC}", options="mtu 9000 master bond0", kind="bond_slave")
    assert f"nic ens3 {MAC} 9000\n" in read_records(f"link {port}\n")


@pytest.mark.parametrize(
    "lines",
    [
        "rule 100: from 10.0.0.5 lookup main",
        "route 4 default via 10.0.0.1 dev ens3 table 7",
        "route 4 blackhole 10.8.0.0/16",
        "route 4 default \\ nexthop via 10.0.0.1 dev ens3 weight 1 \\ nexthop via 10.0.0.2 dev ens3 weight 1",
        "route 4 default via inet6 fe80::1 dev ens3",
        "route 4 10.8.0.0/16 via 10.0.0.1 dev ens3 mtu lock 1400",
        "route 6 default via fe80::1 dev ens3 metric 100\nroute 6 default via fe80::2 dev ens3 metric 200",
        "address 1: lo inet 10.7.0.1/32 scope global lo",
        f"link {format_link('v7@ens3', kind='vlan protocol 802.1Q id 7')}\naddress 3: v7 inet 10.7.0.1/24",
        f"link {format_link('ens4', options='mtu 1500 master br0', kind='bridge_slave')}",
        f"link {format_link('ens4', mac='02:00:00:00:00:09 permaddr 52:54:00:00:00:02')}",
    ],
)
def test_a_setting_that_cannot_be_written_is_named(lines: str) -> None:
    assert read_records(f"{NIC}address {ADDRESS}\n{lines}\n").count("unsupported") == 1


@pytest.mark.parametrize("seed", range(5))
def test_a_random_route_is_kept_unless_the_address_provides_it(seed: int) -> None:
    chance = random.Random(seed)
    own = ipaddress.IPv4Interface(f"10.0.0.5/{chance.randint(22, 26)}")
    targets = [
        ipaddress.IPv4Network((0x0A000000 + chance.randrange(2048), chance.randint(20, 32)), strict=False)
        for _ in range(60)
    ]
    routes = "".join(f"route 4 {target} dev ens3 proto dhcp scope link\n" for target in targets)
    records = read_records(f"{NIC}address 2: ens3 inet {own}\n{routes}").splitlines()
    assert records[1:-1] == [f"route ens3 4 {target}" for target in targets if not target.subnet_of(own.network)]
