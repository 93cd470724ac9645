"""The functions of this table that the engines call."""

from pvegen.tables.ceph import checks, checks_osds, plan, probe, risks, runbook
from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.diff_rules import DiffRules

DECLARATION = Declaration(
    checks=(
        checks.check_ceph,
        checks_osds.check_osd_devices,
    ),
    planners=(Planner("cluster", plan.plan_ceph_steps),),
    assess_risk=risks.assess,
    probes=(Probe("ceph", probe.import_table),),
    diff=DiffRules(data_risks=risks.DATA_RISKS),
    runbook=runbook.PARTS,
)
