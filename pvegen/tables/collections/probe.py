"""Imports the cluster objects that `pvegen/pve/collections.toml` defines, such as HA rules and SDN zones.

A collection is one kind of object, such as "sdn.zone". The input ("facts") has the lines of a node's configuration
files, each after the file's name, such as "sdn/zones.cfg vlan: lan". HIDDEN replaces a value that may be secret.
"""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf
from pvegen.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.sections import ImportedTable, Section, import_option, parse_config_sections
from pvegen.pve.collections import Collection, load_cluster_object_kinds
from pvegen.pve.harmless import HIDDEN

# Proxmox VE assigns these itself: the position of an HA rule in the list, and the conntrack zone of a dedicated VRF.
_ASSIGNED_OPTIONS = ("order", "ct-zone")


def import_table(context: ImportContext) -> Notes:
    """Add the objects that pve/collections.toml defines."""
    return import_section_config_objects(context.nodes[0].lines["object"], context.data)


def import_section_config_objects(lines: Sequence[str], data: dict[str, Any]) -> Notes:
    """Add objects such as HA rules and SDN zones to the description, from a node's configuration files.

    Each input line has the form "FILE LINE". Return comments about whatever could not be imported.
    """
    notes: Notes = {}
    for file, file_lines in group_lines_by_file(lines).items():
        for section in parse_config_sections(file, file_lines):
            collection = _find_collection(file, section)
            if collection is None:
                notes.setdefault((), []).append(import_message("other_thing", thing=f"{file}: {section.id}"))
                continue
            obstacle = _explain_obstacle(collection, section)
            if obstacle:
                notes.setdefault((), []).append(obstacle)
                continue

            table, skipped_options = _convert_section_to_table(collection, section)
            tables = _get_tables_of_object_kind(data, collection.name)
            path: Path = (*collection.name.split("."), len(tables))
            tables.append(table)
            notes[path] = [import_message("option", option=option) for option in dict.fromkeys(skipped_options)]
    return notes


def group_lines_by_file(lines: Sequence[str]) -> dict[str, list[str]]:
    """Return the lines of each file, given facts of the form "FILE LINE"."""
    files: dict[str, list[str]] = {}
    for line in lines:
        file, _, rest = line.partition(" ")
        files.setdefault(file, []).append(rest)
    return files


def _find_collection(file: str, section: Section) -> Collection | None:
    for collection in load_cluster_object_kinds().values():
        has_type = collection.is_type_in_id or section.type in (collection.type, *collection.types)
        if collection.file == file and has_type:
            return collection
    return None


def _explain_obstacle(collection: Collection, section: Section) -> str | None:
    """Return a comment that says why the object cannot be imported, or None if it can."""
    fabric = dict(section.options).get("fabric")
    if collection.name == "sdn.zone" and fabric:
        return import_message("zone_on_fabric", zone=section.id, fabric=fabric)

    unknown_options = _list_unknown_options(collection, section)
    if collection.is_indivisible and unknown_options:
        why = import_message("unknown_options", options=", ".join(unknown_options))
        return import_message("no_table", table=collection.name, name=section.id, why=why)
    return None


def _list_unknown_options(collection: Collection, section: Section) -> list[str]:
    """Return the options that have no key, or whose value is hidden."""
    return [
        option
        for option, text in dict(section.options).items()
        if option not in (*collection.secret_options, *_ASSIGNED_OPTIONS)
        and (option not in collection.keys or text == HIDDEN)
    ]


def _get_tables_of_object_kind(data: dict[str, Any], name: str) -> list[dict[str, Any]]:
    """Return the description's list of tables for one kind of object, such as HA rules, creating the list if needed."""
    *above, last = name.split(".")
    for part in above:
        data = data.setdefault(part, {})
    tables: list[dict[str, Any]] = data.setdefault(last, [])
    return tables


def _convert_section_to_table(collection: Collection, section: Section) -> ImportedTable:
    """Convert one section of a Proxmox VE configuration file to a TOML table of the description."""
    model: Any = Description
    for part in collection.name.split("."):
        model = model.KEYS[part].kind

    imported = ImportedTable({collection.id: _convert_id(collection, section)}, [])
    if collection.types:
        imported.table["type"] = section.type
    for option, text in section.options:
        if option in collection.keys and collection.keys[option].is_repeated and text != HIDDEN:
            assert isinstance(model.KEYS[option].kind, ListOf)
            imported.table.setdefault(option, []).append(text)
        elif option != "ct-zone" and not _follows_guest(collection, option, text):
            import_option(imported, model.KEYS, {name: name for name in collection.keys}, option, text)
    return imported


def _convert_id(collection: Collection, section: Section) -> str:
    if collection.type == "subnet":
        # The ID of a subnet includes its zone: simple-10.1.0.0-24.
        _zone, _, network = section.id.partition("-")
        return "/".join(network.rsplit("-", 1))
    return f"{section.type}:{section.id}" if collection.is_type_in_id else section.id


def _follows_guest(collection: Collection, option: str, text: str) -> bool:
    """Return whether Proxmox VE rewrites this value when a guest migrates, starts or stops."""
    if (collection.name, option) == ("ha.resource", "state"):
        return text in ("started", "enabled", "stopped")
    return (collection.name, option) == ("replication", "source")
