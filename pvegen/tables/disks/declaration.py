"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.disks import checks, plan, probe, risks, runbook

DECLARATION = Declaration(
    checks=(checks.check_local_disks,),
    planners=(Planner("host", plan.plan_disks_step),),
    assess_risk=risks.assess,
    probes=(Probe("disks", probe.import_table),),
    runbook=runbook.PARTS,
)
