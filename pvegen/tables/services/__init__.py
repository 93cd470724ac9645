"""[[service]]: the state of systemd units."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.services.model import Service


class Keys(TableKeys):
    service: tuple[Service, ...] = declare_table_array(
        Service, "The state of systemd services, timers and other units."
    )

    DECLARATION = Declaration(
        deletions=(Deletion("service", "undone", example='[[service]]\nname = "rpcbind"\nstate = "masked"'),),
        checks=(Deferred(__name__, "checks.check_services"),),
        planners=(Planner("host", Deferred(__name__, "plan.plan_units"), undo_steps=("units",)),),
        also_used_by=("file",),
        import_records=Deferred(__name__, "probe.import_records"),
    )
