"""Adds the options that `pvegen/pve/options.toml` declares to the tables of a description, and the key `unset`."""

from typing import Any

from pvegen.describe.model.declarations import Key, declare_optional_key
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.describe.model.named_kinds import resolve_kind
from pvegen.describe.model.spelling import spell_key
from pvegen.pve.options import FILES, load_options

_KEY_NAME = Kind("key name", "string", spell_key)


def declare_unset(example: str, file: str = "") -> Any:
    """Declare the key `unset` with one key as its example. `file` is needed if the table has no `FILE`."""
    return declare_optional_key(
        ListOf(_KEY_NAME),
        "The keys whose options [must not be set](../removal.md#unsetting-an-option).",
        example=f'["{spell_key(example)}"]',
        applied_to=f"{file}deletes these options",
        default=(),
        unmanaged=False,
    )


def declare_options(*kinds: str) -> dict[str, Key]:
    """Declare the keys for the options of these kinds of object, such as "storage"."""
    keys = {}
    for kind in kinds:
        for name, option in load_options()[kind].items():
            types = ", ".join(f"`{one}`" for one in option.types)
            applied_to = f"`/etc/pve/{FILES[kind]}`: `{option.name}`" + (f": `{option.part}`" if option.part else "")
            doc = f"{types}: {option.doc}" if types else option.doc
            keys[name] = declare_optional_key(
                resolve_kind(option.kind), doc, example=option.example, applied_to=applied_to
            )
    return keys
