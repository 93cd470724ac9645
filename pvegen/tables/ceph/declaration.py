"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.ceph import checks, plan, probe, risks
from pvegen.tables.declaration import Declaration, Planner, Probe

DECLARATION = Declaration(
    checks=(checks.check_ceph,),
    planners=(Planner("cluster", plan.plan_ceph_steps),),
    assess_risk=risks.assess,
    probes=(Probe("ceph", probe.import_table),),
)
