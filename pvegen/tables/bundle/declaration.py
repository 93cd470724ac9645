"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.bundle import checks, plan, probe, risks
from pvegen.tables.declaration import Declaration, Planner

DECLARATION = Declaration(
    checks=(checks.check_signers,),
    planners=(Planner("host", plan.plan_signers),),
    assess_risk=risks.assess_risk,
    import_records=probe.import_records,
    list_records=probe.list_records,
)
