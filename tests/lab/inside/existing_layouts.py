"""Working networks that are written differently than a script would write them, each with a matching description."""

from __future__ import annotations

from typing import NamedTuple

_DESCRIPTION = """\
format = 3
[cluster]
name = "alone"
target = "{target}"
domain = "example.org"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
nic = "{port}"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
mode = "active-backup"
{vlan}"""
_FILE = """\
auto lo
iface lo inet loopback

auto bond0
iface bond0 inet manual
\tbond-slaves {members}
\tbond-mode active-backup
\tbond-miimon 100
{nics}
auto vmbr0
iface vmbr0 inet static
\taddress 10.0.0.251/24
\tbridge-ports {port}
\tbridge-stp off
\tbridge-fd 0
"""


class Layout(NamedTuple):
    """A node of the target with this /etc/network/interfaces, and its description."""

    target: str
    description: str
    file: str


def _make_vlan_port_layout(target: str) -> Layout:
    description = _DESCRIPTION.format(target=target, port="bond0.10", vlan='[[node.vlan]]\nparent = "bond0"\nid = 10\n')
    return Layout(target, description, _FILE.format(members="eth0 eth1", nics="", port="bond0.10"))


def _make_bond_master_layout(target: str) -> Layout:
    nics = "".join(f"\nauto {nic}\niface {nic} inet manual\n\tbond-master bond0\n" for nic in ("eth0", "eth1"))
    description = _DESCRIPTION.format(target=target, port="bond0", vlan="")
    return Layout(target, description, _FILE.format(members="none", nics=nics, port="bond0"))


LAYOUTS = {
    "vlan-port-without-stanza-pve-9": _make_vlan_port_layout("pve-9"),
    "vlan-port-without-stanza-pve-6": _make_vlan_port_layout("pve-6"),
    # Only ifenslave, for classic ifupdown, knows bond-master.
    "bond-master-pve-6": _make_bond_master_layout("pve-6"),
}

_VLAN_ON_UPLINK = """\
format = 3
cluster = {{ name = "alone", target = "{target}", domain = "example.org" }}
[[node]]
name = "pve1"
address = "10.0.0.251/24"
vlan = [{{ parent = "nic0", id = 40, address = "10.0.40.1/24" }}]
"""
VLAN_ON_UPLINK = {target: _VLAN_ON_UPLINK.format(target=target) for target in ("pve-9", "pve-6", "alt-p10")}
"""{target: a description without `nic` that adds a VLAN to the port of the existing vmbr0}"""

INSTALLED_FILE = """\
auto lo
iface lo inet loopback

auto eth0
iface eth0 inet manual

auto eth1
iface eth1 inet manual

auto bond0
iface bond0 inet manual
\tbond-slaves eth0 eth1
\tbond-miimon 100
\tbond-mode 802.3ad
\tbond-xmit-hash-policy layer2+3

auto vmbr0
iface vmbr0 inet manual
\tbridge-ports bond0
\tbridge-stp off
\tbridge-fd 0
\tbridge-vlan-aware yes
\tbridge-vids 2-4094

auto vmbr0.10
iface vmbr0.10 inet static
\taddress 10.0.0.251/24
\tgateway 10.0.0.1

source /etc/network/interfaces.d/*
"""
"""The result of an answer file with a bond and a VLAN (generate_ifupdown2_config in pve-installer 9.2.13)."""
_INSTALLED = """\
format = 3
cluster = { name = "alone", target = "pve-9", domain = "example.org" }
[[node]]
name = "pve1"
address = "10.0.0.251/24"
gateway = "10.0.0.1"
address_vlan = 10
nic = "bond0"
bond = [{ name = "bond0", nics = ["eth0", "eth1"], mode = "802.3ad" }]
"""
INSTALLED = {
    "as-installed": _INSTALLED,
    "fewer-vlans": f'{_INSTALLED}vlan_aware = true\nvlans = "10-20"\nmtu = 1400\n',
    "not-vlan-aware": f"{_INSTALLED}vlan_aware = false\n",
}
"""Descriptions for which `pvegen answer` has the installer write that file."""
