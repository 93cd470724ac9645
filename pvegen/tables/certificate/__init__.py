"""A node's custom certificate for the web interface."""

from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    OUTLINE = Outline(
        deletions=(Deletion("node.custom_certificate", fate="stays"),),
        further_keys=("node.custom_certificate",),
    )
