"""Three-node clusters with a bond, VLANs on it and on a NIC, and a second corosync link if the target supports one."""

from __future__ import annotations

import os

from faults.sample import EVERY, pick
from sandbox.system_definitions import SYSTEMS
from scripts.nodes import Nodes, description

from .trunk import Trunk

# The machine is emulated: everything takes ten times as long.
LIMITS = {"unit": 200, "network": 200, "quorum": 200, "join": 600, "api": 200, "ssh": 200}
SHELLS = ("dash", "bash", "busybox")
USUAL = (("alt-p10", "dash"), ("pve-9", "bash"), ("pve-6", "busybox"))
"""(target, shell) of clusters on etcnet, ifupdown2 and ifupdown. Each takes minutes, so the seed selects one unless
PVEGEN_EVERY=1 selects all.
"""
ONE_LINK = ("alt-p8", "alt-p8-pve5")
"""The targets whose corosync has only one link. They use the second network as an ordinary network."""

_LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
_OWN = """
nic = "bond0"
address6 = "fd00::NN/64"
[[node.bond]]
name = "bond0"
nics = ["eth0", "eth1"]
[[node.vlan]]
parent = "bond0"
id = 40
[[node.vlan]]
parent = "bond0"
id = 50
address = "10.5.0.NN/24"
[[node.vlan]]
parent = "eth2"
id = 70
address = "10.1.0.NN/24"
[[node.bridge]]
name = "vmbr1"
port = "bond0.40"
"""


def select_cases() -> list[tuple[str, str]]:
    """Returns (target, shell) of each cluster to test. Inside the virtual machine it returns all of them."""
    if EVERY or "PVEGEN_IN_VM" in os.environ:
        return [(folder.name, shell) for folder in sorted(SYSTEMS.iterdir()) for shell in SHELLS]
    return pick(USUAL, 1, "whole")


def describe_cluster(target: str) -> str:
    """Returns the description of the cluster for a target."""
    own = [_OWN.replace("NN", str(250 + number)) for number in (1, 2, 3)]
    return description(target, own, tables="" if target in ONE_LINK else _LINK, limits=LIMITS)


def make_nodes(target: str) -> Nodes:
    """Returns the cluster's nodes for a target, on a switch that passes tagged frames."""
    return Nodes(describe_cluster(target), more_nics={"eth1": [], "eth2": []}, switch=Trunk({}, {0: "10.0.0.1/24"}))
