"""Finds the roles that users inherit once a permission or a membership that has overridden them is removed.

For example, a user has PVEAdmin on / and PVEAuditor on /vms. Removing the second permission "uncovers" PVEAdmin on
/vms. A holder is a user, a token or "@GROUP".
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from pvegen.messages.catalogue import format_message
from pvegen.tables.access.pull_permissions import NOT_PROPAGATED
from pvegen.tables.pull_rules import Entry

_NO_ACCESS = "NoAccess"


class _Gain(NamedTuple):
    """Roles that come into effect on a path."""

    roles: tuple[str, ...]
    path: str


class _Permissions(NamedTuple):
    """`grants` has, by holder and path, whether each role propagates. `groups` has each user's groups as holders."""

    grants: dict[str, dict[str, dict[str, bool]]]
    groups: dict[str, set[str]]

    def get_grant(self, holder: str, path: str) -> dict[str, bool]:
        return self.grants.get(holder, {}).get(path, {})

    def find_roles(self, holder: str, path: str) -> set[str]:
        """Return the roles in effect (roles in PVE::AccessControl).

        The deepest path with a permission decides. On it, a user's own roles override those of the groups.
        """
        parts = path.rstrip("/").split("/")
        for length in range(len(parts), 0, -1):
            level = "/".join(parts[:length]) or "/"
            roles = self._collect_roles([holder], level, path)
            if not roles:
                roles = self._collect_roles(self.groups.get(holder, ()), level, path)
            if roles:
                return {_NO_ACCESS} if _NO_ACCESS in roles else roles
        return set()

    def _collect_roles(self, holders: Iterable[str], level: str, path: str) -> set[str]:
        """Return the holders' roles on `level` that reach `path`, which is the same path or one below it."""
        roles = set()
        for holder in holders:
            for role, propagates in self.get_grant(holder, level).items():
                if propagates or level == path:
                    roles.add(role)
        return roles


def list_uncovered_roles(old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
    """Yield a line for each role that comes into effect although nobody has granted it since."""
    before, after = _read_permissions(old), _read_permissions(new)
    unchanged = _intersect_permissions(before, after)

    holders_by_gain: dict[_Gain, list[str]] = defaultdict(list)
    for holder, path in sorted(set(_list_affected_holders(before, after))):
        gain = _find_gain(holder, path, before, after, unchanged)
        if gain:
            holders_by_gain[gain].append(holder)
        elif _has_left_blocked_group(holder, path, before, after):
            # A pool's NoAccess also overrides the roles on its members (permissions in PVE::RPCEnvironment).
            yield format_message("pull", "access_unblocked", role=_NO_ACCESS, holder=holder, path=path)

    for (roles, path), holders in holders_by_gain.items():
        yield format_message("pull", "access_uncovered", holders=", ".join(holders), roles=", ".join(roles), path=path)


def _find_gain(
    holder: str, path: str, before: _Permissions, after: _Permissions, unchanged: _Permissions
) -> _Gain | None:
    """Return the roles that unchanged permissions newly give the holder on the path, or else below it."""
    # A role that does not propagate has overridden less than one that does.
    below = f"{path.rstrip('/')}/*"
    for place in (path, below):
        old_roles = before.find_roles(holder, place)
        inherited_roles = after.find_roles(holder, place) & unchanged.find_roles(holder, place)
        gained_roles = inherited_roles - old_roles - {_NO_ACCESS}
        if gained_roles and "Administrator" not in old_roles:
            return _Gain(tuple(sorted(gained_roles)), place)
    return None


def _read_permissions(entries: Mapping[str, Entry]) -> _Permissions:
    permissions = _Permissions(defaultdict(dict), {})
    for entry in entries.values():
        values = entry.values
        if entry.table == "acl":
            roles = {role: role not in values.get(NOT_PROPAGATED, ()) for role in values.get("roles", ())}
            permissions.grants[values["holder"]][values["path"]] = roles
        elif entry.table == "user":
            permissions.groups[values["name"]] = {f"@{group}" for group in values.get("groups", ())}
    return permissions


def _intersect_permissions(before: _Permissions, after: _Permissions) -> _Permissions:
    """Return the permissions and memberships that both have."""
    common = _Permissions(defaultdict(dict), {})
    for holder, by_path in after.grants.items():
        for path, roles in by_path.items():
            old = before.get_grant(holder, path)
            common.grants[holder][path] = {role: roles[role] and old[role] for role in roles.keys() & old}
    for user, groups in after.groups.items():
        common.groups[user] = groups & before.groups.get(user, set())
    return common


def _list_affected_holders(before: _Permissions, after: _Permissions) -> Iterator[tuple[str, str]]:
    """Yield each user and token with the paths on which it has lost a permission, of its own or of a group."""
    members: dict[str, list[str]] = defaultdict(list)
    for user, groups in before.groups.items():
        for group in groups:
            members[group].append(user)
            if group not in after.groups.get(user, ()):
                yield from ((user, path) for path in before.grants.get(group, ()))

    for holder, by_path in before.grants.items():
        for path, roles in by_path.items():
            if roles != after.get_grant(holder, path):
                affected = members[holder] if holder.startswith("@") else [holder]
                yield from ((name, path) for name in affected)


def _has_left_blocked_group(user: str, path: str, before: _Permissions, after: _Permissions) -> bool:
    if user not in after.groups or not path.startswith("/pool") or _NO_ACCESS in after.find_roles(user, path):
        return False
    former_groups = before.groups.get(user, set()) - after.groups[user]
    return any(_NO_ACCESS in before.get_grant(group, path) for group in former_groups)
