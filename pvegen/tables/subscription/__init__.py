"""The Proxmox VE subscription of each node. Its key is a secret."""

from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    OUTLINE = Outline(
        deletions=(
            Deletion("cluster.subscription", fate="stays"),
            Deletion("node.subscription", fate="stays"),
        ),
        further_keys=("cluster.subscription", "node.subscription"),
    )
