"""The functions of this table that the engines call."""

from pvegen.tables.certificate import checks, plan, probe, runbook
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets

DECLARATION = Declaration(
    checks=(checks.check_custom_certificates,),
    planners=(Planner("joined", plan.plan_certificate_step),),
    secrets=Secrets("certificate", plan.list_certificate_secrets),
    probes=(Probe("certificate", probe.import_table),),
    runbook=runbook.PARTS,
)
