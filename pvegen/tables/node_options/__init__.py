"""The options in a node's own Proxmox VE configuration: notes, wake-on-LAN, start delay and ballooning target."""

from __future__ import annotations

from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    OUTLINE = Outline(
        deletions=(
            Deletion("node.description", "undone", example='[[node]]\ndescription = "Rack 4"'),
            Deletion("node.wakeonlan", "undone", example='[[node]]\nwakeonlan = "52:54:00:12:34:56"'),
            Deletion("node.startall_onboot_delay", "undone", example="[[node]]\nstartall_onboot_delay = 60"),
            Deletion("node.ballooning_target", "undone", example="[[node]]\nballooning_target = 70"),
        ),
        undo_steps=(UndoStep("joined", "node-options"),),
        further_keys=("node.description", "node.wakeonlan", "node.startall_onboot_delay", "node.ballooning_target"),
    )
