"""Assesses the risk of changing Ceph settings. Unlike other cluster-wide settings, they affect every Ceph node.

`was` and `now` are the template values of a node's old and new step (see plan.py), and are empty if it has none.
"maker" is the node that applies changes of pools. Only the settings of an erasure-coded pool have "k".

An edit is one changed key or table, with a path such as ("ceph", "pool", 0, "size") or ("node", 1, "ceph_disks"). Its
own `edit.was` and `edit.now` are the old and the new value at that path.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from pvegen.document.source import Path
from pvegen.pve.storage import CEPH_COPIES, CEPH_MIN_COPIES
from pvegen.script import Script
from pvegen.script.risks import Risk
from pvegen.tables.ceph.model import Ceph
from pvegen.tables.edit import ChangedStep, Edit

STEP = "ceph"
DATA_RISKS = (Risk.CEPH_MINIMUM, Risk.CEPH_MOVES, Risk.CEPH_COPIES)
"""The risks of pool changes that affect stored data. A change runbook repeats them."""
_PROFILE_KEYS = ("k", "m", "device_class")


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an edit of [ceph], or of a node's `ceph_disks` or [[node.osd]]."""
    if edit.path[0] == "ceph":
        nodes = [node for node in edit.new.scripts if node in edit.old.scripts]
    else:
        nodes = [edit.old.description.node[edit.entry_index].name]

    if edit.path[:2] == ("ceph", "config"):
        only_deletes = (edit.now or {}).items() <= (edit.was or {}).items()
        return edit.set_risk(Risk.LEFT_UNCHANGED) if only_deletes else edit.steps

    steps = [step for step in edit.steps if step.step != STEP]
    for node in nodes:
        steps += [ChangedStep(node, STEP, risk) for risk in _list_risks(edit, node)]
    return steps


def _list_risks(edit: Edit, node: str) -> Iterator[Risk]:
    """Yields the risks of the edit for one node.

    It compares the complete old and new scripts, because one Ceph setting on its own may produce no step.
    """
    was = _get_ceph_step_values(edit.old.scripts.get(node))
    now = _get_ceph_step_values(edit.new.scripts[node])
    key = str(edit.path[-1])
    pool_or_fs = _find_table_name(edit.path, edit.now, edit.old.description.ceph)

    if pool_or_fs:
        yield from dict.fromkeys(_list_pool_or_fs_risks(edit, pool_or_fs, node, now))
    elif key in ("network", "cluster_network"):
        yield from _list_network_risks(key, node, was, now)
    elif key in ("size", "min_size"):
        if now.get(key) != was.get(key):
            yield Risk.CEPH_MANUAL if now.get(key) else Risk.LEFT_UNCHANGED
    elif "osd" in edit.path:
        yield from _list_risks_of_list("ceph_disks", was, now)
        yield from dict.fromkeys(_list_osd_risks(was, now))
    else:
        yield from _list_risks_of_list(key, was, now)


def _list_pool_or_fs_risks(edit: Edit, name: str, node: str, now: Mapping[str, Any]) -> Iterator[Risk]:
    if not now:
        return
    risks = _list_pool_risks(edit, name) if edit.path[1] == "pool" else _list_fs_risks(name, now)
    for risk in risks:
        # The other nodes change no pool that has data.
        yield risk if node == now["maker"] or risk == Risk.LEFT_UNCHANGED else Risk.HARMLESS


