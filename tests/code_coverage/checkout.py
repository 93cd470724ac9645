"""The throwaway copy of the project in which the tests run. No other file ever gets a probe."""

from __future__ import annotations

import filecmp
import shutil
import subprocess
from collections.abc import Sequence
from itertools import groupby
from pathlib import Path

from check import read_git_paths

from code_coverage.probes import Command, insert_probes

# The root file systems and packages of the sandboxes, which take minutes to create.
SHARED_FOLDERS = (".lab", ".debian")


def list_files(project: Path) -> set[str]:
    paths = read_git_paths(project, "ls-files", "--cached", "--others", "--exclude-standard")
    return {path for path in paths if (project / path).is_file()}


def update_copy(project: Path, copy: Path) -> list[str]:
    """Makes the copy equal to the project's work tree, and returns the files that differed."""
    if not copy.exists():
        subprocess.run(["git", "clone", "--quiet", "--shared", project, copy], check=True)
        for name in SHARED_FOLDERS:
            (project / name).mkdir(exist_ok=True)
            (copy / name).symlink_to(project / name)

    files = list_files(project)
    for deleted in list_files(copy) - files:
        (copy / deleted).unlink()
    _, changed, new = filecmp.cmpfiles(project, copy, files, shallow=False)
    for file in changed + new:
        (copy / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(project / file, copy / file)
    return changed + new


def mark_commands(copy: Path, commands: Sequence[Command], hits: Path) -> None:
    """Gives each command a probe. It creates a file in `hits`, which is named by the command's index."""
    hit_files = {command: hits / str(index) for index, command in enumerate(commands)}
    for file, commands_of_file in groupby(commands, key=lambda command: command.file):
        source = (copy / file).read_text("utf-8")
        marked = insert_probes(source, {command: hit_files[command] for command in commands_of_file})
        (copy / file).write_text(marked, "utf-8")
