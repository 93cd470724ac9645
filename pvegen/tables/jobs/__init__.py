"""[datacenter] and [[backup]]: datacenter options and backup jobs."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table, declare_table_array
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.jobs.model import Backup, Datacenter


class Keys(TableKeys):
    datacenter: Datacenter = declare_table(Datacenter, "Datacenter options.")
    backup: tuple[Backup, ...] = declare_table_array(Backup, "Backup jobs.")

    DECLARATION = Declaration(
        deletions=(Deletion("datacenter", "stays"), Deletion("backup", "exclusive")),
        checks=(Deferred(__name__, "checks.check_options_and_backup_jobs"),),
        planners=(Planner("cluster", Deferred(__name__, "plan.plan_job_steps")),),
    )
