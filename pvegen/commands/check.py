"""`pvegen check`: reports all errors and warnings in descriptions."""

import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import report_diagnostics
from pvegen.describe import load as description
from pvegen.messages.catalogue import make_user_error
from pvegen.support.git import run_git
from pvegen.targets import Targets


@click.command("check")
@options.files
@click.option(
    "--with-includes",
    is_flag=True,
    help="Check the FILEs, if any, and every description in git below this folder that includes other files.",
)
@options.targets
@options.strict
@options.report_format
def command(**given: Any) -> int:
    """Report all errors and warnings in descriptions."""
    return check_descriptions(**given)


def check_descriptions(
    files: Sequence[str], *, targets: str | None, strict: bool, form: str, with_includes: bool = False
) -> int:
    """Prints the diagnostics of the descriptions. Returns 1 for errors, and with `strict` also for warnings."""
    if with_includes:
        given = {Path(file) for file in files}
        files = [*files, *(str(path) for path in _list_descriptions_with_includes() if path not in given)]
        if not files:
            return 0
    return report_diagnostics(
        description.load_descriptions(files, Targets(targets)), form, strict=strict, stream=sys.stdout, always=True
    )


def _list_descriptions_with_includes() -> list[Path]:
    """Returns the tracked descriptions that include other files. A git hook gets only the changed files."""
    try:
        listing = run_git(Path(), "ls-files", "-z", "--", "*.toml").stdout
    except (OSError, subprocess.TimeoutExpired) as error:
        raise make_user_error("review", "no_git", why=error) from error
    paths = (Path(os.fsdecode(name)) for name in listing.split(b"\0")[:-1])
    return [path for path in paths if description.list_included_files(path)]
