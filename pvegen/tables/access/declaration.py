"""The functions of this table that the engines call."""

from pvegen.tables.access import checks, diff, plan, probe, pull
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets

DECLARATION = Declaration(
    checks=(checks.check_access_control,),
    planners=(Planner("cluster", plan.plan_access_step),),
    secrets=Secrets("objects", plan.list_access_secrets),
    probes=(Probe("access", probe.import_table, shell_file=None, stage="objects"),),
    pull_rules=pull.AccessRules(),
    diff=diff.RULES,
)
