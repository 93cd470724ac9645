"""Template values for the `exclusive` step, which finds undescribed objects and removes them with a plan.

The values are the rules that `snippets/exclusive/model.awk` reads. The node makes all decisions, because only it
knows the cluster's objects.
"""

from __future__ import annotations

from collections.abc import Iterator
from textwrap import wrap
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.description import Description
from pvegen.pve import access, storage
from pvegen.pve.collections import (
    format_object_location,
    list_described_objects,
    list_object_kinds_with_prefix,
    load_cluster_object_kinds,
)
from pvegen.pve.removal import MEMBERSHIP, RemovalKind, load_removal_kinds
from pvegen.pve.text import escape_non_ascii, format_option_value
from pvegen.script import Step
from pvegen.targets import Target

# (kind, option, kind that the option names), in addition to `refers` in collections.toml.
_REFERENCES = (
    ("backup", "storage", "storage"),
    ("backup", "fleecing", "storage"),
    ("backup", "pool", "pool"),
    ("backup", "notification-target", "notifications.sendmail"),
    ("storage", "base", "storage"),
    # Only a described membership keeps a storage. Proxmox VE ends any other one, and its option is "storage".
    ("pool", "storages", "storage"),
    ("sdn.zone", "bridge", "sdn.vnet"),
)
# (kind, option) for the options with a path that may lie on a storage.
_PATHS = (
    ("storage", "path"),
    ("backup", "dumpdir"),
    ("backup", "tmpdir"),
    ("backup", "script"),
    ("mapping.dir", "map"),
)
# The node reads these kinds in one pass. Proxmox VE edits them when it removes a storage, too.
_USER_CFG_PREFIXES = ("user/", "token/", "group/", "member/", "role/", "pool/", "acl/")


