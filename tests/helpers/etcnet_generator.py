"""Generates etcnet files line by line, with a description to merge into them."""

from __future__ import annotations

import random
from typing import NamedTuple

OWN = 'address = "10.0.0.251/24"\n'
BOND = 'nic = "bond0"\n[[node.bond]]\nname = "bond0"\nnics = ["eth0", "eth1"]\nmode = "802.3ad"\nmiimon = 100\n'
# The lines of [[node]], and those of [network].
DESCRIPTIONS = [
    (OWN, ""),
    (OWN, 'nameservers = ["10.0.0.2", "10.0.0.1"]'),
    (OWN, 'gateway = "10.0.0.254"'),
    (OWN.replace("251", "77"), ""),
    (OWN.replace("/24", "/16"), ""),
    (OWN + 'address6 = "fd00:0:1::5/64"\n', ""),
    (OWN + 'addresses = ["10.0.1.5/24"]\n', ""),
    (OWN + "mtu = 9000\n", ""),
    (OWN + 'ports = ["eth1"]\n', ""),
    (OWN + 'address_on = "nic"\n', ""),
    (OWN + BOND, ""),
    (OWN + '[[node.route]]\nto = "10.8.0.0/16"\nvia = "10.0.0.3"\n', ""),
    ('address = "keep"\nhosts_address = "10.0.0.251"\n', ""),
]
OPTIONS = [
    "ONBOOT=yes", "ONBOOT=on # at boot", "CONFIG_IPV4=yes", "CONFIG_IPV4=true", "CONFIG_WIRELESS=no", "DISABLED=no",
    "NM_CONTROLLED=yes", "CONFIG_QOS=no", "ETHTOOL='speed 1000 duplex full'", "# HOST=eth9", "", "DHCP_HOSTNAME=pve1",
    'NOTE="two\nlines"',
]  # fmt: skip
METHODS = ["BOOTPROTO=static"] * 5 + ['BOOTPROTO="static"', "export BOOTPROTO=static", "", "BOOTPROTO=dhcp"]
OWN_ADDRESSES = ["10.0.0.251/24", "10.0.0.251/255.255.255.0", "10.0.0.251/24 brd +", "10.0.0.251/24 label {name}:1"]
# Lines that the interface with the node's address may have besides.
LINES = {
    "ipv4address": ["10.0.0.9/24", "10.0.1.5/24", "192.168.7.7/24", "10.7.7.8", "# 10.0.0.251/24", ""],
    "ipv6address": ["fd00:0:1::5/64", "fd00:0:0:1::5/64", "FD00:0:1:0::6/64", "2001:db8::7/48"],
    "ipv4route": [
        "default via 10.0.0.2 metric 500", "default via 10.0.0.1 table 100", "10.8.0.0/16 via 10.0.0.2",
        "add 10.8.0.0/16 via 10.0.0.2 dev {name} mtu 1300", "10.8.0.0/24 via 10.0.0.4", "blackhole 10.66.0.0/16",
        "10.9.0.0/255.255.0.0 via 10.0.0.2 src 10.0.0.251", "# 10.5.0.0/16 via 10.0.0.251 dev {name}",
        "10.10.0.0/16 nexthop via 10.0.0.3 dev {name} nexthop via 10.0.0.4 dev {name}",
    ],
    "ipv4rule": ["from 10.0.0.251 lookup 100", "add iif {name} lookup 7"],
    "ipneigh": ["10.0.0.7 lladdr 02:00:00:00:00:07"],
    "sysctl.conf": ["rp_filter=2", "net.ipv4.conf.{name}.proxy_arp = 1"],
    "iplink": ["mtu 9000", "txqueuelen 5000 mtu 1400", "promisc on"],
    "resolv.conf": ["search lab.test", "nameserver 10.0.0.1", "nameserver 9.9.9.9", "options rotate"],
}  # fmt: skip


class Sample(NamedTuple):
    """Further lines of the two tables of the description, and the files below /etc/net/ifaces."""

    node: str
    network: str
    files: dict[str, str]


def generate_sample(seed: int) -> Sample:
    dice = random.Random(seed)
    name = dice.choice(["eth0", "eth0", "vmbr0"])
    lines = {f"{nic}/options": ["TYPE=eth", *dice.sample(OPTIONS, dice.randint(0, 3))] for nic in ("eth0", "eth1")}
    if name == "vmbr0":
        ports = dice.choice(["HOST='eth0'", "HOST=eth0 # it's the uplink", 'HOST="eth5 eth0"', 'HOST="eth0 \\\neth5"'])
        lines["vmbr0/options"] = ["TYPE=bri", ports, *dice.sample(OPTIONS, dice.randint(0, 3))]
        lines["vmbr0/brctl"] = dice.sample(["stp AUTO off", "setfd AUTO 0", "setageing AUTO 100"], dice.randint(0, 3))
    lines[f"{name}/options"].append(dice.choice(METHODS))
    for file, choices in LINES.items():
        lines[f"{name}/{file}"] = dice.sample(choices, min(len(choices), dice.choice([0, 0, 1, 2, 3])))
    for file, choices in (("ipv4address", OWN_ADDRESSES), ("ipv4route", ["default via 10.0.0.1", "0/0 via 10.0.0.1"])):
        others = lines[f"{name}/{file}"]
        others.insert(dice.randint(0, len(others)), dice.choice(choices))
    if lines[f"{name}/ipv6address"]:
        lines[f"{name}/options"].append("CONFIG_IPV6=yes")
    files = {
        path: "".join(f"{line}\n" for line in text).replace("{name}", name) for path, text in lines.items() if text
    }
    return Sample(*dice.choice(DESCRIPTIONS), files)
