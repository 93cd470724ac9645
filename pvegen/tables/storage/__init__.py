"""[[storage]]: cluster-wide storages."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.keys import Deletion, Outline, TableKeys
from pvegen.tables.storage.model import Storage


class Keys(TableKeys):
    storage: tuple[Storage, ...] = declare_table_array(
        Storage, "Cluster-wide storages. The available keys depend on the type."
    )

    OUTLINE = Outline(deletions=(Deletion("storage", fate="exclusive"), Deletion("storage.download", fate="stays")))
