"""Compares values by their meaning, as the node scripts do: lists are sets, and a missing key has its default."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from typing import Any

from pvegen.describe.model.declarations import REQUIRED
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.describe.model.spelling import spell_key
from pvegen.probe.sections import convert_to_toml_value
from pvegen.pull.entries import get_table_class, load_rules
from pvegen.pve.defaults import load_defaults
from pvegen.pve.options import FILES, load_options
from pvegen.pve.removal import load_removal_kinds
from pvegen.tables.pull_rules import Values


def is_unchanged(table: str, key: str, old: Values, new: Values) -> bool:
    """Return whether a key of an entry still means the same."""
    rules = load_rules()[table]
    if key not in old and key in new and new[key] == rules.DIALOG_VALUES.get(f"{table}.{key}"):
        return True
    return _get_meaning(table, key, old) == _get_meaning(table, key, new) or rules.is_side_effect(key, old, new)


def subtract_items(table: str, key: str, items: Iterable[Any], others: Iterable[Any]) -> list[Any]:
    """Return the items of a list that another list lacks."""
    normalize = load_rules()[table].normalize
    known = {normalize(key, item) for item in others}
    return [item for item in items if normalize(key, item) not in known]


def _get_meaning(table: str, key: str, values: Values) -> Any:
    normalize, value = load_rules()[table].normalize, values.get(key, get_default(table, key))
    if value in (None, "", []):
        return None
    return {normalize(key, item) for item in value} if isinstance(value, list) else normalize(key, value)


@cache
def get_default(table: str, key: str) -> Any:
    """Return the value that describes a missing option, or None if only a missing key does."""
    if f"{table}.{key}" in (stated := load_rules()[table].DEFAULTS):
        return stated[f"{table}.{key}"]
    # A later version of pvegen may have recorded the key.
    declared = get_table_class(table).KEYS.get(key)
    if declared is None or declared.default not in (None, REQUIRED):
        return None
    if text := _list_file_defaults(table).get(spell_key(key)):
        return convert_to_toml_value(declared.kind, text)
    option = load_options().get(table, {}).get(key)
    if key in get_table_class(table).OPTIONS and not (option and option.off_if_unset):
        return None
    if isinstance(declared.kind, ListOf):
        return None if declared.kind.at_least else []
    return False if isinstance(declared.kind, Kind) and "boolean" in declared.kind.base else None


def _list_file_defaults(table: str) -> dict[str, str]:
    """Return defaults.toml for a table, by key. The key of a property string's part may omit the option's name."""
    kind = load_removal_kinds().get(table)
    found = {}
    for option, default in load_defaults().get(kind.file if kind else FILES.get(table, ""), {}).items():
        if isinstance(default, str):
            found[option] = default
        else:
            found |= default | {f"{option}-{part}": text for part, text in default.items()}
    return {spell_key(name): text for name, text in found.items()}
