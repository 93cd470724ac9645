"""Makes plans on nodes, and compares them with what apply then reports and writes."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from typing import Any

from sandbox.machine import Machine

from . import support
from .support import Run

PLAN = "/root/node.plan"
OBJECTS = """
[watch]
[time]
servers = ["10.0.0.1"]
[datacenter]
keyboard = "de"
[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
content = ["backup"]
[[storage]]
id = "local"
type = "dir"
content = ["iso"]
[[group]]
name = "admins"
[[user]]
name = "anna@pam"
groups = ["admins"]
[[backup]]
id = "nightly"
storage = "data"
time = "21:00"
"""
"""Tables for a description with many kinds of changes."""


@dataclass(frozen=True)
class PlannedChange:
    """One change of a plan file: its heading, split into three, and the lines below that."""

    step: str
    kind: str
    name: str
    lines: list[str]

    @property
    def title(self) -> str:
        return self.lines[0].removeprefix("title ")

    @property
    def is_conditional(self) -> bool:
        return "mark conditional" in self.lines


def parse_changes(plan: str) -> list[PlannedChange]:
    """Returns the changes in the text of a plan."""
    blocks = re.split(r"\n\nchange ", plan.rpartition("\n\ncode ")[0])[1:]
    changes = []
    for heading, *lines in (block.split("\n") for block in blocks):
        step, kind, name = heading.split(" ", 2)
        changes.append(PlannedChange(step, kind, name, lines))
    return changes


def find_mismatches(plan: str, apply_output: str) -> list[str]:
    """Returns the planned changes that apply has not reported, and the reported changes that are not in the plan."""
    reported = re.findall(r"(?m)^    ok \d+ - changed: (.*)", apply_output)
    made = Counter(_shorten_title(re.sub(r"\\([\\#])", r"\1", title)) for title in reported)
    changes = parse_changes(plan)
    definite = Counter(_shorten_title(change.title) for change in changes if not change.is_conditional)
    possible = Counter(_shorten_title(change.title) for change in changes)
    return [f"planned, but not made: {title}" for title in definite - made] + [
        f"made, but not planned: {title}" for title in made - possible
    ]


def _shorten_title(title: str) -> str:
    """Removes the parts of a title that may differ for the same change: an earlier change can start a unit."""
    return re.sub(r": (change|create|remove|enable( and start)?|start)$|(?<=--fingerprint )\S+", "", title)


def make_plan(node: Machine, *options: str, path: str = support.PLACE, **more: Any) -> str:
    """Saves a plan as PLAN on the node and returns its text. Asserts that it has as many changes as check counts."""
    done = support.run(node, "plan", PLAN, *options, path=path, **more)  # type: ignore[arg-type]
    assert done.status in (0, 2) and done.stderr == "", str(done)
    plan = node.read(PLAN)
    assert sum(not change.is_conditional for change in parse_changes(plan)) == done.changes, f"{plan}\n{done}"
    return plan


def apply_plan(node: Machine, *options: str, path: str = support.PLACE, **more: Any) -> Run:
    """Runs apply with the saved plan."""
    return support.run(node, "apply", "--plan", PLAN, *options, path=path, **more)  # type: ignore[arg-type]


def apply_exactly(node: Machine, *options: str, status: int = 0, **more: Any) -> Run:
    """Runs apply with the saved plan, and asserts that it makes exactly the planned changes."""
    done = apply_plan(node, *options, **more).expect(status)
    assert find_mismatches(node.read(PLAN), done.stdout) == [], f"{node.read(PLAN)}\n{done}"
    return done
