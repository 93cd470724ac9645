"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.node_options import checks, plan, probe

DECLARATION = Declaration(
    checks=(checks.check_node_options,),
    planners=(Planner("joined", plan.plan_node_options_step),),
    probes=(Probe("node_options", probe.import_table),),
)
