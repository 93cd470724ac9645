"""Checks that no entry is too deep below a directory that the description gives to a user.

A node refuses such an entry (`need_replaceable`), but only once the directory exists, which is halfway through `apply`.
"""

from __future__ import annotations

from pathlib import PurePosixPath

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.files.model import File


def check_user_directories(context: CheckContext) -> None:
    """Report each entry whose directory a user could replace with a link."""
    description = context.description
    numbers = {file: number for number, file in enumerate(description.file)}
    for node in context.view.nodes if numbers else ():
        entries = select_node_entries(description.file, node.name, "path")
        files = [file for file in entries if context.is_valid(("file", numbers[file], "path"))]
        accounts = select_node_entries(description.account, node.name, "name")
        directories = {f"/home/{account.name}" for account in accounts}
        for directory in (file for file in files if file.directory):
            if _is_open_to_users(directory):
                directories.add(directory.path)
            elif directory.owner:
                directories.discard(directory.path)
        for file in files:
            above = [str(path) for path in PurePosixPath(file.path).parent.parents if str(path) in directories]
            if above:
                context.report(
                    "path_too_deep_in_user_directory",
                    ("file", numbers[file], "path"),
                    value=file.path,
                    directory=above[-1],
                )


def _is_open_to_users(directory: File) -> bool:
    """Return whether a user other than root can write to the directory, as `others_write` judges it on a node."""
    return directory.owner not in (None, "root", "0") or bool(int(directory.mode or "0", 8) & 0o022)
