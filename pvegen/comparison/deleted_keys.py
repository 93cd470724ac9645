"""Finds the keys that a new description no longer has, and decides what happens to each of their settings."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from pvegen.comparison.key_changes import find_description_changes
from pvegen.comparison.key_defaults import find_key_default
from pvegen.comparison.names import name_path
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.deleted_keys import is_unset_if_deleted, load_deleted_keys
from pvegen.pve.removal import load_removal_kinds
from pvegen.pve.storage import PORTS, get_content_types
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.fates import Fate
from pvegen.targets import get_builtin_targets

OPTION = "option"
"""The kind of a deleted key."""

# These keys are reported as the objects that they list.
_LISTS_OF_OBJECTS = ("user.groups", "firewall.management", "firewall.allow")
# A key of a backup job does not keep its value if the job has one of these keys instead.
_REPLACING_KEYS = {"guests": ("pool",), "pool": ("guests",), "exclude": ("guests", "pool"), "days": ("schedule",)}
# In format 3, a backup job without these keys runs for all guests, or on every day.
_JOB_FATES: dict[str, Fate] = {"guests": Fate.WIDENED, "pool": Fate.WIDENED, "days": Fate.UNSET}


def list_deleted_keys(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the keys that only the old description sets, unless they go with their table."""
    for change in find_description_changes(old.description, new.description):
        description, path = change.shown
        if change.kind == "removed":
            yield from _list_keys_of_built_in_object(description, path)
        if change.kind != "changed" or not _is_reported(description, path, change.now, new.description):
            continue
        if found := judge_deleted_key(description, path, new):
            yield found


def find_kept_key(view: View, path: Path) -> DroppedObject | None:
    """Return a key that the description lacks and an earlier one had, if its setting keeps its value."""
    description = view.description
    table = _get_table(description, path[:-1])
    if path[-1] not in table.KEYS or not _is_reported(description, path, getattr(table, str(path[-1])), description):
        return None
    found = judge_deleted_key(description, path, view)
    return found if found and found.fate == Fate.KEEPS_VALUE else None


def judge_deleted_key(old: Description, path: Path, new: View) -> DroppedObject | None:
    """Return what happens to the setting of a deleted key, or None if the key's default simply applies."""
    table_name, table, key = format_table_name(path[:-1]), _get_table(old, path[:-1]), str(path[-1])
    fate: Fate | None = Fate.UNSET if is_unset_if_deleted(table_name, key) else None
    if table_name == "backup":
        fate = _JOB_FATES.get(key, fate)
    if fate is None:
        return _describe_kept_key(old, path) if table.KEYS[key].is_unmanaged_if_omitted else None
    name = name_path(path, old)
    found = DroppedObject(OPTION, name, name, Fate.KEEPS_VALUE, ())
    # No script changes a job in vzdump.cron.
    if table_name == "backup" and not _has_named_jobs(new):
        return found
    return found._replace(fate=fate) if new.undoes_deletions else found._replace(needs_format_3=True)


def is_replaced(old: Description, path: Path, new: Description) -> bool:
    """Return whether a deleted key belongs to a backup job that now has another key in its place."""
    if path[0] != "backup":
        return False
    jobs = [job for job in new.backup if job.id == old.backup[int(path[1])].id]
    return any(getattr(job, other) for other in _REPLACING_KEYS.get(str(path[-1]), ()) for job in jobs)


def _is_reported(old: Description, path: Path, value: Any, new: Description) -> bool:
    """Return whether a key with this new value is deleted, and no other change accounts for that."""
    if value != _get_table(old, path[:-1]).KEYS[path[-1]].default or format_table_name(path) in _LISTS_OF_OBJECTS:
        return False
    if "firewall" in path:
        # A rule that differs in any way is another rule, and a deleted firewall is reported as a whole.
        return "rule" not in path and bool(new.firewall.management)
    return not is_replaced(old, path, new)


def _list_keys_of_built_in_object(old: Description, path: Path) -> Iterator[DroppedObject]:
    """Yield the keys of a deleted table whose object, such as root@pam, stays with all its options."""
    kind, table = load_removal_kinds().get(format_table_name(path)), _get_table(old, path)
    if kind is None or name_path(path, old).removeprefix(kind.prefix) not in kind.built_in:
        return
    for key in table.list_explicit_keys():
        if table.KEYS[key].is_unmanaged_if_omitted:
            yield _describe_kept_key(old, (*path, key))


def _describe_kept_key(old: Description, path: Path) -> DroppedObject:
    """Return a key that keeps its value, with the line that would undo it."""
    table_name, table, key = format_table_name(path[:-1]), _get_table(old, path[:-1]), str(path[-1])
    value = load_deleted_keys()["undone_by"].get(f"{table_name}.{key}")
    if (table_name, key) == ("storage", "content"):
        value = list(get_content_types(type(table)(id=table.id, type=table.type)))
    if (table_name, key) == ("storage", "port"):
        value = PORTS[table.type]
    name = name_path(path, old)
    found = DroppedObject(OPTION, name, name, Fate.KEEPS_VALUE, ())
    if value is None and table_name != "datacenter" and table_name not in load_removal_kinds():
        return found
    if value is None:
        value = find_key_default(table_name, type(table), key)
    return found._replace(undoing_line="" if value is None else f"{spell_key(key)} = {json.dumps(value)}")


def _get_table(description: Description, path: Path) -> Any:
    table: Any = description
    for part in path:
        table = table[part] if isinstance(part, int) else getattr(table, part)
    return table


def _has_named_jobs(view: View) -> bool:
    name, targets = view.description.cluster.target, get_builtin_targets()
    return name not in targets.list_names() or not target_lacks_feature(targets.load(name), NAMED_JOBS_SINCE)
