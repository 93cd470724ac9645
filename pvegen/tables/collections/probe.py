"""Imports the cluster objects that `pvegen/pve/collections.toml` defines, such as HA rules and SDN zones."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.sections import ImportedTable, Section, import_option, parse_config_sections
from pvegen.pve.collections import Collection, load_cluster_object_kinds
from pvegen.pve.harmless import HIDDEN


def import_table(context: ImportContext) -> Notes:
    """Add the objects that pve/collections.toml defines."""
    return import_section_config_objects(context.nodes[0].lines["object"], context.data)


def import_section_config_objects(lines: Sequence[str], data: dict[str, Any]) -> Notes:
    """Add objects such as HA rules and SDN zones to the description, from a node's configuration files.

    Each input line has the form "FILE LINE". Return comments about whatever could not be imported.
    """
    files: dict[str, list[str]] = {}
    notes: Notes = {}
    for line in lines:
        file, _, rest = line.partition(" ")
        files.setdefault(file, []).append(rest)
    for file, those in files.items():
        for section in parse_config_sections(file, those):
            one = next(
                (
                    one
                    for one in load_cluster_object_kinds().values()
                    if one.file == file and _is_section_of_object_kind(section, one)
                ),
                None,
            )
            if one is None:
                notes.setdefault((), []).append(import_message("other_thing", thing=f"{file}: {section.id}"))
                continue
            if one.name == "sdn.zone" and (fabric := dict(section.options).get("fabric")):
                notes.setdefault((), []).append(import_message("zone_on_fabric", zone=section.id, fabric=fabric))
                continue
            if one.is_indivisible and (unknown := _list_unknown_options(one, section)):
                why = import_message("unknown_options", options=", ".join(unknown))
                notes.setdefault((), []).append(import_message("no_table", table=one.name, name=section.id, why=why))
                continue
            found = _convert_section_to_table(one, section)
            tables = _get_tables_of_object_kind(data, one.name)
            tables.append(found.table)
            notes[(*one.name.split("."), len(tables) - 1)] = [
                import_message("option", option=option) for option in dict.fromkeys(found.left)
            ]
    return notes


def _is_section_of_object_kind(section: Section, one: Collection) -> bool:
    return one.is_type_in_id or section.type in (one.type, *one.types)


def _list_unknown_options(one: Collection, section: Section) -> list[str]:
    """Return the options that have no key, or whose value is hidden. `order` only sorts the list of HA rules."""
    return [
        option
        for option, text in dict(section.options).items()
        if option not in (*one.secret_options, "order") and (option not in one.keys or text == HIDDEN)
    ]


def _get_tables_of_object_kind(data: dict[str, Any], name: str) -> list[dict[str, Any]]:
    """Return the description's list of tables for one kind of object, such as HA rules, creating the list if needed."""
    *above, last = name.split(".")
    for part in above:
        data = data.setdefault(part, {})
    found: list[dict[str, Any]] = data.setdefault(last, [])
    return found


def _convert_section_to_table(one: Collection, section: Section) -> ImportedTable:
    """Convert one section of a Proxmox VE configuration file to a TOML table of the description."""
    kind: Any = Description
    for part in one.name.split("."):
        kind = kind.KEYS[part].kind
    found = ImportedTable({one.id: f"{section.type}:{section.id}" if one.is_type_in_id else section.id}, [])
    if one.type == "subnet":
        # The ID of a subnet includes its zone: simple-10.1.0.0-24.
        found.table[one.id] = "/".join(section.id.partition("-")[2].rsplit("-", 1))
    if one.types:
        found.table["type"] = section.type
    for option, text in section.options:
        if option in one.keys and one.keys[option].is_repeated and text != HIDDEN:
            assert isinstance(kind.KEYS[option].kind, ListOf)
            found.table.setdefault(option, []).append(text)
        elif not _follows_guest(one, option, text):
            import_option(found, kind.KEYS, {name: name for name in one.keys}, option, text)
    return found


def _follows_guest(one: Collection, option: str, text: str) -> bool:
    """Return whether Proxmox VE rewrites this value when a guest migrates, starts or stops."""
    if (one.name, option) == ("ha.resource", "state"):
        return text in ("started", "enabled", "stopped")
    return (one.name, option) == ("replication", "source")
