"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.web import checks, plan

DECLARATION = Declaration(
    checks=(checks.check_web_access,),
    planners=(Planner("host", plan.plan_web_access),),
)
