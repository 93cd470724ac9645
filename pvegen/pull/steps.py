"""Relates settings to the steps that apply them."""

from __future__ import annotations

from functools import cache

from pvegen.pull.entries import Settings
from pvegen.shell.steps import get_step_metadata, load_step_metadata


def is_applied_by(step: str, table: str, name: str, key: str = "") -> bool:
    """Return whether a step applies a key of an entry."""
    try:
        metadata = get_step_metadata(step)
    except KeyError:  # a node also reports on other subjects, such as "requirements"
        return False
    # The steps of a description's own share their metadata, and each has one entry.
    own_name = step.removeprefix(f"{metadata.name}-")
    if step != metadata.name and f"[{own_name}]" not in name and f"[{own_name} " not in name:
        return False
    return _find_declared_path(f"{table}.{key}") in metadata.applies


@cache
def _find_declared_path(path: str) -> str:
    """Return the longest start of a dotted path that some step lists in `applies`."""
    declared = [one for step in load_step_metadata().values() for one in step.applies]
    return max((one for one in declared if f"{path}.".startswith(f"{one}.")), key=len, default="")


def add_step_settings(earlier: Settings, described: Settings, step: str) -> Settings:
    """Return the settings that are in effect after only one step of a description was applied."""
    exclusive = described.get("exclusive", {}).get("exclusive", {}).get("tables", ()) if step == "exclusive" else ()
    found: Settings = {}
    for table in earlier | described:
        old, new = earlier.get(table, {}), described.get(table, {})
        for name in (name for name in old | new if name in new or table not in exclusive):
            values = {key: one for key, one in old.get(name, {}).items() if not is_applied_by(step, table, name, key)}
            values |= {key: one for key, one in new.get(name, {}).items() if is_applied_by(step, table, name, key)}
            if values:
                found.setdefault(table, {})[name] = values
    return found
