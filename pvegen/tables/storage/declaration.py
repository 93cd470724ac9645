"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.storage import checks, downloads, plan, probe, pull, risks, runbook

DECLARATION = Declaration(
    checks=(checks.check_storages, downloads.check_downloads),
    # Downloads follow the datacenter's proxy, and hold up no other cluster-wide setting.
    planners=(Planner("cluster", plan.plan_storage_step), Planner("last", downloads.plan_download_step)),
    secrets=Secrets("objects", plan.list_storage_secrets),
    assess_risk=risks.assess,
    probes=(Probe("storage", probe.import_table, shell_file=None, stage="objects"),),
    pull_rules=pull.StorageRules(),
    runbook=runbook.PARTS,
    diff=DiffRules(refine_risk=risks.refine_risk),
)
