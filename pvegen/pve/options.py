"""Loads options.toml, and converts the values of its options to the form in Proxmox VE's files.

An option is a setting of Proxmox VE, and a key is its counterpart in a description. A property string is an option with
several parts, each of which has its own key: `bwlimit_clone = 51200` is "bwlimit clone=51200" in storage.cfg.
"""

import os
from base64 import b64encode
from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from pvegen.pve.text import escape_non_ascii
from pvegen.support.cache import parse_toml_cached

FILES = {
    "storage": "storage.cfg", "realm": "domains.cfg", "sync": "jobs.cfg", "backup": "jobs.cfg",
    "datacenter": "datacenter.cfg",
}  # fmt: skip
"""The file below /etc/pve for each kind of object in options.toml."""


class Option(NamedTuple):
    """One key of a description: the option `name` of Proxmox VE, or one `part` of it.

    - `kind`, `example`, `doc`: the type of the value, and the texts for the reference.
    - `since`: the first Proxmox VE version that has it.
    - `harmless`: "any", or the pattern in harmless.toml that a value must match before a node may print it.
    - `types`, `fixed`: the types of storage or realm that have it, and those for which it cannot be changed later.
    - `only`: for a value, the types that support it.
    - `off_if_unset`: whether a missing option means false.
    - `keeps_volumes`: whether all volumes of a storage stay reachable when it changes.
    - `unnamed`: the part that Proxmox VE stores without its name.
    - `needs`: the keys that must be described along with this one.
    """

    name: str
    part: str
    kind: str
    example: str
    doc: str
    since: str
    harmless: str
    types: tuple[str, ...] = ()
    only: dict[str, list[str]] = {}  # noqa: RUF012 - never modified
    fixed: tuple[str, ...] = ()
    off_if_unset: bool = False
    keeps_volumes: bool = False
    unnamed: str = ""
    needs: tuple[str, ...] = ()
    separator: str = ","
    base64: bool = False

    @property
    def is_repeated(self) -> bool:
        """Whether Proxmox VE stores each item in a line of its own."""
        return self.kind.startswith("many ")


@cache
def load_options() -> dict[str, dict[str, Option]]:
    """Return the declared options of each kind of object, such as "storage", by their keys."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "options.toml"), "rb") as file:
        data = parse_toml_cached("options", file.read())

    by_kind: dict[str, dict[str, Option]] = {kind: {} for kind in data}
    for kind, options in data.items():
        for name, fields in options.items():
            by_kind[kind].update(_parse_option(name, dict(fields)))
    return by_kind


def _parse_option(name: str, fields: dict[str, Any]) -> Iterator[tuple[str, Option]]:
    """Yield the key of an option, or the keys of its parts."""
    prefix = fields.pop("key", name)
    needs = fields.pop("needs", {})
    option_since = fields.pop("since")
    parts = fields.pop("parts", None)
    if not parts:
        parts = {"": fields.pop("value")}
    # The remaining fields hold for all parts.
    common: dict[str, Any] = {
        field: tuple(value) if isinstance(value, list) else value for field, value in fields.items()
    }

    keys = {part: f"{prefix}_{part}".rstrip("_").replace("-", "_") for part in parts}
    for part, (kind, example, doc, *part_since) in parts.items():
        since = part_since[0] if part_since else option_since
        needed = tuple(keys[other] for other in needs.get(part, ()))
        yield keys[part], Option(name, part, kind, example, doc, since, needs=needed, **common)


def list_keys_of_type(kind: str, object_type: str) -> dict[str, str]:
    """Map the declared keys of one type of storage or realm to the versions that introduced them."""
    return {key: option.since for key, option in load_options()[kind].items() if object_type in option.types}


def list_fixed_keys(kind: str, object_type: str) -> list[str]:
    """Return the declared keys that cannot be changed on an existing storage or realm of this type."""
    return [key for key, option in load_options()[kind].items() if object_type in option.fixed]


def format_options(kind: str, table: Any, *, fixed: bool = False) -> list[str]:
    """Return a table's declared options as arguments for the shell function `want_thing`.

    `fixed` selects those that cannot be changed later, instead of the others. A property string includes only the
    described parts. The operator ":=" stores even a default value, and "+=" keeps the other parts.
    """
    words: list[str] = []
    parts: dict[str, list[str]] = {}
    for key, option in load_options()[kind].items():
        value = getattr(table, key)
        if value is None:
            continue
        is_fixed = getattr(table, "type", "") in option.fixed
        if is_fixed != fixed:
            continue
        if option.part:
            parts.setdefault(option.name, []).append(f"{option.part}={_format_value(option, value)}")
        elif option.is_repeated:
            words += [f"{option.name}:={_format_value(option, item)}" for item in value]
        else:
            operator = "=" if option.off_if_unset or isinstance(value, tuple) else ":="
            words.append(f"{option.name}{operator}{_format_value(option, value)}")
    return words + [f"{name}+={','.join(sorted(described))}" for name, described in parts.items()]


def _format_value(option: Option, value: Any) -> str:
    if isinstance(value, bool):
        return str(int(value))
    if isinstance(value, tuple):
        return (";" if option.part else option.separator).join(sorted(value))
    return b64encode(value.encode()).decode() if option.base64 else escape_non_ascii(str(value))
