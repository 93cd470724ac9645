"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.watch import plan, probe

DECLARATION = Declaration(
    planners=(Planner("last", plan.plan_drift_detection),),
    probes=(Probe("watch", probe.import_table),),
)
