"""[firewall] and [node.firewall]: the host firewall."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.firewall.model import Firewall


class Keys(TableKeys):
    firewall: Firewall = declare_table(
        Firewall, "The host firewall of all nodes. Without this table, the firewall is left unchanged."
    )

    DECLARATION = Declaration(
        deletions=(Deletion("firewall", "exclusive"),),
        checks=(Deferred(__name__, "checks.check_firewall"),),
        planners=(Planner("cluster", Deferred(__name__, "plan.plan_firewall_steps")),),
        further_keys=("node.firewall",),
        also_used_by=("exclusive",),
        assess_risk=Deferred(__name__, "risks.assess"),
        list_dropped=Deferred(__name__, "dropped.list_dropped_objects"),
        list_objects=Deferred(__name__, "objects.list_object_lines"),
    )
