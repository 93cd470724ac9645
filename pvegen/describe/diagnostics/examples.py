"""Generates example values that fit the rest of a description, so that following a hint causes no new error.

`data` is the description's unchecked TOML, so any value can have any type. A key's `kind` is its value type, or the
class of its table. `Kind.base` names its TOML types, as in "string or integer".
"""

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
    nodes = [node for node in _as_list(data.get("node")) if isinstance(node, dict)]
    network = data.get("network")
    suggestion = None
    if path[0] == "node" and path[2:] == ("name",):
        suggestion = _suggest_node_name(nodes)
    elif path[0] == "node" and path[2:] == ("address",):
        suggestion = _suggest_node_address(nodes, network if isinstance(network, dict) else {})
    elif path[-1] == "parent":
        # The main bridge exists on every node.
        bridge_name = network.get("bridge_name") if isinstance(network, dict) else None
        suggestion = bridge_name or Network.KEYS["bridge_name"].default
    return (
        f'"{suggestion}"'
        if isinstance(suggestion, str) and re.fullmatch("[A-Za-z0-9./-]+", suggestion)
        else key.example
    )


def suggest_table_lines(kind: type[Table], value: Any, path: Path, data: dict[str, Any]) -> list[str]:
    """Return example TOML lines for a table, for an error where the user wrote a single value instead of the table.

    The lines set the table's required keys, or its first key if none is required. The user's value goes to the first
    key that accepts it. `path` is the table's key path in `data`, the entire description.
    """
    required = [name for name, key in kind.KEYS.items() if key.default is REQUIRED and not isinstance(key.kind, type)]
    is_printable = not isinstance(value, str) or (value.isascii() and value.isprintable())
    accepting_keys = (name for name in required if _accepts_unconverted(kind.KEYS[name], value))
    key_for_value = next(accepting_keys, None) if is_printable else None

    lines = []
    for name in required or list(kind.KEYS)[:1]:
        if name == key_for_value:
            text = format_toml_value(value)
        else:
            text = suggest_example_value(kind.KEYS[name], (*path, name), data)
        lines.append(f"{spell_key(name)} = {text}")
    return lines


def _accepts_unconverted(key: Key, value: Any) -> bool:
    if not isinstance(key.kind, Kind) or get_toml_type_name(value) != key.kind.base:
        return False
    return is_valid_for_value_type(key.kind, value)


def suggest_key_value_line(key: Key, path: Path, value: Any, data: dict[str, Any]) -> str:
    """Return a suggested TOML line `key = value` for the key at `path`.

    The line has the user's `value`, converted to the key's type if possible: another value would change the setting.
    If it cannot be repeated, only the key is returned. Without a value, the line has an example.
    """
    name = spell_key(str(path[-1]))
    if value is None:
        return f"{name} = {suggest_example_value(key, path, data)}"

    text = None
    if isinstance(key.kind, ListOf):
        items = re.split(r"[,;\s]+", value.strip()) if isinstance(value, str) else _as_list(value)
        item_texts = [_format_user_value(key.kind.item, item, data) for item in items]
        text = None if None in item_texts else f"[{', '.join(map(str, item_texts))}]"
    elif name == "root_login" and parse_bool(value) is False:
        text = '"no"'  # the next check explains why this choice is not valid
    elif isinstance(key.kind, Kind):
        if isinstance(value, list) and len(value) == 1:
            value = value[0]
        text = _format_user_value(key.kind, value, data)

    return f"{name} = {text}" if text and text.isprintable() and len(text) <= _LONGEST_VALUE else name


def _format_user_value(kind: Kind, value: Any, data: dict[str, Any]) -> str | None:
    """Return a scalar in TOML syntax, or None for another value. If it is not valid, the next check explains why."""
    if not isinstance(value, str | int):
        return None
    return _coerce_to_expected_type(kind, value, data) or format_toml_value(value)


def could_accept_value(key: Key, value: Any, data: dict[str, Any]) -> bool:
    """Return whether a value has the key's type or can be converted to a valid value for it."""
    if isinstance(key.kind, type | MapOf) or value == BROKEN:
        return True
    kind = key.kind.item if isinstance(key.kind, ListOf) else key.kind
    items = value if isinstance(value, list) and isinstance(key.kind, ListOf) else [value]
    return all(
        get_toml_type_name(item) in kind.base.split(" or ") or _coerce_to_expected_type(kind, item, data) is not None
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
    nodes = [node.get("address") for node in _as_list(data.get("node")) if isinstance(node, dict)]
    stated = list(_parse_ipv4_addresses([address for address in nodes if "/" in str(address)]))
    return stated[0].network.prefixlen if stated else 24


def _as_list(value: object) -> list[Any]:
    return value if isinstance(value, list) else [value]


def _suggest_node_name(nodes: list[dict[str, Any]]) -> str:
    """Return the first of the names pve1, pve2 and so on that no node uses."""
    taken = {str(node.get("name")).lower() for node in nodes}
    candidates = (f"pve{number}" for number in range(1, len(nodes) + 2))
    return next(name for name in candidates if name not in taken)


def _suggest_node_address(nodes: list[dict[str, Any]], network: dict[str, Any]) -> str | None:
    """Return an unused address in the network of the other nodes, or None if there is none."""
    stated = list(_parse_ipv4_addresses([node.get("address") for node in nodes]))
    if not stated:
        return None
    gateways = _parse_ipv4_addresses([network.get("gateway")])
    taken = {address.ip for address in (*stated, *gateways)}
    last = stated[-1]
    free = last.ip
    while free in taken and free != last.network.broadcast_address:
        free += 1
    return None if free == last.network.broadcast_address else f"{free}/{last.network.prefixlen}"


def _parse_ipv4_addresses(values: list[Any]) -> Iterator[ipaddress.IPv4Interface]:
    for value in values:
        try:
            yield ipaddress.IPv4Interface(str(value))
        except ValueError:
            continue
