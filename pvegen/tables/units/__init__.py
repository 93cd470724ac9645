"""[[service]]: the state of systemd units."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep
from pvegen.tables.units.model import Service


class Keys(TableKeys):
    service: tuple[Service, ...] = declare_table_array(
        Service, "The state of systemd services, timers and other units."
    )

    OUTLINE = Outline(
        deletions=(Deletion("service", fate="undone", example='[[service]]\nname = "rpcbind"\nstate = "masked"'),),
        undo_steps=(UndoStep(stage="host", name="units"),),
        also_used_by=("file",),
    )
