"""Compares values by their meaning, as the node scripts do: lists are sets, and a missing key has its default.

An entry is one object or table of options, and `Values` maps its TOML keys to their values. `load_rules()` has the
special cases of each table, which name a key as "TABLE.KEY", such as "user.enable".
"""

from collections.abc import Iterable
from functools import cache
from typing import Any

from pvegen.comparison.key_defaults import find_key_default
from pvegen.describe.model.spelling import spell_key
from pvegen.pull.entries import get_table_class, load_rules
from pvegen.tables.pull_rules import Entry, Values


def is_unchanged(table: str, key: str, old: Values, new: Values) -> bool:
    """Return whether a key means the same in two versions of an entry, ignoring side effects of the web interface."""
    rules = load_rules()[table]
    # A dialog of the web interface stores some defaults whenever it is saved.
    if key not in old and key in new and new[key] == rules.DIALOG_VALUES.get(f"{table}.{key}"):
        return True
    return _get_meaning(table, key, old) == _get_meaning(table, key, new) or rules.is_side_effect(key, old, new)


def is_unset(values: Values, key: str) -> bool:
    """Return whether an entry has the key in `unset`."""
    return spell_key(key) in values.get("unset", ())


def is_applied(entry: Entry, key: str) -> bool:
    """Return whether a script sets this key of a described entry.

    An omitted key is normally left unchanged. Some omitted keys are applied as empty:
    a backup job without `guests` loses its list of guests.
    """
    if key in entry.values or is_unset(entry.values, key):
        return True
    return f"{entry.table}.{key}" in load_rules()[entry.table].ALWAYS_APPLIED


def subtract_items(table: str, key: str, items: Iterable[Any], others: Iterable[Any]) -> list[Any]:
    """Return the items of a list that another list lacks."""
    normalize = load_rules()[table].normalize
    normalized_others = {normalize(key, item) for item in others}
    return [item for item in items if normalize(key, item) not in normalized_others]


def _get_meaning(table: str, key: str, values: Values) -> Any:
    normalize = load_rules()[table].normalize
    value = values.get(key, get_default(table, key))
    if value in (None, "", []):
        return None
    return {normalize(key, item) for item in value} if isinstance(value, list) else normalize(key, value)


@cache
def get_default(table: str, key: str) -> Any:
    """Return the value that is equivalent to an unset option, such as True for "user.enable", or None if none is."""
    defaults = load_rules()[table].DEFAULTS
    if f"{table}.{key}" in defaults:
        return defaults[f"{table}.{key}"]
    return find_key_default(table, get_table_class(table), key)
