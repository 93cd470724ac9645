"""Creates copies of a cluster description, or of the OS properties, in which a single value is altered.

Rendering such a copy shows which script lines the value affects, so no list of these effects has to be maintained.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any, NamedTuple

from pvegen.describe.document.source import Path
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.targets import Target, validation

# Two valid sample values for each kind of key, so that one of them differs from the current value.
_SAMPLES = (
    "other",
    "another",
    "bond77",
    "bond78",
    "vmbr77",
    "vmbr78",
    "77",
    "77-78",
    "alt-p8",
    "192.0.2.77",
    "192.0.2.78",
    "192.0.2.77/24",
    "192.0.2.78/24",
    "2001:db8::77",
    "2001:db8::78",
    "2001:db8::77/64",
    "2001:db8::78/64",
    "192.0.2.0/24",
    "198.51.100.0/24",
    "52:54:00:00:00:77",
    "52:54:00:00:00:78",
    "0123456789abcdef" * 2,
    "fedcba9876543210" * 2,
    "/srv/other",
    "/srv/another",
    "other@pve",
    "another@pve",
    "other@pve!key",
    "another@pve!key",
    "/vms/177",
    "/vms/178",
    "2030-01-01",
    "2030-01-02",
    "01:17",
    "01:18",
    "02:77",
    "02:78",
    "http://192.0.2.77",
    "http://192.0.2.78",
    "Europe/Oslo",
    "Asia/Tokyo",
    ":".join(["AB"] * 32),
    ":".join(["CD"] * 32),
    "ssh-ed25519 " + "A" * 64,
    "ssh-ed25519 " + "B" * 64,
    "de",
    "fr",
    "sda",
    "sdb",
    "file:///media/one",
    "file:///media/two",
    "lan7=52:54:00:00:00:77",
    "lan8=52:54:00:00:00:78",
    "vm:177",
    "vm:178",
    "177-0",
    "178-0",
    "/dev/disk/by-id/other",
    "/dev/disk/by-id/another",
    "https://one.example.org/",
    "https://two.example.org/",
    *(f"-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----" for text in ("MAcwADAAAwEA", "MAcwADAAAwEB")),
    "77GiB",
    "78GiB",
)


class Leaf(NamedTuple):
    """A TOML key that holds a plain value, not a table: its path, its schema definition, and its value or default."""

    path: Path
    key: Key
    value: Any


def list_leaf_keys(table: Table, path: Path = ()) -> Iterator[Leaf]:
    """Yields every TOML key of a cluster description that takes a plain value, including unset keys."""
    for name, key in table.KEYS.items():
        value = getattr(table, name)
        if key.many:
            for number, item in enumerate(value):
                yield from list_leaf_keys(item, (*path, name, number))
        elif isinstance(key.kind, type):
            yield from list_leaf_keys(value or key.kind(), (*path, name))
        else:
            yield Leaf((*path, name), key, value)


def list_alternative_values(leaf: Leaf) -> list[Any]:
    """Returns valid values for a TOML key that differ from its current value, to test what the key affects.

    There is one for a scalar, and one per item for a list. The result is empty if no other value is valid.
    """
    kind = leaf.key.kind
    if isinstance(kind, ListOf):
        if not leaf.value:
            return [(_pick_alternative_value(kind.item, None),)]
        changed = [_pick_alternative_value(kind.item, item) for item in leaf.value]
        return [(*leaf.value[:i], item, *leaf.value[i + 1 :]) for i, item in enumerate(changed) if item is not None]
    if not isinstance(kind, Kind):
        return []
    found = _pick_alternative_value(kind, leaf.value)
    return [] if found is None else [found]


def _pick_alternative_value(kind: Kind, value: Any) -> Any:
    """Returns a valid value of this kind that differs from `value`, or None if there is none."""
    if kind.base == "boolean" or isinstance(value, bool):
        return not value
    if kind.base == "integer":
        low, high = kind.schema["minimum"], kind.schema["maximum"]
        near = low if value is None else value + 1 if value < high else value - 1
        return near if low <= near <= high and near != value else None
    if kind.schema.get("enum"):
        return next((word for word in kind.schema["enum"] if word != value), None)
    if isinstance(value, ipaddress.IPv4Interface | ipaddress.IPv6Interface):
        return ipaddress.ip_interface(f"{value.ip + 1}/{value.network.prefixlen}")
    for text in _SAMPLES:
        try:
            found = kind.parse(text)
        except InvalidValue:
            continue
        if found != value and type(found) is (type(value) if value is not None else type(found)):
            return found
    return None


def copy_with_value(table: Any, path: Path, value: Any) -> Any:
    """Returns a copy of a table with a new value at `path`. Missing tables along the path are created."""
    if not path:
        return value
    first, rest = path[0], path[1:]
    if isinstance(table, tuple):
        return tuple(copy_with_value(item, rest, value) if i == first else item for i, item in enumerate(table))
    now = getattr(table, str(first))
    if now is None and rest:
        now = table.KEYS[str(first)].kind()
    values = {name: getattr(table, name) for name in table.KEYS}
    return type(table)(**values | {str(first): copy_with_value(now, rest, value)})


def generate_description_variants(description: Description, leaf: Leaf) -> Iterator[Description]:
    """Yields copies of a cluster description in which one TOML key has a different value.

    If the key is a node's name, references to the node are updated as well.
    """
    is_node = len(leaf.path) == 3 and leaf.path[0] == "node"
    for value in (
        _list_possible_join_members(description, leaf)
        if is_node and leaf.path[2] == "joins"
        else list_alternative_values(leaf)
    ):
        if is_node and leaf.path[2] == "name":
            yield rename_node(description, int(leaf.path[1]), value)
        else:
            yield copy_with_value(description, leaf.path, value)


def rename_node(description: Description, number: int, name: str) -> Description:
    """Returns a copy of a description in which a node is renamed and references to it are updated."""
    old = description.node[number].name
    changed: Description = copy_with_value(description, ("node", number, "name"), name)
    for i, node in enumerate(changed.node):
        if node.joins == old:
            changed = copy_with_value(changed, ("node", i, "joins"), name)
    return changed


def _list_possible_join_members(description: Description, leaf: Leaf) -> list[str]:
    """Returns the other nodes through which a node could join the cluster."""
    return [node.name for i, node in enumerate(description.node) if i != leaf.path[1] and node.name != leaf.value]


def generate_os_property_variants(target: Target, section: str, key: str) -> Iterator[Target]:
    """Yields copies of the properties of an OS and Proxmox VE version, with one property set to a different value."""
    kind = validation.SHAPE[section][key]
    for value in _list_alternative_os_property_values(kind, target.data[section][key]):
        yield Target(target.name, target.title, {**target.data, section: {**target.data[section], key: value}})


def _list_alternative_os_property_values(kind: Any, value: Any) -> list[Any]:
    if isinstance(kind, tuple):
        return [other for other in kind if other != value]
    if isinstance(value, bool):
        return [not value]
    if isinstance(value, list):
        return [[*value, "another"], value[1:]] if value else [["another"]]
    if isinstance(value, dict):
        return [{name: f"{path}x" for name, path in value.items()}]
    if isinstance(value, date):
        return [value + timedelta(days=1)]
    if isinstance(value, int):
        return [value + 1]
    return [f"{value}x", ""] if value else ["1.2.3"]
