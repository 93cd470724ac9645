"""Assesses the risk of changing Ceph settings. Unlike other cluster-wide settings, they affect every Ceph node."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from pvegen.document.source import Path
from pvegen.pve.storage import CEPH_COPIES, CEPH_MIN_COPIES
from pvegen.script import Script
from pvegen.tables.ceph.model import Ceph
from pvegen.tables.edit import ChangedStep, Edit

STEP = "ceph"
DATA_RISKS = ("ceph_minimum", "ceph_moves", "ceph_copies")
"""The risks of pool changes that affect stored data. A change runbook repeats them."""
_PROFILE_KEYS = ("k", "m", "device_class")


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an edit of [ceph], or of a node's `ceph_disks` or [[node.osd]]."""
    if edit.path[0] == "ceph":
        nodes = [node for node in edit.new.scripts if node in edit.old.scripts]
    else:
        nodes = [edit.old.description.node[int(edit.path[1])].name]
    if edit.path[:2] == ("ceph", "config"):
        only_deletes = (edit.now or {}).items() <= (edit.was or {}).items()
        return edit.set_risk("left") if only_deletes else edit.steps
    name = _find_table_name(edit.path, edit.now, edit.old.description.ceph)
    return [step for step in edit.steps if step.step != STEP] + _list_ceph_steps(edit, edit.path, name, nodes)


def _list_ceph_steps(edit: Edit, path: Path, name: str, nodes: list[str]) -> list[ChangedStep]:
    """Returns the script steps that the Ceph setting at `path` affects on these nodes.

    It compares the complete old and new scripts, because one Ceph setting on its own may produce no step.
    """
    return [ChangedStep(node, STEP, risk) for node in nodes for risk in _list_risks(edit, path, name, node)]


def _list_risks(edit: Edit, path: Path, name: str, node: str) -> Iterator[str]:
    """Yields the risks that changing a Ceph setting has for one node, by comparing its old and new script steps.

    `name` is the pool or file system that `path` belongs to, if any.
    """
    was, now = _get_ceph_step_values(edit.old.scripts.get(node)), _get_ceph_step_values(edit.new.scripts[node])
    key = str(path[-1])
    if name and now:
        # The other nodes change no pool that has data.
        may_apply = node == now["maker"]
        risks = _list_pool_risks(edit, name) if path[1] == "pool" else _list_fs_risks(name, now)
        yield from dict.fromkeys(risk if may_apply or risk == "left" else "harmless" for risk in risks)
    elif key in ("network", "cluster_network"):
        if now.get(key) and now[key] != was.get(key):
            if was:
                yield "ceph_network"
            elif node == now["maker"]:
                yield "shared"
        elif was.get(key) and not now.get(key):
            yield "left"
    elif key in ("size", "min_size") and not name:
        if now.get(key) != was.get(key):
            yield "ceph_manual" if now.get(key) else "left"
    elif "osd" in path:
        yield from _list_risks_of_list("ceph_disks", was, now)
        yield from dict.fromkeys(_list_osd_risks(was, now))
    elif not name:
        yield from _list_risks_of_list(key, was, now)


def _list_osd_risks(was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[str]:
    """Yields the risks of the settings in [[node.osd]], for new and existing OSDs."""
    for disk in now.get("disks", ()):
        before, after = _list_osd_settings(was, disk), _list_osd_settings(now, disk)
        if disk not in was.get("disks", ()):
            if now["osds"].get(disk, {}).get("devices"):
                yield "ceph_osd_device"
        elif after - before:
            yield "ceph_manual"
        elif before - after:
            yield "left"


def _list_osd_settings(values: Mapping[str, Any], disk: str) -> set[tuple[str, str]]:
    """Returns the name and value of each described setting of the OSD on a disk."""
    osd = values.get("osds", {}).get(disk, {})
    settings = {key: osd.get(key) for key in ("crush_device_class", "encrypted")}
    for one in osd.get("devices", ()):
        settings |= {one["role"]: one["device"], f"{one['role']} size": one["size"]}
    return {(key, value) for key, value in settings.items() if value}


def _find_table_name(path: Path, new_value: Any, old: Ceph) -> str:
    """Returns the name of the [[ceph.pool]] or [[ceph.fs]] at a path, or "". `new_value` names an added table."""
    if path[:2] not in (("ceph", "pool"), ("ceph", "fs")):
        return ""
    tables, number = getattr(old, str(path[1])), int(path[2])
    return str(tables[number].name if number < len(tables) else new_value)


def _list_fs_risks(name: str, now: Mapping[str, Any]) -> Iterator[str]:
    yield "shared" if name in now["file_systems"] else "left"


def _list_pool_risks(edit: Edit, name: str) -> Iterator[str]:
    """Yields the risks of an added or removed [[ceph.pool]], or of one of its keys.

    A pool that was not described may exist already, so its settings are compared with those of a new pool.
    """
    old, new = edit.old.description.ceph, edit.new.description.ceph
    pools = next((pool.split_settings() for pool in new.pool if pool.name == name), {})
    if not pools:
        yield "left"
    for pool, after in pools.items():
        before = old.split_pool_settings().get(pool)
        if before is None:
            yield "shared"
            changed = [key for key in after if "k" not in after or key not in _PROFILE_KEYS]
        else:
            edited = str(edit.path[-1])
            changed = [edited] if before.get(edited) != after.get(edited) else []
        for key in changed:
            yield _get_setting_risk(key, (before or {}).get(key), after)


def _get_setting_risk(key: str, old: Any, settings: Mapping[str, Any]) -> str:
    """Returns the risk of changing a pool's key from `old` to its value in `settings`."""
    new = settings.get(key)
    if new is None:
        return "left"
    if "k" in settings and key in _PROFILE_KEYS:
        return "ceph_manual"
    if key == "size":
        return "ceph_copies" if new < (old or CEPH_COPIES) else "ceph_moves"
    if key == "min_size":
        return "ceph_copies" if new < (old or CEPH_MIN_COPIES) else "ceph_minimum"
    return "ceph_moves" if key != "pg_autoscale_mode" or new == "on" else "shared"


def _list_risks_of_list(key: str, was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[str]:
    """Yields the risks of a changed list of disks, pool names or nodes."""
    name, risk = {"ceph_disks": ("disks", "erases"), "pools": ("pools", "shared")}.get(key, ("daemons", "ceph_daemon"))
    before, after = set(was.get(name, ())), set(now.get(name, ()))
    changed = before ^ after
    if key == "pools":
        changed -= {pool["name"] for pool in now.get("pool_settings", ())}
    elif key == "metadata_servers":
        changed, risk = changed & {"mds"}, "ceph_mds"
        if now and not changed:
            yield "harmless"  # Its verify tests the servers of the other nodes.
    elif key == "managers":
        changed &= {"mgr"}
    elif key == "monitors" and "mon" not in changed:
        return
    if changed & after:
        yield risk
    if changed & before:
        yield "left"


def _get_ceph_step_values(script: Script | None) -> Mapping[str, Any]:
    return next((step.values for step in script.steps if step.name == STEP), {}) if script else {}
