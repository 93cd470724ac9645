"""Lists and deletes the lines of an imported description, and knows which of them give access."""

from __future__ import annotations

import copy
import tomllib
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from helpers.pve_values import load_view

from pvegen.pve.deleted_keys import load_deleted_keys
from pvegen.pve.removal import load_removal_kinds

from .entries import Table, format_description

_NO_ACCESS = tomllib.loads(Path(__file__).with_name("no_access.toml").read_text("utf-8"))
ALL_ACCESS = Path(__file__).with_name("all_access.toml").read_text("utf-8")
_IDS = ("id", "user", "name")
_NEVER_DELETED = ("format", "cluster", "exclusive")


@dataclass(frozen=True)
class Line:
    """An entry such as one [[user]], a key, or an item of a list. `owners` has the IDs of the entries around it."""

    table: str
    key: str
    owners: tuple[str, ...]
    text: str
    delete: Callable[[], object] = field(compare=False, repr=False)

    @property
    def name(self) -> str:
        return f"{self.table}.{self.key}".strip(".")

    @property
    def is_entry(self) -> bool:
        return not self.key

    @property
    def is_rule(self) -> bool:
        return self.table.endswith("firewall.rule") or self.table == "firewall.group.rule"

    @property
    def is_judged(self) -> bool:
        """Whether it is a key of a cluster-wide object that keeps its value, and fails verify if that is unsafe."""
        return self.table in load_removal_kinds() and self.key in load_deleted_keys()["safe"].get(self.table, ())

    @property
    def gives_access(self) -> bool:
        """Whether the line is not known to give no access."""
        classes = load_deleted_keys()
        if _is_listed(self.name, _NO_ACCESS["not_imported"]):
            return False
        if any(word in self.text for word in _NO_ACCESS["values"].get(self.table, ())):
            return False
        if self.is_entry:
            return self.table not in _NO_ACCESS["owners"] and not _is_listed(self.table, _NO_ACCESS["tables"])
        if self.is_judged or any(self.key in classes[name].get(self.table, ()) for name in ("reset", "removed")):
            return True
        if any(self.key in tables.get(self.table, ()) for tables in classes["kept"].values()):
            return False
        return not _is_listed(self.name, _NO_ACCESS["tables"] + _NO_ACCESS["keys"])


def list_lines(description: Table) -> list[Line]:
    """Returns all lines, each entry before its contents."""
    tables = {name: value for name, value in description.items() if name not in _NEVER_DELETED}
    return [line for name in tables for line in _list_key(description, name, "", ())]


def delete_lines(description: Table, is_selected: Callable[[Line], bool]) -> tuple[Table, list[Line]]:
    """Returns the description without as many of the selected lines as it can lose and stay valid, and those lines."""
    deleted: list[Line] = []
    is_progressing = True
    while is_progressing:  # an entry can go only after those that refer to it
        is_progressing = False
        for line in filter(is_selected, list_lines(description)):
            trial = copy.deepcopy(description)
            for same in list_lines(trial):
                if same == line:
                    same.delete()
            if trial != description and _is_valid(trial):
                description, is_progressing = trial, True
                deleted.append(line)
    return description, deleted


def _is_valid(description: Table) -> bool:
    """Returns whether the description loads. Without `management`, it would leave the whole firewall to others."""
    if "firewall" in description and "management" not in description["firewall"]:
        return False
    try:
        load_view(format_description(description))
    except AssertionError:
        return False
    return True


def _is_listed(name: str, known: list[str]) -> bool:
    return any(f"{name}.".startswith(f"{prefix}.") for prefix in known)


def _list_key(parent: Table, key: str, table: str, owners: tuple[str, ...]) -> Iterator[Line]:
    value = parent[key]
    inner_table = f"{table}.{key}".lstrip(".")
    if isinstance(value, dict):
        for inner_key in value:
            yield from _list_key(value, inner_key, inner_table, owners)
    elif not isinstance(value, list):
        yield Line(table, key, owners, str(value), lambda: parent.pop(key))
    else:
        for item in value:
            delete = partial(_delete_item, parent, key, item)
            if isinstance(item, dict):
                yield from _list_entry(item, inner_table, owners, delete)
            else:
                yield Line(table, key, owners, str(item), delete)


def _list_entry(entry: Table, table: str, owners: tuple[str, ...], delete: Callable[[], object]) -> Iterator[Line]:
    """Yields an entry and its keys. One without a name is identified by all its keys, and so is a single line."""
    if table == "acl" or table.endswith(("firewall.rule", "group.rule")):
        yield Line(table, "", owners, str(sorted(entry.items())), delete)
        return
    name = " ".join(str(entry[key]) for key in _IDS if key in entry)
    if table != "node":
        yield Line(table, "", owners, name, delete)
    for key in entry:
        if key not in _IDS:
            yield from _list_key(entry, key, table, (*owners, name))


def _delete_item(parent: Table, key: str, item: Any) -> None:
    """Deletes an item of a list, and the key with the last one."""
    parent[key] = [other for other in parent[key] if other is not item]
    if not parent[key]:
        del parent[key]
