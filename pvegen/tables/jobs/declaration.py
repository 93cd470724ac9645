"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.jobs import checks, plan, probe, pull, risks

DECLARATION = Declaration(
    checks=(checks.check_options_and_backup_jobs,),
    planners=(Planner("cluster", plan.plan_job_steps),),
    probes=(Probe("jobs", probe.import_table, shell_file=None, stage="objects"),),
    pull_rules=pull.JobRules(),
    diff=DiffRules(refine_risk=risks.refine_risk),
)
