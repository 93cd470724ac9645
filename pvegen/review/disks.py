"""The risks of changes to a node's ZFS pools, thin pools and directories."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.local_pools import POOL_KINDS
from pvegen.describe.document.source import Path
from pvegen.plan import Script

STEP = "disks"


def is_local_disk_key(path: Path) -> bool:
    """Returns whether a TOML key path concerns a node's local disks: a storage pool, its settings, or `zfs_arc_max`."""
    return len(path) > 2 and path[0] == "node" and path[2] in (*POOL_KINDS, "zfs_arc_max")


def assess_disk_change_risk(path: Path, new_value: Any) -> str:
    """Returns the risk level of changing one local disk setting of a node to `new_value`.

    If `path` refers to a whole storage pool, `new_value` is the pool's name, or None if the pool was removed.
    """
    if new_value is None or new_value is False:
        return "left"
    if isinstance(path[-1], int):
        return "formats"
    risks = {"zfs_arc_max": "zfs_tuning", "compression": "zfs_tuning", "add_storage": "shared"}
    return risks.get(path[-1], "pool_differs")


def has_local_pools(script: Script) -> bool:
    """Returns whether a node's script creates pools on the node's own disks."""
    return any(step.name == STEP and step.values["pools"] for step in script.steps)
