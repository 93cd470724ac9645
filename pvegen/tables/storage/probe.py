"""Imports storage.cfg as [[storage]] tables, whose keys are named after Proxmox VE's options.

An `ImportedTable` has the TOML table, and in `left` the options that are left out, which become comments.
"""

import re
from collections.abc import Sequence

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.options import import_declared_option
from pvegen.probe.sections import ImportedTable, Section, add_imported_tables, import_option, parse_config_sections
from pvegen.pve import storage as pve_storage
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target

# The content types of the storage `local` after installation. With these it needs no table.
_INSTALLER_CONTENT = {"backup", "iso", "vztmpl"}


def import_table(context: ImportContext) -> Notes:
    """Add the storages."""
    storages, unsupported = import_storages(context.nodes[0].lines["storage"], context.target)
    return add_imported_tables("storage", storages, unsupported, context.data)


def import_storages(
    lines: Sequence[str], target: Target, *, with_built_in: bool = False
) -> tuple[list[ImportedTable], list[str]]:
    """Return the [[storage]] tables for storage.cfg, and "type: id" for each storage of an unknown type.

    The built-in storage `local` is skipped if it is as installed, unless `with_built_in` is set.
    """
    storages, unsupported = [], []
    for section in parse_config_sections("storage.cfg", lines):
        if section.type not in pve_storage.TYPES:
            unsupported.append(f"{section.type}: {section.id}")
            continue

        storage = _import_storage(section, target)
        is_built_in = section.id in pve_storage.OWN
        if is_built_in:
            # Proxmox VE manages its path.
            path = storage.table.pop("path", "")
            if path and _is_installer_default_storage(storage) and not with_built_in:
                continue
        storages.append(storage)
    return storages, unsupported


def _import_storage(section: Section, target: Target) -> ImportedTable:
    storage_type = pve_storage.TYPES[section.type]
    keys = ("content", "nodes", "disable", *storage_type.needs, *storage_type.takes)
    keys_by_option = {pve_storage.to_storage_option_name(key): key for key in keys}
    keys_by_option |= pve_storage.list_legacy_options(target)

    storage = ImportedTable({"id": section.id, "type": section.type}, [])
    for option, text in section.options:
        value = _remove_redundant_slashes(text) if option in ("path", "export") else text
        if (option, value) == _get_default_mount_point(section):
            continue
        if section.type == "pbs" and option == "encryption-key":
            storage.table["encrypt"] = True
            continue

        # pve/options.toml declares some options, and the class Storage the others.
        is_imported = import_declared_option(storage, "storage", option, value)
        if not is_imported:
            import_option(storage, Storage.KEYS, keys_by_option, option, value)
    return storage


def _remove_redundant_slashes(path: str) -> str:
    return re.sub(r"/+", "/", path).rstrip("/") or "/"


def _get_default_mount_point(section: Section) -> tuple[str, str] | None:
    """Return the option and the value that Proxmox VE itself adds to a new storage of this type."""
    if section.type == "zfspool":
        return "mountpoint", f"/{dict(section.options).get('pool')}"
    return None if section.type in ("dir", "btrfs") else ("path", f"/mnt/pve/{section.id}")


def _is_installer_default_storage(storage: ImportedTable) -> bool:
    keys = set(storage.table)
    if storage.table.get("keep_last") == 0:  # keeps all backups, which is the default
        keys.remove("keep_last")
    return (
        not storage.left and keys == {"id", "type", "content"} and set(storage.table["content"]) == _INSTALLER_CONTENT
    )
