"""[[file]]: files and directories on the nodes, and [values] for their templates."""

from typing import Any

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.files.model import File, declare_values_key
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep

# A test applies these entries, deletes them, and checks that the next apply undoes them.
_EXAMPLE = r"""
[[file]]
path = "/etc/apt/apt.conf.d/90retries"
content = "Acquire::Retries \"3\";\n"

[[file]]
path = "/etc/motd"
content = "Welcome.\n"

[[file]]
path = "/etc/login.defs"
lines = { "LOGIN_TIMEOUT" = "LOGIN_TIMEOUT 30" }

[[file]]
path = "/etc/issue.net"
absent = true

[[file]]
path = "/etc/motd.site"
link = "motd"
run = ["true"]
"""


class Keys(TableKeys):
    file: tuple[File, ...] = declare_table_array(File, "Files and directories on the nodes.")
    values: Any = declare_values_key("Values that `{{ name }}` stands for in a `[[file]]` with `template = true`.")

    # The script steps "apt-files" and "files" undo a deleted [[file]]. tables/keys.py explains the fields.
    OUTLINE = Outline(
        deletions=(Deletion("file", fate="undone", example=_EXAMPLE), Deletion("values", fate="stays")),
        undo_steps=(UndoStep(stage="apt", name="apt-files"), UndoStep(stage="host", name="files")),
        further_keys=("node.values",),
        also_used_by=("account",),
    )
