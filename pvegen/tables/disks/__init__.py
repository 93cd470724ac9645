"""Pools on a node's own disks, and the limit of the ZFS cache."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Probe, TableKeys

_KEYS = ("node.zfs", "node.lvmthin", "node.directory", "node.zfs_arc_max")


class Keys(TableKeys):
    DECLARATION = Declaration(
        deletions=tuple(Deletion(key, "stays") for key in _KEYS),
        checks=(Deferred(__name__, "checks.check_local_disks"),),
        planners=(Planner("host", Deferred(__name__, "plan.plan_disks_step")),),
        further_keys=_KEYS,
        # No disk may be used twice, by a pool, an OSD or the installer.
        also_used_by=("node.ceph_disks", "node.osd"),
        assess_risk=Deferred(__name__, "risks.assess"),
        probes=(Probe("disks"),),
    )
