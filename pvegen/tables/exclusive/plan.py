"""Template values for the `exclusive` step, which removes cluster-wide objects that the description does not have.

An object is removed in two cases, once the user has confirmed the plan, which is the list of changes:

1. It is "exclusive": [exclusive] lists its table.
2. It is "deleted": an applied description had it.

Only the node knows the cluster's objects, so it makes all decisions. Most values are lines, called rules, for its
program snippets/exclusive/model.awk:

- `maker`: the node that removes the objects.
- `kinds`: the name prefixes of the exclusive objects, such as "user" for "user/anna@pve".
- `definitions`: "exclusive KIND".
- `exceptions`: "except PATTERN", for the objects that stay.
- `described`: the rules that show which objects are still needed, such as:

    described job/nightly               the description has this object
    wanted job/nightly storage backup   after the earlier steps, the job's option `storage` has the value "backup"
    used storage/backup [copies]        the table [copies] uses this object
"""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.description import Description
from pvegen.pve import removal_rules as rules
from pvegen.pve.collections import (
    format_object_location,
    list_described_objects,
    list_object_kinds_with_prefix,
    load_cluster_object_kinds,
)
from pvegen.pve.removal import load_removal_kinds
from pvegen.pve.text import escape_non_ascii, format_option_value
from pvegen.script import Step
from pvegen.tables.disks.derivation import find_pool_storages
from pvegen.targets import Target


