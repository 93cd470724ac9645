"""[exclusive]: the tables whose undescribed objects are removed."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.exclusive.model import Exclusive


class Keys(TableKeys):
    exclusive: Exclusive = declare_table(
        Exclusive, "The tables whose undescribed objects are removed. Without this table, nothing is removed."
    )

    DECLARATION = Declaration(
        deletions=(Deletion("exclusive", "stays"),),
        checks=(Deferred(__name__, "checks.check_exclusive_tables"),),
        planners=(Planner("last", Deferred(__name__, "plan.plan_removal_steps")),),
    )
