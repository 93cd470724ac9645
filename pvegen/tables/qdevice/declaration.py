"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.qdevice import checks, plan, runbook

DECLARATION = Declaration(
    checks=(checks.check_qdevice,),
    planners=(Planner("last", plan.plan_qdevice_steps),),
    runbook=runbook.PARTS,
)
