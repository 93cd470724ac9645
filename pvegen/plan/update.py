"""The values of update.sh, which brings a cluster's nodes up to date, one after the other."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import View
from pvegen.targets import Target, Targets

UPDATE = "update.sh"
# The release before each that has a way from it: from Proxmox VE 6 on, where corosync is the same.
_PREVIOUS_TARGET = {"pve-7": "pve-6", "pve-8": "pve-7", "pve-9": "pve-8", "alt-p10": "alt-p9", "alt-p11": "alt-p10"}


def has_update_script(view: View, target: Target) -> bool:
    """Whether the build includes update.sh. A node named "update" would have a script of the same name."""
    return target.name in _PREVIOUS_TARGET and view.node("update") is None


def can_upgrade_directly(old: str, new: str) -> bool:
    """Whether it leads from one target to the other."""
    return _PREVIOUS_TARGET.get(new) == old


def plan_update_script(view: View, targets: Targets) -> dict[str, dict[str, Any]]:
    """By the script's name; nothing where the cluster has none."""
    target = targets.load(view.description.cluster.target)
    if not has_update_script(view, target):
        return {}
    older = targets.load(_PREVIOUS_TARGET[target.name])
    first, last = int(target.pve["series"][0]), int(target.pve["series"][-1])
    values = {
        "cluster": view.description.cluster.name,
        "is_cluster": view.is_cluster,
        "series": str(first),
        "newest": str(last),
        "suite": target.packages["suite"],
        "older": older.packages["suite"],
        "by_rpm": target.release["package_manager"] == "rpm",
        "leaves_etcnet": older.network["manager"] == "etcnet" != target.network["manager"],
        "checker": f"pve{first - 1}to{first}",
        # The first one that Proxmox builds for it is the last of the release before.
        "ceph": (target.packages["ceph"] or [""])[0],
    }
    return {UPDATE: values}
