"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.exclusive import checks, plan

DECLARATION = Declaration(
    checks=(checks.check_exclusive_tables,),
    planners=(Planner("last", plan.plan_removal_steps),),
)
