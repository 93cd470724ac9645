"""Storages: that each has what its type needs and nothing else, and that the target's PVE has it."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.document.source import Path
from pvegen.describe.model.kinds_cluster import split_host_and_port
from pvegen.describe.model.storage import Storage
from pvegen.diagnostic import LineReference
from pvegen.pve import storage as known

# What every type has.
_COMMON = {"id", "type", "content", "nodes", "disable", *known.KEEP}


def check(context: CheckContext) -> None:
    """Each storage by itself, then all of them side by side."""
    ids: dict[str, Path] = {}
    places: dict[tuple[object, ...], Path] = {}
    for number, storage in enumerate(context.description.storage):
        here: Path = ("storage", number)
        for place, name in enumerate(storage.nodes or ()):
            check_node_is_described(context, (*here, "nodes", place), name)
        if context.is_valid((*here, "id")):
            context.check_unique(ids, storage.id, (*here, "id"), "PVE607")
        if not context.is_valid((*here, "type")):
            continue
        _check_storage_keys(context, here, storage)
        _check_target_support(context, here, storage)
        _check_content_types(context, here, storage)
        if context.is_valid(here, *((*here, name) for name in known.PLACE)):
            _check_storage_location_unique(context, here, storage, places)


def check_node_is_described(context: CheckContext, path: Path, name: str) -> None:
    """Whether a node that is named is described."""
    names = [node.name for node in context.view.nodes]
    if names and context.is_valid(path) and context.view.node(name) is None:
        context.report("PVE609", path, value=name, known=names[:20])


def _check_storage_keys(context: CheckContext, here: Path, storage: Storage) -> None:
    """Whether it states what its type needs, and nothing that its type does not know."""
    kind = known.TYPES[storage.type]
    if storage.id in known.OWN and context.is_valid((*here, "id")):
        own, path = known.OWN[storage.id]
        if storage.type != own or storage.path not in (None, path) or storage.nodes:
            context.report("PVE611", (*here, "id"), value=storage.id, type=own, directory=path)
        return
    for own, (_, path) in known.OWN.items():
        if storage.path == path and context.is_valid((*here, "path")):
            context.report("PVE611", (*here, "path"), value=own, type="dir", directory=path)
    takes = _COMMON | {*kind.needs, *kind.takes}
    for name in storage.list_explicit_keys():
        if name not in takes:
            context.report(
                "PVE603", (*here, name), "key", key=name, type=storage.type, takes=[*kind.needs, *kind.takes]
            )
    needs = list(kind.needs)
    if storage.type == "rbd" and context.target_lacks_feature(known.OWN_CEPH_SINCE):
        needs.append("monhost")
    missing = [name for name in needs if name not in storage.list_explicit_keys() and context.is_valid((*here, name))]
    if missing:
        context.report("PVE604", here, "key", type=storage.type, keys=missing)


def _check_target_support(context: CheckContext, here: Path, storage: Storage) -> None:
    """Whether the target's PVE has the type, and all that is stated of it."""
    kind = known.TYPES[storage.type]
    if context.target_lacks_feature(kind.since, kind.gone):
        context.report("PVE605", (*here, "type"), value=storage.type, since=kind.since)
        return
    for name in storage.list_explicit_keys():
        # What came later than its key is told by itself: a kind of content at its word.
        since, came = known.get_storage_key_min_version(storage, name), kind.takes.get(name, kind.since)
        if context.target_lacks_feature(came):
            context.report("PVE606", (*here, name), "key", key=name, since=came)
        elif name != "content" and context.target_lacks_feature(since):
            context.report("PVE606", (*here, name), key=getattr(storage, name), since=since)
    check_retention_support(context, here, storage)


def check_retention_support(context: CheckContext, here: Path, table: object) -> None:
    """Before PVE had `prune-backups`, only the last backups could be counted."""
    if not context.target_lacks_feature(known.PRUNE_SINCE):
        return
    for name in known.KEEP[1:]:
        if getattr(table, name) is not None:
            context.report("PVE612", (*here, name), "key", key=name, since=known.PRUNE_SINCE)


def _check_content_types(context: CheckContext, here: Path, storage: Storage) -> None:
    """Whether the type can hold what is to be kept there."""
    kind = known.TYPES[storage.type]
    for number, content in enumerate(storage.content):
        path = (*here, "content", number)
        since = known.CONTENT.get(content, "")
        if content not in kind.can:
            context.report("PVE610", path, value=content, type=storage.type, can=kind.can)
        elif since and context.target_lacks_feature(since):
            context.report("PVE606", path, key=content, since=since)
        elif content == "none" and len(storage.content) > 1:
            context.report("PVE613", path, value=content)


def _check_storage_location_unique(
    context: CheckContext, here: Path, storage: Storage, places: dict[tuple[object, ...], Path]
) -> None:
    """Whether another storage has data of the same kind at the same place, on a node that both are on."""
    nodes = storage.nodes or tuple(node.name for node in context.view.nodes)
    for place in product(_iter_storage_locations(storage), nodes, known.get_content_types(storage)):
        first = places.setdefault(place, here)
        if first != here:
            other = context.description.storage[int(first[1])].id
            context.report("PVE608", here, "key", value=storage.id, other=other, first=LineReference((*first, "id")))
            return


def _iter_storage_locations(storage: Storage) -> Iterator[tuple[object, ...]]:
    """Where a storage has its data, in one spelling; by each of Ceph's monitors, and where PVE mounts a share."""
    if storage.id in known.OWN:
        yield known.OWN[storage.id]
        return
    if storage.type == "dir":
        yield "dir", storage.path
        return
    place = {name: getattr(storage, name) for name in known.PLACE}
    place["server"] = str(storage.server).lower()
    # The names of shares are alike in any case.
    place["share"] = str(storage.share).lower()
    if storage.portal:
        place["portal"] = split_host_and_port(storage.portal.lower(), 3260)
    place["port"] = storage.port or 8007
    for monitor in storage.monhost or ("",):
        yield storage.type, *{**place, "monhost": split_host_and_port(monitor.lower(), 0)[0]}.values()
    if storage.type in ("nfs", "cifs", "cephfs"):
        yield "dir", f"/mnt/pve/{storage.id}"
