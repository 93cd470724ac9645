"""What Proxmox VE keeps for a whole cluster in files of sections: collections.toml, read."""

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
    """A key of an object, as collections.toml has it; until: the release that dropped it, "" for none."""

    kind: str
    example: str
    doc: str
    is_needed: bool
    since: str
    until: str


class Collection(NamedTuple):
    """One kind of object. name: of its table, as "ha.rule"; the others: see collections.toml."""

    name: str
    doc: str
    path: str
    file: str
    id: str
    since: str
    keys: dict[str, Key]
    type: str = ""
    types: dict[str, dict[str, Any]] = {}  # noqa: RUF012 - nobody changes it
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
    refers: dict[str, str] = {}  # noqa: RUF012 - nobody changes it

    @property
    def group(self) -> str:
        """What its step is called."""
        return self.name.partition(".")[0]

    def list_keys_of_type(self, kind: str) -> set[str]:
        """The keys that objects of a type may have."""
        others = {key for one in self.types.values() for key in _list_type_specific_keys(one)}
        return (self.keys.keys() - others) | set(_list_type_specific_keys(self.types.get(kind, {})))

    def get_min_version(self, table: Any) -> str:
        """The release that has all that a table states."""
        came = [self.since, self.types.get(get_section_type(self, table), {}).get("since", "")]
        return max(
            [*came, *(self.keys[name].since for name in table.list_explicit_keys() if name in self.keys)],
            key=parse_version,
        )


def _list_type_specific_keys(one: dict[str, Any]) -> list[str]:
    return [*one.get("needs", ()), *one.get("takes", ())]


@cache
def load_collections() -> dict[str, Collection]:
    """All there are, by the names of their tables."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "collections.toml"), "rb") as file:
        return {one.name: one for one in _parse_collections("", parse_toml_cached("collections", file.read()))}


def _parse_collections(name: str, data: dict[str, Any]) -> Iterator[Collection]:
    """A table of the file: a collection, or several below one name."""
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
    """The option with the secret that an object has beside its table, "?" behind it where it can do without; or "".

    Of a webhook it is the one that its texts name, with this name: secret=NAME.
    """
    option, _, key = str(one.types.get(get_section_type(one, table), {}).get("ask", one.ask)).partition(" ")
    if key == "named":
        names = _list_webhook_secrets(table)
        return f"{option}={names[0]}" if len(names) == 1 else ""
    return "" if key and getattr(table, key) is None else option


def _list_webhook_secrets(table: Any) -> list[str]:
    """The names of the secrets that a webhook's address, headers and text have a place for."""
    packed = [table.body or "", *(header.partition("value=")[2] for header in table.header or ())]
    texts = [table.url or ""]
    for text in packed:
        with suppress(ValueError):
            texts.append(b64decode(text).decode(errors="replace"))
    return sorted({name for text in texts for name in re.findall(r"\{\{\s*secrets\.([\w.-]+?)\s*\}\}", text)})


def locate_object(one: Collection, table: Any, description: Any) -> str:
    """Where an object stands: the file, and its id there."""
    return locate_undescribed_object(one, get_object_name(one, table, description))


def locate_undescribed_object(one: Collection, name: str) -> str:
    """The same of an object that nobody describes."""
    return f"{one.file}/{name.partition(':')[2] if one.type == 'of id' else name}"


def list_collections_under(name: str) -> list[Collection]:
    """What a reference may name: a collection, or all below one name."""
    return [one for one in load_collections().values() if f"{one.name}.".startswith(f"{name}.")]


def get_object_name(one: Collection, table: Any, description: Any) -> str:
    """What PVE calls an object; a subnet by its zone and network, from when it is made."""
    name = str(getattr(table, one.id))
    if one.type != "subnet":
        return name
    zone = next((vnet.zone for vnet in description.sdn.vnet if vnet.vnet == table.vnet), "")
    return f"{zone}-{name.replace('/', '-')}"


def get_section_type(one: Collection, table: Any) -> str:
    """What type an object's section has."""
    if one.type == "of id":
        return str(getattr(table, one.id)).partition(":")[0]
    return one.type or str(table.type)


def list_described_objects(description: Any, name: str) -> tuple[Any, ...]:
    """The tables of a collection."""
    found = description
    for part in name.split("."):
        found = getattr(found, part)
    return tuple(found)
