"""Generates example values that fit the rest of a description, so that following a hint causes no new error."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from typing import Any

from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.kinds import Kind, ListOf, MapOf, is_valid_for_value_type
from pvegen.describe.model.network import Network
from pvegen.describe.model.placeholders import BROKEN
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value, get_toml_type_name

# Longer values are not repeated in hints.
_LONGEST_VALUE = 200
_BOOLEANS = {"true": True, "yes": True, "on": True, "1": True, "false": False, "no": False, "off": False, "0": False}


def suggest_example_value(key: Key, path: Path, data: dict[str, Any]) -> str:
    """Return an example value in TOML syntax for the key at `path`. `data` is the entire description."""
    nodes = [node for node in _as_table_list(data.get("node")) if isinstance(node, dict)]
    network = data.get("network")
    found = None
    if path[0] == "node" and path[2:] == ("name",):
        found = _suggest_node_name(nodes)
    elif path[0] == "node" and path[2:] == ("address",):
        found = _suggest_node_address(nodes, network if isinstance(network, dict) else {})
    elif path[-1] == "parent":
        # The main bridge exists on every node.
        stated = network.get("bridge_name") if isinstance(network, dict) else None
        found = stated or Network.KEYS["bridge_name"].default
    return f'"{found}"' if isinstance(found, str) and re.fullmatch("[A-Za-z0-9./-]+", found) else key.example


def suggest_table_lines(kind: type[Table], value: Any, path: Path, data: dict[str, Any]) -> list[str]:
    """Return example TOML lines for a table, for an error where the user wrote a single value instead of the table.

    The lines set the table's required keys, or its first key if none is required. The user's value goes to the first
    key that accepts it. `path` is the table's key path in `data`, the entire description.
    """
    required = [name for name, key in kind.KEYS.items() if key.default is REQUIRED and not isinstance(key.kind, type)]
    plain = bool(required) and (not isinstance(value, str) or (value.isascii() and value.isprintable()))
    lines, placed = [], False
    for name in required or list(kind.KEYS)[:1]:
        of = kind.KEYS[name].kind
        if (
            plain
            and not placed
            and isinstance(of, Kind)
            and get_toml_type_name(value) == of.base
            and is_valid_for_value_type(of, value)
        ):
            lines.append(f"{spell_key(name)} = {format_toml_value(value)}")
            placed = True
        else:
            lines.append(f"{spell_key(name)} = {suggest_example_value(kind.KEYS[name], (*path, name), data)}")
    return lines


def suggest_key_value_line(key: Key, path: Path, value: Any, data: dict[str, Any]) -> str:
    """Return a suggested TOML line `key = value` for the key at `path`.

    The line has the user's `value`, converted to the key's type if possible: another value would change the setting.
    If it cannot be repeated, only the key is returned. Without a value, the line has an example.
    """
    name = spell_key(str(path[-1]))
    if value is None:
        return f"{name} = {suggest_example_value(key, path, data)}"
    right = None
    if isinstance(key.kind, ListOf):
        items = re.split(r"[,;\s]+", value.strip()) if isinstance(value, str) else _as_table_list(value)
        meant = [_format_own_value(key.kind.item, item, data) for item in items]
        right = None if None in meant else f"[{', '.join(map(str, meant))}]"
    elif name == "root_login" and parse_bool(value) is False:
        right = '"no"'  # the next check explains why this choice is not valid
    elif isinstance(key.kind, Kind):
        right = _format_own_value(key.kind, value[0] if isinstance(value, list) and len(value) == 1 else value, data)
    return f"{name} = {right}" if right and right.isprintable() and len(right) <= _LONGEST_VALUE else name


def _format_own_value(kind: Kind, value: Any, data: dict[str, Any]) -> str | None:
    """Return a scalar in TOML syntax, or None for another value. If it is not valid, the next check explains why."""
    if not isinstance(value, str | int):
        return None
    return _coerce_to_expected_type(kind, value, data) or format_toml_value(value)


def could_accept_value(key: Key, value: Any, data: dict[str, Any]) -> bool:
    """Return whether a value has the key's type or can be converted to a valid value for it."""
    if isinstance(key.kind, type | MapOf) or value == BROKEN:
        return True
    of = key.kind.item if isinstance(key.kind, ListOf) else key.kind
    items = value if isinstance(value, list) and isinstance(key.kind, ListOf) else [value]
    return all(
        get_toml_type_name(item) in of.base.split(" or ") or _coerce_to_expected_type(of, item, data) is not None
        for item in items
    )


def _coerce_to_expected_type(kind: Kind, value: Any, data: dict[str, Any]) -> str | None:
    """Convert a value to the type that a key expects, and return it in TOML syntax, or None if that is impossible.

    An IP address gets a prefix length if it needs one.
    """
    guesses: list[Any] = [value, parse_bool(value)]
    if isinstance(value, str):
        prefix = 64 if ":" in value else _guess_prefix_length(data)
        guesses += [int(value) if re.fullmatch("[0-9]{1,9}", value) else None, f"{value}/{prefix}"]
    for guess in guesses:
        if (
            guess is not None
            and get_toml_type_name(guess) in kind.base.split(" or ")
            and is_valid_for_value_type(kind, guess)
        ):
            return format_toml_value(guess)
    return None


def parse_bool(value: Any) -> bool | None:
    """Interpret yes/no, on/off, 1/0 and true/false. Return None for any other value."""
    return _BOOLEANS.get(str(value).strip().lower()) if isinstance(value, str | int) else None


def _guess_prefix_length(data: dict[str, Any]) -> int:
    """Return the prefix length of the first node address that is in CIDR notation, or 24 if there is none."""
    nodes = [node.get("address") for node in _as_table_list(data.get("node")) if isinstance(node, dict)]
    stated = list(_parse_ipv4_addresses([address for address in nodes if "/" in str(address)]))
    return stated[0].network.prefixlen if stated else 24


def _as_table_list(value: object) -> list[Any]:
    return value if isinstance(value, list) else [value]


def _suggest_node_name(nodes: list[dict[str, Any]]) -> str:
    """Return the first of the names pve1, pve2 and so on that no node uses."""
    taken = {str(node.get("name")).lower() for node in nodes}
    return next(name for number in range(1, len(nodes) + 2) if (name := f"pve{number}") not in taken)


def _suggest_node_address(nodes: list[dict[str, Any]], network: dict[str, Any]) -> str | None:
    """Return an unused address in the network of the other nodes, or None if there is none."""
    stated = list(_parse_ipv4_addresses([node.get("address") for node in nodes]))
    if not stated:
        return None
    taken = {one.ip for one in stated} | {one.ip for one in _parse_ipv4_addresses([network.get("gateway")])}
    last = stated[-1]
    free = last.ip
    while free in taken:
        free += 1
    inside = free in last.network and free != last.network.broadcast_address
    return f"{free}/{last.network.prefixlen}" if inside else None


def _parse_ipv4_addresses(values: list[Any]) -> Iterator[ipaddress.IPv4Interface]:
    for value in values:
        try:
            yield ipaddress.IPv4Interface(str(value))
        except ValueError:
            continue
