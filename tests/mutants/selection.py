"""Chooses the mutants of a run, and the tests that may catch each."""

from __future__ import annotations

import random
import re
import subprocess
from collections.abc import Callable, Container, Iterable, Sequence
from pathlib import Path

import subjects
from check import read_git_paths

from mutants import awk_edits, python_edits, shell_edits
from mutants.mutant import Edit, Mutant

SOURCE_FOLDERS = ("pvegen", "snippets")
SANDBOX_TESTS = "tests/scripts/"
GOLDEN_TESTS = subjects.TABLE["groups"]["generated"]
"""These notice every change of a script's text, whether or not it is a bug."""

_EDIT_FINDERS: dict[str, Callable[[str], Iterable[Edit]]] = {
    ".py": python_edits.find_edits,
    ".sh": shell_edits.find_edits,
    ".awk": awk_edits.find_edits,
}
_NEW_LINES = re.compile(r"^@@ \S+ \+(?P<first>\d+)(?:,(?P<count>\d+))? @@", re.MULTILINE)


def list_mutants(project: Path, file: str) -> list[Mutant]:
    source = (project / file).read_text("utf-8")
    edits = set(_EDIT_FINDERS[Path(file).suffix](source))
    return [Mutant(file, source, edit) for edit in sorted(edits)]


def list_sources(project: Path, paths: Sequence[str]) -> list[str]:
    """Returns the product's source files at or below these paths, untracked ones included."""
    files = read_git_paths(project, "ls-files", "--cached", "--others", "--exclude-standard", "--", *paths)
    sources = [file for file in files if Path(file).parts[0] in SOURCE_FOLDERS and Path(file).suffix in _EDIT_FINDERS]
    return sorted(file for file in sources if (project / file).is_file())


def list_changed_mutants(project: Path, files: Iterable[str], since: str) -> list[Mutant]:
    """Returns the mutants of the lines that differ from a commit."""
    changed = read_git_paths(project, "diff", "--name-only", "--no-renames", since, "--")
    untracked = read_git_paths(project, "ls-files", "--others", "--exclude-standard")
    mutants = []
    for file in files:
        if file in untracked:
            mutants += list_mutants(project, file)
        elif file in changed:
            lines = _list_changed_lines(project, file, since)
            mutants += [mutant for mutant in list_mutants(project, file) if _touches(mutant, lines)]
    return mutants


def _list_changed_lines(project: Path, file: str, since: str) -> set[int]:
    command = ["git", "diff", "--no-color", "--no-ext-diff", "--unified=0", since, "--", file]
    diff = subprocess.run(command, cwd=project, capture_output=True, text=True, check=True).stdout
    lines: set[int] = set()
    for hunk in _NEW_LINES.finditer(diff):
        first = int(hunk["first"])
        lines.update(range(first, first + int(hunk["count"] or 1)))
    return lines


def _touches(mutant: Mutant, lines: Container[int]) -> bool:
    return any(line in lines for line in mutant.lines)


def draw_sample(mutants: Sequence[Mutant], count: int, seed: int) -> list[Mutant]:
    """Returns `count` of the mutants, in their order. The same code and seed give the same sample."""
    chosen = random.Random(seed).sample(range(len(mutants)), min(count, len(mutants)))
    return [mutants[index] for index in sorted(chosen)]


def find_concerns(file: str) -> set[str]:
    """Returns the subjects and tests that run a source file. The subject "shell" only reads the snippets."""
    concerns = subjects.find_concerns(file) - {"generated"}
    if file.startswith("snippets/") and concerns != {"shell"}:
        concerns.discard("shell")
    return concerns


def list_nearest_tests(file: str) -> list[str]:
    """Returns the test folders and files of a source file's subjects. Those that need a sandbox come last."""
    return sorted(subjects.list_tests(find_concerns(file)), key=lambda test: test.startswith(SANDBOX_TESTS))
