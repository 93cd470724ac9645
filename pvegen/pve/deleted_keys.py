"""Loads deleted_keys.toml, which says what happens to an option when its key is deleted from the description."""

import json
import os
from functools import cache
from typing import Any

from pvegen.pve.access import to_realm_option_name
from pvegen.pve.options import load_options
from pvegen.pve.removal import load_removal_kinds
from pvegen.support.cache import parse_toml_cached

_FIREWALL_FILES = {"firewall": "cluster", "node.firewall": "node"}


@cache
def load_deleted_keys() -> dict[str, Any]:
    """Return the tables `unset`, `reset`, `removed`, `kept`, `safe` and `undone_by`."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "deleted_keys.toml"), "rb") as file:
        return parse_toml_cached("deleted_keys", file.read())


def is_unset_if_deleted(table: str, key: str) -> bool:
    """Return whether the option of a deleted key is unset. `table` is a dotted name, such as "ha.rule"."""
    if "firewall" in table.split("."):
        return key == "comment"  # see snippets/firewall/removal.awk
    names = {key, key.replace("_", "-")}
    if option := load_options().get(table, {}).get(key):
        names = {option.name, f"{option.name}.{option.part}"}
    return not names.isdisjoint(load_deleted_keys()["unset"].get(table, ()))


def format_undoing_line(table: str, key: str) -> str:
    """Return the line that gives a key which cannot be unset its default, or "" if no value does."""
    value = load_deleted_keys()["undone_by"].get(f"{table}.{key}")
    return "" if value is None else f"{key} = {json.dumps(value)}"


def list_resettable_options() -> dict[str, list[str]]:
    """Return the options that scripts may unset, by the prefix of the objects' names in plans."""
    found: dict[str, list[str]] = {}
    for table, options in load_deleted_keys()["unset"].items():
        prefix = _get_prefix(table)
        found[prefix] = list(dict.fromkeys([*found.get(prefix, ()), *options]))
    return found


def is_reset_if_deleted(table: str, key: str) -> bool:
    """Return whether a confirmed plan returns a deleted key to its default, because that is the safer value."""
    return key in load_deleted_keys()["reset"].get(table, ())


def list_reset_options() -> dict[str, list[str]]:
    """Return the objects' options with their safer defaults, by the prefix of the objects' names in plans."""
    tables = load_deleted_keys()["reset"]
    return {_get_prefix(table): list(tables[table].values()) for table in tables if table not in _FIREWALL_FILES}


def list_firewall_defaults() -> list[str]:
    """Return the firewall's safer defaults, as lines for snippets/firewall/model.awk."""
    lines = []
    for table, file in _FIREWALL_FILES.items():
        for reset in load_deleted_keys()["reset"][table].values():
            option, _, default = reset.partition("=")
            lines.append(f"@default {file} {option} {default}".rstrip())
    return lines


def list_judged_options() -> dict[str, list[str]]:
    """Return the objects' options that must not keep an unsafe value, by the prefix of the objects' names in plans."""
    tables = load_deleted_keys()["safe"]
    return {
        _get_prefix(table): [_name_option(table, key) for key in keys]
        for table, keys in tables.items()
        if table in load_removal_kinds()
    }


def format_safe_values() -> list[str]:
    """Return the shell patterns of all safe values, such as "file.owner=root"."""
    found: list[str] = []
    for table, keys in load_deleted_keys()["safe"].items():
        kind = _get_prefix(table).removesuffix("/") if table in load_removal_kinds() else table
        for key, patterns in keys.items():
            found += (f"{kind}.{_name_option(table, key)}={pattern}" for pattern in patterns)
    return found


def list_safe_values(table: str) -> dict[str, tuple[str, list[str]]]:
    """Return the option and the patterns of its safe values for each key that is reset or judged once it is deleted."""
    found = {}
    for key, reset in load_deleted_keys()["reset"].get(table, {}).items():
        option, _, default = reset.partition("=")
        found[key] = (option, [default])
    for key, patterns in load_deleted_keys()["safe"].get(table, {}).items():
        found[key] = (_name_option(table, key), patterns)
    return found


def _name_option(table: str, key: str) -> str:
    if table == "realm":
        return to_realm_option_name(key)
    option = load_options().get(table, {}).get(key)
    return option.name if option else key


def _get_prefix(table: str) -> str:
    return "options" if table == "datacenter" else load_removal_kinds()[table].prefix
