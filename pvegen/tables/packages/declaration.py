"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.packages import checks, plan, probe, risks

DECLARATION = Declaration(
    checks=(
        checks.check_apt_repositories,
        checks.check_packages,
        checks.check_mirror_keys,
        checks.check_installation,
    ),
    planners=(Planner("packages", plan.plan_package_steps),),
    assess_risk=risks.assess,
    import_records=probe.import_records,
)
