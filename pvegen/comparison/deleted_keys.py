"""Finds the keys that a new description no longer has, and decides what happens to each of their settings.

That outcome is the key's fate. If `comment` is deleted from a [[user]], for example, the comment either stays in
Proxmox VE (KEEPS_VALUE) or is unset (UNSET), as is any key that `unset` names.
A key with a safer default returns to it by a plan (RESET). A backup job that loses its selection of guests
covers all (WIDENED).

A path names a key, as in ("user", 0, "comment").
"""

from collections.abc import Iterator
from typing import Any

from pvegen.comparison.key_changes import find_description_changes
from pvegen.comparison.names import name_path
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.access import SYNC
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.deleted_keys import format_undoing_line, is_reset_if_deleted, is_unset_if_deleted
from pvegen.pve.removal import load_removal_kinds
from pvegen.pve.unset import can_unset, list_unset_keys
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.fates import Fate
from pvegen.targets import get_builtin_targets

OPTION = "option"
"""The `kind` of a `DroppedObject` that stands for a deleted key, and not for a whole object."""

# These keys are reported as the objects that they list.
_LISTS_OF_OBJECTS = ("user.groups", "firewall.management", "firewall.allow")
# A key of a backup job does not keep its value if the job has one of these keys instead.
_REPLACING_KEYS = {"guests": ("pool",), "pool": ("guests",), "exclude": ("guests", "pool"), "days": ("schedule",)}
# A backup job without these keys runs for all guests, or on every day.
_JOB_FATES: dict[str, Fate] = {"guests": Fate.WIDENED, "pool": Fate.WIDENED, "days": Fate.UNSET}


def list_deleted_keys(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the keys that only the old description sets, apart from those of objects that are deleted as a whole."""
    for change in find_description_changes(old.description, new.description):
        description, path = change.shown
        if change.kind == "removed":
            yield from _list_keys_of_built_in_object(description, path, new)
        if change.kind != "changed" or not _is_reported(description, path, change.now, new.description):
            continue
        if deleted := judge_deleted_key(description, path, new):
            yield deleted


def find_kept_key(view: View, path: Path) -> DroppedObject | None:
    """Return the deleted key at `path` if its setting keeps its value in the cluster, or else None.

    The caller knows that an earlier description had the key. `view` is the current description.
    """
    description = view.description
    table = _get_table(description, path[:-1])
    key = str(path[-1])
    if key not in table.KEYS or not _is_reported(description, path, getattr(table, key), description):
        return None

    deleted = judge_deleted_key(description, path, view)
    return deleted if deleted and deleted.fate == Fate.KEEPS_VALUE else None


def judge_deleted_key(old: Description, path: Path, new: View) -> DroppedObject | None:
    """Return what happens to the setting of a deleted key, or None if the key's default simply applies."""
    table_name = format_table_name(path[:-1])
    key = str(path[-1])
    if path == ("firewall", "enable") and not old.firewall.enable:
        return None  # a firewall that was never configured is then enabled
    if table_name == "time" and not new.description.time.servers:
        return None  # a plan undoes the whole table
    entry = find_new_entry(old, path[:-1], new.description)
    if table_name == "backup" and key in _JOB_FATES:
        fate = _JOB_FATES[key]
    elif is_unset_if_deleted(table_name, key) or key in list_unset_keys(entry):
        fate = Fate.UNSET
    elif is_reset_if_deleted(table_name, key) or (table_name, key) == ("firewall.ipset", "cidr"):
        fate = Fate.RESET
    elif _get_table(old, path[:-1]).KEYS[key].is_unmanaged_if_omitted:
        return _describe_kept_key(old, path, entry, new)
    else:
        return None

    name = name_path(path, old)
    kept = DroppedObject(OPTION, name, name, Fate.KEEPS_VALUE, command=())
    # No script changes a job in vzdump.cron.
    if table_name == "backup" and not _has_named_jobs(new):
        return kept
    return kept._replace(fate=fate)


def is_replaced(old: Description, path: Path, new: Description) -> bool:
    """Return whether a deleted key belongs to a backup job that now has another key in its place."""
    if path[0] != "backup":
        return False
    old_job = old.backup[int(path[1])]
    new_jobs = [job for job in new.backup if job.id == old_job.id]
    replacing_keys = _REPLACING_KEYS.get(str(path[-1]), ())
    return any(getattr(job, key) for key in replacing_keys for job in new_jobs)


def _is_reported(old: Description, path: Path, value: Any, new: Description) -> bool:
    """Return whether a key with this new value is deleted, and no other change accounts for that."""
    default = _get_table(old, path[:-1]).KEYS[path[-1]].default
    if value != default or format_table_name(path) in _LISTS_OF_OBJECTS:
        return False
    if "firewall" in path:
        # A rule that differs in any way is another rule, and a deleted firewall is reported as a whole.
        return "rule" not in path and bool(new.firewall.management)
    return not is_replaced(old, path, new)


def _list_keys_of_built_in_object(old: Description, path: Path, new: View) -> Iterator[DroppedObject]:
    """Yield the keys of a deleted table whose object, such as root@pam, stays with all its options."""
    kind, table = load_removal_kinds().get(format_table_name(path)), _get_table(old, path)
    if kind is None or name_path(path, old).removeprefix(kind.prefix) not in kind.built_in:
        return
    for key in table.list_explicit_keys():
        if table.KEYS[key].is_unmanaged_if_omitted:
            yield _describe_kept_key(old, (*path, key), table, new)


def _describe_kept_key(old: Description, path: Path, entry: Any, view: View) -> DroppedObject:
    """Return a key that keeps its value, with the line that would undo it. `entry` is its table after the deletion."""
    table_name, key, name = format_table_name(path[:-1]), str(path[-1]), name_path(path, old)
    kept = DroppedObject(OPTION, name, name, Fate.KEEPS_VALUE, command=())
    has_lost_its_job = table_name == "realm" and key in SYNC and entry.sync_time is None
    if has_lost_its_job or (table_name == "backup" and not _has_named_jobs(view)):
        return kept
    if can_unset(table_name, entry, key):
        return kept._replace(owner=name_path(path[:-1], old), unset=(*entry.unset, spell_key(key)))
    return kept._replace(undoing_line=format_undoing_line(table_name, key))


def find_new_entry(old: Description, path: Path, new: Description) -> Any:
    """Return the new description's version of the table at `path`, or the old one if it has none."""
    old_entry = _get_table(old, path)
    entry: Any = new
    for depth, part in enumerate(path, 1):
        if isinstance(part, str):
            entry = getattr(entry, part)
            continue
        identity = _get_table(old, path[:depth]).identify()
        entry = next((other for other in entry if other.identify() == identity), None)
        if entry is None:
            return old_entry
    return old_entry if entry is None else entry


def _get_table(description: Description, path: Path) -> Any:
    table: Any = description
    for part in path:
        table = table[part] if isinstance(part, int) else getattr(table, part)
    return table


def _has_named_jobs(view: View) -> bool:
    """Return whether the nodes' Proxmox VE version stores backup jobs by name in jobs.cfg, and not in vzdump.cron."""
    name, targets = view.description.cluster.target, get_builtin_targets()
    return name not in targets.list_names() or not target_lacks_feature(targets.load(name), NAMED_JOBS_SINCE)
