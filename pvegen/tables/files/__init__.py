"""[[file]]: files and directories on the nodes, and [values] for their templates."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Secrets, TableKeys
from pvegen.tables.files.model import File, declare_values_key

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

    DECLARATION = Declaration(
        deletions=(Deletion("file", "undone", example=_EXAMPLE), Deletion("values", "stays")),
        checks=(
            Deferred(__name__, "checks.check_files"),
            Deferred(__name__, "content_checks.check_contents"),
            Deferred(__name__, "user_directories.check_user_directories"),
        ),
        planners=(
            Planner("apt", Deferred(__name__, "plan.plan_apt_files"), undo_steps=("apt-files",)),
            Planner("host", Deferred(__name__, "plan.plan_files"), undo_steps=("files",)),
        ),
        further_keys=("node.values",),
        also_used_by=("account",),
        secrets=Secrets("files", Deferred(__name__, "plan.list_file_secrets")),
        assess_risk=Deferred(__name__, "risks.assess"),
    )
