"""[kernel] and [sysctl]: the kernel's version, parameters and modules, and settings of the running kernel."""

from typing import Any

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.kernel.model import Kernel, declare_sysctl_key
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    kernel: Kernel = declare_table(Kernel, "Kernel parameters and modules, and the kernel to boot.")
    sysctl: Any = declare_sysctl_key("Settings of the running kernel, by the names that `sysctl -a` shows.")

    OUTLINE = Outline(
        deletions=(
            Deletion("kernel.parameters", fate="undone", example='kernel.parameters = ["iommu=pt"]'),
            Deletion("kernel.modules", fate="undone", example='kernel.modules = ["vfio"]'),
            Deletion("kernel.blacklist", fate="undone", example='kernel.blacklist = ["nouveau"]'),
            Deletion("kernel.options", fate="undone", example='kernel.options.kvm = "ignore_msrs=1"'),
            # Another value replaces the pin, so all values have one identity.
            Deletion("kernel.pin", fate="undone", name_item=lambda pin: ("pin", pin), example='kernel.pin = "6.17"'),
            Deletion("kernel.remove_old", fate="stays"),
            Deletion("sysctl", fate="undone", example='sysctl."net.ipv4.tcp_keepalive_time" = 600'),
        ),
        undo_steps=(UndoStep(stage="host", name="kernel"), UndoStep(stage="host", name="sysctl")),
        further_keys=("node.kernel", "node.sysctl"),
    )
