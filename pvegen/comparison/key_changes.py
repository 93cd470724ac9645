"""Finds the keys and tables that differ between two descriptions.

An entry is one table of an array, such as one [[user]]. An entry that groups several objects is first split into parts,
one for each object. For example, an [[acl]] with `users = ["anna@pve", "ben@pve"]` is compared as two entries, so that
deleting Ben is reported as one removed permission.

A path, such as ("node", 1, "mtu"), leads to a key or an entry. In a key's declaration, `kind` is a class if the key
holds a table, and `many` is true if it holds an array of tables.
"""

from collections import Counter
from collections.abc import Hashable, Iterator
from typing import Any, Literal, NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.comparison.trace import format_key_path
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.tables.diff_rules import Parts

_SELECTING_KEYS = ("nodes", "node", "type")


class KeyChange(NamedTuple):
    """One changed TOML key or table of a cluster description.

    - `kind`: "changed" for a key, and "added" or "removed" for an entry.
    - `key`: its name in the JSON report, such as "node[pve2].mtu".
    - `path`: its location in the old description.
    - `was`, `now`: the values of a key or the name of an entry, or None if absent.
    - `made`: a copy of the old description with only this change applied.
    - `unmade`: a copy of the new description with only this change reverted.
    - `shown`: the location from which the text report derives the change's name. For a split entry, it leads to the
      part, while `path` leads to the entry as it is written.
    - `table`: the added table, if this change adds one to an array.
    """

    kind: Literal["changed", "added", "removed"]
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
    yield from _compare_tables(old, new, _Place(old, path=()), _Place(new, path=()))


def classify_change(change: KeyChange) -> Hashable:
    """Returns a value that is equal for changes which concern the same steps on the same nodes.

    These change the same key in entries of one array, or add or remove entries, which state the same keys and agree in
    those that select nodes or a type.
    """
    value: Any = change.shown.description
    parts: list[Hashable] = [change.kind, change.was is None, change.now is None]
    for part in change.shown.path:
        if isinstance(part, str):
            value = getattr(value, part, None)
            parts.append(part)
            continue
        value = value[part]
        is_node = parts[3:] == ["node"]
        parts += [part if is_node else None, *value.list_explicit_keys()]
        parts += [str(getattr(value, key, None)) for key in _SELECTING_KEYS]
    if change.path[-1] in _SELECTING_KEYS:
        parts.append(str(change.now))
    return tuple(parts)


def _compare_tables(old: Table, new: Table, in_old: _Place, in_new: _Place) -> Iterator[KeyChange]:
    """Yields the differences between the old and the new version of one TOML table."""
    for name, key in old.KEYS.items():
        was, now = getattr(old, name), getattr(new, name)
        old_place, new_place = in_old.enter(name), in_new.enter(name)
        if key.many:
            yield from _compare_table_arrays(was, now, old_place, new_place)
        elif isinstance(key.kind, type):
            yield from _compare_tables(was or key.kind(), now or key.kind(), old_place, new_place)
        elif was != now:
            label = format_key_path(old_place.path, old_place.description)
            yield KeyChange(
                "changed",
                label,
                old_place.path,
                was,
                now,
                old_place.copy_with(now),
                new_place.copy_with(was),
                old_place,
            )


