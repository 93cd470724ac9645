"""Splits a description into named entries, which `pvegen pull` compares and `pvegen apply` stores on the nodes.

An entry is one object or table of options. For example, a [[user]] becomes the entry "user/anna@pve" of the table
"user". A table is covered if `pvegen pull` can read it from the cluster; its package in tables/ then has PullRules. A
map is a table whose keys the user chooses, such as [sysctl].
"""

import hashlib
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cache
from typing import Any

from pvegen.comparison.names import name_path
from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.source_file import SourceFile
from pvegen.document.source import Path
from pvegen.document.toml import get_toml_type_name, to_plain_value
from pvegen.pve.text import escape_non_ascii
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration
from pvegen.tables.pull_rules import Entry, PullRules, Values

Settings = dict[str, dict[str, Values]]
"""The values of a description's entries, by table and name: {"user": {"user/anna@pve": {"enable": False, ...}}}."""

_TEMPLATE_VALUES = ("values", "node.values")


@cache
def load_rules() -> dict[str, PullRules]:
    """Return the rules of each table that `pvegen pull` covers."""
    declared = filter(None, (load_declaration(table).pull_rules for table in TABLES))
    return {name: rules for rules in declared for name in rules.TABLES}


def list_rules() -> list[PullRules]:
    """Return each PullRules object once. One object can serve several tables."""
    return list(dict.fromkeys(load_rules().values()))


def get_table_class(table: str) -> type[Table]:
    """Return the class of the table with this dotted name."""
    kind: Any = Description
    for part in table.split("."):
        kind = kind.KEYS[part].kind
    assert issubclass(kind, Table)
    return kind  # type: ignore[no-any-return]


def list_entries(description: Description) -> dict[str, Entry]:
    """Return the entries that `pvegen pull` covers, by name."""
    tables = list(list_toml_tables(description))
    entries = {}
    for rules in list_rules():
        covered = [entry for entry in tables if entry.table in rules.TABLES]
        for entry in rules.adapt_entries(covered, description):
            entries[entry.name] = entry
    return entries


def list_settings(description: Description) -> Settings:
    """Return all settings of a description. File contents, template values and scripts become checksums."""
    others = [entry for entry in list_toml_tables(description) if entry.table not in load_rules()]
    settings: Settings = {}
    for entry in (*others, *list_entries(description).values()):
        if entry.values:
            settings.setdefault(entry.table, {})[entry.name] = entry.values
    return hide_template_values(settings)


def hide_template_values(settings: Settings) -> Settings:
    """Return the settings with a checksum in place of each value of [values], which is a part of file contents."""
    hidden = dict(settings)
    for table in settings.keys() & _TEMPLATE_VALUES:
        hidden[table] = {
            name: {key: _hide_template_value(value) for key, value in values.items()}
            for name, values in settings[table].items()
        }
    return hidden


def _hide_template_value(value: object) -> object:
    """Return "sha256:CHECKSUM". A value that already has this form is unchanged, so hiding twice is harmless."""
    if is_checksum(value) and str(value).startswith("sha256:"):
        return value
    return f"sha256:{_compute_checksum(value)}"


def is_checksum(value: object) -> bool:
    """Return whether the value of a setting is a checksum, which stands for the real value."""
    return isinstance(value, str) and re.fullmatch("(sha256:)?[0-9a-f]{64}", value) is not None


def _compute_checksum(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()


def list_toml_tables(description: Description) -> Iterator[Entry]:
    """Yield one entry for each table of a description, including its maps, such as [sysctl]."""

    def make_entry(path: Path, values: Values) -> Entry:
        return Entry(format_table_name(path), escape_non_ascii(name_path(path, description)), path, values)

    def walk(table: Table, path: Path) -> Iterator[Entry]:
        values, maps = _split_values_and_maps(table)
        if path:  # the top level is no entry
            yield make_entry(path, values)
        for key, map_values in maps.items():
            yield make_entry((*path, key), map_values)

        for key, declared in table.KEYS.items():
            inner = getattr(table, key)
            if isinstance(inner, Table):
                yield from walk(inner, (*path, key))
            elif declared.many:
                for number, item in enumerate(inner):
                    yield from walk(item, (*path, key, number))

    return walk(description, ())


def _split_values_and_maps(table: Table) -> tuple[Values, dict[str, Values]]:
    values, maps = {}, {}
    for key in table.list_explicit_keys():
        if isinstance(table.KEYS[key].kind, type):  # a nested table
            continue
        value = _convert_value(getattr(table, key), is_content=key in table.CONTENT_KEYS)
        if isinstance(value, dict):
            maps[key] = value
        else:
            values[key] = value
    return values, maps


def _convert_value(value: Any, *, is_content: bool) -> Any:
    if isinstance(value, SourceFile):
        return value.sha256
    plain = to_plain_value(value)
    return _compute_checksum(plain) if is_content else plain


def parse_covered_tables(data: Mapping[str, Any]) -> Description:
    """Return a description with only the tables that `pvegen pull` covers. Invalid values are kept as they are."""
    covered = {table.partition(".")[0] for table in load_rules()}
    tables = {key: data[key] for key in covered & data.keys()}
    node_keys = {"name", *(table.split(".")[1] for table in load_rules() if table.startswith("node."))}
    tables["node"] = [{key: node[key] for key in node_keys & node.keys()} for node in data.get("node", ())]
    description: Description = _parse_table(Description, tables)
    return description


def _parse_table(kind: type[Table], data: Mapping[str, Any]) -> Any:
    given = {kind.find_key(name): value for name, value in data.items()}
    values: dict[str, Any] = {}
    for name, key in kind.KEYS.items():
        if isinstance(key.kind, type) and key.many:
            values[name] = tuple(_parse_table(key.kind, item) for item in given.get(name, ()))
        elif isinstance(key.kind, type):
            values[name] = _parse_table(key.kind, given.get(name, {}))
        elif name in given:
            values[name] = _parse_value(key.kind, given[name])
        elif key.default is REQUIRED:
            values[name] = ""
    return kind(**values)


def _parse_value(kind: object, value: Any) -> Any:
    if isinstance(kind, ListOf) and isinstance(value, list):
        return tuple(_parse_value(kind.item, item) for item in value)
    if isinstance(kind, Kind) and get_toml_type_name(value) in kind.base:
        with suppress(InvalidValue):
            return kind.parse(value)
        return str(value) if "string" in kind.base else value
    return value
