"""Loads collections.toml, which describes the cluster-wide objects that Proxmox VE stores in section config files."""

from __future__ import annotations

import os
import re
from base64 import b64decode
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from typing import Any, NamedTuple

from pvegen.pve.versions import parse_version
from pvegen.support.cache import parse_toml_cached


class Key(NamedTuple):
    """One setting of a Proxmox VE object in collections.toml. `until` is the version that removed it, or ""."""

    kind: str
    example: str
    doc: str
    is_needed: bool
    since: str
    until: str


class Collection(NamedTuple):
    """One kind of cluster-wide Proxmox VE object, such as HA rules, as defined in collections.toml.

    `name` is the name of its TOML table in a cluster description, such as "ha.rule".
    """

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
        """The first part of the name, such as "ha" for "ha.rule". The script step for these objects has this name."""
        return self.name.partition(".")[0]

    def list_settings_for_object_type(self, kind: str) -> set[str]:
        """Return the settings that are valid for objects of one type, such as SDN zones of type "vlan"."""
        others = {key for one in self.types.values() for key in _list_type_specific_keys(one)}
        return (self.keys.keys() - others) | set(_list_type_specific_keys(self.types.get(kind, {})))

    def get_min_version(self, table: Any) -> str:
        """Return the first Proxmox VE version that supports an object's type and all of its specified settings."""
        kind = get_section_type(self, table)
        keys = [self.get_key_min_version(kind, name) for name in table.list_explicit_keys() if name in self.keys]
        return max([self.since, self.types.get(kind, {}).get("since", ""), *keys], key=parse_version)

    def get_key_min_version(self, kind: str, key: str) -> str:
        """Return the first Proxmox VE version in which objects of one type have this setting."""
        return str(self.types.get(kind, {}).get("later", {}).get(key, self.keys[key].since))

    @property
    def is_indivisible(self) -> bool:
        """Whether any option can change the meaning of the others, so that `import` cannot leave one out."""
        return self.name == "ha.rule" or self.group == "sdn"


def _list_type_specific_keys(one: dict[str, Any]) -> list[str]:
    return [*one.get("needs", ()), *one.get("takes", ())]


@cache
def load_cluster_object_kinds() -> dict[str, Collection]:
    """Return the kinds of Proxmox VE object that collections.toml defines, by table name such as "ha.rule"."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "collections.toml"), "rb") as file:
        return {one.name: one for one in _parse_cluster_object_kinds("", parse_toml_cached("collections", file.read()))}


def _parse_cluster_object_kinds(name: str, data: dict[str, Any]) -> Iterator[Collection]:
    """Yield the kinds of Proxmox VE object that one table of collections.toml, or its nested tables, define."""
    if "path" not in data:
        for inner, table in data.items():
            yield from _parse_cluster_object_kinds(f"{name}.{inner}".lstrip("."), table)
        return
    lists = {key: tuple(value) for key, value in data.items() if isinstance(value, list)}
    keys = {key: _parse_setting_declaration(data["since"], *values) for key, values in data["keys"].items()}
    yield Collection(name, **{**data, **lists, "keys": keys})


def _parse_setting_declaration(first: str, kind: str, example: str, doc: str, *more: str) -> Key:
    versions = [*(one for one in more if one != "!"), "", ""]
    return Key(kind, example, doc, "!" in more, versions[0] or first, versions[1])


def get_secret_option(one: Collection, table: Any) -> str:
    """Return the name of the Proxmox VE option that holds an object's password or token.

    - "" if the object has no secret.
    - The name followed by "?" if the secret is optional.
    - "secret=NAME" for a webhook, where NAME is the one secret that its templates use.
    """
    option, _, key = str(one.types.get(get_section_type(one, table), {}).get("ask", one.ask)).partition(" ")
    if key == "named":
        names = _list_webhook_secrets(table)
        return f"{option}={names[0]}" if len(names) == 1 else ""
    return "" if key and getattr(table, key) is None else option


def list_manual_secrets(one: Collection, table: Any) -> list[str]:
    """Return the secrets of a webhook that has several, which the `secret` command cannot set."""
    return _list_webhook_secrets(table) if one.ask.endswith(" named") and not get_secret_option(one, table) else []


def _list_webhook_secrets(table: Any) -> list[str]:
    """Return the names of the secrets that a webhook's URL, headers and body refer to."""
    encoded = [table.body or "", *(header.partition("value=")[2] for header in table.header or ())]
    texts = [table.url or ""]
    for text in encoded:
        with suppress(ValueError):
            texts.append(b64decode(text).decode(errors="replace"))
    pattern = r"\{\{~?\s*(?:(?:url-encode|escape|json)\s+)?secrets\.([\w.-]+?)\s*~?\}\}"
    return sorted({name for text in texts for name in re.findall(pattern, text)})


def format_object_location(one: Collection, table: Any, description: Any) -> str:
    """Return "FILE/ID" for an object in the description: its Proxmox VE configuration file and its section ID there."""
    return format_object_location_by_name(one, get_object_name(one, table, description))


def format_object_location_by_name(one: Collection, name: str) -> str:
    """Return "FILE/ID" for the Proxmox VE object with this name: its configuration file and its section ID there."""
    return f"{one.file}/{name.partition(':')[2] if one.type == 'of id' else name}"


def list_object_kinds_with_prefix(name: str) -> list[Collection]:
    """Return the kinds of Proxmox VE object that match a name such as "ha.rule" or a prefix such as "ha"."""
    return [one for one in load_cluster_object_kinds().values() if f"{one.name}.".startswith(f"{name}.")]


def get_object_name(one: Collection, table: Any, description: Any) -> str:
    """Return the ID that Proxmox VE uses for a described object. An SDN subnet's ID combines its zone and network."""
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
    """Return the objects of one kind, such as "ha.rule", that a cluster description defines."""
    found = description
    for part in name.split("."):
        found = getattr(found, part)
    return tuple(found)
