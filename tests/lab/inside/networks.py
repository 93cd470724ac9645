"""The descriptions of the networks that the tests bring up."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from faults.sample import EVERY
from nodes.node import Node
from nodes.words import parse_spec
from sandbox.system_definitions import SYSTEMS
from scripts.nodes import description

from . import nfs, three_nodes
from .existing_layouts import INSTALLED, LAYOUTS, VLAN_ON_UPLINK

NODES = (
    "pve-9 vlan.with-address bond.for-storage route.with-its-end guest-bridge.manual",
    "pve-9 bridge.vmbr0 vlan-aware.own-bridge vlan.below-a-bridge mtu.jumbo",
    "pve-8 vlan-aware.for-guests spare-nic.manual ipv6.with-route",
    "alt-p10 vlan.with-address bond.for-storage ipv6.of-etcnet",
    "alt-p8 bridge.vmbr0 vlan.with-address bond.for-storage",
)
"""Nodes of tests/nodes that need this kernel."""

TARGETS = sorted(folder.name for folder in SYSTEMS.iterdir())
# ALT's targets below p11 and classic ifupdown have no VLAN-aware bridges.
AWARE = ("alt-p11", "pve-7", "pve-8", "pve-9")


@dataclass(frozen=True)
class Network:
    """A description and the switch configuration that it needs.

    text: the description. target: its target. nics: the number of NICs per node. lags: the NICs that the switch also
    bonds, {name: (mode, NICs)}. vlans: the switch's addresses by VLAN; 0 is untagged. isolated: the NICs on a
    separate switch. pings: the addresses that pve1 must reach, as ping arguments. prepare: a command to run on each
    node before the script. changed_text: a later description of the same nodes. guests: {VLAN: whether the main
    bridge allows it for a guest}.
    """

    text: str
    target: str
    nics: int
    lags: dict[str, tuple[str, tuple[str, ...]]]
    vlans: dict[int, str]
    pings: tuple[str, ...]
    isolated: tuple[str, ...] = ()
    prepare: str = ":"
    changed_text: str = ""
    guests: Mapping[int, bool] = field(default_factory=dict)


def _make_network(
    target: str, own: str, *, nics: int, count: int = 1, network: str = "", changes: Sequence[str] = (), **switch: Any
) -> Network:
    """Returns a Network. NN in OWN stands for the node's last octet. CHANGES alternates old text and its
    replacement.
    """
    lines = [own.replace("NN", str(250 + number)) for number in range(1, count + 1)]
    text = then = description(target, lines, network=network, limits=three_nodes.LIMITS)
    for before, after in zip(changes[::2], changes[1::2], strict=True):
        assert before in then
        then = then.replace(before, after)
    return Network(text, target, nics, changed_text=then, **switch)


# LACP below the main bridge, a VLAN beside the bridge on the same bond; a bond with large frames below another bridge;
# IPv6; a bridge without a port.
_LACP = """
nic = "bond0"
address6 = "fd00::NN/64"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
mode = "802.3ad"
hash_policy = "layer3+4"
[[node.bond]]
name = "bond1"
nics = ["eth2", "eth3"]
[[node.vlan]]
parent = "bond0"
id = 50
address = "10.5.0.NN/24"
[[node.bridge]]
name = "vmbr1"
port = "bond1"
address = "10.1.0.NN/24"
mtu = 9000
[[node.bridge]]
name = "vmbr2"
"""

# The main bridge on a VLAN of a bond that spreads by a hash; a VLAN with a name of its own; a bridge on a VLAN of a NIC.
_TAGGED = """
nic = "bond0.40"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
mode = "balance-xor"
[[node.vlan]]
parent = "bond0"
id = 40
[[node.vlan]]
parent = "bond0"
id = 60
name = "vlan60"
address = "10.6.0.NN/24"
address6 = "fd00:6::NN/64"
[[node.vlan]]
parent = "eth2"
id = 70
[[node.bridge]]
name = "vmbr1"
port = "eth2.70"
address = "10.7.0.NN/24"
"""

# VLAN-aware bridges, the node itself in one of their VLANs.
_AWARE = """
nic = "bond0"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
[[node.vlan]]
parent = "vmbr0"
id = 50
address = "10.5.0.NN/24"
[[node.bridge]]
name = "vmbr1"
port = "eth2"
vlan_aware = true
vlans = "10 20-29"
"""

# The node's own address on a VLAN of the main bridge, on a bond that prefers its second NIC.
_OWN = """
nic = "bond0"
address_vlan = 50
address6 = "fd00::NN/64"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
primary = "eth1"
"""
_GATEWAY = {0: "10.0.0.1/24"}
_SEVERAL = "s/^multiple_vlan_aware_bridge_support=0/multiple_vlan_aware_bridge_support=1/"


def _generate_networks() -> Iterator[tuple[str, Network]]:
    for target in TARGETS:
        yield (
            f"lacp-{target}",
            _make_network(
                target,
                _LACP,
                nics=4,
                count=2,
                lags={"lag0": ("802.3ad", ("eth0", "eth1"))},
                vlans=_GATEWAY,
                isolated=("eth2", "eth3"),  # otherwise a node answers ARP requests from both of its bridges
                pings=("10.0.0.252", "fd00::252", "10.5.0.252", "10.1.0.252 -s 8972 -M do"),
                changes=('"layer3+4"', '"layer2+3"'),
            ),
        )
        yield (
            f"tagged-{target}",
            _make_network(
                target,
                _TAGGED,
                nics=3,
                lags={"lag0": ("balance-xor", ("eth0", "eth1"))},
                vlans={40: "10.0.0.1/24", 60: "10.6.0.1/24", 70: "10.7.0.1/24"},
                pings=("10.0.0.1", "10.6.0.1", "10.7.0.1"),
                changes=('mode = "balance-xor"', 'mode = "balance-rr"\nmiimon = 200'),
            ),
        )
        yield (
            f"own-{target}",
            _make_network(target, _OWN, nics=2, lags={}, vlans={50: "10.0.0.1/24"}, pings=("10.0.0.1",)),
        )
    for target in AWARE:
        yield (
            f"aware-{target}",
            _make_network(
                target,
                _AWARE,
                nics=3,
                network='vlan_aware = true\nvlans = "2-100 200"',
                lags={},
                vlans={**_GATEWAY, 50: "10.5.0.1/24", 60: "10.6.0.1/24", 300: "10.30.0.1/24"},
                pings=("10.0.0.1", "10.5.0.1"),
                guests={60: True, 300: False},
                changes=('"2-100 200"', '"2-60"', '"10 20-29"', '"10 25-35"'),
                prepare=f"sed -i {_SEVERAL} /etc/network/ifupdown2/ifupdown2.conf",
            ),
        )


NETWORKS = dict(_generate_networks())
USUAL = ("lacp-alt-p11", "tagged-alt-p8", "aware-alt-p11")
"""The networks that get every test unless PVEGEN_EVERY=1 selects all. Emulation is slow, and these cover each kind
once.
"""
BRIEF = (
    "lacp-alt-p9", "lacp-pve-6", "tagged-alt-p8-pve5", "tagged-alt-p10", "tagged-pve-7", "aware-pve-8", "tagged-pve-9",
    "own-alt-p8", "own-pve-8",
)  # fmt: skip
"""The networks that, in addition to USUAL, are only brought up and compared."""


def select_networks(*names: str) -> list[str]:
    """Returns NAMES, or all networks with PVEGEN_EVERY=1. Inside the virtual machine it always returns all.

    USUAL comes first, because pytest groups tests whose parameters have the same index.
    """
    order = [*USUAL, *BRIEF, *(name for name in NETWORKS if name not in USUAL + BRIEF)]
    return [name for name in order if EVERY or name in names or "PVEGEN_IN_VM" in os.environ]


def list_descriptions() -> list[str]:
    """Returns all descriptions whose scripts the host must build."""
    texts = {text for network in NETWORKS.values() for text in (network.text, network.changed_text)}
    texts |= {Node(parse_spec(text)).description for text in NODES}
    texts |= {layout.description for layout in LAYOUTS.values()} | {*VLAN_ON_UPLINK.values(), *INSTALLED.values()}
    return sorted(texts | {three_nodes.describe_cluster(target) for target in TARGETS} | {nfs.TEXT, nfs.MORE})