def _compare_table_arrays(
    old: tuple[Any, ...], new: tuple[Any, ...], in_old: _Place, in_new: _Place
) -> Iterator[KeyChange]:
    """Yields the changes in an array of tables. Tables are matched by their identifying keys, or by position."""
    if not old and not new:
        return
    rules = find_diff_rules(in_old.path)
    entry_class = type((old or new)[0])
    if split_entries := rules.split_entries.get(entry_class):
        old_parts, new_parts = split_entries(old, new)
        yield from _compare_parts(old_parts, new_parts, in_old, in_new)
        return

    old_names = [get_table_identifier(entry, index) for index, entry in enumerate(old)]
    new_names = [get_table_identifier(entry, index) for index, entry in enumerate(new)]
    # Entries without a name, such as firewall rules, can be matched by their content. Then one inserted rule does not
    # make all later rules look changed. That would hide a new order, so it is done only if the order is the same.
    name_by_content = rules.name_entry.get(entry_class)
    if name_by_content and len(old) != len(new):
        old_contents = [name_by_content(entry) for entry in old]
        new_contents = [name_by_content(entry) for entry in new]
        if _have_same_order(old_contents, new_contents):
            old_names, new_names = old_contents, new_contents

    repeated = _find_repeated(old_names) | _find_repeated(new_names)
    old_entries = _index_entries(old_names, old, repeated)
    new_entries = _index_entries(new_names, new, repeated)
    yield from _compare_entries(old_entries, new_entries, in_old, in_new)


def _have_same_order(old: list[str], new: list[str]) -> bool:
    return [name for name in old if name in new] == [name for name in new if name in old]


def _find_repeated(names: list[str]) -> set[str]:
    return {name for name, count in Counter(names).items() if count > 1}


def _index_entries(names: list[str], entries: tuple[Any, ...], repeated: set[str]) -> dict[str, Table]:
    """Returns the entries by unique names. Those whose name is `repeated` are distinguished by their nodes."""
    by_name = {}
    seen: Counter[str] = Counter()
    for name, entry in zip(names, entries, strict=True):
        if name in repeated and getattr(entry, "nodes", None):
            name = f"{name} on {', '.join(sorted(entry.nodes))}"
        seen[name] += 1
        by_name[name if seen[name] == 1 else f"{name} ({seen[name]})"] = entry
    return by_name


def _compare_parts(old: Parts, new: Parts, in_old: _Place, in_new: _Place) -> Iterator[KeyChange]:
    """Yields the changes of entries that were split. Their paths lead to the entries as they are written."""
    old_entries = {name: part.entry for name, part in old.items()}
    new_entries = {name: part.entry for name, part in new.items()}
    in_split_old = _Place(in_old.copy_with(tuple(old_entries.values())), in_old.path)
    in_split_new = _Place(in_new.copy_with(tuple(new_entries.values())), in_new.path)
    written_positions = [part.position for part in old.values()]

    for change in _compare_entries(old_entries, new_entries, in_split_old, in_split_new):
        if change.kind == "added":
            yield change
            continue
        part_index, *inner_path = change.path[len(in_old.path) :]
        path = (*in_old.path, written_positions[int(part_index)], *inner_path)
        key = format_key_path(path, in_old.description) if change.kind == "changed" else change.key
        yield change._replace(path=path, key=key)


def _compare_entries(
    was: dict[str, Table], now: dict[str, Table], in_old: _Place, in_new: _Place
) -> Iterator[KeyChange]:
    """Yields the changes between the entries of an array, which are matched by their names."""
    old, new = tuple(was.values()), tuple(now.values())
    new_indexes = {name: index for index, name in enumerate(now)}

    for index, (name, entry) in enumerate(was.items()):
        place = in_old.enter(index)
        if name in now:
            yield from _compare_tables(entry, now[name], place, in_new.enter(new_indexes[name]))
            continue
        made = in_old.copy_with(old[:index] + old[index + 1 :])
        unmade = in_new.copy_with((*new, entry))
        key = _format_table_name(place.path, name, place.description)
        yield KeyChange("removed", key, place.path, was=name, now=None, made=made, unmade=unmade, shown=place)

    for index, (name, entry) in enumerate(now.items()):
        if name in was:
            continue
        path = (*in_old.path, len(old))
        made = in_old.copy_with((*old, entry))
        unmade = in_new.copy_with(new[:index] + new[index + 1 :])
        key = _format_table_name(path, name, made)
        yield KeyChange(
            "added", key, path, was=None, now=name, made=made, unmade=unmade, shown=_Place(made, path), table=entry
        )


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
    array, _, _index = format_key_path(path, description).rpartition("[")
    return f"{array}[{name}]"
