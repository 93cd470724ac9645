"""[exclusive]: the tables whose undescribed objects are removed."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.exclusive.model import Exclusive
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    exclusive: Exclusive = declare_table(
        Exclusive, "The tables whose undescribed objects are removed, and the objects that are left to other tools."
    )

    OUTLINE = Outline(deletions=(Deletion("exclusive", fate="stays"),))
