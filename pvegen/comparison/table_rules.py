"""Finds the rules that the tables declare for comparisons."""

from pvegen.document.source import Path
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration
from pvegen.tables.diff_rules import DiffRules
from pvegen.tables.keys import owns_path


def list_diff_rules() -> list[DiffRules]:
    """Returns the rules of all tables."""
    return [load_declaration(table).diff for table in TABLES]


def find_diff_rules(path: Path) -> DiffRules:
    """Returns the rules for a place in a description. They are empty if it belongs to no table."""
    return next((load_declaration(table).diff for table in TABLES if owns_path(table, path)), DiffRules())
