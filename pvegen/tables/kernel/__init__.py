"""[kernel] and [sysctl]: the kernel's version, parameters and modules, and settings of the running kernel."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.kernel.model import Kernel, declare_sysctl_key
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    kernel: Kernel = declare_table(Kernel, "Kernel parameters and modules, and the kernel to boot.")
    sysctl: Any = declare_sysctl_key("Settings of the running kernel, by the names that `sysctl -a` shows.")

    OUTLINE = Outline(
        deletions=(
            Deletion("kernel.parameters", "undone", example='kernel.parameters = ["iommu=pt"]'),
            Deletion("kernel.modules", "undone", example='kernel.modules = ["vfio"]'),
            Deletion("kernel.blacklist", "undone", example='kernel.blacklist = ["nouveau"]'),
            Deletion("kernel.options", "undone", example='kernel.options.kvm = "ignore_msrs=1"'),
            # Another value replaces the pin, so all values have one identity.
            Deletion("kernel.pin", "undone", lambda pin: ("pin", pin), example='kernel.pin = "6.17"'),
            Deletion("kernel.remove_old", "stays"),
            Deletion("sysctl", "undone", example='sysctl."net.ipv4.tcp_keepalive_time" = 600'),
        ),
        undo_steps=(UndoStep("host", "kernel"), UndoStep("host", "sysctl")),
        further_keys=("node.kernel", "node.sysctl"),
    )
