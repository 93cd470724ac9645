"""Relates the changes and warnings of plans to entries."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable

from pvegen.node_output.plans.parser import Change, SavedPlan
from pvegen.pull.entries import load_rules
from pvegen.pull.steps import is_applied_by
from pvegen.pve.text import escape_non_ascii

# explain_dropped_objects in the node script writes these warnings. Only the names of objects contain a slash.
_DROPPED = "undescribed: "
_NAMES = re.compile(r"\S+/\S*[^\s,.](?:, \S+/\S*[^\s,.])*")


def is_part_of(object_name: str, entry_name: str) -> bool:
    """Return whether a name in a plan is that of an entry, of one of its roles, or of a user's membership."""
    if object_name.startswith("member/"):
        return entry_name == f"user/{object_name.partition(':')[2]}"
    return entry_name in (object_name.replace("/|", "/"), object_name.rpartition(":")[0])


def is_changed_by(changes: Iterable[Change], table: str, name: str, key: str = "") -> bool:
    """Return whether a planned change concerns an entry. Of a host table, only the step is compared."""
    return any(
        is_part_of(change.object, name)
        or (is_applied_by(change.step, table, name, key) and (table not in load_rules() or _may_concern(change, name)))
        for change in changes
    )


def _may_concern(change: Change, name: str) -> bool:
    """Return whether a change is one of a whole file, or is a command that has all words of the entry's ID."""
    if change.kind != "command":
        return "/" not in change.object
    commands = escape_non_ascii(" ".join(line for line in change.details if line.startswith("run ")))
    return set(re.findall(r"\w+", name.partition("/")[2])) <= set(re.findall(r"\w+", commands))


def list_dropped_names(plan: SavedPlan) -> list[str]:
    """Return the objects of which a plan warns that they are no longer described."""
    lists = (_NAMES.search(warning) for warning in plan.warnings if warning.startswith(_DROPPED))
    return [name for found in lists if found for name in found[0].split(", ")]


def hide_dropped_names(plan: SavedPlan, is_hidden: Callable[[str], bool]) -> SavedPlan:
    """Return a copy of a plan for its summary, whose warnings leave out some of those objects."""
    warnings = []
    for warning in plan.warnings:
        if not (warning.startswith(_DROPPED) and (found := _NAMES.search(warning))):
            warnings.append(warning)
        elif names := [name for name in found[0].split(", ") if not is_hidden(name)]:
            warnings.append(warning.replace(found[0], ", ".join(names)))
    return plan._replace(warnings=tuple(warnings))
