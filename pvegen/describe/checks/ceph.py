"""Ceph on the nodes: that it is described whole, on nodes that there are."""

from __future__ import annotations

from pvegen.describe.checks.context import Context
from pvegen.describe.checks.storage import node_is_known
from pvegen.describe.source import Path
from pvegen.pve.storage import CEPH_COPIES
from pvegen.pve.storage import CEPH_MADE_SINCE as SINCE


def check(context: Context) -> None:
    """The table by itself, then what the nodes say of their disks."""
    ceph = context.description.ceph
    here: Path = ("ceph",)
    stated = ceph.stated()
    disks: list[Path] = [(*node.path, "ceph_disks") for node in context.view.nodes if node.node.ceph_disks]
    if not stated and not disks:
        return
    place = here if stated else disks[0]
    if context.lacks(SINCE):
        context.say("PVE841", place, "key", since=SINCE)
        return
    if missing := [key for key in ("network", "monitors") if key not in stated and context.sound((*here, key))]:
        context.say("PVE842", place, "key", keys=missing)
    for key in ("monitors", "managers"):
        for number, name in enumerate(getattr(ceph, key)):
            node_is_known(context, (*here, key, number), name)
    first = next((node.name for node in context.view.nodes), None)
    if ceph.pools and ceph.monitors and first not in (None, *ceph.monitors) and context.sound((*here, "monitors")):
        context.say("PVE843", (*here, "monitors"), node=first)
    if len(ceph.monitors) == 2:
        context.say("PVE930", (*here, "monitors"), first=ceph.monitors[0], second=ceph.monitors[1])
    if not missing:
        _check_pools(context)


def _check_pools(context: Context) -> None:
    """Warns about pools that cannot get all their copies, and about storages on a pool that no script creates."""
    pools = context.description.ceph.pools
    if not context.sound(("ceph", "pools")):
        return
    hosts = [node.name for node in context.view.nodes if node.node.ceph_disks]
    are_disks_valid = all(context.sound((*node.path, "ceph_disks")) for node in context.view.nodes)
    if pools and context.view.nodes and len(hosts) < CEPH_COPIES and are_disks_valid:
        context.say("PVE931", ("ceph", "pools"), copies=CEPH_COPIES, count=len(hosts))
    for number, storage in enumerate(context.description.storage):
        is_on_own_ceph = storage.type == "rbd" and not storage.monhost and not storage.disable
        if is_on_own_ceph and storage.pool and storage.pool not in pools:
            context.say("PVE932", ("storage", number, "pool"), id=storage.id, pool=storage.pool)
