"""The functions of this table that the engines call."""

from pvegen.script.risks import Risk
from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.qdevice import checks, plan, runbook

DECLARATION = Declaration(
    checks=(checks.check_qdevice,),
    planners=(Planner("last", plan.plan_qdevice_steps),),
    diff=DiffRules(refine_risk=lambda _: {Risk.CLUSTER_WIDE: Risk.QUORUM}),
    runbook=runbook.PARTS,
)
