"""Checks the objects declared in collections.toml, such as HA rules, notification targets and SDN zones.

A collection is one kind of object, such as "sdn.zone". A `table` is one described object, and `here` is its position,
such as ("sdn", "zone", 0). `since` and `until` are the Proxmox VE versions that introduced and removed a feature.
"""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.collections import (
    Collection,
    Key,
    list_described_objects,
    list_object_kinds_with_prefix,
    load_cluster_object_kinds,
)
from pvegen.tables.collections.checks_ha_groups import advise_on_group_key, advise_on_ha_group


def check_cluster_objects(context: CheckContext) -> None:
    """Check the described objects of the kinds defined in collections.toml, such as HA rules and SDN zones."""
    for collection in load_cluster_object_kinds().values():
        head: Path = tuple(collection.name.split("."))
        tables = list_described_objects(context.description, collection.name)
        for number, table in enumerate(tables):
            is_supported = _check_version_supports_object(context, collection, (*head, number), table)
            if is_supported:
                _check_object_keys(context, collection, (*head, number), table)


def _check_version_supports_object(context: CheckContext, collection: Collection, here: Path, table: Any) -> bool:
    """Return whether the Proxmox VE version supports this kind of object, and report an error if it does not."""
    gone, instead = collection.until, collection.replacement
    since = collection.get_object_type(getattr(table, "type", "")).since or collection.since
    if gone and context.target_lacks_feature(collection.since, gone):
        advice = advise_on_ha_group(context, here, table)
        context.report(
            "feature_removed_from_target",
            here,
            underline="key",
            key=f"[[{collection.name}]]",
            gone=gone,
            instead=instead,
            advice=advice,
        )
    elif context.target_lacks_feature(collection.since):
        context.report(
            "target_lacks_option", here, underline="key", key=f"[[{collection.name}]]", since=collection.since
        )
    elif context.target_lacks_feature(since):
        context.report("target_lacks_option", (*here, "type"), key=table.type, since=since)
    else:
        return True
    return False


def _check_object_keys(context: CheckContext, collection: Collection, here: Path, table: Any) -> None:
    """Check the settings of a cluster object, such as an SDN zone.

    Each setting must be valid for the object's type and the Proxmox VE version, and no required one may be missing.
    """
    object_type = getattr(table, "type", "")
    is_type_valid = context.is_valid((*here, "type"))
    allowed_keys = collection.list_settings_for_object_type(object_type) if is_type_valid else collection.keys.keys()
    for name in table.list_explicit_keys():
        path = (*here, name)
        if name not in collection.keys or not context.is_valid(path):
            continue

        definition = collection.keys[name]
        since = collection.get_key_min_version(object_type, name)
        if name not in allowed_keys:
            context.report(
                "key_of_other_object_type",
                path,
                underline="key",
                key=name,
                table=collection.name,
                type=object_type,
                takes=sorted(allowed_keys),
            )
        elif definition.until and context.target_lacks_feature(definition.since, definition.until):
            advice = advise_on_group_key(context, table)
            context.report(
                "feature_removed_from_target",
                path,
                underline="key",
                key=name,
                gone=definition.until,
                instead="[[ha.rule]]",
                advice=advice,
            )
        elif context.target_lacks_feature(since):
            context.report("target_lacks_option", path, underline="key", key=name, since=since)
        else:
            _check_object_references(context, collection, path, definition, getattr(table, name))

    _check_required_keys(context, collection, here, table)


def _check_required_keys(context: CheckContext, collection: Collection, here: Path, table: Any) -> None:
    def is_missing(name: str) -> bool:
        return getattr(table, name) is None and context.is_valid((*here, name))

    object_type = getattr(table, "type", "")
    missing = [name for name in collection.get_object_type(object_type).needs if is_missing(name)]
    if collection.needs_one_of and all(map(is_missing, collection.needs_one_of)):
        missing.append(" or ".join(map(spell_key, collection.needs_one_of)))
    if missing:
        context.report(
            "missing_object_keys",
            here,
            underline="key",
            table=collection.name,
            type=object_type or collection.type,
            keys=missing,
        )


def _check_object_references(
    context: CheckContext, collection: Collection, path: Path, definition: Key, value: Any
) -> None:
    """Check that the cluster description defines the nodes and objects that a setting refers to."""
    if isinstance(value, tuple):
        items = [((*path, index), item) for index, item in enumerate(value)]
    else:
        items = [(path, value)]

    referred_kind = collection.refers.get(str(path[-1]), "")
    names = set(_iter_known_object_names(context, referred_kind)) if referred_kind else set()
    nodes = [node.name for node in context.view.nodes]
    for place, item in items:
        if collection.type == "subnet" and referred_kind and item not in names:
            context.report("subnet_of_undescribed_vnet", place, value=item)
        elif referred_kind and item not in names:
            context.report_undescribed_object(place, referred_kind, item)
        if nodes and definition.item_kind in ("node", "node:priority") and item.partition(":")[0] not in nodes:
            context.report("unknown_node", place, value=item, known=nodes[:20])


def _iter_known_object_names(context: CheckContext, referred_kind: str) -> Iterator[str]:
    """Yield the names of all built-in and described objects of one kind (such as SDN zones) or group of kinds."""
    for other in list_object_kinds_with_prefix(referred_kind):
        yield from other.built_in
        yield from (str(getattr(table, other.id)) for table in list_described_objects(context.description, other.name))
