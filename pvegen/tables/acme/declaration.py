"""The functions of this table that the engines call."""

from pvegen.tables.acme import checks, plan, probe, pull, risks, runbook
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets

DECLARATION = Declaration(
    checks=(checks.check_acme,),
    planners=(Planner("last", plan.plan_acme_steps),),
    secrets=Secrets("acme-plugins", plan.list_plugin_secrets),
    assess_risk=risks.assess,
    probes=(Probe("acme", probe.import_table, shell_file=None, stage="nodes"),),
    list_records=plan.list_records,
    pull_rules=pull.AcmeRules(),
    runbook=runbook.PARTS,
)
