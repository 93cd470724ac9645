"""Helpers that test_system_calls.py shares with other tests."""

from __future__ import annotations

import re

from sandbox import Tree
from scripts import support
from scripts.support import Run

from faults.trials import VOLATILE_PATHS


def find_partial_files(before: Tree, wanted: Tree, now: Tree) -> list[str]:
    """Returns the files that match neither the old nor the new state, and are not a complete intermediate version.

    A truncated file is a prefix of one of the two versions, or ends in the middle of a line.
    """
    found = []
    for path, entry in now.items():
        others = [tree[path] for tree in (before, wanted) if path in tree]
        if not others or entry in others or entry.kind != "file" or path.startswith((support.STATE, *VOLATILE_PATHS)):
            continue
        text = entry.text
        cut = any(other.kind == "file" and other.text.startswith(text) for other in others)
        if cut or not text.endswith("\n") or entry.mode not in {other.mode for other in others}:
            found.append(f"{path}: {entry}")
    return found


def assert_clean_failure(done: Run, why: object) -> None:
    """Asserts that the run exited with status 1 or 78 and gave a reason."""
    assert done.status in (1, 78), (why, str(done))
    before_all = done.status == 78 and done.stderr.startswith("This script is damaged")  # it could not be read
    assert before_all or re.search(r"^Bail out! .|^# Failed checks", done.stdout, re.M), (why, str(done))
