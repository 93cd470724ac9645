"""Finds the objects that a new description no longer has, and decides what happens to each of them.

These are cluster-wide objects, such as the user "user/ben@pve". The outcome is the object's fate:

- REMOVED: the next plan that the administrator confirms removes the object.
- EXCEPTED: the object stays, because a pattern of `except` in [exclusive] matches it.
- STAYS: the object stays until it is removed manually. Its `exclusive_tables` is the value of `tables` that would
  remove it. That is empty for a protected object, such as a user who comes from an LDAP sync.

The ID of a permission is PATH:HOLDER:ROLE, as in "/vms:@admins:PVEAdmin". That of a token is USER!NAME, and that of a
membership GROUP:USER.
"""

from collections.abc import Collection, Iterator, Sequence

from pvegen.comparison.variants import copy_with_value
from pvegen.describe.derivation.cluster_objects import (
    is_excepted,
    is_from_directory,
    is_protected,
    is_removed_if_undescribed,
    list_cluster_objects,
)
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.removal import MEMBERSHIP, ClusterObject, get_holder_kind, load_removal_kinds
from pvegen.pve.storage import INSTALLER_STORAGES
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.declaration import load_declaration
from pvegen.tables.dropped_object import MEMBER, DroppedObject
from pvegen.tables.fates import Fate
from pvegen.targets import get_builtin_targets

_INSTALLER_STORAGES = [f"storage/{name}" for name in INSTALLER_STORAGES]


def list_dropped_objects(old: View, new: View) -> list[DroppedObject]:
    """Return the objects that only the old description has, in the order of their removal."""
    kept = list_cluster_objects(new)
    kept_names = {item.name for item in kept}
    replaced_grants = _list_grants_replaced_by_apply(kept, new.description)
    description = _add_old_realms(old.description, new.description)

    objects = []
    for item in list_cluster_objects(old):
        if item.name in kept_names or item.is_built_in or _is_converted_by_upgrade(item, new):
            continue
        if item.kind.name == "acl" and _get_path_and_holder(item) in replaced_grants:
            continue
        objects.append(_mark_as_removed(_decide_fate(item, new, description, kept_names)))

    memberships = _list_dropped_memberships(old.description, description, objects)
    dropped = [_mark_as_removed(membership) for membership in memberships] + objects
    for table in old.tables:
        if list_dropped := load_declaration(table).list_dropped:
            dropped += list_dropped(old, new)
    return dropped


def _list_grants_replaced_by_apply(kept: Sequence[ClusterObject], description: Description) -> set[str]:
    """Return each PATH:HOLDER for which a role is still described.

    Every apply revokes the holder's other roles on that path, so they need no notice. If [exclusive] lists "acl", they
    are removed like other objects instead, and the result is empty.
    """
    if "acl" in description.exclusive.tables:
        return set()
    return {_get_path_and_holder(item) for item in kept if item.kind.name == "acl"}


def _get_path_and_holder(permission: ClusterObject) -> str:
    return permission.id.rpartition(":")[0]


def _mark_as_removed(dropped: DroppedObject) -> DroppedObject:
    """Return a deleted object as removed if [exclusive] could remove it, unless it is a storage of the installer."""
    if not dropped.exclusive_tables or dropped.name in _INSTALLER_STORAGES:
        return dropped
    return dropped._replace(fate=Fate.REMOVED, exclusive_tables=())


def decide_fate(item: ClusterObject, view: View) -> DroppedObject:
    """Return what happens to an existing object that the description does not have, and that no plan lists."""
    if item.kind == MEMBERSHIP:
        # Its command would need the user's other groups, which only the cluster knows.
        return _decide_membership_fate(item, view.description, removed=())
    return _decide_fate(item, view, view.description, {other.name for other in list_cluster_objects(view)})


def _is_converted_by_upgrade(item: ClusterObject, new: View) -> bool:
    """Return whether the new target no longer has this kind of object, such as an HA group, which becomes a rule."""
    collection = load_cluster_object_kinds().get(item.kind.table)
    if collection is None or not collection.until:
        return False
    return _lacks_feature(new, collection.since, collection.until)