def _list_network_risks(key: str, node: str, was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[Risk]:
    old_network, new_network = was.get(key), now.get(key)
    if new_network and new_network != old_network:
        if was:
            yield Risk.CEPH_NETWORK
        elif node == now["maker"]:
            yield Risk.CLUSTER_WIDE
    elif old_network and not new_network:
        yield Risk.LEFT_UNCHANGED


def _list_osd_risks(was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[Risk]:
    """Yields the risks of the settings in [[node.osd]], for new and existing OSDs."""
    for disk in now.get("disks", ()):
        before, after = _list_osd_settings(was, disk), _list_osd_settings(now, disk)
        if disk not in was.get("disks", ()):
            if now["osds"].get(disk, {}).get("devices"):
                yield Risk.CEPH_OSD_DEVICE
        elif after - before:
            yield Risk.CEPH_MANUAL
        elif before - after:
            yield Risk.LEFT_UNCHANGED


def _list_osd_settings(values: Mapping[str, Any], disk: str) -> set[tuple[str, str]]:
    """Returns the name and value of each described setting of the OSD on a disk."""
    osd = values.get("osds", {}).get(disk, {})
    settings = {key: osd.get(key) for key in ("crush_device_class", "encrypted")}
    for device in osd.get("devices", ()):
        settings |= {device["role"]: device["device"], f"{device['role']} size": device["size"]}
    return {(key, value) for key, value in settings.items() if value}


def _find_table_name(path: Path, new_value: Any, old: Ceph) -> str:
    """Returns the name of the [[ceph.pool]] or [[ceph.fs]] at a path, or "". `new_value` names an added table."""
    if path[:2] not in (("ceph", "pool"), ("ceph", "fs")):
        return ""
    _ceph, array_name, index = path[:3]
    tables, number = getattr(old, str(array_name)), int(index)
    return str(tables[number].name if number < len(tables) else new_value)


def _list_fs_risks(name: str, now: Mapping[str, Any]) -> Iterator[Risk]:
    yield Risk.CLUSTER_WIDE if name in now["file_systems"] else Risk.LEFT_UNCHANGED


def _list_pool_risks(edit: Edit, name: str) -> Iterator[Risk]:
    """Yields the risks of an added or removed [[ceph.pool]], or of one of its keys.

    A pool that was not described may exist already, so its settings are compared with those of a new pool.
    """
    old, new = edit.old.description.ceph, edit.new.description.ceph
    pools = next((pool.split_settings() for pool in new.pool if pool.name == name), {})
    if not pools:
        yield Risk.LEFT_UNCHANGED

    for pool, after in pools.items():
        before = old.split_pool_settings().get(pool)
        if before is None:
            yield Risk.CLUSTER_WIDE
            changed = [key for key in after if not _is_in_erasure_profile(key, after)]
        else:
            edited = str(edit.path[-1])
            changed = [edited] if before.get(edited) != after.get(edited) else []
        for key in changed:
            yield _get_setting_risk(key, (before or {}).get(key), after)


def _is_in_erasure_profile(key: str, settings: Mapping[str, Any]) -> bool:
    return "k" in settings and key in _PROFILE_KEYS


def _get_setting_risk(key: str, old: Any, settings: Mapping[str, Any]) -> Risk:
    """Returns the risk of changing a pool's key from `old` to its value in `settings`."""
    new = settings.get(key)
    if new is None:
        return Risk.LEFT_UNCHANGED
    if _is_in_erasure_profile(key, settings):
        return Risk.CEPH_MANUAL
    if key == "size":
        return Risk.CEPH_COPIES if new < (old or CEPH_COPIES) else Risk.CEPH_MOVES
    if key == "min_size":
        return Risk.CEPH_COPIES if new < (old or CEPH_MIN_COPIES) else Risk.CEPH_MINIMUM
    if key == "pg_autoscale_mode" and new != "on":
        return Risk.CLUSTER_WIDE
    return Risk.CEPH_MOVES


def _list_risks_of_list(key: str, was: Mapping[str, Any], now: Mapping[str, Any]) -> Iterator[Risk]:
    """Yields the risks of a changed list of disks, pool names or nodes."""
    if key == "ceph_disks":
        value_name, risk = "disks", Risk.ERASES
    elif key == "pools":
        value_name, risk = "pools", Risk.CLUSTER_WIDE
    elif key == "metadata_servers":
        value_name, risk = "daemons", Risk.CEPH_MDS
    else:
        value_name, risk = "daemons", Risk.CEPH_DAEMON

    # Other keys affect the same template value, so only the items of this key count.
    before, after = set(was.get(value_name, ())), set(now.get(value_name, ()))
    changed = before ^ after
    if key == "pools":
        changed -= {pool["name"] for pool in now.get("pool_settings", ())}
    elif key == "metadata_servers":
        changed &= {"mds"}
        if now and not changed:
            yield Risk.HARMLESS  # Its verify tests the servers of the other nodes.
    elif key == "managers":
        changed &= {"mgr"}
    elif key == "monitors" and "mon" not in changed:
        return

    if changed & after:
        yield risk
    if changed & before:
        yield Risk.LEFT_UNCHANGED


def _get_ceph_step_values(script: Script | None) -> Mapping[str, Any]:
    return next((step.values for step in script.steps if step.name == STEP), {}) if script else {}
