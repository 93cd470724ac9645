"""Finds which step of a node script applies which settings of the description.

Each step's metadata lists its tables and keys in `applies`, such as ["time", "cluster.timezone"]. If several listed
paths match a key, the longest decides. An entry is one object or table, such as "user/anna@pve" of the table "user".
`Settings` has the values by table, entry name and key.
"""

from collections.abc import Collection
from functools import cache

from pvegen.pull.entries import Settings
from pvegen.shell.steps import get_step_metadata, load_step_metadata


def is_applied_by(step: str, table: str, name: str, key: str = "") -> bool:
    """Return whether a step applies a key of an entry."""
    try:
        metadata = get_step_metadata(step)
    except KeyError:  # a node also reports on other subjects, such as "requirements"
        return False

    # The user's own [[step]] tables become steps "step-NAME", which share the metadata named "step". Each of them
    # applies only its own entry: "step[NAME]" or "step[NAME on NODES]".
    if step != metadata.name:
        entry_id = step.removeprefix(f"{metadata.name}-")
        if f"[{entry_id}]" not in name and f"[{entry_id} " not in name:
            return False
    return _find_declared_path(f"{table}.{key}") in metadata.applies


@cache
def _find_declared_path(path: str) -> str:
    """Return the longest start of a dotted path that some step lists in `applies`."""
    declared = [*step.applies for step in load_step_metadata().values()]
    return max((prefix for prefix in declared if f"{path}.".startswith(f"{prefix}.")), key=len, default="")


def add_step_settings(earlier: Settings, described: Settings, step: str) -> Settings:
    """Return the settings that are in effect after only one step of a description was applied."""
    # The step "exclusive" removes the undescribed entries of these tables.
    exclusive_tables: Collection[str] = ()
    if step == "exclusive":
        exclusive_tables = described.get("exclusive", {}).get("exclusive", {}).get("tables", ())

    settings: Settings = {}
    for table in earlier | described:
        old_entries, new_entries = earlier.get(table, {}), described.get(table, {})
        for name in old_entries | new_entries:
            if table in exclusive_tables and name not in new_entries:
                continue
            old, new = old_entries.get(name, {}), new_entries.get(name, {})
            kept = {key: old[key] for key in old if not is_applied_by(step, table, name, key)}
            applied = {key: new[key] for key in new if is_applied_by(step, table, name, key)}
            if kept or applied:
                settings.setdefault(table, {})[name] = kept | applied
    return settings
