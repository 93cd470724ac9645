"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.exclusive import checks, imported, plan, probe

DECLARATION = Declaration(
    checks=(checks.check_exclusive_tables,),
    planners=(Planner("last", plan.plan_removal_steps),),
    list_objects=imported.list_deleted_import_lines,
    probes=(Probe("exclusive", probe.import_table, shell_file=None, stage="complete"),),
)
