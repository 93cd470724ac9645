"""The cluster-wide objects of a description, under the names that plans use.

If `[exclusive]` lists a table, a plan removes its undescribed objects, unless they are protected. The ID of a token is
USER@REALM!NAME. That of a permission is PATH:HOLDER:ROLE, where the holder is a user, a token or @GROUP.
An object's name is its ID with a prefix, as in "user/anna@pve". A plan is the list of changes that `pvegen apply`
shows. A collection is a kind of object that pve/collections.toml declares, such as an HA resource.
"""

from collections.abc import Iterator

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.pve.collections import get_object_name, list_described_objects, load_cluster_object_kinds
from pvegen.pve.removal import ClusterObject, RemovalKind, load_removal_kinds
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.tables.disks.derivation import find_pool_storages


def list_cluster_objects(view: View) -> list[ClusterObject]:
    """Return all removable objects that a description defines, in the order of their removal.

    They include the storages that local pools add. A sync job has the ID that a script gives to a new job; an existing
    job of the same realm may have another one.
    """
    by_name = {}
    for kind in load_removal_kinds().values():
        for cluster_object in _list_objects(view, kind):
            by_name[cluster_object.name] = cluster_object
    return list(by_name.values())


def _list_objects(view: View, kind: RemovalKind) -> Iterator[ClusterObject]:
    collection = load_cluster_object_kinds().get(kind.name)
    if kind.name == "sync":
        realms = (realm.name for realm in view.description.realm if realm.sync_time)
        yield from (ClusterObject(kind, f"sync-{name.replace('.', '-')}", {"realm": name}) for name in realms)
        return
    if collection is None:
        yield from (ClusterObject(kind, name) for name in list_object_ids(view, kind.name))
        return

    for table in list_described_objects(view.description, kind.name):
        name = get_object_name(collection, table, view.description)
        if collection.is_type_in_id:
            guest_type, _, guest = name.partition(":")
            yield ClusterObject(kind, guest, {"type": guest_type})
        else:
            yield ClusterObject(kind, name, {"vnet": table.vnet} if collection.type == "subnet" else {})


def list_object_ids(view: View, kind: str) -> list[str]:
    """Return the IDs of the described storages, backup jobs, or access objects of one kind."""
    description = view.description
    if kind == "acl":
        return [
            f"{acl.path}:{holder}:{role}"
            for acl in description.acl
            for holder in (*(f"@{group}" for group in acl.groups), *acl.users, *acl.tokens)
            for role in acl.roles
        ]
    if kind == "token":
        return [f"{token.user}!{token.name}" for token in description.token]
    if kind == "storage":
        return [*(storage.id for storage in description.storage), *find_pool_storages(view)]
    if kind == "backup":
        return [job.id for job in description.backup]
    # A nested pool is removed before its parent.
    return sorted((entry.name for entry in getattr(description, kind)), key=lambda name: -name.count("/"))


def list_objects_for_reference(table: str, name: str) -> list[ClusterObject]:
    """Return the objects that a name in the description may refer to.

    `table` is their table, or "notifications" for all notification targets. The ID of an HA resource omits "vm:".
    """
    kinds = [kind for kind in load_removal_kinds().values() if f"{kind.name}.".startswith(f"{table}.")]
    object_id = name.partition(":")[2] if table == "ha.resource" else name
    return [ClusterObject(kind, object_id) for kind in kinds if kind.name != "notifications.matcher"]


def is_removed_if_undescribed(candidate: ClusterObject, description: Description) -> bool:
    """Return whether `[exclusive]` makes a plan remove the object unless the description defines it.

    The node may still spare the object for a reason that the description does not show: it is a group or role of a user
    in `except`, or it comes from the sync of an undescribed realm.
    """
    return candidate.kind.table in description.exclusive.tables and not is_protected(candidate, description)


def is_protected(candidate: ClusterObject, description: Description) -> bool:
    """Return whether an undescribed object stays even if its table is exclusive."""
    return candidate.is_built_in or is_excepted(candidate, description) or is_from_directory(candidate, description)


def is_excepted(candidate: ClusterObject, description: Description) -> bool:
    """Return whether `except` names the object, the user of a token or permission, or the realm of a sync job."""
    names = [candidate.name]
    if "realm" in candidate.fields:
        names.append(ClusterObject(load_removal_kinds()["realm"], candidate.fields["realm"]).name)
    if candidate.kind.name in ("token", "acl"):
        holder = candidate.id.split(":")[1] if candidate.kind.name == "acl" else candidate.id
        user, _, realm_and_token = holder.rpartition("@")
        if user:  # a group has nothing before its "@"
            realm = realm_and_token.partition("!")[0]
            names.append(ClusterObject(load_removal_kinds()["user"], f"{user}@{realm}").name)
    return any(matches_any_pattern(name, description.exclusive.exceptions) for name in names)


def is_from_directory(candidate: ClusterObject, description: Description) -> bool:
    """Return whether the object is a user or group of a realm that manages them itself, by a sync or at login.

    The node applies the same rule in snippets/exclusive/undescribed.awk.
    """
    # A realm's users are called NAME@REALM, and its groups NAME-REALM.
    separator = {"user": "@", "group": "-"}.get(candidate.kind.name)
    realms = [
        realm.name
        for realm in description.realm
        if realm.is_synced or realm.autocreate or (realm.groups_claim and candidate.kind.name == "group")
    ]
    return separator is not None and any(candidate.id.endswith(separator + realm) for realm in realms)
