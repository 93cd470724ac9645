"""Finds the keys and tables that differ between two descriptions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.trace import format_key_path
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.tables.access.model import Acl
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.firewall.model import FirewallRule


class KeyChange(NamedTuple):
    """One changed TOML key or table of a cluster description.

    - `path`: its location in the old description.
    - `made`: a copy of the old description with only this change applied.
    - `unmade`: a copy of the new description with only this change reverted.
    - `table`: the added table, if this change adds one to an array.
    """

    kind: str
    key: str
    path: Path
    was: Any
    now: Any
    made: Description
    unmade: Description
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
            yield KeyChange("changed", shown, here.path, was, now, here.copy_with(now), there.copy_with(was))


def _compare_table_arrays(
    old: tuple[Any, ...], new: tuple[Any, ...], in_old: _Place, in_new: _Place
) -> Iterator[KeyChange]:
    """Yields the changes in an array of tables. Tables are matched by their identifying keys, or by position."""
    repeated = _find_repeated_identifiers(old) | _find_repeated_identifiers(new)
    by_place = len(old) == len(new) or _are_firewall_rules_reordered(old, new)
    before = {name: i for i, name in enumerate(_list_toml_table_identifiers(old, by_place, repeated))}
    after = {name: i for i, name in enumerate(_list_toml_table_identifiers(new, by_place, repeated))}
    for name, i in before.items():
        here = in_old.enter(i)
        if name in after:
            yield from _compare_tables(old[i], new[after[name]], here, in_new.enter(after[name]))
        else:
            made, unmade = in_old.copy_with(old[:i] + old[i + 1 :]), in_new.copy_with((*new, old[i]))
            shown = _format_table_name(here.path, name, here.description)
            yield KeyChange("removed", shown, here.path, name, None, made, unmade)
    for name, i in after.items():
        if name not in before:
            path = (*in_old.path, len(old))
            made, unmade = in_old.copy_with((*old, new[i])), in_new.copy_with(new[:i] + new[i + 1 :])
            yield KeyChange("added", _format_table_name(path, name, made), path, None, name, made, unmade, new[i])


def _are_firewall_rules_reordered(old: tuple[Any, ...], new: tuple[Any, ...]) -> bool:
    """Returns whether the rules that both arrays have are in another order. Matching by content would hide that."""
    was, now = ([format_rule(one) for one in items if isinstance(one, FirewallRule)] for items in (old, new))
    return [line for line in was if line in now] != [line for line in now if line in was]


def _find_repeated_identifiers(items: tuple[Any, ...]) -> set[str]:
    counts = Counter(get_table_identifier(item, number) for number, item in enumerate(items))
    return {name for name, count in counts.items() if count > 1}


def _list_toml_table_identifiers(items: tuple[Any, ...], by_place: bool, repeated: set[str]) -> Iterator[str]:
    """Yields a unique identifier for each table in a TOML array, with which old and new tables are matched.

    With `by_place`, tables without a name are matched by position. Entries of a host table whose name is
    `repeated` are distinguished by their nodes.
    """
    seen: Counter[str] = Counter()
    for number, item in enumerate(items):
        name = get_table_identifier(item, number)
        # ACL entries have no name. Matching them by content keeps later entries stable when one is added or removed.
        if isinstance(item, Acl) and not by_place:
            name = " ".join([item.path, *item.groups, *item.users, *item.tokens])
        elif isinstance(item, FirewallRule) and not by_place:
            name = format_rule(item)
        if name in repeated and getattr(item, "nodes", None):
            name = f"{name} on {', '.join(sorted(item.nodes))}"
        seen[name] += 1
        yield name if seen[name] == 1 else f"{name} ({seen[name]})"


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
