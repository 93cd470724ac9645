"""Divides the optional keys of an entry into those that a plan undoes, and those that the manual says will stay."""

from __future__ import annotations

import copy
import functools
from collections.abc import Callable, Iterator
from fnmatch import fnmatchcase
from typing import NamedTuple

from pvegen.describe.model.declarations import REQUIRED
from pvegen.describe.model.declarations import Table as ModelTable
from pvegen.describe.model.description import Description
from pvegen.pve.deleted_keys import load_deleted_keys

from .entries import Entry, Table
from .state import STAYS


class Key(NamedTuple):
    """A key of a description. `name` is dotted, such as "user.email", and `path` is like ("user", 0, "email")."""

    name: str
    path: tuple[str | int, ...]

    @property
    def stays(self) -> bool:
        """Whether its setting must stay when the key is deleted."""
        return any(fnmatchcase(self.name, pattern) for pattern in _list_staying_keys())


def list_optional_keys(entry: Entry) -> list[Key]:
    """Returns the optional keys that the entry adds to its description."""
    earlier = {key for key in _walk(entry.describe_before(), Description, ()) if key.name not in entry.further_keys}
    added = [key for key in _walk(entry.describe_after(), Description, ()) if key not in earlier]
    return [key for key in added if key.name not in entry.fixed_keys]


def select_entries(entries: list[Entry]) -> list[Entry]:
    """Returns the entries that have a key which no earlier one has."""
    seen: set[str] = set()
    selected = []
    for entry in entries:
        names = {key.name for key in list_optional_keys(entry)}
        if not entry.skip and names - seen:
            seen |= names
            selected.append(entry)
    return selected


def delete_keys(description: Table, keys: list[Key], is_valid: Callable[[Table], bool]) -> tuple[Table, set[str]]:
    """Returns the description without as many of the keys as leave it valid, and the names of the deleted ones."""
    deleted: set[Key] = set()
    # A key may become optional once a later one is gone.
    for key in (*keys, *keys):
        if key in deleted:
            continue
        table = candidate = copy.deepcopy(description)
        for part in key.path[:-1]:
            table = table[part]
        del table[key.path[-1]]
        if is_valid(candidate):
            description = candidate
            deleted.add(key)
    return description, {key.name for key in deleted}


def _walk(table: Table, model: type[ModelTable], path: tuple[str | int, ...]) -> Iterator[Key]:
    for written_name, value in table.items():
        if not (name := model.find_key(written_name)):
            continue
        declared = model.KEYS[name]
        if not isinstance(declared.kind, type):
            if declared.default is not REQUIRED:
                tables = [part for part in path if isinstance(part, str)]
                yield Key(".".join([*tables, name]), (*path, written_name))
        elif declared.many:
            for number, item in enumerate(value):
                yield from _walk(item, declared.kind, (*path, written_name, number))
        else:
            yield from _walk(value, declared.kind, (*path, written_name))


@functools.cache
def _list_staying_keys() -> set[str]:
    groups = load_deleted_keys()["kept"].values()
    kept = {f"{table}.{key}" for group in groups for table, keys in group.items() for key in keys}
    return kept | {key for rule in STAYS for key in rule.get("staying_keys", ())}
