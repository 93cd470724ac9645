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


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an edit of [ceph], or of a node's `ceph_disks` or [[node.osd]]."""
    if edit.path[0] == "ceph":
        nodes = [node for node in edit.new.scripts if node in edit.old.scripts]
    else:
        nodes = [edit.old.description.node[int(edit.path[1])].name]
    name = _find_table_name(edit.path, edit.now, edit.old.description.ceph)
    return [step for step in edit.steps if step.step != STEP] + _list_ceph_steps(edit, edit.path, name, nodes)


def assess_new_node(edit: Edit) -> list[ChangedStep]:
    """Returns the steps for the Ceph disks of an added node."""
    return _list_ceph_steps(edit, ("osd",), "", [edit.now])


def _list_ceph_steps(edit: Edit, path: Path, name: str, nodes: list[str]) -> list[ChangedStep]:
    """Returns the script steps that the Ceph setting at `path` affects on these nodes.

    It compares the complete old and new scripts, because one Ceph setting on its own may produce no step.
    """
    return [
        ChangedStep(node, STEP, risk)
        for node in nodes
        for risk in _list_risks(path, name, edit.old.scripts.get(node), edit.new.scripts[node])
    ]


def _list_risks(path: Path, name: str, old: Script | None, new: Script) -> Iterator[str]:
    """Yields the risks that changing a Ceph setting has for one node, by comparing its old and new script steps.

    `name` is the pool or file system that `path` belongs to, if any.
    """
    was, now = _get_ceph_step_values(old), _get_ceph_step_values(new)
    key = str(path[-1])
    if name and now:
        # The other nodes change no pool that has data.
        may_apply = new.node == now["maker"]
        risks = _list_pool_risks(path, name, was, now) if path[1] == "pool" else _list_fs_risks(name, now)
        yield from dict.fromkeys(risk if may_apply or risk == "left" else "harmless" for risk in risks)
    elif key in ("network", "cluster_network"):
        if now.get(key) and now[key] != was.get(key):
            if was:
                yield "ceph_network"
            elif new.node == now["maker"]:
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


def _list_pool_risks(path: Path, name: str, was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[str]:
    """Yields the risks of an added or removed [[ceph.pool]], or of one of its keys.

    A pool that was not described may exist already, so its settings are compared with those of a new pool.
    """
    before, after = _get_pool_settings(was, name), _get_pool_settings(now, name)
    if after is None:
        yield "left"
        return
    if before is None:
        yield "shared"
    for key in after if before is None else [str(path[-1])]:
        old, new = (before or {}).get(key), after.get(key)
        if new is None:
            yield "left"
        elif key == "size":
            yield "ceph_copies" if int(new) < int(old or CEPH_COPIES) else "ceph_moves"
        elif key == "min_size":
            yield "ceph_copies" if int(new) < int(old or CEPH_MIN_COPIES) else "ceph_minimum"
        else:
            yield "ceph_moves" if key != "pg_autoscale_mode" or new == "on" else "shared"


def _get_pool_settings(values: Mapping[str, Any], name: str) -> dict[str, str] | None:
    """Returns the described settings of a [[ceph.pool]], or None if the step has no such pool."""
    for pool in values.get("pool_settings", ()):
        if pool["name"] == name:
            return dict(word.split("=") for word in pool["words"])
    return None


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
