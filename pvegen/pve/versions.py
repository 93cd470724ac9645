"""Compares Proxmox VE versions with the range of versions that a target covers.

A target is the system that the nodes run, such as "pve-9". Its "series" are its major versions of Proxmox VE.
"""

import re
from typing import Any

Version = tuple[int, ...]

# The minor version assumed for the last release if the target does not give one.
_NEWEST = 99

# Before libpve-common-perl 8.2.0, __read_etc_network_interfaces in PVE/INotify.pm recognizes only bridges that match
# OLD_BRIDGE.
ANY_BRIDGE_SINCE = "8.2"
OLD_BRIDGE = re.compile(r"vmbr(0|[1-9]\d{0,2}|[1-3]\d{3}|40([0-8]\d|9[0-4]))")  # vmbr0 to vmbr4094


def parse_version(text: str) -> Version:
    """Convert a version such as "7.1" to a tuple of integers."""
    return tuple(int(number) for number in re.findall("[0-9]+", text))


def get_version_range(target: Any) -> tuple[Version, Version]:
    """Return the oldest and newest Proxmox VE version that a supported OS (`target`) can have.

    Raises ValueError if its definition lists no major version.
    """
    series = sorted(int(major) for major in target.pve["series"])
    if not series:
        raise ValueError("a target without a series")
    newest = target.pve.get("newest", "")
    first = (series[0], 0)
    last = parse_version(newest) if newest else (series[-1], _NEWEST)
    return first, last


def target_lacks_feature(target: Any, since: str, gone: str = "") -> bool:
    """Return whether a feature is missing from every Proxmox VE version that a supported OS (`target`) can have.

    `since` is the version that added the feature, and `gone` the version that removed it.
    """
    first, last = get_version_range(target)
    return parse_version(since) > last or (gone != "" and parse_version(gone) <= first)


def get_min_version_to_check_on_node(target: Any, since: str) -> str:
    """Return the minimum Proxmox VE version that a node must check for at run time, or "" if no check is needed.

    A feature added in version `since` needs the check if the node's OS (`target`) can have an older Proxmox VE.
    """
    first, _ = get_version_range(target)
    return since if parse_version(since) > first else ""
