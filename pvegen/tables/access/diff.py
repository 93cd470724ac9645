"""Compares permissions by path, holder and role, however the [[acl]] entries are grouped and ordered.

A holder is a group, user or token. `pvegen diff` compares "parts": copies of an [[acl]] with only one holder each,
named like "/vms anna@pve". `DiffRules` explains the hooks at the end of this file.
"""

from collections.abc import Sequence
from typing import NamedTuple

from pvegen.script.risks import Risk
from pvegen.tables.access.model import Acl
from pvegen.tables.access.permissions import find_permission_changes, list_holders
from pvegen.tables.diff_rules import DiffRules, EntryPart, Parts
from pvegen.tables.edit import Edit


class _Holder(NamedTuple):
    """A group, user or token on one path. `key` is the key of [[acl]] that lists it."""

    path: str
    key: str
    name: str


class _Role(NamedTuple):
    """The position of the entry that gives a role, and its `propagate`."""

    position: int
    propagate: bool | None


_Roles = dict[_Holder, dict[str, _Role]]


def _split_entries(old: Sequence[Acl], new: Sequence[Acl]) -> tuple[Parts, Parts]:
    """Returns one part for each path and holder, or one for each of its roles if they differ in `propagate`."""
    before, after = _collect_roles(old), _collect_roles(new)
    split_by_role = {
        holder
        for holder, roles in (*before.items(), *after.items())
        if len({role.propagate for role in roles.values()}) > 1
    }
    return _build_parts(before, split_by_role), _build_parts(after, split_by_role)


def _collect_roles(entries: Sequence[Acl]) -> _Roles:
    """Returns each holder's roles. A repeated role replaces the earlier one only if its entry sets `propagate`."""
    roles_by_holder: _Roles = {}
    for position, acl in enumerate(entries):
        for key in ("groups", "users", "tokens"):
            for name in getattr(acl, key):
                roles = roles_by_holder.setdefault(_Holder(acl.path, key, name), {})
                for role in acl.roles:
                    if role not in roles or acl.propagate is not None:
                        roles[role] = _Role(position, acl.propagate)
    return roles_by_holder


def _build_parts(roles_by_holder: _Roles, split_by_role: set[_Holder]) -> Parts:
    """Returns a part for each holder, or for each role of the holders in `split_by_role`."""
    parts: Parts = {}
    for holder, roles in roles_by_holder.items():
        identity = f"{holder.path} {holder.name}"
        if holder in split_by_role:
            for name, role in roles.items():
                parts[f"{identity} {name}"] = _build_part(holder, {name: role})
        else:
            parts[identity] = _build_part(holder, roles)
    return parts


def _build_part(holder: _Holder, roles: dict[str, _Role]) -> EntryPart:
    """Returns an [[acl]] with this holder alone, at the position of its first role. The roles agree in `propagate`."""
    position, propagate = next(iter(roles.values()))
    entry = Acl(path=holder.path, roles=tuple(sorted(roles)), propagate=propagate, **{holder.key: (holder.name,)})
    return EntryPart(position, entry)


def _name_entry(acl: Acl) -> str:
    return f"{acl.path}:{','.join(list_holders(acl))}"


def _only_drops(edit: Edit) -> bool | None:
    """Returns whether an edit does nothing but delete objects. Deleting an [[acl]] may also revoke roles.

    For other tables, None selects the default answer, which is yes if the edit deletes a whole entry.
    """
    return False if edit.path[0] == "acl" else None


def _refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Every key changes access, unless it is known not to.

    The result maps the step's usual risk, a change of cluster-wide settings, to the one that replaces it.
    """
    key = edit.path[-1]
    if key == "sync_time" and edit.now is None:  # this ends the sync, like `sync_enabled = false`
        return {Risk.CLUSTER_WIDE: Risk.ACCESS}
    if key in ("comment", "firstname", "lastname", "email", "default", "sync_time", "needs_password"):
        return {}
    now = edit.now
    if key == "sync_removes" and edit.is_unset:  # the job inherits it (sync in PVE::API2::Domains)
        name = edit.old.description.realm[edit.entry_index].name
        now = next(realm for realm in edit.new.description.realm if realm.name == name).sync_defaults_remove_vanished
    if key in ("sync_removes", "sync_defaults_remove_vanished") and set(now or ()) - set(edit.was or ()):
        return {Risk.CLUSTER_WIDE: Risk.SYNC_REMOVES}
    return {Risk.CLUSTER_WIDE: Risk.ACCESS}


RULES = DiffRules(
    name_entry={Acl: _name_entry},
    split_entries={Acl: _split_entries},
    refine_risk=_refine_risk,
    only_drops=_only_drops,
    find_permission_changes=find_permission_changes,
)
