"""Creates copies of a cluster description, or of the OS properties, in which a single value is altered.

Rendering such a copy shows which script lines the value affects, so no list of these effects has to be maintained.

The OS properties are the data of a `Target`, such as the name of the SSH unit. A path names a key, as in
("node", 0, "mtu"). In a key's declaration, `kind` is its value type or the class of its table, and `many` marks an
array of tables.
"""

import ipaddress
import re
from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import FrozenMap, InvalidValue, Kind, ListOf, MapOf, is_valid_for_value_type
from pvegen.document.source import Path
from pvegen.targets import Target, validation

# How many characters of an example are changed, one at a time, to find another valid value.
_MAX_CHANGED_CHARACTERS = 40
# A word in double quotes or backticks in a key's documentation, such as "keep". It may be a valid value.
_QUOTED = re.compile(r'["`]([^"`\s]+)["`]')


class Leaf(NamedTuple):
    """A TOML key that holds a plain value, not a table: its path, its schema definition, and its value or default."""

    path: Path
    key: Key
    value: Any


def list_leaf_keys(table: Table, path: Path = ()) -> Iterator[Leaf]:
    """Yields every TOML key of a cluster description that takes a plain value, including unset keys.

    Unset options of options.toml are left out: they are many, and none of them has a default that reaches a script.
    """
    for name, key in table.KEYS.items():
        value = getattr(table, name)
        if key.many:
            for number, item in enumerate(value):
                yield from list_leaf_keys(item, (*path, name, number))
        elif isinstance(key.kind, type):
            yield from list_leaf_keys(value or key.kind(), (*path, name))
        elif (*path, name) == ("include",):  # loading replaces it with the settings of its files
            continue
        elif value is not None or name not in table.OPTIONS:
            yield Leaf((*path, name), key, value)


def list_alternative_values(leaf: Leaf) -> list[Any]:
    """Returns valid values for a TOML key that differ from its current value, to test what the key affects.

    There is one for a scalar, and one per item for a list. The result is empty if no other value is valid.
    """
    kind = leaf.key.kind
    if isinstance(kind, type):
        return []
    example, quoted = leaf.key.parse_example(), _QUOTED.findall(leaf.key.doc)
    if isinstance(kind, MapOf):
        return list(_vary_map(kind, leaf.value or FrozenMap(), example))
    if leaf.path[-1] == "unset":  # its items are keys, of which a similar text is none
        names = leaf.value or ()
        return [names[:i] + names[i + 1 :] for i in range(len(names))] or [tuple(example)]
    if isinstance(kind, ListOf):
        items = leaf.value or (None,)
        changed = [_pick_alternative_value(kind.item, item, example[0], quoted) for item in items]
        return [(*items[:i], item, *items[i + 1 :]) for i, item in enumerate(changed) if item is not None]
    alternative = _pick_alternative_value(kind, leaf.value, example, quoted)
    return [] if alternative is None else [alternative]


def _vary_map(kind: MapOf, entries: FrozenMap, example: dict[str, Any]) -> Iterator[FrozenMap]:
    """Yields a copy of the map for each entry, in which that entry has another value. An empty map gets an entry."""
    example_name, example_value = next(iter(example.items()))
    for name, value in (entries or {example_name: None}).items():
        if (
            isinstance(value, int | float)
            and not isinstance(value, bool)
            and kind.value.base.endswith("integer or string")
        ):
            yield FrozenMap({**entries, name: value + 1})
        elif (other := _pick_alternative_value(kind.value, value, example_value, quoted=[])) is not None:
            yield FrozenMap({**entries, name: other})


def _pick_alternative_value(kind: Kind, value: Any, example: Any, quoted: list[str]) -> Any:
    """Returns a valid value of this kind that differs from `value`, or None if there is none.

    It is derived from the key's example, or is one of the `quoted` words of the key's documentation.
    """
    if isinstance(example if value is None else value, bool):
        return not value
    if kind.base == "integer":
        return _pick_alternative_integer(kind, value, example)
    if kind.schema.get("enum"):
        return next((word for word in kind.schema["enum"] if word != value), None)
    if isinstance(value, ipaddress.IPv4Interface | ipaddress.IPv6Interface):
        # The next address often belongs to the next node, so this takes one from the other half of the network.
        other = type(value.ip)(int(value.ip) ^ max(value.network.num_addresses // 2, 1))
        return ipaddress.ip_interface(f"{other}/{value.network.prefixlen}")

    for text in (*_list_similar_texts(str(example)), *quoted):
        try:
            candidate = kind.parse(text)
        except InvalidValue:
            continue
        if candidate != value and (value is None or type(candidate) is type(value)):
            return candidate
    if isinstance(example, int) and "minimum" in kind.schema:  # a number that may also be a text with a unit
        return _pick_alternative_integer(kind, value if isinstance(value, int) else None, example)
    return None


def _pick_alternative_integer(kind: Kind, value: int | None, example: int) -> int | None:
    low: int = kind.schema["minimum"]
    high: int = kind.schema["maximum"]
    if value is None:
        neighbour = low
    elif value < high:
        neighbour = value + 1
    else:
        neighbour = value - 1
    if not low <= neighbour <= high:
        return None

    for candidate in (neighbour, example):
        if candidate != value and is_valid_for_value_type(kind, candidate):
            return candidate
    return None


def _list_similar_texts(example: str) -> Iterator[str]:
    """Yields the example with one letter or digit changed, and then the example itself.

    The example comes last, because descriptions often use the same name or address elsewhere.
    """
    positions = [at for at, character in enumerate(example) if character.isalnum()]
    for at in reversed(positions[-_MAX_CHANGED_CHARACTERS:]):
        # At least one of two replacements differs from the character.
        if example[at].isdigit():
            replacements = "78"
        elif example[at].isupper():
            replacements = "BC"
        else:
            replacements = "bc"
        for other in replacements:
            yield example[:at] + other + example[at + 1 :]
    yield example


def copy_with_value(table: Any, path: Path, value: Any) -> Any:
    """Returns a copy of a table with a new value at `path`. Missing tables along the path are created."""
    if not path:
        return value
    first, rest = path[0], path[1:]
    if isinstance(table, tuple):
        return tuple(copy_with_value(item, rest, value) if i == first else item for i, item in enumerate(table))
    inner = getattr(table, str(first))
    if inner is None and rest:
        inner = table.KEYS[str(first)].kind()
    values = {name: getattr(table, name) for name in table.KEYS}
    values[str(first)] = copy_with_value(inner, rest, value)
    return type(table)(**values)


def generate_description_variants(description: Description, leaf: Leaf) -> Iterator[Description]:
    """Yields copies of a cluster description in which one TOML key has a different value.

    If the key is a node's name, references to the node are updated as well.
    """
    match leaf.path:
        case ("node", int(index), "name"):
            for name in list_alternative_values(leaf):
                yield rename_node(description, index, name)
        case ("node", _, "joins"):
            for member in _list_possible_join_members(description, leaf):
                yield copy_with_value(description, leaf.path, member)
        case _:
            for value in list_alternative_values(leaf):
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
