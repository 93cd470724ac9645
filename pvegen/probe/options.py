"""Converts the Proxmox VE options that `pvegen/pve/options.toml` declares into keys of a description.

A simple option becomes one key, and its `part` is "". A property string becomes one key for each part: the option
"bwlimit clone=100,move=200" gives `bwlimit_clone` and `bwlimit_move`. `imported.table` receives the keys, and
`imported.left` the parts that have no key. HIDDEN replaces a value that the node has withheld as a possible secret.
"""

import ipaddress
from base64 import b64decode
from contextlib import suppress
from typing import Any

from pvegen.describe.model.named_kinds import resolve_kind
from pvegen.probe.sections import ImportedTable, convert_to_toml_value
from pvegen.pve.harmless import HIDDEN
from pvegen.pve.options import Option, load_options


def import_declared_option(imported: ImportedTable, kind: str, name: str, text: str) -> bool:
    """Add an option of a kind of object, such as "storage", to its table. Return False if it is not declared."""
    keys_by_part = {option.part: (key, option) for key, option in load_options()[kind].items() if option.name == name}
    if not keys_by_part or text == HIDDEN:
        return False
    if "" not in keys_by_part:
        _import_property_string(imported, keys_by_part, text)
        return True

    key, option = keys_by_part[""]
    if option.is_repeated:
        imported.table.setdefault(key, []).append(text)
        return True
    try:
        imported.table[key] = _convert_value(option, text)
    except ValueError:
        return False
    return True


def _import_property_string(imported: ImportedTable, keys_by_part: dict[str, tuple[str, Option]], text: str) -> None:
    """Add each part of "PART=VALUE,PART=VALUE..." under its own key. The option's `unnamed` part needs no "PART="."""
    _, any_part = next(iter(keys_by_part.values()))
    for part in filter(None, text.split(",")):
        if "=" in part:
            part_name, value = part.split("=", 1)
        else:
            part_name, value = any_part.unnamed, part

        if part_name not in keys_by_part:
            imported.left.append(f"{any_part.name} {part}")
        # A list has no empty form in Proxmox VE, so "none" is the same as a missing part.
        elif (part_name, value) != ("remove-vanished", "none"):
            key, option = keys_by_part[part_name]
            imported.table[key] = _convert_value(option, value)


def _convert_value(option: Option, text: str) -> Any:
    """Return the TOML value for the text in Proxmox VE's file. Raises ValueError if it cannot be decoded."""
    if option.base64:
        return b64decode(text, validate=True).decode()
    if option.kind == "throughput":
        with suppress(ValueError):
            return int(text)
    if option.kind == "network":
        # The web interface stores a node's address.
        with suppress(ValueError):
            return str(ipaddress.ip_network(text, strict=False))
    return convert_to_toml_value(resolve_kind(option.kind), text)
