"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe
from pvegen.tables.kernel import checks, plan, probe, probe_sysctl, risks

DECLARATION = Declaration(
    checks=(checks.check_kernel_settings,),
    # Modules precede sysctl, because they bring settings of their own.
    planners=(
        Planner("host", plan.plan_kernel_step),
        Planner("host", plan.plan_sysctl_step),
    ),
    assess_risk=risks.assess_risk,
    probes=(
        Probe("kernel", probe.import_table, is_optional=True),
        Probe("sysctl", probe_sysctl.import_table, "probe_sysctl.sh", is_optional=True),
    ),
    list_records=probe.list_records,
)
