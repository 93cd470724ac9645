"""Finds the objects that a new description no longer has, and decides what happens to each of them."""

from __future__ import annotations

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
    names = {one.name for one in kept}
    # Unless permissions are exclusive, any apply revokes the other roles of a holder that keeps a role on the path.
    needs_plan = "acl" in new.description.exclusive.tables
    holders = {one.id.rpartition(":")[0] for one in kept if one.kind.name == "acl" and not needs_plan}
    description = _keep_directories(old.description, new.description)
    dropped = [
        _undo_in_format_3(_decide_fate(one, new, description, names), new)
        for one in list_cluster_objects(old)
        if one.name not in names and not one.is_built_in and not _is_converted_by_upgrade(one, new)
        if one.kind.name != "acl" or one.id.rpartition(":")[0] not in holders
    ]
    memberships = [
        _undo_in_format_3(one, new) for one in _list_dropped_memberships(old.description, description, dropped)
    ]
    finders = [load_declaration(table).list_dropped for table in old.tables]
    return [*memberships, *dropped, *(one for find in filter(None, finders) for one in find(old, new))]


def _undo_in_format_3(one: DroppedObject, new: View) -> DroppedObject:
    """Return the fate of a deleted object in the new description's format. Format 3 removes what [exclusive] could."""
    if not one.exclusive_tables or one.name in _INSTALLER_STORAGES:
        return one
    if new.undoes_deletions:
        return one._replace(fate=Fate.REMOVED, exclusive_tables=())
    return one._replace(needs_format_3=True)


def decide_fate(one: ClusterObject, view: View) -> DroppedObject:
    """Return what happens to an existing object that the description does not have, and that no plan lists."""
    if one.kind == MEMBERSHIP:
        # Its command would need the user's other groups, which only the cluster knows.
        return _decide_membership_fate(one, view.description, ())
    return _decide_fate(one, view, view.description, {other.name for other in list_cluster_objects(view)})


def _is_converted_by_upgrade(one: ClusterObject, new: View) -> bool:
    """Return whether the new target no longer has this kind of object, such as an HA group, which becomes a rule."""
    collection = load_cluster_object_kinds().get(one.kind.table)
    if collection is None or not collection.until:
        return False
    return _lacks_feature(new, collection.since, collection.until)


def _keep_directories(old: Description, new: Description) -> Description:
    """Return the new description with the old realms added, because the next plan still finds their settings.

    A dropped sync job or option protects the realm's accounts while it exists. Only `autocreate = false` ends that.
    """
    disabled = {realm.name for realm in new.realm if realm.autocreate is False}
    realms = [copy_with_value(one, ("autocreate",), False) if one.name in disabled else one for one in old.realm]
    merged: Description = copy_with_value(new, ("realm",), (*new.realm, *realms))
    return merged


def _list_dropped_memberships(
    old: Description, new: Description, dropped: Sequence[DroppedObject]
) -> Iterator[DroppedObject]:
    """Yield the groups that remaining users no longer list, unless any apply takes them out."""
    old_groups = {user.name: user.groups or () for user in old.user}
    removed = {one.name for one in dropped if one.fate == Fate.REMOVED}
    for user in (user for user in new.user if user.groups is None or "group" in new.exclusive.tables):
        kept = user.groups or ()
        for name in (name for name in old_groups.get(user.name, ()) if name not in kept):
            found = _decide_membership_fate(ClusterObject(MEMBERSHIP, f"{name}:{user.name}"), new, removed)
            yield found._replace(command=("pveum", "usermod", user.name, "--groups", ",".join(kept)))


def _decide_membership_fate(one: ClusterObject, description: Description, removed: Collection[str]) -> DroppedObject:
    """`removed` has the names of the objects that the next plan removes."""
    kinds, tables = load_removal_kinds(), description.exclusive.tables
    group_name, _, user_name = one.id.partition(":")
    user, group = ClusterObject(kinds["user"], user_name), ClusterObject(kinds["group"], group_name)
    found = DroppedObject(MEMBER, one.id, one.name, Fate.STAYS, ())
    if any(is_excepted(other, description) for other in (one, user, group)):
        return found._replace(fate=Fate.EXCEPTED)
    if group.name not in removed and (user.is_built_in or is_from_directory(group, description)):
        return found
    return (
        found._replace(fate=Fate.REMOVED) if "group" in tables else found._replace(exclusive_tables=(*tables, "group"))
    )


def _decide_fate(one: ClusterObject, new: View, description: Description, described: set[str]) -> DroppedObject:
    found = DroppedObject(one.kind.name, one.id, one.name, Fate.STAYS, one.removal_command)
    if is_excepted(one, description):
        return found._replace(fate=Fate.EXCEPTED)
    undescribed = [other for other in (one, *_list_owners(one)) if other.name not in described]
    if any(is_removed_if_undescribed(other, description) for other in undescribed):
        return found._replace(fate=Fate.REMOVED)
    if one.kind.name == "backup" and _lacks_feature(new, NAMED_JOBS_SINCE):
        return found._replace(command=())
    if is_protected(one, description):
        return found
    return found._replace(exclusive_tables=(*description.exclusive.tables, one.kind.table))


def _list_owners(one: ClusterObject) -> Iterator[ClusterObject]:
    """Yield the objects whose removal also removes a token or a permission."""
    kinds = load_removal_kinds()
    if one.kind.name == "token":
        yield ClusterObject(kinds["user"], one.id.rpartition("!")[0])
    elif one.kind.name == "acl":
        path, holder, role = one.id.split(":")
        yield ClusterObject(kinds["role"], role)
        table, _, name = path[1:].partition("/")
        if table in ("storage", "pool") and name:
            yield ClusterObject(kinds[table], name)
        owner = ClusterObject(kinds[get_holder_kind(holder)], holder.removeprefix("@"))
        yield from (owner, *_list_owners(owner))


def _lacks_feature(view: View, since: str, gone: str = "") -> bool:
    name, targets = view.description.cluster.target, get_builtin_targets()
    return name in targets.list_names() and target_lacks_feature(targets.load(name), since, gone)
