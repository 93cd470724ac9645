"""The functions of this table that the engines call."""

from pvegen.tables.bundle import checks, plan, probe, risks
from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.diff_rules import DiffRules

DECLARATION = Declaration(
    checks=(checks.check_signers,),
    planners=(Planner("host", plan.plan_signers),),
    assess_risk=risks.assess_risk,
    diff=DiffRules(list_key_uses=risks.list_key_uses),
    import_records=probe.import_records,
    list_records=probe.list_records,
)
