"""Placeholders for missing or invalid values, which let the checks continue after an error.

In a key's declaration, `kind` is its value type or the class of its table, and `many` marks an array of tables.
"""

import datetime
import ipaddress
from typing import Any

from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.kinds import ADDRESS_OR_KEEP, NETWORK, FrozenMap, ListOf, MapOf
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.source_file import SOURCE_FILE, SourceFile
from pvegen.document.source import Path

BROKEN = datetime.datetime(1, 1, 1, 0, 0, 0, 1, tzinfo=datetime.UTC)
"""Replaces a value with a syntax error. That error is already reported, so the value causes no others."""

AGAIN = "\ue000"
"""A prefix that renames a wrongly repeated table, such as a second [cluster], so that the text parses as TOML.

The keys of the renamed table are checked, and then dropped.
"""


def make_placeholder_value(key: Key, path: Path) -> Any:
    """Return a substitute for a missing or invalid setting: its default, or else a harmless value of the right type."""
    if isinstance(key.kind, type):
        return () if key.many else make_placeholder_table(key.kind, path)
    if key.default is not REQUIRED:
        return key.default
    if isinstance(key.kind, ListOf):
        return ()
    if isinstance(key.kind, MapOf):
        return FrozenMap()
    if key.kind.base == "integer":
        return 1
    if key.kind is SOURCE_FILE:
        return SourceFile("")
    if key.kind is NETWORK:
        return ipaddress.ip_network("255.255.255.255/32")
    if key.kind is ADDRESS_OR_KEEP:
        return "keep"
    # A string that no description can contain, but that reads well in a message: "[[node]] 2".
    number = next((part for part in reversed(path) if isinstance(part, int)), -1)
    return f"[[{format_table_name(path[:-1])}]] {number + 1}"


def make_placeholder_table(kind: type[Table], path: Path) -> Any:
    """Return a table that contains only defaults and placeholders."""
    return kind(**{name: make_placeholder_value(key, (*path, name)) for name, key in kind.KEYS.items()})