def plan_removal_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yield the step `exclusive`. One network reload after it activates both the new and the removed SDN objects."""
    if values := plan_exclusive_step(view):
        yield Step("exclusive", "exclusive", values)
    if has_exclusive_sdn(view.description):
        yield Step("sdn-running", "sdn_running", {"maker": view.nodes[0].name})


def plan_exclusive_step(view: View) -> dict[str, Any]:
    """Return the template values of the step, or {} if no table is exclusive."""
    description = view.description
    tables = description.exclusive.object_tables
    if not tables:
        return {}
    # The firewall step removes its own objects, so "firewall" adds no kind here.
    kinds = _list_needed_kinds(tables)
    exclusive = [kind for kind in kinds if kind.table in tables]
    prefixes = {kind.prefix for kind in exclusive}
    references = [one for one in _list_references() if one[2] in prefixes]
    paths = [(load_removal_kinds()[kind].prefix, key) for kind, key in _PATHS if "storage" in tables]
    read = [*sorted(prefixes), *(one[0] for one in (*references, *paths))]
    if "replication" in tables:
        read.append(load_removal_kinds()["ha.resource"].prefix)
    if any(kind.file in ("user.cfg", "domains.cfg", "storage.cfg") for kind in exclusive):
        read += [*_USER_CFG_PREFIXES, "realm/", "sync/"]
    described = [*_list_described_objects(view), *_list_wanted_values(description)]
    return {
        "maker": view.nodes[0].name,
        "kinds": sorted(prefix.removesuffix("/") for prefix in prefixes),
        "sources": sorted({_get_source(prefix) for prefix in read}),
        "definitions": [
            *(line for kind in kinds for line in _define_kind(kind)),
            *(f"exclusive {kind.name}" for kind in exclusive),
            *(f"refers {' '.join(one)}" for one in references),
            *(f"locates {' '.join(one)}" for one in paths),
        ],
        "exceptions": [f"except {escape_non_ascii(pattern)}" for pattern in description.exclusive.exceptions],
        "described": [line for line in dict.fromkeys(described) if line.split()[1].startswith(tuple(read))],
    }


def has_exclusive_sdn(description: Description) -> bool:
    """Return whether a plan may remove SDN objects, after which the SDN configuration must be applied."""
    return any(table.startswith("sdn.") for table in description.exclusive.tables)


def _list_needed_kinds(tables: tuple[str, ...]) -> list[RemovalKind]:
    """Return the kinds of these tables, those that share their prefix, and their parts, in the order of removal."""
    acl, *others = load_removal_kinds().values()
    kinds = [acl, MEMBERSHIP, *others]
    prefixes = {kind.prefix for kind in kinds if kind.table in tables}
    prefixes |= {prefix for table, prefix in (("user", "token/"), ("pool", "acl/")) if table in tables}
    return [kind for kind in kinds if kind.prefix in prefixes]


def _define_kind(kind: RemovalKind) -> Iterator[str]:
    yield f"kind {kind.name} {kind.prefix} {kind.file} {','.join(_list_section_types(kind))}"
    for field in ("command", "nested", "also"):
        if getattr(kind, field):
            yield f"{field} {kind.name} {getattr(kind, field)}"
    yield from (f"built-in {kind.prefix} {row}" for row in wrap(" ".join(kind.built_in), 90, break_on_hyphens=False))


def _list_section_types(kind: RemovalKind) -> list[str]:
    """Return the types whose removal is known. Another type, such as a storage plugin, might delete data with it."""
    if collection := load_cluster_object_kinds().get(kind.name):
        return ["vm", "ct"] if collection.type == "of id" else [*collection.types] or [collection.type]
    types = {"storage": [*storage.TYPES], "realm": [*access.REALMS], "backup": ["vzdump"], "sync": ["realm-sync"]}
    return types.get(kind.name, [kind.name])


def _list_references() -> list[tuple[str, str, str]]:
    """Return (prefix, option, prefix) for each option that names other objects."""
    kinds = load_removal_kinds()
    declared = [
        (one.name, key, list_object_kinds_with_prefix(other)[0].name)
        for one in load_cluster_object_kinds().values()
        for key, other in one.refers.items()
    ]
    return [(kinds[kind].prefix, key, kinds[other].prefix) for kind, key, other in (*_REFERENCES, *declared)]


def _get_source(prefix: str) -> str:
    """Return the argument for which the shell function `cluster_values` lists the objects with this prefix."""
    return "user" if prefix in _USER_CFG_PREFIXES else prefix.removesuffix("/")


def _list_described_objects(view: View) -> Iterator[str]:
    yield from (f"described {one.name}" for one in list_cluster_objects(view) if one.kind.name != "sync")
    for user in view.description.user:
        yield from (f"described member/{group}:{escape_non_ascii(user.name)}" for group in user.groups or ())


def _list_wanted_values(description: Description) -> Iterator[str]:
    """Yield the described options that decide whether another object is in use, protected, or restricts access."""
    for job in description.backup:
        yield f"wanted job/{job.id} storage {job.storage}"
        # A list of guests replaces the pool (update_job in PVE::API2::Backup).
        if job.pool or job.guests:
            yield f"wanted job/{job.id} pool {job.pool or ''}".rstrip()
    yield from _list_wanted_locations(description)
    for pool in description.pool:
        if pool.storages:
            yield f"wanted pool/{pool.name} storages {','.join(pool.storages)}"
    for realm in description.realm:
        if realm.sync_time:
            yield f"wanted realm/{realm.name} sync 1"
        elif realm.is_synced:
            yield f"wanted realm/{realm.name} sync-defaults-options 1"
        if realm.autocreate is not None:
            yield f"wanted realm/{realm.name} autocreate {int(realm.autocreate)}"
        if realm.groups_claim:
            yield f"wanted realm/{realm.name} groups-claim 1"
    for acl in description.acl:
        holders = (*(f"@{group}" for group in acl.groups), *acl.users, *acl.tokens) if acl.propagate is not None else ()
        for name in (f"acl/{acl.path}:{escape_non_ascii(holder)}:{role}" for holder in holders for role in acl.roles):
            yield f"wanted {name} propagate {int(bool(acl.propagate))}"
    for one in load_cluster_object_kinds().values():
        keys = [*one.refers, *(key for kind, key, _ in _REFERENCES if kind == one.name)]
        for table in list_described_objects(description, one.name):
            name = format_object_location(one, table, description)
            stated = (key for key in keys if getattr(table, key) is not None)
            yield from (f"wanted {name} {key} {format_option_value(table, key)}".rstrip() for key in stated)


def _list_wanted_locations(description: Description) -> Iterator[str]:
    """Yield the described options by which an object may lie on another storage."""
    if "storage" not in description.exclusive.tables:
        return
    for kind, key in (*_PATHS, *(("storage", key) for key in ("type", "shared", "base"))):
        for table in list_described_objects(description, kind):
            name, value = load_removal_kinds()[kind].prefix + table.id, getattr(table, key, None)
            if value is not None and (key != "type" or value == "lvm"):
                yield f"wanted {name} {key} {format_option_value(table, key)}"
