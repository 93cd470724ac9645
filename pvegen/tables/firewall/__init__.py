"""[firewall] and [node.firewall]: the host firewall."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.firewall.model import Firewall
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    firewall: Firewall = declare_table(
        Firewall, "The host firewall of all nodes. Without this table, the firewall is left unchanged."
    )

    OUTLINE = Outline(
        deletions=(Deletion("firewall", fate="exclusive"),),
        further_keys=("node.firewall",),
        also_used_by=("exclusive",),
    )
