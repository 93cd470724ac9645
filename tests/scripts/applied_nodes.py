"""Nodes for tests in which `apply` is only set-up. Each description is applied once in a test run, and then resumed.

A resumed node has rebooted since the apply. A test of the state right after an apply must run its own.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from sandbox import Sandbox, Saved, make_once

from . import support
from .conftest import Make
from .nodes import Nodes


def make_applied_node(make: Make, text: str) -> Sandbox:
    """Returns the standalone node of a description, whose script has been applied."""

    def apply_and_save() -> Saved:
        box = make(text)
        support.apply(box).expect(0)
        return box.save()

    return make(text, key=False, saved=make_once(f"applied node of {text}", apply_and_save))


@contextmanager
def restore_first_member(text: str) -> Iterator[Nodes]:
    """Yields only pve1 of a description, which has created its cluster and is quorate."""

    def apply_and_save() -> dict[str, Saved]:
        with Nodes(text, ["pve1"]) as nodes:
            nodes.apply("pve1").expect(0)
            return nodes.save()

    with Nodes(text, ["pve1"], saved=make_once(f"first member of {text}", apply_and_save)) as nodes:
        nodes.agree()
        yield nodes
