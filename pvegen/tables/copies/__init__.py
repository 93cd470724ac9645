"""[copies]: scheduled, encrypted copies of /etc/pve."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.copies.model import Copies
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    copies: Copies = declare_table(
        Copies, "Scheduled, encrypted copies of `/etc/pve` on a storage, from which a lost node can be restored."
    )

    OUTLINE = Outline(deletions=(Deletion("copies", fate="ends"),))
