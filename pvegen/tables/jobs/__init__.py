"""[datacenter] and [[backup]]: datacenter options and backup jobs."""

from pvegen.describe.model.declarations import declare_table, declare_table_array
from pvegen.tables.jobs.model import Backup, Datacenter
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    datacenter: Datacenter = declare_table(Datacenter, "Datacenter options.")
    backup: tuple[Backup, ...] = declare_table_array(Backup, "Backup jobs.")

    OUTLINE = Outline(deletions=(Deletion("datacenter", fate="stays"), Deletion("backup", fate="exclusive")))
