"""The functions of this table that the engines call."""

from pvegen.tables.copies import checks, plan, probe, risks
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets

DECLARATION = Declaration(
    checks=(checks.check_copy_storage,),
    planners=(Planner("last", plan.plan_copies),),
    secrets=Secrets("objects", plan.list_copy_secrets),
    assess_risk=risks.assess_risk,
    probes=(Probe("copies", probe.import_table),),
)
