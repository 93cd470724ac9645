"""What takes the place of a value that is absent or wrong, so that the checks can go on."""

from __future__ import annotations

import datetime
import ipaddress
from typing import Any

from pvegen.describe.document.source import Path
from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.kinds import ADDRESS_OR_KEEP, NETWORK, ListOf
from pvegen.describe.model.lookup import format_table_name

BROKEN = datetime.datetime(1, 1, 1, 0, 0, 0, 1, tzinfo=datetime.UTC)
"""Stands for a value that is no TOML. Its mistake is reported already, and no further ones are."""

AGAIN = "\ue000"
"""Begins the name of a table that may stand once and was stated again. Its keys are checked and then dropped."""


def make_placeholder_value(key: Key, path: Path) -> Any:
    """The default of a key, else something of its kind."""
    if isinstance(key.kind, type):
        return () if key.many else make_placeholder_table(key.kind, path)
    if key.default is not REQUIRED:
        return key.default
    if isinstance(key.kind, ListOf):
        return ()
    if key.kind.base == "integer":
        return 1
    if key.kind is NETWORK:
        return ipaddress.ip_network("255.255.255.255/32")
    if key.kind is ADDRESS_OR_KEEP:
        return "keep"
    # A text that nobody can state, and that a message can show: "[[node]] 2".
    number = next((part for part in reversed(path) if isinstance(part, int)), -1)
    return f"[[{format_table_name(path[:-1])}]] {number + 1}"


def make_placeholder_table(kind: type[Table], path: Path) -> Any:
    """A table of nothing but defaults and stand-ins."""
    return kind(**{name: make_placeholder_value(key, (*path, name)) for name, key in kind.KEYS.items()})
