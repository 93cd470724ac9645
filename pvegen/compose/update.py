"""Template values for update.sh, which updates the nodes of a cluster one at a time.

A target is a combination of OS and Proxmox VE version, such as "pve-9". Its "series" are its major versions of Proxmox
VE, and its "suite" is the release name in APT repositories, such as "trixie".
"""

from typing import Any

from pvegen.describe.derivation.views import View
from pvegen.tables.kernel.derivation import derive_kernel_pin, removes_old_kernels
from pvegen.targets import Target, Targets

UPDATE = "update.sh"
# The target from which each target can be upgraded. Upgrades from before Proxmox VE 6 would change the corosync
# version.
_PREVIOUS_TARGET = {"pve-7": "pve-6", "pve-8": "pve-7", "pve-9": "pve-8", "alt-p10": "alt-p9", "alt-p11": "alt-p10"}


def has_update_script(view: View, target: Target) -> bool:
    """Whether the build includes update.sh. A node named "update" would have a script of the same name."""
    return target.name in _PREVIOUS_TARGET and view.node("update") is None


def can_upgrade_directly(old: str, new: str) -> bool:
    """Return whether update.sh can upgrade a node from the old OS and Proxmox VE version to the new one."""
    return _PREVIOUS_TARGET.get(new) == old


def load_previous_target(target: Target, targets: Targets) -> Target:
    """Return the target from which update.sh upgrades to this one."""
    return targets.load(_PREVIOUS_TARGET[target.name])


def get_kernel_package_prefix(target: Target) -> str:
    """Return what precedes a kernel series in the name of its package."""
    return "pve-kernel-" if target.pve["series"][0] == "7" else "proxmox-kernel-"


def plan_update_script(view: View, targets: Targets) -> dict[str, dict[str, Any]]:
    """Return {file name: template values} for the rolling update script update.sh, or nothing if it is not built."""
    target = targets.load(view.description.cluster.target)
    if not has_update_script(view, target):
        return {}
    older = load_previous_target(target, targets)
    oldest_major, newest_major = int(target.pve["series"][0]), int(target.pve["series"][-1])
    values = {
        "cluster": view.description.cluster.name,
        "is_cluster": view.is_cluster,
        "first_node": view.nodes[0].name,
        "roles": " ".join(role.name for role in view.description.role),
        "series": str(oldest_major),
        "newest": str(newest_major),
        "proxy": view.description.datacenter.http_proxy or "",
        "suite": target.packages["suite"],
        "older": older.packages["suite"],
        "debian": target.release["pattern"].partition(".")[0],
        "by_rpm": target.release["package_manager"] == "rpm",
        "leaves_etcnet": older.network["manager"] == "etcnet" and target.network["manager"] != "etcnet",
        "checker": f"pve{oldest_major - 1}to{oldest_major}",
        # The oldest Ceph release of this target is also the newest of the previous target.
        "ceph": (target.packages["ceph"] or [""])[0],
        "kernel_pins": _list_kernel_pins(view),
        "kernel_package_prefix": get_kernel_package_prefix(target),
        "kernel_removers": [node.name for node in view.nodes if removes_old_kernels(view.description, node.node)],
    }
    return {UPDATE: values}


def _list_kernel_pins(view: View) -> list[str]:
    """Return "NODE PIN" for each node that has a kernel pin."""
    return [f"{node.name} {pin}" for node in view.nodes if (pin := derive_kernel_pin(view.description, node.node))]
