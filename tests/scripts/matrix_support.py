"""Helpers that test_matrix.py shares with other tests."""

from __future__ import annotations

from pvegen import targets

TARGETS = targets.list_builtin_target_names()
SHELLS = ("dash", "bash", "busybox")
LINK = '[[link]]\nnetwork = "10.1.0.0/24"\n'
EXTRA_INTERFACES = """
address6 = "fd00::{number}/64"
[[node.interface]]
name = "eth1"
address = "10.1.0.{number}/24"
[[node.bridge]]
name = "vmbr1"
port = "eth2"
address = "10.2.0.{number}/24"
mtu = 9000
[[node.bridge]]
name = "vmbr2"
"""
"""The extra interfaces of each of three nodes: a NIC for the second link, a jumbo-frame bridge and a portless
bridge.
"""


def get_extra_nics(size: int) -> dict[str, list[str]]:
    """Returns the NICs that a node's sandbox has in addition to the first."""
    return {} if size < 3 else {"eth1": [], "eth2": []}
