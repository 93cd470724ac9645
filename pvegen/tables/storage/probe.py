"""Imports storage.cfg as [[storage]] tables, whose keys are named after Proxmox VE's options."""

from __future__ import annotations

import re
from collections.abc import Sequence

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.options import import_declared_option
from pvegen.probe.sections import ImportedTable, Section, add_imported_tables, import_option, parse_config_sections
from pvegen.pve import storage as known
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target

# The content types of the storage `local` after installation. With these it needs no table.
_FIRST = {"backup", "iso", "vztmpl"}


def import_table(context: ImportContext) -> Notes:
    """Add the storages."""
    found, others = import_storages(context.nodes[0].lines["storage"], context.target)
    return add_imported_tables("storage", found, others, context.data)


def import_storages(
    lines: Sequence[str], target: Target, *, with_built_in: bool = False
) -> tuple[list[ImportedTable], list[str]]:
    """Return the [[storage]] tables for storage.cfg, and "type: id" for each storage of an unknown type."""
    found, others = [], []
    for section in parse_config_sections("storage.cfg", lines):
        if section.type not in known.TYPES:
            others.append(f"{section.type}: {section.id}")
            continue
        kind = known.TYPES[section.type]
        names = {
            known.to_storage_option_name(key): key for key in ("content", "nodes", "disable", *kind.needs, *kind.takes)
        }
        names |= known.list_legacy_options(target)
        one = ImportedTable({"id": section.id, "type": section.type}, [])
        for option, text in section.options:
            # Redundant slashes do not change a path.
            value = re.sub(r"/+", "/", text).rstrip("/") or "/" if option in ("path", "export") else text
            if (option, value) == _get_default_mount_point(section):
                continue
            if (section.type, option) == ("pbs", "encryption-key"):
                one.table["encrypt"] = True
            elif not import_declared_option(one, "storage", option, value):
                import_option(one, Storage.KEYS, names, option, value)
        is_default = section.id in known.OWN and one.table.pop("path", "") and _is_installer_default_storage(one)
        if with_built_in or not is_default:
            found.append(one)
    return found, others


def _get_default_mount_point(section: Section) -> tuple[str, str] | None:
    """Return the option and the value that Proxmox VE itself adds to a new storage of this type."""
    if section.type == "zfspool":
        return "mountpoint", f"/{dict(section.options).get('pool')}"
    return None if section.type in ("dir", "btrfs") else ("path", f"/mnt/pve/{section.id}")


def _is_installer_default_storage(one: ImportedTable) -> bool:
    said = {key for key, value in one.table.items() if (key, value) != ("keep_last", 0)}
    return not one.left and said == {"id", "type", "content"} and set(one.table["content"]) == _FIRST
