"""[qdevice]: an external vote for quorum."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.keys import Deletion, Outline, TableKeys
from pvegen.tables.qdevice.model import Qdevice


class Keys(TableKeys):
    qdevice: Qdevice = declare_table(Qdevice, "The QDevice, an external vote for quorum.")

    OUTLINE = Outline(deletions=(Deletion("qdevice", fate="stays"),))
