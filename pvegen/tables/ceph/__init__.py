"""[ceph] and the nodes' OSDs."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.ceph.model import Ceph
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Probe, TableKeys


class Keys(TableKeys):
    ceph: Ceph = declare_table(Ceph, "Ceph on the cluster's own nodes. Without this table, Ceph is left unchanged.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("ceph", "stays"),
            Deletion("node.ceph_disks", "stays"),
            Deletion("node.osd", "stays"),
        ),
        checks=(Deferred(__name__, "checks.check_ceph"),),
        planners=(Planner("cluster", Deferred(__name__, "plan.plan_ceph_steps")),),
        further_keys=("node.ceph_disks", "node.osd"),
        assess_risk=Deferred(__name__, "risks.assess"),
        probes=(Probe("ceph"),),
    )
