"""Helpers that test_system_calls.py shares with other tests."""

from __future__ import annotations

import re

from sandbox import Tree
from scripts import support
from scripts.support import Run

from faults.trials import UNLIKE


def half(before: Tree, wanted: Tree, now: Tree) -> list[str]:
    """The files that are neither as they were nor as they are to be, nor whole as a step between has them.

    One that was cut short is the beginning of another, or ends within a line.
    """
    found = []
    for path, entry in now.items():
        others = [tree[path] for tree in (before, wanted) if path in tree]
        if not others or entry in others or entry.kind != "file" or path.startswith((support.STATE, *UNLIKE)):
            continue
        text = entry.text
        cut = any(other.kind == "file" and other.text.startswith(text) for other in others)
        if cut or not text.endswith("\n") or entry.mode not in {other.mode for other in others}:
            found.append(f"{path}: {entry}")
    return found


def ended_well(done: Run, why: object) -> None:
    """Exit status 1 or 78 and a reason."""
    assert done.status in (1, 78), (why, str(done))
    before_all = done.status == 78 and done.stderr.startswith("This script is damaged")  # it could not be read
    assert before_all or re.search(r"^Bail out! .|^# Failed checks", done.stdout, re.M), (why, str(done))
