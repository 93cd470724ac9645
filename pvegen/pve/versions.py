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


def version(text: str) -> Version:
    """ "7.1" as numbers to compare."""
    return tuple(int(number) for number in re.findall("[0-9]+", text))


def span(target: Any) -> tuple[Version, Version]:
    """The first and the last version that nodes of a target may run. ValueError for a target without any series."""
    series = sorted(int(one) for one in target.pve["series"])
    if not series:
        raise ValueError("a target without a series")
    newest = target.pve.get("newest", "")
    return (series[0], 0), version(newest) if newest else (series[-1], _NEWEST)


def lacks(target: Any, since: str, gone: str = "") -> bool:
    """Whether no node of a target can have what came with a version, or went with another one."""
    first, last = span(target)
    return version(since) > last or (gone != "" and version(gone) <= first)


def wanted(target: Any, since: str) -> str:
    """The version that a node must have for something, where not every node of the target has it; else nothing."""
    first, _ = span(target)
    return since if version(since) > first else ""