def _add_old_realms(old: Description, new: Description) -> Description:
    """Return the new description with the old realms added, because the next plan still finds their settings.

    A dropped sync job or option protects the realm's accounts while it exists. Only `autocreate = false` ends that.
    """
    disabled = {realm.name for realm in new.realm if realm.autocreate is False}
    realms = [
        copy_with_value(old_realm, ("autocreate",), value=False) if old_realm.name in disabled else old_realm
        for old_realm in old.realm
    ]
    merged: Description = copy_with_value(new, ("realm",), (*new.realm, *realms))
    return merged


def _list_dropped_memberships(
    old: Description, new: Description, dropped: Sequence[DroppedObject]
) -> Iterator[DroppedObject]:
    """Yield the group memberships that remaining users have lost in the description.

    A user who still has the key `groups` is skipped, because every apply sets exactly those groups. That does not hold
    if [exclusive] lists "group".
    """
    old_groups = {user.name: user.groups or () for user in old.user}
    removed = {item.name for item in dropped if item.fate == Fate.REMOVED}

    for user in new.user:
        if user.groups is not None and "group" not in new.exclusive.tables:
            continue
        kept_groups = user.groups or ()
        command = ("pveum", "usermod", user.name, "--groups", ",".join(kept_groups))
        for group in old_groups.get(user.name, ()):
            if group not in kept_groups:
                membership = ClusterObject(MEMBERSHIP, f"{group}:{user.name}")
                yield _decide_membership_fate(membership, new, removed)._replace(command=command)


def _decide_membership_fate(
    membership: ClusterObject, description: Description, removed: Collection[str]
) -> DroppedObject:
    """`removed` has the names of the objects that the next plan removes."""
    kinds, tables = load_removal_kinds(), description.exclusive.tables
    group_name, _, user_name = membership.id.partition(":")
    user, group = ClusterObject(kinds["user"], user_name), ClusterObject(kinds["group"], group_name)

    staying = DroppedObject(MEMBER, membership.id, membership.name, Fate.STAYS, command=())
    if any(is_excepted(other, description) for other in (membership, user, group)):
        return staying._replace(fate=Fate.EXCEPTED)
    if group.name not in removed and (user.is_built_in or is_from_directory(group, description)):
        return staying
    if "group" in tables:
        return staying._replace(fate=Fate.REMOVED)
    return staying._replace(exclusive_tables=(*tables, "group"))


def _decide_fate(item: ClusterObject, new: View, description: Description, described: set[str]) -> DroppedObject:
    staying = DroppedObject(item.kind.name, item.id, item.name, Fate.STAYS, item.removal_command)
    if is_excepted(item, description):
        return staying._replace(fate=Fate.EXCEPTED)

    undescribed = [other for other in (item, *_list_owners(item)) if other.name not in described]
    if any(is_removed_if_undescribed(other, description) for other in undescribed):
        return staying._replace(fate=Fate.REMOVED)

    if item.kind.name == "backup" and _lacks_feature(new, NAMED_JOBS_SINCE):
        return staying._replace(command=())  # only the node knows the ID of a job in vzdump.cron
    if is_protected(item, description):
        return staying
    return staying._replace(exclusive_tables=(*description.exclusive.tables, item.kind.table))


def _list_owners(item: ClusterObject) -> Iterator[ClusterObject]:
    """Yield the objects whose removal also removes a token or a permission."""
    kinds = load_removal_kinds()
    if item.kind.name == "token":
        yield ClusterObject(kinds["user"], item.id.rpartition("!")[0])
    elif item.kind.name == "acl":
        path, holder, role = item.id.split(":")
        yield ClusterObject(kinds["role"], role)
        table, _, name = path[1:].partition("/")
        if table in ("storage", "pool") and name:
            yield ClusterObject(kinds[table], name)
        owner = ClusterObject(kinds[get_holder_kind(holder)], holder.removeprefix("@"))
        yield from (owner, *_list_owners(owner))


def _lacks_feature(view: View, since: str, gone: str = "") -> bool:
    name, targets = view.description.cluster.target, get_builtin_targets()
    return name in targets.list_names() and target_lacks_feature(targets.load(name), since, gone)
