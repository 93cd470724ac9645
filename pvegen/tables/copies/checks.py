"""Checks the storage of [copies]. Each node tests for itself that a directory is not on its system disk."""

from collections.abc import Collection

from pvegen.describe.checks.context import CheckContext, truncate_names
from pvegen.document.source import Path
from pvegen.pve import storage as pve_storage
from pvegen.tables.disks.derivation import find_pool_storages
from pvegen.tables.storage.model import Storage

_PATH: Path = ("copies", "storage")


def check_copy_storage(context: CheckContext) -> None:
    """Check that the table names a file-based storage that all nodes have, and that is not one of the installer."""
    if not context.is_valid(_PATH):
        return
    name = context.description.copies.storage
    if name is None:
        if context.is_written(("copies",)) and not context.has_invalid_entry(("copies",)):
            context.report("copies_without_storage", ("copies",), underline="key")
    elif name in (*pve_storage.OWN, *pve_storage.INSTALLER_STORAGES):
        context.report("copies_on_system_disk", _PATH, value=name)
    elif context.is_valid(("storage",), ("node",)):
        _check_described_storage(context, name)


def _check_described_storage(context: CheckContext, name: str) -> None:
    for number, storage in enumerate(context.description.storage):
        if storage.id == name:
            if not context.has_invalid_entry(("storage", number)):
                _report_faults(context, name, _is_file_based(storage), _list_nodes(context, storage))
            return
    if pools := find_pool_storages(context.view).get(name):
        _report_faults(context, name, all(pool.kind == "directory" for pool in pools.values()), pools)
    else:
        context.report_undescribed_object(_PATH, "storage", name)


def _is_file_based(storage: Storage) -> bool:
    """Return whether the storage is a directory on the nodes. Exactly these types can hold ISO images."""
    return "iso" in pve_storage.TYPES[storage.type].can


def _list_nodes(context: CheckContext, storage: Storage) -> Collection[str]:
    """Return the nodes on which the storage is enabled."""
    return [node.name for node in context.view.nodes if storage.is_enabled_on(node.name)]


def _report_faults(context: CheckContext, name: str, is_file_based: bool, nodes: Collection[str]) -> None:
    if not is_file_based:
        context.report("copies_storage_not_file_based", _PATH, value=name)
    elif lacking := [node for node in context.view.nodes if node.name not in nodes]:
        context.report("copies_storage_not_on_all_nodes", _PATH, value=name, nodes=truncate_names(lacking))
