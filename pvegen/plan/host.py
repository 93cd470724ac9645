"""The order of the steps that configure the system below Proxmox VE."""

from __future__ import annotations

from collections.abc import Callable

from pvegen.describe.derivation.views import NodeView, View
from pvegen.plan.accounts import plan_login_steps
from pvegen.plan.files import plan_files
from pvegen.plan.kernel import plan_kernel_step, plan_sysctl_step
from pvegen.plan.script import Step
from pvegen.plan.site_steps import plan_site_steps
from pvegen.plan.units import plan_units
from pvegen.targets import Target

# Each returns no step if the node does not use its table.
_PLANNERS: tuple[Callable[[View, Target, NodeView], list[Step]], ...] = (
    # Accounts and root's keys come first, because an account may own a file.
    plan_login_steps,
    # Files precede the modules and services that read them.
    plan_files,
    # The kernel's modules precede sysctl, because they bring settings of their own.
    plan_kernel_step,
    plan_sysctl_step,
    # Services start once they are configured.
    plan_units,
    # The site's own steps can rely on all of the above.
    plan_site_steps,
)


def plan_host_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the steps of the host tables that a node uses."""
    return [step for planner in _PLANNERS for step in planner(view, target, node)]
