"""Checks that the Ceph description is complete and refers only to described nodes."""

from __future__ import annotations

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.checks.storage import check_node_is_described
from pvegen.describe.document.source import Path
from pvegen.pve.storage import CEPH_COPIES
from pvegen.pve.storage import CEPH_MADE_SINCE as SINCE


def check_ceph(context: CheckContext) -> None:
    """Check the [ceph] table and the nodes' Ceph disks."""
    ceph = context.description.ceph
    here: Path = ("ceph",)
    stated = ceph.list_explicit_keys()
    disks: list[Path] = [(*node.path, "ceph_disks") for node in context.view.nodes if node.node.ceph_disks]
    if not stated and not disks:
        return
    place = here if stated else disks[0]
    if context.target_lacks_feature(SINCE):
        context.report("PVE841", place, "key", since=SINCE)
        return
    if missing := [key for key in ("network", "monitors") if key not in stated and context.is_valid((*here, key))]:
        context.report("PVE842", place, "key", keys=missing)
    for key in ("monitors", "managers"):
        for number, name in enumerate(getattr(ceph, key)):
            check_node_is_described(context, (*here, key, number), name)
    first = next((node.name for node in context.view.nodes), None)
    if ceph.pools and ceph.monitors and first not in (None, *ceph.monitors) and context.is_valid((*here, "monitors")):
        context.report("PVE843", (*here, "monitors"), node=first)
    if len(ceph.monitors) == 2:
        context.report("PVE930", (*here, "monitors"), first=ceph.monitors[0], second=ceph.monitors[1])
    if not missing:
        _check_ceph_pools(context)


def _check_ceph_pools(context: CheckContext) -> None:
    """Warn about Ceph pools that cannot place all their replicas, and storages whose pool will not be created."""
    pools = context.description.ceph.pools
    if not context.is_valid(("ceph", "pools")):
        return
    hosts = [node.name for node in context.view.nodes if node.node.ceph_disks]
    are_disks_valid = all(context.is_valid((*node.path, "ceph_disks")) for node in context.view.nodes)
    if pools and context.view.nodes and len(hosts) < CEPH_COPIES and are_disks_valid:
        context.report("PVE931", ("ceph", "pools"), copies=CEPH_COPIES, count=len(hosts))
    for number, storage in enumerate(context.description.storage):
        is_on_own_ceph = storage.type == "rbd" and not storage.monhost and not storage.disable
        if is_on_own_ceph and storage.pool and storage.pool not in pools:
            context.report("PVE932", ("storage", number, "pool"), id=storage.id, pool=storage.pool)
