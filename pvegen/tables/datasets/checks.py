"""Checks of [[dataset]]: the names that belong to the system or to guests, and properties that cannot be set."""

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import disks
from pvegen.tables.datasets.model import Dataset


def check_datasets(context: CheckContext) -> None:
    """Checks each dataset."""
    for number, dataset in enumerate(context.description.dataset):
        path: Path = ("dataset", number)
        if dataset.compression == "zstd" and context.target_lacks_feature(disks.ZSTD_SINCE):
            context.report("target_lacks_option", (*path, "compression"), key="zstd", since=disks.ZSTD_SINCE)
        if dataset.special_small_blocks is not None and context.target_lacks_feature(disks.SPECIAL_SINCE):
            key = "special_small_blocks"
            context.report("target_lacks_option", (*path, key), key=key, since=disks.SPECIAL_SINCE)
        if not context.is_valid((*path, "name")):
            continue

        if dataset.name == disks.ROOT_POOL or f"{dataset.name}/".startswith(f"{disks.ROOT_POOL}/ROOT/"):
            context.report("system_dataset", (*path, "name"), value=dataset.name)
        elif disks.GUEST_VOLUME.search(dataset.name):
            context.report("guest_volume_as_dataset", (*path, "name"), value=dataset.name)
        elif dataset.compression and context.is_valid((*path, "nodes")):
            _check_pool_compression(context, path, dataset)


def _check_pool_compression(context: CheckContext, path: Path, dataset: Dataset) -> None:
    """Reports the compression of a top dataset whose [[node.zfs]] sets it too."""
    for node in context.view.nodes:
        node_datasets = select_node_entries(context.description.dataset, node.name, "name")
        if not any(entry is dataset for entry in node_datasets):
            continue
        for number, pool in enumerate(node.node.zfs):
            if pool.name == dataset.name and pool.compression:
                first = LineReference((*node.path, "zfs", number, "compression"))
                context.report("pool_compression_set_twice", (*path, "compression"), pool=pool.name, first=first)
