"""[install]: the settings of the Proxmox VE installer. They go into answer files, and into no script."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.install.model import Install
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    install: Install = declare_table(Install, "Settings for the Proxmox VE installer, used by `pvegen answer`.")

    OUTLINE = Outline(
        deletions=(Deletion("install", fate="stays"),),
        further_keys=("node.install",),
    )
