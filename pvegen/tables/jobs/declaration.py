"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.jobs import checks, plan

DECLARATION = Declaration(
    checks=(checks.check_options_and_backup_jobs,),
    planners=(Planner("cluster", plan.plan_job_steps),),
)
