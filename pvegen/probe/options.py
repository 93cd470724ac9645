"""Imports the options that `pvegen/pve/options.toml` declares."""

from __future__ import annotations

import ipaddress
from base64 import b64decode
from contextlib import suppress
from typing import Any

from pvegen.describe.model.named_kinds import resolve_kind
from pvegen.probe.sections import ImportedTable, convert_to_toml_value
from pvegen.pve.harmless import HIDDEN
from pvegen.pve.options import Option, load_options


def import_declared_option(one: ImportedTable, kind: str, name: str, text: str) -> bool:
    """Add an option of a kind of object, such as "storage", to its table. Return False if it is not declared."""
    keys = {option.part: (key, option) for key, option in load_options()[kind].items() if option.name == name}
    if not keys or text == HIDDEN:
        return False
    if "" in keys:
        key, option = keys[""]
        if option.is_repeated:
            one.table.setdefault(key, []).append(text)
            return True
        try:
            one.table[key] = _convert_value(option, text)
        except ValueError:
            return False
        return True
    unnamed = next(iter(keys.values()))[1].unnamed
    for part in filter(None, text.split(",")):
        part_name, _, value = part.partition("=") if "=" in part else (unnamed, "", part)
        if part_name not in keys:
            one.left.append(f"{name} {part}")
        # A list has no empty form in Proxmox VE, so "none" is the same as a missing part.
        elif (part_name, value) != ("remove-vanished", "none"):
            one.table[keys[part_name][0]] = _convert_value(keys[part_name][1], value)
    return True


def _convert_value(option: Option, text: str) -> Any:
    """Return the TOML value for the text in Proxmox VE's file. Raises ValueError if it cannot be decoded."""
    if option.base64:
        return b64decode(text, validate=True).decode()
    if option.kind == "network":
        # The web interface stores a node's address.
        with suppress(ValueError):
            return str(ipaddress.ip_network(text, strict=False))
    return convert_to_toml_value(resolve_kind(option.kind), text)
