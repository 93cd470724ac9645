"""The functions of this table that the engines call."""

from pvegen.tables.collections import (
    checks,
    checks_ha_rules,
    checks_notifications,
    checks_sdn,
    plan,
    probe,
    pull,
    risks,
)
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets
from pvegen.tables.diff_rules import DiffRules

DECLARATION = Declaration(
    checks=(
        checks.check_cluster_objects,
        checks_ha_rules.check_ha_rules,
        checks_notifications.check_notifications,
        checks_sdn.check_sdn,
    ),
    planners=(Planner("cluster", plan.plan_cluster_object_steps),),
    assess_risk=risks.assess,
    diff=DiffRules(refine_risk=risks.refine_risk),
    secrets=Secrets("objects", plan.list_objects_with_secrets),
    probes=(Probe("collections", probe.import_table, shell_file=None, stage="objects"),),
    pull_rules=pull.CollectionRules(),
)
