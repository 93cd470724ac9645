"""[kernel] and [sysctl]: kernel parameters, modules, and settings of the running kernel."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Probe, TableKeys
from pvegen.tables.kernel.model import Kernel, declare_sysctl_key


class Keys(TableKeys):
    kernel: Kernel = declare_table(Kernel, "Kernel parameters and modules.")
    sysctl: Any = declare_sysctl_key("Settings of the running kernel, by the names that `sysctl -a` shows.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("kernel.parameters", "undone", example='kernel.parameters = ["iommu=pt"]'),
            Deletion("kernel.modules", "undone", example='kernel.modules = ["vfio"]'),
            Deletion("kernel.blacklist", "undone", example='kernel.blacklist = ["nouveau"]'),
            Deletion("kernel.options", "undone", example='kernel.options.kvm = "ignore_msrs=1"'),
            Deletion("sysctl", "undone", example='sysctl."net.ipv4.tcp_keepalive_time" = 600'),
        ),
        checks=(Deferred(__name__, "checks.check_kernel_settings"),),
        # Modules precede sysctl, because they bring settings of their own.
        planners=(
            Planner("host", Deferred(__name__, "plan.plan_kernel_step"), undo_steps=("kernel",)),
            Planner("host", Deferred(__name__, "plan.plan_sysctl_step"), undo_steps=("sysctl",)),
        ),
        further_keys=("node.kernel", "node.sysctl"),
        probes=(Probe("kernel", is_optional=True), Probe("sysctl", "probe_sysctl", is_optional=True)),
        list_records=Deferred(__name__, "probe.list_records"),
    )
