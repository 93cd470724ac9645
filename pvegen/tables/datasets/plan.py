"""The values of the step `datasets`: a node's described datasets, those of its storages, and their parents."""

import re
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve import disks
from pvegen.script import Step
from pvegen.tables.datasets.model import DATASET_PATTERN, PROPERTIES, Dataset
from pvegen.targets import Target


def plan_datasets_step(view: View, _: Target, node: NodeView) -> list[Step]:
    """Returns the step, if the node has a dataset. Each parent precedes its children."""
    described = {entry.name: entry for entry in select_node_entries(view.description.dataset, node.name, "name")}
    names = set(described)
    for name in (*described, *_list_storage_datasets(view, node)):
        # Add the dataset and its parents, but not the pool.
        while "/" in name:
            names.add(name)
            name = name.rpartition("/")[0]

    datasets = [_plan_dataset(name, described.get(name)) for name in sorted(names)]
    return [Step(name="datasets", snippet="datasets", values={"datasets": datasets})] if datasets else []


def _list_storage_datasets(view: View, node: NodeView) -> list[str]:
    """Returns the datasets of the node's enabled zfspool storages, unless the installer or Proxmox VE creates them."""
    names = []
    for storage in view.description.storage:
        if storage.type != "zfspool" or not storage.is_enabled_on(node.name):
            continue
        name = str(storage.pool)
        is_reserved = name == disks.INSTALLER_DATASET or disks.GUEST_VOLUME.search(name)
        if re.fullmatch(DATASET_PATTERN, name) and not is_reserved:
            names.append(name)
    return names


def _plan_dataset(name: str, dataset: Dataset | None) -> dict[str, Any]:
    """Returns a dataset's values. An "implied" one has no [[dataset]], and is only created if it is missing."""
    properties = []
    for key in PROPERTIES:
        value = getattr(dataset, key) if dataset else None
        if value is not None:
            properties.append(f"{key}={_format_value(value)}")
    return {"name": name, "is_implied": dataset is None, "properties": properties}


def _format_value(value: bool | int | str) -> str:
    """Returns a value as the shell function normalize_zfs_properties prints it."""
    if isinstance(value, bool):
        return "on" if value else "off"
    return "posixacl" if value == "posix" else str(value)