def plan_removal_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yield the step `exclusive`. One network reload after it activates both the new and the removed SDN objects."""
    description = view.description
    removes_deleted = node is view.nodes[0]
    if removes_deleted or description.exclusive.object_tables:
        yield Step(name="exclusive", snippet="exclusive", values=plan_exclusive_step(view))

    if _has_exclusive_sdn(description) or (removes_deleted and _has_described_sdn(description)):
        yield Step(name="sdn-running", snippet="sdn_running", values={"maker": view.nodes[0].name})


def plan_exclusive_step(view: View) -> dict[str, Any]:
    """Return the template values of the step."""
    description = view.description
    values = plan_basic_rules(view)
    # To remove storages, backup jobs and users safely, the node needs further rules.
    additions = [*_list_storage_rules(view), *_list_guest_selections(description), *_list_recipients(description)]
    return values | {"described": list(dict.fromkeys([*values["described"], *additions]))}


def plan_basic_rules(view: View) -> dict[str, Any]:
    """Return the template values without the additions of `plan_exclusive_step`.

    The checksum of a build includes this result.
    """
    description = view.description
    tables = description.exclusive.object_tables

    # The firewall step removes its own objects, so "firewall" adds no kind here.
    exclusive_kinds = [kind for kind in rules.list_kinds() if kind.table in tables]
    return {
        "maker": view.nodes[0].name,
        "kinds": sorted({kind.prefix.removesuffix("/") for kind in exclusive_kinds}),
        "definitions": [f"exclusive {kind.name}" for kind in exclusive_kinds],
        "exceptions": [f"except {escape_non_ascii(pattern)}" for pattern in description.exclusive.exceptions],
        "described": list(dict.fromkeys([*_list_described_objects(view), *_list_wanted_values(view)])),
    }


def _has_exclusive_sdn(description: Description) -> bool:
    return any(table.startswith("sdn.") for table in description.exclusive.tables)


def _has_described_sdn(description: Description) -> bool:
    return any(
        list_described_objects(description, collection.name) for collection in list_object_kinds_with_prefix("sdn")
    )


def _list_described_objects(view: View) -> Iterator[str]:
    yield from (f"described {entry.name}" for entry in list_cluster_objects(view) if entry.kind.name != "sync")
    for user in view.description.user:
        yield from (f"described member/{group}:{escape_non_ascii(user.name)}" for group in user.groups or ())


def _list_wanted_values(view: View) -> Iterator[str]:
    """Yield the described options that decide whether another object is in use, protected, or restricts access."""
    description = view.description
    for job in description.backup:
        yield f"wanted job/{job.id} storage {job.storage}"
        # A list of guests replaces the pool, and so do all guests (update_job in PVE::API2::Backup).
        yield f"wanted job/{job.id} pool {job.pool or ''}".rstrip()
    yield from _list_wanted_locations(description)
    for pool in description.pool:
        if pool.storages:
            yield f"wanted pool/{pool.name} storages {','.join(pool.storages)}"
    yield from _list_wanted_realm_options(description)
    yield from _list_wanted_propagation(description)
    yield from _list_wanted_references(description)


def _list_wanted_realm_options(description: Description) -> Iterator[str]:
    """Yield the options by which a realm maintains users or groups itself."""
    for realm in description.realm:
        if realm.sync_time:
            yield f"wanted realm/{realm.name} sync 1"
        elif realm.is_synced:
            yield f"wanted realm/{realm.name} sync-defaults-options 1"
        if realm.autocreate is not None:
            yield f"wanted realm/{realm.name} autocreate {int(realm.autocreate)}"
        if realm.groups_claim:
            yield f"wanted realm/{realm.name} groups-claim 1"


def _list_wanted_propagation(description: Description) -> Iterator[str]:
    for acl in description.acl:
        if acl.propagate is None:
            continue
        groups = [f"@{group}" for group in acl.groups]
        for holder in (*groups, *acl.users, *acl.tokens):
            for role in acl.roles:
                yield f"wanted acl/{acl.path}:{escape_non_ascii(holder)}:{role} propagate {int(acl.propagate)}"


def _list_wanted_references(description: Description) -> Iterator[str]:
    """Yield the options by which the objects of pve/collections.toml name other objects."""
    for collection in load_cluster_object_kinds().values():
        keys = list(collection.refers)
        keys += [key for kind, key, _ in rules.REFERENCES if kind == collection.name]
        for table in list_described_objects(description, collection.name):
            name = format_object_location(collection, table, description)
            for key in keys:
                if getattr(table, key) is not None:
                    yield f"wanted {name} {key} {format_option_value(table, key)}".rstrip()


def _list_wanted_locations(description: Description) -> Iterator[str]:
    """Yield the described options by which an object may lie on another storage."""
    lvm_options = [("storage", "type"), ("storage", "shared"), ("storage", "base")]
    for kind, key in (*rules.PATHS, *lvm_options):
        for table in list_described_objects(description, kind):
            value = getattr(table, key, None)
            if value is None or (key == "type" and value != "lvm"):
                continue
            name = load_removal_kinds()[kind].prefix + table.id
            yield f"wanted {name} {key} {format_option_value(table, key)}"


def _list_storage_rules(view: View) -> Iterator[str]:
    """Yield the types of the storages, which may replace deleted ones, and the storage that [copies] uses."""
    for storage in view.description.storage:
        yield f"wanted storage/{storage.id} type {storage.type}"
    for name, pools in find_pool_storages(view).items():
        yield from (f"wanted storage/{name} type {pool.storage.type}" for pool in pools.values() if pool.storage)
    if view.description.copies.storage:
        yield f"used storage/{view.description.copies.storage} [copies]"


def _list_guest_selections(description: Description) -> Iterator[str]:
    """Yield the described options, apart from `pool`, that decide whether a job backs up a guest."""
    for job in description.backup:
        for key, option in (("guests", "vmid"), ("exclude", "exclude"), ("node", "node"), ("enabled", "enabled")):
            if getattr(job, key) not in (None, ()):
                yield f"wanted job/{job.id} {option} {format_option_value(job, key)}"


def _list_recipients(description: Description) -> Iterator[str]:
    """Yield the described options that decide whether a mail target keeps a recipient."""
    for kind in ("notifications.sendmail", "notifications.smtp"):
        for target in list_described_objects(description, kind):
            if target.mailto:
                yield f"wanted notifications.cfg/{target.name} mailto 1"
            elif getattr(target, "mailto-user"):
                yield f"wanted notifications.cfg/{target.name} mailto-user {format_option_value(target, 'mailto-user')}"
