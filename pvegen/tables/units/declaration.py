"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.units import checks, plan, probe

DECLARATION = Declaration(
    checks=(checks.check_services,),
    planners=(Planner("host", plan.plan_units),),
    import_records=probe.import_records,
)
