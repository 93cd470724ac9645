"""Checks that no [[file]] is two or more levels below a directory that the description gives to a user.

For /home/anna/bin/tool, anna could replace `bin` with a link, and so redirect what root writes. A node refuses such an
entry too, but only once the directory exists, which is halfway through `apply`.
"""

from pathlib import PurePosixPath

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.files.model import File


def check_user_directories(context: CheckContext) -> None:
    """Report each entry whose directory a user could replace with a link."""
    description = context.description
    numbers = {file: number for number, file in enumerate(description.file)}
    if not numbers:
        return

    for node in context.view.nodes:
        entries = select_node_entries(description.file, node.name, "path")
        files = [file for file in entries if context.is_valid(("file", numbers[file], "path"))]

        accounts = select_node_entries(description.account, node.name, "name")
        user_directories = {f"/home/{account.name}" for account in accounts}
        for file in files:
            if file.directory and _is_open_to_users(file):
                user_directories.add(file.path)
            elif file.directory and file.owner:  # it belongs to root
                user_directories.discard(file.path)

        for file in files:
            # An entry directly in a user's directory is allowed, so the search starts one level higher.
            ancestors = map(str, PurePosixPath(file.path).parent.parents)
            above = [path for path in ancestors if path in user_directories]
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
