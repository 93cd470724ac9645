"""Identifies settings that Proxmox VE cannot change on an existing object, which must be recreated manually."""

from typing import Any

from pvegen.pve import access, storage
from pvegen.pve.collections import load_cluster_object_kinds

_TYPES: dict[str | int, dict[str, Any]] = {"storage": storage.TYPES, "realm": access.REALMS}


def is_immutable_setting(description: Any, path: tuple[str | int, ...]) -> bool:
    """Return whether Proxmox VE forbids changing the setting at `path` once its object, such as a storage, exists."""
    for one in load_cluster_object_kinds().values():
        if path[: one.name.count(".") + 1] == tuple(one.name.split(".")):
            return path[-1] == "type" or path[-1] in one.fixed
    if path[0] not in _TYPES:
        return False
    table, number, key = path[:3]
    kind = _TYPES[table][getattr(description, str(table))[int(number)].type]
    return key == "type" or key in kind.fixed
