"""Loads collections.toml, which describes the cluster-wide objects that Proxmox VE stores in section config files."""

from __future__ import annotations

import os
import re
from base64 import b64decode
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from typing import Any, NamedTuple

from pvegen.cache import parse_toml_cached
from pvegen.pve.versions import parse_version


class Key(NamedTuple):
    """One key of a collection. `until` is the version that removed it, or ""."""

    kind: str
    example: str
    doc: str
    is_needed: bool
    since: str
    until: str


class Collection(NamedTuple):
    """One kind of cluster-wide object. `name` is its table name, such as "ha.rule". See collections.toml."""

    name: str
    doc: str
    path: str
    file: str
    id: str
    since: str
    keys: dict[str, Key]
    type: str = ""
    types: dict[str, dict[str, Any]] = {}  # noqa: RUF012 - never modified
    until: tuple[str, str] = ("", "")
    at: str = ""
    create: str = ""
    change: str = ""
    whole: bool | str = False
    joined: tuple[str, ...] = ()
    any: tuple[str, ...] = ()
    fixed: tuple[str, ...] = ()
    secret: tuple[str, ...] = ()
    ask: str = ""
    built_in: tuple[str, ...] = ()
    refers: dict[str, str] = {}  # noqa: RUF012 - never modified

    @property
    def group(self) -> str:
        """The first part of its name, which is also the name of its step."""
        return self.name.partition(".")[0]

    def list_keys_of_type(self, kind: str) -> set[str]:
        """Return the keys that are valid for objects of one type."""
        others = {key for one in self.types.values() for key in _list_type_specific_keys(one)}
        return (self.keys.keys() - others) | set(_list_type_specific_keys(self.types.get(kind, {})))

    def get_min_version(self, table: Any) -> str:
        """Return the first Proxmox VE version that supports an object's type and all keys that it sets."""
        versions = [self.since, self.types.get(get_section_type(self, table), {}).get("since", "")]
        return max(
            [*versions, *(self.keys[name].since for name in table.list_explicit_keys() if name in self.keys)],
            key=parse_version,
        )


def _list_type_specific_keys(one: dict[str, Any]) -> list[str]:
    return [*one.get("needs", ()), *one.get("takes", ())]


@cache
def load_collections() -> dict[str, Collection]:
    """Return all collections, indexed by table name."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "collections.toml"), "rb") as file:
        return {one.name: one for one in _parse_collections("", parse_toml_cached("collections", file.read()))}


def _parse_collections(name: str, data: dict[str, Any]) -> Iterator[Collection]:
    """Yield the collection that a table of collections.toml defines, or those of its nested tables."""
    if "path" not in data:
        for inner, table in data.items():
            yield from _parse_collections(f"{name}.{inner}".lstrip("."), table)
        return
    lists = {key: tuple(value) for key, value in data.items() if isinstance(value, list)}
    keys = {key: _parse_key(data["since"], *values) for key, values in data["keys"].items()}
    yield Collection(name, **{**data, **lists, "keys": keys})


def _parse_key(first: str, kind: str, example: str, doc: str, *more: str) -> Key:
    versions = [*(one for one in more if one != "!"), "", ""]
    return Key(kind, example, doc, "!" in more, versions[0] or first, versions[1])


def get_secret_option(one: Collection, table: Any) -> str:
    """Return the name of the option that holds an object's secret, with "?" appended if it is optional, or "".

    For a webhook the result is secret=NAME, where NAME is the one secret that its templates use.
    """
    option, _, key = str(one.types.get(get_section_type(one, table), {}).get("ask", one.ask)).partition(" ")
    if key == "named":
        names = _list_webhook_secrets(table)
        return f"{option}={names[0]}" if len(names) == 1 else ""
    return "" if key and getattr(table, key) is None else option


def _list_webhook_secrets(table: Any) -> list[str]:
    """Return the names of the secrets that a webhook's URL, headers and body refer to."""
    encoded = [table.body or "", *(header.partition("value=")[2] for header in table.header or ())]
    texts = [table.url or ""]
    for text in encoded:
        with suppress(ValueError):
            texts.append(b64decode(text).decode(errors="replace"))
    return sorted({name for text in texts for name in re.findall(r"\{\{\s*secrets\.([\w.-]+?)\s*\}\}", text)})


def locate_object(one: Collection, table: Any, description: Any) -> str:
    """Return the location of a described object in the form FILE/ID."""
    return locate_undescribed_object(one, get_object_name(one, table, description))


def locate_undescribed_object(one: Collection, name: str) -> str:
    """Return the location of the object with this Proxmox VE name, in the form FILE/ID."""
    return f"{one.file}/{name.partition(':')[2] if one.type == 'of id' else name}"


def list_collections_under(name: str) -> list[Collection]:
    """Return the collection with this name, or all collections whose names have it as a prefix."""
    return [one for one in load_collections().values() if f"{one.name}.".startswith(f"{name}.")]


def get_object_name(one: Collection, table: Any, description: Any) -> str:
    """Return Proxmox VE's name for an object. A subnet is named after its zone and its network."""
    name = str(getattr(table, one.id))
    if one.type != "subnet":
        return name
    zone = next((vnet.zone for vnet in description.sdn.vnet if vnet.vnet == table.vnet), "")
    return f"{zone}-{name.replace('/', '-')}"


def get_section_type(one: Collection, table: Any) -> str:
    """Return the type of an object's section in its configuration file."""
    if one.type == "of id":
        return str(getattr(table, one.id)).partition(":")[0]
    return one.type or str(table.type)


def list_described_objects(description: Any, name: str) -> tuple[Any, ...]:
    """Return the tables that a description has for one collection."""
    found = description
    for part in name.split("."):
        found = getattr(found, part)
    return tuple(found)
