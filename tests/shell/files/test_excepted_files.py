"""Tests that `except` keeps a deleted file or repository."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

SOURCES = "/etc/apt/sources.list.d"
PATHS = (
    "/etc/cron.d/offsite",
    f"{SOURCES}/pvegen-components.list",
    f"{SOURCES}/pvegen-repository-vendor.sources",
    "/etc/apt/keyrings/pvegen-repository-vendor.asc",
)


@pytest.mark.parametrize(
    ("step", "pattern", "kept"),
    [
        ("files", "", ()),
        ("files", "file*/cron.d/offsite", PATHS[:1]),
        ("apt-files", "file/*", PATHS),
        ("repositories", "repository/vendor", PATHS[2:]),
        ("repositories", "repository/components", PATHS[1:2]),
        ("bundle", "file/*", ()),
    ],
)
def test_an_excepted_path_is_not_undone(tmp_path: Path, step: str, pattern: str, kept: tuple[str, ...]) -> None:
    shell = ShellRunner(tmp_path)
    shell.write("/var/lib/pvegen/small/paths", "".join(f"{step} - 0 {path}\n" for path in PATHS))
    result = shell.run(f"step={step} declined_undos='{pattern}'\nundo_path() {{ echo \"${{1#* }}\"; }}\nundo_paths")
    assert set(result.output.split()) == set(PATHS) - set(kept)


@pytest.mark.parametrize("pattern", ["", "file/*"])
def test_the_lines_directory_and_command_of_an_excepted_file_stay(tmp_path: Path, pattern: str) -> None:
    shell = ShellRunner(tmp_path)
    shell.write("/var/lib/pvegen/small/lines/etc/a", "")
    shell.write("/var/lib/pvegen/small/entries", "files /etc/a|run cat\nfiles /etc/b created\n")
    functions = ("undo_lines", "undo_directory", "undo_file_command")
    stubs = "".join(f"{name}() {{ echo {name}; false; }}\n" for name in functions)
    result = shell.run(f"{stubs}step=files declined_undos='{pattern}'\nundo_other_files ''")
    assert tuple(result.output.split()) == (() if pattern else functions)
