"""The options in a node's own Proxmox VE configuration: notes, wake-on-LAN, start delay and ballooning target."""

from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    OUTLINE = Outline(
        deletions=(
            Deletion("node.description", fate="undone", example='[[node]]\ndescription = "Rack 4"'),
            Deletion("node.wakeonlan", fate="undone", example='[[node]]\nwakeonlan = "52:54:00:12:34:56"'),
            Deletion("node.startall_onboot_delay", fate="undone", example="[[node]]\nstartall_onboot_delay = 60"),
            Deletion("node.ballooning_target", fate="undone", example="[[node]]\nballooning_target = 70"),
        ),
        undo_steps=(UndoStep(stage="joined", name="node-options"),),
        further_keys=("node.description", "node.wakeonlan", "node.startall_onboot_delay", "node.ballooning_target"),
    )
