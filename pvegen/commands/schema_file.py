"""The JSON Schema beside a description. Editors use it if the description starts with the line `#:schema FILE`."""

import json
import os
from contextlib import suppress
from pathlib import Path
lazy import subprocess

from pvegen.document.source import Source
from pvegen.messages.errors import UserError
from pvegen.targets import Targets
lazy from pvegen.bundle.file import write_atomically
lazy from pvegen.describe.writing.json_schema import build_json_schema
lazy from pvegen.support.git import run_git

SCHEMA_FILE = "description.schema.json"
_GIT_STATUS_FOR_UNTRACKED = 1


def format_schema(targets: Targets) -> str:
    return json.dumps(build_json_schema(targets), indent=2) + "\n"


def refresh_schema_file(description: Source, targets: Targets) -> None:
    """Writes the current schema beside a description that names it, unless git tracks that file."""
    first_line = (description.text or "").partition("\n")[0]
    if first_line.split() != ["#:schema", SCHEMA_FILE] or not os.path.isfile(description.name):
        return

    path = Path(description.name).absolute().with_name(SCHEMA_FILE)
    # Only editors need the file, so a read-only folder or a missing git does not fail the build.
    with suppress(OSError, UserError, subprocess.TimeoutExpired):
        if path.is_symlink() or not _is_untracked(path):
            return
        content = format_schema(targets).encode()
        if not path.exists() or path.read_bytes() != content:
            write_atomically(path, content)


def _is_untracked(path: Path) -> bool:
    """Returns whether a file is certainly not tracked. Git's refusal to read a repository does not show that."""
    if not any((folder / ".git").exists() for folder in path.resolve().parents):
        return True
    return run_git(path.parent, "ls-files", "--error-unmatch", path.name).returncode == _GIT_STATUS_FOR_UNTRACKED
