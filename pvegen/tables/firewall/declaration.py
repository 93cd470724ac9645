"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.firewall import checks, dropped, objects, plan, risks

DECLARATION = Declaration(
    checks=(checks.check_firewall,),
    planners=(Planner("cluster", plan.plan_firewall_steps),),
    assess_risk=risks.assess,
    list_dropped=dropped.list_dropped_objects,
    list_objects=objects.list_object_lines,
)
