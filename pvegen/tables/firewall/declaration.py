"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.firewall import checks, dropped, lines, model, objects, plan, probe, pull, risks, subnets

DECLARATION = Declaration(
    checks=(checks.check_firewall, subnets.check_public_subnets),
    planners=(Planner("cluster", plan.plan_firewall_steps),),
    assess_risk=risks.assess,
    list_dropped=dropped.list_dropped_objects,
    list_objects=objects.list_object_lines,
    # The rules for the cluster's own traffic depend on most other tables.
    probes=(Probe("firewall", probe.import_table, shell_file=None, stage="validated"),),
    pull_rules=pull.FirewallRules(),
    diff=DiffRules(
        name_entry={model.FirewallRule: lines.format_rule}, only_drops=risks.only_drops, refine_risk=risks.refine_risk
    ),
)
