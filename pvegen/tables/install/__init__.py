"""[install]: the settings of the Proxmox VE installer. They go into answer files, and into no script."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, TableKeys
from pvegen.tables.install.model import Install


class Keys(TableKeys):
    install: Install = declare_table(Install, "Settings for the Proxmox VE installer, used by `pvegen answer`.")

    DECLARATION = Declaration(
        deletions=(Deletion("install", "stays"),),
        checks=(Deferred(__name__, "checks.check_installer_settings"),),
        further_keys=("node.install",),
    )
