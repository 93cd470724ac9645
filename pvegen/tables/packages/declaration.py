"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.packages import checks, plan, probe, risks
from pvegen.tables.runbook_parts import RunbookParts

DECLARATION = Declaration(
    checks=(
        checks.check_apt_repositories,
        checks.check_packages,
        checks.check_installation,
    ),
    planners=(Planner("packages", plan.plan_package_steps),),
    assess_risk=risks.assess,
    runbook=RunbookParts(
        build_values=lambda view, _: {"allows_installation": view.description.packages.proxmox_key is not None}
    ),
    import_records=probe.import_records,
)
