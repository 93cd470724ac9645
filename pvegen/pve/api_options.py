"""Looks up the options of Proxmox VE's API that a description names differently, or does not support.

For example, the option `privs` of a role is the key `privileges`. A property string is an option with several parts,
such as "migration: type=secure,network=10.0.0.0/24". Each part has its own key, such as `migration_type`.
"""

import os
from functools import cache
from typing import Any, NamedTuple

from pvegen.pve import datacenter
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.options import load_options
from pvegen.support.cache import parse_toml_cached


class ApiOption(NamedTuple):
    """How a description treats an option. Only one field is set.

    - `keys`: the keys to write in its place.
    - `is_secret`: whether the option is a secret, which no description may contain.
    - `reason`: why the option is not supported.
    """

    keys: tuple[str, ...] = ()
    is_secret: bool = False
    reason: str = ""


def normalize_option_name(name: str) -> str:
    """Return the name in lower case, with "_" for "-" and for the dot before a part of a property string."""
    return name.lower().replace("-", "_").replace(".", "_")


def find_api_option(table: str, name: str) -> ApiOption | None:
    """Return the facts about an option in a table such as "ceph.pool". None means that it is a key, or unknown."""
    return _load_api_options().get(table, {}).get(normalize_option_name(name))


def list_api_option_names(table: str) -> list[str]:
    """Return the normalized names that `find_api_option` knows for a table."""
    return list(_load_api_options().get(table, {}))


@cache
def _load_api_options() -> dict[str, dict[str, ApiOption]]:
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "api_options.toml"), "rb") as file:
        data = parse_toml_cached("api_options", file.read())
    by_table: dict[str, dict[str, ApiOption]] = {}

    def add(table: str, name: str, option: ApiOption) -> None:
        by_table.setdefault(table, {})[normalize_option_name(name)] = option

    for (table, name), keys in _collect_keys_of_declared_options().items():
        if keys != [normalize_option_name(name)]:
            add(table, name, ApiOption(tuple(keys)))
    for table, renamed in data["renamed"].items():
        for name, keys in renamed.items():
            add(table, name, ApiOption(tuple(keys)))

    collection_secrets = {kind.name: kind.secret_options for kind in load_cluster_object_kinds().values()}
    for table, names in (collection_secrets | data["secret"]).items():
        for name in names:
            add(table, name, ApiOption(is_secret=True))

    for exception in data["exception"]:
        for table, names in exception["options"].items():
            for name in names:
                add(table, name, ApiOption(reason=exception["reason"]))
    return by_table


def _collect_keys_of_declared_options() -> dict[tuple[str, str], list[str]]:
    """Map (table, option) and (table, option.part) to the keys, for options.toml and the datacenter."""
    declared: dict[str, dict[str, Any]] = {**load_options(), "datacenter": datacenter.OPTIONS}
    keys: dict[tuple[str, str], list[str]] = {}
    for kind, options in declared.items():
        table = "realm" if kind == "sync" else kind
        for key, option in options.items():
            keys.setdefault((table, option.name), []).append(key)
            if option.part:
                keys[table, f"{option.name}.{option.part}"] = [key]
    return keys
