"""Finds what has changed in the cluster since the last apply, and how to copy those changes into the description.

An entry is one object or table of options, such as "user/anna@pve". A snapshot has the cluster's entries at one time.
Changes come from comparing two snapshots, never a snapshot with the description: a snapshot cannot show everything, and
the description may have edits that are not applied yet. An entry therefore has four versions:

                     at the last apply    today
    description      `applied`            `described`
    cluster          `then`, `old`        `now`, `new`

A setting is one key, or a group of alternative keys such as `guests`, `pool` and `exclude` of a backup job. It is a
conflict if it has changed in both rows.

A snapshot's `recorded` names the objects that a script has applied. Its `reading` names the special objects:

- `built_in`: they always exist, such as root@pam.
- `foreign`: they belong to a realm sync or another tool. `doubtful` objects may do so.
- `obsolete`: they refer only to deleted guests.
- `unseen`: they are described, but the snapshot cannot show whether they exist.

Each table has `rules` (tables/pull_rules.py). `respell` converts values to the alternative keys that the description
uses. `drop_deleted_parts` omits the parts of an entry, such as a user's groups, that were deleted from the description.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.spelling import spell_key
from pvegen.pull.changes import Change, Conflict, Differences
from pvegen.pull.entries import Settings, list_entries, list_settings, load_rules
from pvegen.pull.meaning import get_default, is_applied, is_unchanged, is_unset, subtract_items
from pvegen.pull.ordered import find_edited_entries, list_ordered_arrays
from pvegen.pull.snapshot import Snapshot
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.pve.unset import has_stored_default
from pvegen.tables.pull_rules import Entry, Values


def find_differences(
    view: View, applied: Settings, then: Snapshot, now: Snapshot, patterns: Sequence[str] = ()
) -> Differences:
    """Compare the cluster after the last apply with the cluster now. `patterns` select older objects to add."""
    return _Merge(view, applied, then, now).run(patterns)


def find_differing_values(view: View, now: Snapshot, patterns: Sequence[str] = ()) -> Differences:
    """Compare the description directly with the cluster, if the state at the last apply is unknown.

    None of the resulting changes deletes an entry or a setting.
    """
    described = list_entries(view.description)
    then = now._replace(entries={name: described.get(name, entry) for name, entry in now.entries.items()})
    differences = find_differences(view, list_settings(view.description), then, now, patterns)

    def is_offered(change: Change) -> bool:
        has_value = any(value is not None for value in change.values.values())
        return change.kind == "add" or (has_value and any(is_applied(change.entry, key) for key in change.values))

    differences.changes = list(filter(is_offered, differences.changes))
    compared = [name for name, entry in described.items() if entry.values and name not in now.reading.unseen]
    differences.missing = [name for name in compared if not now.has(name)]
    return differences


class _Merge:
    """One comparison."""

    def __init__(self, view: View, applied: Settings, then: Snapshot, now: Snapshot) -> None:
        self._view, self._then, self._now = view, then, now
        self._described = list_entries(view.description)
        self._applied = {name: values for table in load_rules() for name, values in applied.get(table, {}).items()}
        self._deleted_by_user = (self._applied.keys() | now.recorded) - self._described.keys()
        self._parents_of_new_entries = {
            entry.parent for name, entry in self._described.items() if name not in self._applied
        }
        # The content of a firewall rule is its name, so an edit in the cluster renames it.
        self._new_names = {
            old: new for old, new in find_edited_entries(then.entries, now.entries) if new not in self._described
        }
        self._differences = Differences(then=then.entries, now=now.entries)

    def run(self, patterns: Sequence[str]) -> Differences:
        self._compare_orders()
        for name, entry in self._described.items():
            if name in self._now.reading.obsolete:
                self._delete_entry(entry)
            elif now := self._now.entries.get(self._new_names.get(name, name)):
                self._compare_entry(entry, now)
            elif (self._then.has(name) or name in self._then.guests) and not self._now.has(name):
                self._delete_entry(entry)

        # The user has deleted an entry that somebody has edited in the cluster.
        for old, new in self._new_names.items():
            if old in self._applied and old not in self._described:
                change = Change("set", self._then.entries[old])
                self._differences.conflicts.append(
                    Conflict(change, self._applied[old], described=None, cluster=self._now.entries[new].values)
                )

        self._add_entries(patterns)
        present = self._described.keys() & self._now.entries.keys()
        self._differences.notes += [note for name, note in self._now.reading.notes.items() if name in present]
        return self._differences

    def _compare_entry(self, entry: Entry, now: Entry) -> None:
        """Add a change or a conflict for each setting of a described entry that has changed in the cluster."""
        rules = load_rules()[entry.table]
        applied = rules.respell(self._applied.get(entry.name, {}), entry.values)
        new = rules.respell(now.values, entry.values)
        if then := self._then.entries.get(entry.name):
            old = rules.respell(self._add_deleted_guests(then), entry.values)
        else:
            old = {key: value for key, value in applied.items() if key in new}

        for keys in self._list_changed_settings(entry, old, new):
            values = self._find_values_to_set(entry, keys, old, new)
            if not values:
                continue

            change = Change("set", entry, values)
            is_edited = not all(is_unchanged(entry.table, key, applied, entry.values) for key in keys)
            is_edited |= any(is_unset(applied, key) != is_unset(entry.values, key) for key in keys)
            if self._has_new_secret(entry) and not any(key in new for key in keys):
                self._differences.secret.append(change)
            elif is_edited or any(self._is_deletion_pending(entry, key, old) for key in values):
                sides = [_select_keys(side, keys) for side in (applied, entry.values, new)]
                self._differences.conflicts.append(Conflict(change, *sides))
            else:
                self._differences.changes.append(change)

    def _find_values_to_set(self, entry: Entry, keys: Sequence[str], old: Values, new: Values) -> Values:
        """Return the values that copy the cluster's change of one setting into an entry. None deletes a key."""
        rules = load_rules()[entry.table]
        edited = entry.values | {key: _merge_value(entry, key, old, new) for key in keys}
        edited |= dict.fromkeys(rules.list_obsolete_keys(edited, new))
        edited = rules.drop_deleted_parts(entry._replace(values=edited), entry.values, self._now.recorded)
        return {key: value for key, value in edited.items() if value != entry.values.get(key)}

    def _has_new_secret(self, entry: Entry) -> bool:
        """Return whether an option has become a possible secret. A snapshot omits it, so it seems to be cleared."""
        then = self._then.reading.hidden_options.get(entry.name, set())
        now = self._now.reading.hidden_options.get(entry.name, set())
        return not now <= then

    def _is_deletion_pending(self, entry: Entry, key: str, old: Values) -> bool:
        """Return whether the description lacks a key, and the last apply has yet to clear its value."""
        if has_stored_default(entry.table, key):
            return False
        return key not in entry.values and is_applied(entry, key) and bool(old.get(key))

    def _add_deleted_guests(self, then: Entry) -> Values:
        """Return an entry's values after the last apply, plus the described guests that were already deleted then.

        An apply does not put a deleted guest back into a pool or job. Adding the guest here makes its absence count as
        a change of the cluster, which removes it from the description.
        """
        values, guests = dict(then.values), self._then.guests.get(then.name, ())
        for key, items in self._applied.get(then.name, {}).items():
            if isinstance(items, list) and any(str(item) in guests for item in items):
                # If all described guests were gone, the apply has left the old selection, such as a job's `pool`.
                replaced = _find_alternatives(then.table, key)
                values = {other: value for other, value in values.items() if other not in replaced}
                values[key] = [item for item in items if str(item) in guests or item in then.values.get(key, ())]
        return values

    def _list_changed_settings(self, entry: Entry, old: Values, new: Values) -> Iterable[tuple[str, ...]]:
        """Return the keys of each setting that differs."""
        rules = load_rules()[entry.table]
        unknown = {*snapshot.reading.unknown_keys.get(entry.name, ()) for snapshot in (self._then, self._now)}
        unknown.add("unset")  # only a description has it
        keys = [key for key in old | new if key not in unknown and f"{entry.table}.{key}" not in rules.IGNORED]
        changed = [key for key in keys if old.get(key) != new.get(key)]
        if entry.table in rules.ORDERED:
            # Any edit renames a firewall rule, so all of its changed keys form one edit.
            return [tuple(changed)]
        return dict.fromkeys(_find_alternatives(entry.table, key) or (key,) for key in changed)

    def _delete_entry(self, entry: Entry) -> None:
        if entry.name not in self._applied:
            return  # the user has added it since
        applied = load_rules()[entry.table].respell(self._applied[entry.name], entry.values)
        is_edited = not all(is_unchanged(entry.table, key, applied, entry.values) for key in applied | entry.values)
        if is_edited or entry.name in self._parents_of_new_entries:
            self._differences.conflicts.append(Conflict(Change("delete", entry), applied, entry.values, cluster=None))
        else:
            self._differences.changes.append(Change("delete", entry))

    def _add_entries(self, patterns: Sequence[str]) -> None:
        parents = {"", *self._described}  # "" is the parent of a top-level entry
        edited = set(self._new_names.values())
        order_by_parent = {}
        for names in list_ordered_arrays(self._now.entries):
            order_by_parent[self._now.entries[names[0]].parent] = tuple(names)

        for name in self._list_undescribed_names():
            entry = self._now.entries.get(name)
            is_wanted = (self._is_new(name) and name not in edited) or matches_any_pattern(name, patterns)
            if name in self._deleted_by_user or (entry and self._is_deleted_part(entry)):
                if is_wanted:
                    self._differences.deleted.append(name)
            elif entry is None:
                if is_wanted:
                    self._differences.undescribable.append(name)
            elif is_wanted and entry.parent in parents:
                parents.add(name)
                is_ordered = entry.table in load_rules()[entry.table].ORDERED
                order = order_by_parent[entry.parent] if is_ordered else ()
                self._differences.changes.append(Change("add", self._prepare_addition(entry), order=order))
            elif name not in self._now.reading.built_in or self._has_changed(entry):
                self._differences.undescribed.append(name)

    def _list_undescribed_names(self) -> Iterator[str]:
        """Yield the cluster's objects that are not described, not foreign, and not excepted in [exclusive]."""
        skipped = {
            *self._described,
            *(item.name for item in list_cluster_objects(self._view)),
            *self._now.reading.foreign,
        }
        skipped |= {new for old, new in self._new_names.items() if old in skipped or old in self._deleted_by_user}
        for name in dict.fromkeys([*self._now.entries, *sorted(self._now.reading.existing)]):
            if name not in skipped and not matches_any_pattern(name, self._view.description.exclusive.exceptions):
                yield name

    def _is_new(self, name: str) -> bool:
        """Return whether somebody is known to have created an object since the last apply."""
        if self._then.has(name) or name in self._now.reading.doubtful:
            return False
        # Snapshots from pvegen 0.8.0 lack the nodes' firewalls, with all their rules.
        parent = self._now.entries[name].parent if name in self._now.entries else ""
        return parent not in self._described or self._then.has(parent)

    def _has_changed(self, entry: Entry) -> bool:
        old = self._then.entries[entry.name].values if entry.name in self._then.entries else {}
        return not all(is_unchanged(entry.table, key, old, entry.values) for key in old | entry.values)

    def _is_deleted_part(self, entry: Entry) -> bool:
        """Return whether the user has deleted the owner of an undescribed entry, or all its parts."""
        if self._deleted_by_user & {entry.parent, *entry.owners}:
            return True
        return not load_rules()[entry.table].drop_deleted_parts(entry, {}, self._now.recorded)

    def _prepare_addition(self, entry: Entry) -> Entry:
        """Return an entry without the defaults that the web interface has filled in."""
        rules = load_rules()[entry.table]
        values = rules.respell(rules.drop_deleted_parts(entry, {}, self._now.recorded), {})
        unknown = self._now.reading.unknown_keys.get(entry.name, ())
        kept = [key for key in values if key not in unknown and not _is_redundant(entry.table, key, values)]
        return entry._replace(values={key: values[key] for key in kept})

    def _compare_orders(self) -> None:
        """Find the ordered arrays whose entries the cluster has moved. Only entries with all four versions count."""
        old_names = {new: old for old, new in self._new_names.items()}
        applied_index = _index_names(self._applied)
        old_index = _index_names(self._then.entries)
        new_index = _index_names(old_names.get(name, name) for name in self._now.entries)

        for names in list_ordered_arrays(self._described):
            described = [name for name in names if name in applied_index and name in old_index and name in new_index]
            applied = sorted(described, key=lambda name: applied_index[name])
            old = sorted(described, key=lambda name: old_index[name])
            new = sorted(described, key=lambda name: new_index[name])
            if new in (old, described):
                continue

            first_moved = next(name for name, other in zip(new, described, strict=True) if name != other)
            change = Change("reorder", self._described[first_moved], order=tuple(new))
            if applied == described:
                self._differences.changes.append(change)
            else:
                conflict = Conflict(change, {"order": applied}, {"order": described}, {"order": new})
                self._differences.conflicts.append(conflict)


