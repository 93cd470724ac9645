"""[[file]]: files and directories on the nodes."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Secrets, TableKeys
from pvegen.tables.files.model import File

_EXAMPLE = r"""
[[file]]
path = "/etc/apt/apt.conf.d/90retries"
content = "Acquire::Retries \"3\";\n"

[[file]]
path = "/etc/motd"
content = "Welcome.\n"
"""


class Keys(TableKeys):
    file: tuple[File, ...] = declare_table_array(File, "Files and directories on the nodes.")

    DECLARATION = Declaration(
        deletions=(Deletion("file", "undone", example=_EXAMPLE),),
        checks=(Deferred(__name__, "checks.check_files"),),
        planners=(
            Planner("apt", Deferred(__name__, "plan.plan_apt_files"), undo_steps=("apt-files",)),
            Planner("host", Deferred(__name__, "plan.plan_files"), undo_steps=("files",)),
        ),
        also_used_by=("account",),
        secrets=Secrets("files", Deferred(__name__, "plan.list_file_secrets")),
        assess_risk=Deferred(__name__, "risks.assess"),
    )
