"""Compares permissions by path, holder and role, however the [[acl]] entries are grouped and ordered."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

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
    mixed = {
        holder
        for holder, roles in (*before.items(), *after.items())
        if len({role.propagate for role in roles.values()}) > 1
    }
    return _build_parts(before, mixed), _build_parts(after, mixed)


def _collect_roles(entries: Sequence[Acl]) -> _Roles:
    found: _Roles = {}
    for position, acl in enumerate(entries):
        for key in ("groups", "users", "tokens"):
            for name in getattr(acl, key):
                roles = found.setdefault(_Holder(acl.path, key, name), {})
                stated = [role for role in acl.roles if role not in roles or acl.propagate is not None]
                roles |= dict.fromkeys(stated, _Role(position, acl.propagate))
    return found


def _build_parts(found: _Roles, mixed: set[_Holder]) -> Parts:
    parts: Parts = {}
    for holder, roles in found.items():
        name = f"{holder.path} {holder.name}"
        groups = {f"{name} {role}": [role] for role in roles} if holder in mixed else {name: list(roles)}
        for identity, names in groups.items():
            position, propagate = roles[names[0]]
            entry = Acl(
                path=holder.path, roles=tuple(sorted(names)), propagate=propagate, **{holder.key: (holder.name,)}
            )
            parts[identity] = EntryPart(position, entry)
    return parts


def _name_entry(acl: Acl) -> str:
    return f"{acl.path}:{','.join(list_holders(acl))}"


def _only_drops(edit: Edit) -> bool | None:
    """Dropping an [[acl]] may revoke roles."""
    return False if edit.path[0] == "acl" else None


def _refine_risk(edit: Edit) -> dict[str, str]:
    """Every key changes access, unless it is known not to."""
    key = edit.path[-1]
    if key in ("comment", "firstname", "lastname", "email", "default", "sync_time", "needs_password"):
        return {}
    if key in ("sync_removes", "sync_defaults_remove_vanished") and set(edit.now or ()) - set(edit.was or ()):
        return {"shared": "sync_removes"}
    return {"shared": "access"}


RULES = DiffRules(
    name_entry={Acl: _name_entry},
    split_entries={Acl: _split_entries},
    refine_risk=_refine_risk,
    only_drops=_only_drops,
    find_permission_changes=find_permission_changes,
)
