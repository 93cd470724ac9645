"""[qdevice]: an external vote for quorum."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.qdevice.model import Qdevice


class Keys(TableKeys):
    qdevice: Qdevice = declare_table(Qdevice, "The QDevice, an external vote for quorum.")

    DECLARATION = Declaration(
        deletions=(Deletion("qdevice", "stays"),),
        checks=(Deferred(__name__, "checks.check_qdevice"),),
        planners=(Planner("last", Deferred(__name__, "plan.plan_qdevice_steps")),),
    )
