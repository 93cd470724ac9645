"""Finds the keys and tables that differ between two descriptions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.comparison.trace import format_key_path
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.tables.diff_rules import Parts


class KeyChange(NamedTuple):
    """One changed TOML key or table of a cluster description.

    - `path`: its location in the old description.
    - `made`: a copy of the old description with only this change applied.
    - `unmade`: a copy of the new description with only this change reverted.
    - `shown`: the location after which the change is named. If entries were split, it is that of the part.
    - `table`: the added table, if this change adds one to an array.
    """

    kind: str
    key: str
    path: Path
    was: Any
    now: Any
    made: Description
    unmade: Description
    shown: _Place
    table: Table | None = None


class _Place(NamedTuple):
    """A location in the old or in the new description."""

    description: Description
    path: Path

    def enter(self, part: str | int) -> _Place:
        """Returns the location of a key or an item below this one."""
        return _Place(self.description, (*self.path, part))

    def copy_with(self, value: Any) -> Description:
        """Returns a copy of the description that has this value at the location."""
        changed: Description = vary.copy_with_value(self.description, self.path, value)
        return changed


def find_description_changes(old: Description, new: Description) -> Iterator[KeyChange]:
    """Yields each key and table that differs between two descriptions."""
    yield from _compare_tables(old, new, _Place(old, ()), _Place(new, ()))


def _compare_tables(old: Table, new: Table, in_old: _Place, in_new: _Place) -> Iterator[KeyChange]:
    """Yields the differences between the old and the new version of one TOML table."""
    for name, key in old.KEYS.items():
        was, now = getattr(old, name), getattr(new, name)
        here, there = in_old.enter(name), in_new.enter(name)
        if key.many:
            yield from _compare_table_arrays(was, now, here, there)
        elif isinstance(key.kind, type):
            yield from _compare_tables(was or key.kind(), now or key.kind(), here, there)
        elif was != now:
            shown = format_key_path(here.path, here.description)
            yield KeyChange("changed", shown, here.path, was, now, here.copy_with(now), there.copy_with(was), here)


def _compare_table_arrays(
    old: tuple[Any, ...], new: tuple[Any, ...], in_old: _Place, in_new: _Place
) -> Iterator[KeyChange]:
    """Yields the changes in an array of tables. Tables are matched by their identifying keys, or by position."""
    if not old and not new:
        return
    rules, kind = find_diff_rules(in_old.path), type((old or new)[0])
    if split_entries := rules.split_entries.get(kind):
        yield from _compare_parts(*split_entries(old, new), in_old, in_new)
        return
    was, now = ([get_table_identifier(item, i) for i, item in enumerate(items)] for items in (old, new))
    # Matching by content keeps later entries stable when one is added or removed, but would hide a new order.
    if (name_entry := rules.name_entry.get(kind)) and len(old) != len(new):
        old_names, new_names = list(map(name_entry, old)), list(map(name_entry, new))
        if [name for name in old_names if name in new_names] == [name for name in new_names if name in old_names]:
            was, now = old_names, new_names
    repeated = {name for names in (was, now) for name, count in Counter(names).items() if count > 1}
    yield from _compare_entries(_index_entries(was, old, repeated), _index_entries(now, new, repeated), in_old, in_new)


def _index_entries(names: list[str], entries: tuple[Any, ...], repeated: set[str]) -> dict[str, Table]:
    """Returns the entries by unique names. Those whose name is `repeated` are distinguished by their nodes."""
    found = {}
    seen: Counter[str] = Counter()
    for name, entry in zip(names, entries, strict=True):
        if name in repeated and getattr(entry, "nodes", None):
            name = f"{name} on {', '.join(sorted(entry.nodes))}"
        seen[name] += 1
        found[name if seen[name] == 1 else f"{name} ({seen[name]})"] = entry
    return found


def _compare_parts(old: Parts, new: Parts, in_old: _Place, in_new: _Place) -> Iterator[KeyChange]:
    """Yields the changes of entries that were split. Their paths lead to the entries as they are written."""
    before, after = ({name: part.entry for name, part in parts.items()} for parts in (old, new))
    here = _Place(in_old.copy_with(tuple(before.values())), in_old.path)
    there = _Place(in_new.copy_with(tuple(after.values())), in_new.path)
    positions, depth = [part.position for part in old.values()], len(here.path)
    for change in _compare_entries(before, after, here, there):
        if change.kind == "added":
            yield change
            continue
        path = (*here.path, positions[int(change.path[depth])], *change.path[depth + 1 :])
        key = format_key_path(path, in_old.description) if change.kind == "changed" else change.key
        yield change._replace(path=path, key=key)


def _compare_entries(
    was: dict[str, Table], now: dict[str, Table], in_old: _Place, in_new: _Place
) -> Iterator[KeyChange]:
    """Yields the changes between the entries of an array, which are matched by their names."""
    old, new = tuple(was.values()), tuple(now.values())
    before, after = ({name: i for i, name in enumerate(names)} for names in (was, now))
    for name, i in before.items():
        here = in_old.enter(i)
        if name in after:
            yield from _compare_tables(old[i], new[after[name]], here, in_new.enter(after[name]))
        else:
            made, unmade = in_old.copy_with(old[:i] + old[i + 1 :]), in_new.copy_with((*new, old[i]))
            shown = _format_table_name(here.path, name, here.description)
            yield KeyChange("removed", shown, here.path, name, None, made, unmade, here)
    for name, i in after.items():
        if name not in before:
            path = (*in_old.path, len(old))
            made, unmade = in_old.copy_with((*old, new[i])), in_new.copy_with(new[:i] + new[i + 1 :])
            shown = _format_table_name(path, name, made)
            yield KeyChange("added", shown, path, None, name, made, unmade, _Place(made, path), new[i])


def get_table_identifier(item: Table, number: int) -> str:
    """Returns the name or ID that identifies a table in its array, or else its position from 1."""
    if identity := item.identify():
        return identity
    for keys in (("parent", "id"), ("network",), ("to",), ("domain",)):
        if all(hasattr(item, key) for key in keys):
            return ".".join(str(getattr(item, key)) for key in keys)
    return str(number + 1)


def _format_table_name(path: Path, name: str, description: Description) -> str:
    """Formats the name of a table for users, such as storage[backup]."""
    return f"{format_key_path(path, description).rpartition('[')[0]}[{name}]"
