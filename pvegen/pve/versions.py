"""Versions of Proxmox VE: which of them a target's nodes may run, and what that means for a feature."""

from __future__ import annotations

import re
from typing import Any

Version = tuple[int, ...]

# What a series' last release is taken for where the target does not say it.
_NEWEST = 99

# Before libpve-common-perl 8.2.0 __read_etc_network_interfaces of PVE/INotify.pm takes no other for a bridge.
ANY_BRIDGE_SINCE = "8.2"
OLD_BRIDGE = re.compile(r"vmbr(0|[1-9]\d{0,2}|[1-3]\d{3}|40([0-8]\d|9[0-4]))")


def parse_version(text: str) -> Version:
    """ "7.1" as numbers to compare."""
    return tuple(int(number) for number in re.findall("[0-9]+", text))


def get_version_range(target: Any) -> tuple[Version, Version]:
    """The first and the last version that nodes of a target may run. ValueError for a target without any series."""
    series = sorted(int(one) for one in target.pve["series"])
    if not series:
        raise ValueError("a target without a series")
    newest = target.pve.get("newest", "")
    return (series[0], 0), parse_version(newest) if newest else (series[-1], _NEWEST)


def target_lacks_feature(target: Any, since: str, gone: str = "") -> bool:
    """Whether no node of a target can have what came with a version, or went with another one."""
    first, last = get_version_range(target)
    return parse_version(since) > last or (gone != "" and parse_version(gone) <= first)


def get_required_version(target: Any, since: str) -> str:
    """The version that a node must have for something, where not every node of the target has it; else nothing."""
    first, _ = get_version_range(target)
    return since if parse_version(since) > first else ""
