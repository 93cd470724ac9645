"""Objects that are data: that each has what its type needs, and that the target's PVE has all of it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from pvegen.describe.checks.access import check_unique_names
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.document.source import Path
from pvegen.pve.collections import Collection, Key, list_collections_under, list_described_objects, load_collections


def check(context: CheckContext) -> None:
    """All collections, object by object."""
    for one in load_collections().values():
        head: Path = tuple(one.name.split("."))
        tables = list_described_objects(context.description, one.name)
        check_unique_names(
            context, one.name, (((*head, i), str(getattr(table, one.id))) for i, table in enumerate(tables)), one.id
        )
        for number, table in enumerate(tables):
            if _check_target_support(context, one, (*head, number), table):
                _check_object_keys(context, one, (*head, number), table)


def _check_target_support(context: CheckContext, one: Collection, here: Path, table: Any) -> bool:
    """Whether the target has such objects, and this type of them."""
    gone, instead = one.until
    since = one.types.get(getattr(table, "type", ""), {}).get("since", one.since)
    if gone and context.target_lacks_feature(one.since, gone):
        context.report("PVE673", here, "key", key=f"[[{one.name}]]", gone=gone, instead=instead)
    elif context.target_lacks_feature(one.since):
        context.report("PVE606", here, "key", key=f"[[{one.name}]]", since=one.since)
    elif context.target_lacks_feature(since):
        context.report("PVE606", (*here, "type"), key=table.type, since=since)
    else:
        return True
    return False


def _check_object_keys(context: CheckContext, one: Collection, here: Path, table: Any) -> None:
    """What it states, key by key; and what its type needs."""
    kind = getattr(table, "type", "")
    takes = one.list_keys_of_type(kind) if context.is_valid((*here, "type")) else one.keys.keys()
    for name in (name for name in table.list_explicit_keys() if name in one.keys and context.is_valid((*here, name))):
        known, path = one.keys[name], (*here, name)
        if name not in takes:
            context.report("PVE671", path, "key", key=name, table=one.name, type=kind, takes=sorted(takes))
        elif known.until and context.target_lacks_feature(known.since, known.until):
            context.report("PVE673", path, "key", key=name, gone=known.until, instead="[[ha.rule]]")
        elif context.target_lacks_feature(known.since):
            context.report("PVE606", path, "key", key=name, since=known.since)
        else:
            _check_references(context, one, path, known, getattr(table, name))
    needs = one.types.get(kind, {}).get("needs", [])
    missing = [name for name in needs if getattr(table, name) is None and context.is_valid((*here, name))]
    if one.any and all(getattr(table, name) is None and context.is_valid((*here, name)) for name in one.any):
        missing.append(" or ".join(one.any))
    if missing:
        context.report("PVE672", here, "key", table=one.name, type=kind or one.type, keys=missing)


def _check_references(context: CheckContext, one: Collection, path: Path, known: Key, value: Any) -> None:
    """Whether the nodes and objects that a value names are described."""
    items = [((*path, i), item) for i, item in enumerate(value)] if isinstance(value, tuple) else [(path, value)]
    refers = one.refers.get(str(path[-1]), "")
    names = set(_iter_referable_names(context, refers)) if refers else set()
    nodes = [node.name for node in context.view.nodes]
    for place, item in items:
        if one.type == "subnet" and refers and item not in names:
            context.report("PVE674", place, value=item)
        elif refers and item not in names:
            context.report("PVE951", place, value=item, table=refers)
        if nodes and known.kind.split(" ")[-1] in ("node", "node:priority") and item.partition(":")[0] not in nodes:
            context.report("PVE609", place, value=item, known=nodes[:20])


def _iter_referable_names(context: CheckContext, refers: str) -> Iterator[str]:
    """What is described by a table or by those below its name, or always there."""
    for other in list_collections_under(refers):
        yield from other.built_in
        yield from (str(getattr(table, other.id)) for table in list_described_objects(context.description, other.name))
