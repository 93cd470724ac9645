"""Finds the subjects and tests that a changed path concerns, by the table in subjects.toml."""

from __future__ import annotations

import functools
import re
import sys
import tomllib
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).parents[1]
FOLDERS = ("tests/unit", "tests/build", "tests/shell", "tests/scripts")
"""The folders whose tests are filed by subject, and need no lab."""
TABLE = tomllib.loads((ROOT / "tests/subjects.toml").read_text("utf-8"))


class UnknownPath(Exception):
    """No pattern of the table matches a path."""


@functools.cache
def list_subjects() -> tuple[str, ...]:
    tests = [test for folder in FOLDERS for test in (ROOT / folder).glob("*/test_*.py")]
    return tuple(sorted({test.parent.name for test in tests}))


def exit_if_unknown(names: Iterable[str]) -> None:
    unknown = sorted(set(names) - set(list_subjects()))
    if unknown:
        sys.exit(f"Unknown subject: {unknown[0]}. The subjects are: {', '.join(list_subjects())}.")


@functools.cache
def _compile_pattern(pattern: str) -> re.Pattern[str]:
    any_subject = "|".join(list_subjects())
    expression = re.escape(pattern).replace(r"\*", ".*")
    return re.compile(expression.replace(r"\{\}", f"({any_subject})"))


def find_concerns(path: str) -> set[str]:
    """Returns the subjects, groups and test paths for a path in the repository, or raises UnknownPath."""
    concerns: set[str] = set()
    is_known = False
    for pattern, entries in TABLE["paths"].items():
        match = _compile_pattern(pattern).fullmatch(path)
        if match:
            is_known = True
            concerns.update(entry.format(*match.groups()) for entry in entries)
    if not is_known:
        raise UnknownPath(path)
    if path.endswith("/README.md"):
        return set()
    if Path(path).match("test_*.py") and (ROOT / path).exists():
        return {path}
    return concerns


def list_tests(concerns: Iterable[str]) -> list[str]:
    """Returns pytest's arguments for subjects, groups and test paths. None of them lies within another."""
    tests: set[str] = set()
    for concern in concerns:
        if concern in list_subjects():
            tests.update(_list_subject_folders(concern))
        else:
            tests.update(TABLE["groups"].get(concern, [concern]))
    return sorted(test for test in tests if not _lies_within(test, tests))


def _list_subject_folders(subject: str) -> list[str]:
    folders = [f"{folder}/{subject}" for folder in FOLDERS]
    return [folder for folder in folders if any((ROOT / folder).glob("test_*.py"))]


def _lies_within(test: str, others: set[str]) -> bool:
    return any(test.startswith((f"{other}/", f"{other}::")) for other in others)
