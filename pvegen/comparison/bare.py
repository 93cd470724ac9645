"""Reduces a description or a node to its membership and network. A new one is compared with that."""

from pvegen.describe.model.declarations import Table
from pvegen.document.source import Path
from pvegen.tables import TABLES
from pvegen.tables.keys import owns_path


def omit_tables[TableType: Table](table: TableType, path: Path = ()) -> TableType:
    """Returns a copy of the table at `path` in which all keys of `TABLES` have their defaults."""
    values = {}
    for name, key in table.KEYS.items():
        key_path = (*path, name)
        value = getattr(table, name)
        if isinstance(value, Table):
            value = omit_tables(value, key_path)
        elif any(owns_path(owner, key_path) for owner in TABLES):
            value = key.default
        elif key.many:
            value = tuple(omit_tables(entry, key_path) for entry in value)
        values[name] = value
    return type(table)(**values)