def _find_alternatives(table: str, key: str) -> tuple[str, ...]:
    """Return the group of alternative keys that includes this one, or ()."""
    return next((group for group in load_rules()[table].ALTERNATIVES if key in group), ())


def _select_keys(values: Values, keys: Iterable[str]) -> Values:
    selected = {key: values[key] for key in keys if key in values}
    if unset := [spell_key(key) for key in keys if is_unset(values, key)]:
        selected["unset"] = unset
    return selected


def _index_names(names: Iterable[str]) -> dict[str, int]:
    return {name: index for index, name in enumerate(names)}


def _merge_value(entry: Entry, key: str, old: Values, new: Values) -> Any:
    """Return the value that a described entry needs for a key, or None if it must lack the key."""
    table, described = entry.table, entry.values.get(key)
    if is_unset(entry.values, key) and not has_stored_default(table, key):
        # A script deletes such an option even if it has its default value.
        return new.get(key) if old.get(key) != new.get(key) else None
    if is_unchanged(table, key, old, new) or is_unchanged(table, key, entry.values, new):
        return described
    if not isinstance(described, list):
        return new.get(key, get_default(table, key))
    # An item whose removal or addition was pending at the last apply stays as it is described.
    removed = subtract_items(table, key, old.get(key, ()), new.get(key, ()))
    added = subtract_items(table, key, new.get(key, ()), [*old.get(key, ()), *described])
    return [*subtract_items(table, key, described, removed), *added] or get_default(table, key)


def _is_redundant(table: str, key: str, values: Values) -> bool:
    """Return whether a new entry means the same without a key. Other defaults stay: a key may be required."""
    is_trivial = isinstance(values[key], bool) or values[key] in ("", [])
    return (
        is_trivial
        and f"{table}.{key}" not in load_rules()[table].IGNORED
        and is_unchanged(table, key, old={}, new=values)
    )
