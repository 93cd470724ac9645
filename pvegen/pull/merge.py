"""Finds what has changed in the cluster since the last apply, and which edits of the description keep it.

Changes come from comparing two imports, never an import with the description: an import cannot see everything, and
the description may be ahead of the cluster. The applied settings only show which settings the user has edited since.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.pull.changes import Change, Conflict, Differences
from pvegen.pull.entries import Settings, list_entries, list_settings, load_rules
from pvegen.pull.meaning import get_default, is_unchanged, subtract_items
from pvegen.pull.ordered import find_edited_entries, list_ordered_arrays
from pvegen.pull.snapshot import Snapshot
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.tables.pull_rules import Entry, Values


def find_differences(
    view: View, applied: Settings, then: Snapshot, now: Snapshot, patterns: Sequence[str] = ()
) -> Differences:
    """Compare the cluster after the last apply with the cluster now. `patterns` select older objects to add."""
    return _Merge(view, applied, then, now).run(patterns)


def find_differing_values(view: View, now: Snapshot, patterns: Sequence[str] = ()) -> Differences:
    """Compare the described keys with the cluster, for lack of a record. No change deletes an entry or a setting."""
    described = list_entries(view.description)
    then = now._replace(entries={name: described.get(name, entry) for name, entry in now.entries.items()})
    found = find_differences(view, list_settings(view.description), then, now, patterns)

    def is_offered(change: Change) -> bool:
        has_value = any(value is not None for value in change.values.values())
        return change.kind == "add" or (has_value and not change.values.keys().isdisjoint(change.entry.values))

    found.changes = list(filter(is_offered, found.changes))
    return found


class _Merge:
    """One comparison."""

    def __init__(self, view: View, applied: Settings, then: Snapshot, now: Snapshot) -> None:
        self._view, self._then, self._now = view, then, now
        self._described = list_entries(view.description)
        self._applied = {name: values for table in load_rules() for name, values in applied.get(table, {}).items()}
        self._deleted_by_user = self._applied.keys() - self._described.keys()
        self._new_names = {
            old: new for old, new in find_edited_entries(then.entries, now.entries) if new not in self._described
        }
        self._found = Differences()

    def run(self, patterns: Sequence[str]) -> Differences:
        self._compare_orders()
        for name, entry in self._described.items():
            if now := self._now.entries.get(self._new_names.get(name, name)):
                self._compare_entry(entry, now)
            elif (self._then.has(name) or name in self._then.guests) and not self._now.has(name):
                self._delete_entry(entry)
        for old, new in self._new_names.items():
            if old in self._deleted_by_user:
                change = Change("set", self._then.entries[old])
                self._found.conflicts.append(Conflict(change, self._applied[old], None, self._now.entries[new].values))
        self._add_entries(patterns)
        return self._found

    def _compare_entry(self, entry: Entry, now: Entry) -> None:
        table, rules = entry.table, load_rules()[entry.table]
        applied, new = (rules.respell(one, entry.values) for one in (self._applied.get(entry.name, {}), now.values))
        if then := self._then.entries.get(entry.name):
            old = rules.respell(self._add_deleted_guests(then), entry.values)
        else:
            old = {key: value for key, value in applied.items() if key in new}
        for keys in self._list_changed_settings(entry, old, new):
            edited = entry.values | {key: _merge_value(entry, key, old, new) for key in keys}
            edited |= dict.fromkeys(rules.list_obsolete_keys(edited, new))
            values = {key: value for key, value in edited.items() if value != entry.values.get(key)}
            if not values:
                continue
            change = Change("set", entry, values)
            if all(is_unchanged(table, key, applied, entry.values) for key in keys):
                self._found.changes.append(change)
            else:
                shown = ({key: one[key] for key in keys if key in one} for one in (applied, entry.values, new))
                self._found.conflicts.append(Conflict(change, *shown))

    def _add_deleted_guests(self, then: Entry) -> Values:
        """Return the values of an entry after the last apply, as if that had restored its references to guests."""
        values, guests = dict(then.values), self._then.guests.get(then.name, ())
        for key, items in self._applied.get(then.name, {}).items():
            if isinstance(items, list) and any(str(item) in guests for item in items):
                # An object whose described guests are all gone has kept its own, which these would have replaced.
                replaced = next((group for group in load_rules()[then.table].ALTERNATIVES if key in group), ())
                values = {other: value for other, value in values.items() if other not in replaced}
                values[key] = [item for item in items if str(item) in guests or item in then.values.get(key, ())]
        return values

    def _list_changed_settings(self, entry: Entry, old: Values, new: Values) -> Iterable[tuple[str, ...]]:
        """Return the keys of each setting that differs."""
        rules = load_rules()[entry.table]
        unknown = {key for one in (self._then, self._now) for key in one.reading.unknown_keys.get(entry.name, ())}
        keys = [key for key in old | new if key not in unknown and f"{entry.table}.{key}" not in rules.IGNORED]
        changed = [key for key in keys if old.get(key) != new.get(key)]
        if entry.table in rules.ORDERED:
            # Its content is its name, which only one edit may change.
            return [tuple(changed)]
        return dict.fromkeys(next((group for group in rules.ALTERNATIVES if key in group), (key,)) for key in changed)

    def _delete_entry(self, entry: Entry) -> None:
        if entry.name not in self._applied:
            return  # the user has added it since
        applied = load_rules()[entry.table].respell(self._applied[entry.name], entry.values)
        children = [name for name, one in self._described.items() if one.parent == entry.name]
        is_edited = not all(is_unchanged(entry.table, key, applied, entry.values) for key in applied | entry.values)
        if is_edited or any(name not in self._applied for name in children):
            self._found.conflicts.append(Conflict(Change("delete", entry), applied, entry.values, None))
        else:
            self._found.changes.append(Change("delete", entry))

    def _add_entries(self, patterns: Sequence[str]) -> None:
        reading, parents = self._now.reading, {"", *self._described}
        earlier_objects = {*reading.doubtful, *self._new_names.values()}
        for name in self._list_undescribed_names():
            entry, is_new = self._now.entries.get(name), not self._then.has(name) and name not in earlier_objects
            is_wanted = is_new or matches_any_pattern(name, patterns)
            if entry is None:
                self._found.undescribable += [name] * is_wanted
            elif self._deleted_by_user & {entry.parent, *entry.owners}:
                continue
            elif is_wanted and entry.parent in parents:
                parents.add(name)
                self._found.changes.append(self._make_addition(entry))
            elif name not in reading.built_in:
                self._found.undescribed.append(name)

    def _list_undescribed_names(self) -> Iterator[str]:
        """Yield the cluster's objects that are not described, deleted from the description, or left to others."""
        known = {*self._described, *self._applied, *(one.name for one in list_cluster_objects(self._view))}
        known |= {new for old, new in self._new_names.items() if old in known} | self._now.reading.foreign
        for name in dict.fromkeys([*self._now.entries, *sorted(self._now.reading.existing)]):
            if name not in known and not matches_any_pattern(name, self._view.description.exclusive.exceptions):
                yield name

    def _make_addition(self, entry: Entry) -> Change:
        """Return the change that adds an entry, without the defaults that a dialog has filled in."""
        values = load_rules()[entry.table].respell(entry.values, {})
        unknown = self._now.reading.unknown_keys.get(entry.name, ())
        kept = [key for key in values if key not in unknown and not _is_redundant(entry.table, key, values)]
        array = next((names for names in list_ordered_arrays(self._now.entries) if entry.name in names), [entry.name])
        added = entry._replace(values={key: values[key] for key in kept})
        return Change("add", added, order=tuple(array[: array.index(entry.name)]))

    def _compare_orders(self) -> None:
        old_names = {new: old for old, new in self._new_names.items()}
        for names in list_ordered_arrays(self._described):
            now = [old_names.get(name, name) for name in self._now.entries]
            common = set(names).intersection(now, self._then.entries, self._applied)
            applied, described, old, new = (
                [name for name in one if name in common] for one in (self._applied, names, self._then.entries, now)
            )
            if new in (old, described):
                continue
            moved = next(name for name, other in zip(new, described, strict=True) if name != other)
            change = Change("reorder", self._described[moved], order=tuple(new))
            if applied == described:
                self._found.changes.append(change)
            else:
                self._found.conflicts.append(Conflict(change, *({"order": one} for one in (applied, described, new))))


def _merge_value(entry: Entry, key: str, old: Values, new: Values) -> Any:
    """Return the value that a described entry needs for a key, or None if it must lack the key."""
    table, described = entry.table, entry.values.get(key)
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
    return is_trivial and f"{table}.{key}" not in load_rules()[table].IGNORED and is_unchanged(table, key, {}, values)
