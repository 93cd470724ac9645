"""The functions of this table that the engines call."""

from pvegen.tables.datasets import checks, plan, probe, risks
from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.diff_rules import DiffRules

DECLARATION = Declaration(
    checks=(checks.check_datasets,),
    planners=(Planner("host", plan.plan_datasets_step),),
    assess_risk=risks.assess,
    probes=(Probe("datasets", probe.import_table),),
    diff=DiffRules(refine_risk=risks.refine_risk),
)
