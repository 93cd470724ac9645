"""[[storage]]: cluster-wide storages."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Secrets, TableKeys
from pvegen.tables.storage.model import Storage


class Keys(TableKeys):
    storage: tuple[Storage, ...] = declare_table_array(
        Storage, "Cluster-wide storages. The available keys depend on the type."
    )

    DECLARATION = Declaration(
        deletions=(Deletion("storage", "exclusive"),),
        checks=(Deferred(__name__, "checks.check_storages"),),
        planners=(Planner("cluster", Deferred(__name__, "plan.plan_storage_step")),),
        secrets=Secrets("objects", Deferred(__name__, "plan.list_storage_secrets")),
        assess_risk=Deferred(__name__, "risks.assess"),
    )
