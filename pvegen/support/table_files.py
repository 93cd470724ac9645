"""Finds the data files in the tables' packages, without importing them."""

import os

_TABLES = os.path.join(os.path.dirname(os.path.dirname(__file__)), "tables")


def list_table_files(name: str) -> list[str]:
    """Returns the path of the file with this name in each table's package that has one, sorted by package."""
    paths = (os.path.join(_TABLES, package, name) for package in sorted(os.listdir(_TABLES)))
    return [path for path in paths if os.path.isfile(path)]
