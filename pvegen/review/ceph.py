"""Assesses the risk of changing Ceph settings. Unlike other cluster-wide settings, they affect every Ceph node."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from pvegen.describe.document.source import Path
from pvegen.plan import Script

STEP = "ceph"


def is_ceph_key(path: Path) -> bool:
    """Returns whether a TOML key path belongs to the [ceph] table or to a node's `ceph_disks`."""
    return path[0] == "ceph" or path[-1] == "ceph_disks"


def list_ceph_change_risks(key: str, old: Script | None, new: Script) -> Iterator[str]:
    """Yields the risks that changing a Ceph setting has for one node, by comparing its old and new script steps."""
    was, now = _get_ceph_step_values(old), _get_ceph_step_values(new)
    if key in ("network", "cluster_network"):
        if now.get(key) and now[key] != was.get(key):
            if was:
                yield "ceph_network"
            elif new.values["creates"]:
                yield "shared"
        elif was.get(key) and not now.get(key):
            yield "left"
        return
    name, risk = {"ceph_disks": ("disks", "erases"), "pools": ("pools", "shared")}.get(key, ("daemons", "ceph_daemon"))
    before, after = set(was.get(name, ())), set(now.get(name, ()))
    changed = before ^ after
    if key == "managers":
        changed &= {"mgr"}
    elif key == "monitors" and "mon" not in changed:
        return
    if changed & after:
        yield risk
    if changed & before:
        yield "left"


def _get_ceph_step_values(script: Script | None) -> Mapping[str, Any]:
    return next((step.values for step in script.steps if step.name == STEP), {}) if script else {}
