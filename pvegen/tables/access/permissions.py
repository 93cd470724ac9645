"""Finds who gets or loses which role on which path, directly or as a member of a group.

A grant is one role of one holder on one path. A holder is a user, a token or "@GROUP". `dropped` says what happens to
each object that only the old description has, such as {"user/anna@pve": Fate.REMOVED}.
"""

from pvegen.describe.model.description import Description
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.access.model import Acl
from pvegen.tables.diff_rules import Grant, PermissionChange
from pvegen.tables.fates import Fate


def list_holders(acl: Acl) -> list[str]:
    """Returns the groups, users and tokens of an [[acl]], as user.cfg and plans write them."""
    return [*(f"@{group}" for group in acl.groups), *acl.users, *acl.tokens]


def find_permission_changes(old: Description, new: Description, dropped: dict[str, Fate]) -> list[PermissionChange]:
    """Returns the grants that differ, the new ones first.

    A user's grants through a group are listed only if the user joins or leaves the group.
    """
    before, after = _list_grants(old), _list_grants(new)
    gained = [grant for grant in after if grant not in before]
    lost = [grant for grant in before if grant not in after]

    old_members, new_members = _list_memberships(old), _list_memberships(new)
    gained += _inherit_grants(after, [member for member in new_members if member not in old_members])
    lost += _inherit_grants(before, [member for member in old_members if member not in new_members])
    return [
        *(PermissionChange("gets", grant) for grant in gained),
        *(PermissionChange("loses" if _is_revoked(grant, dropped) else "keeps", grant) for grant in lost),
    ]


def _list_grants(description: Description) -> dict[Grant, None]:
    """Returns the direct grants. The dictionary serves as an ordered set."""
    return dict.fromkeys(
        Grant(holder, role, acl.path) for acl in description.acl for holder in list_holders(acl) for role in acl.roles
    )


def _list_memberships(description: Description) -> dict[tuple[str, str], None]:
    """Returns an ordered set of (user, group)."""
    return dict.fromkeys((user.name, group) for user in description.user for group in user.groups or ())


def _inherit_grants(grants: dict[Grant, None], memberships: list[tuple[str, str]]) -> list[Grant]:
    """Returns the grants that users have through these memberships."""
    by_holder: dict[str, list[Grant]] = {}
    for grant in grants:
        by_holder.setdefault(grant.holder, []).append(grant)
    return [
        Grant(user, grant.role, grant.path, group)
        for user, group in memberships
        for grant in by_holder.get(f"@{group}", [])
    ]


def _is_revoked(grant: Grant, dropped: dict[str, Fate]) -> bool:
    """Returns whether a grant that only the old description has is taken away.

    It stays only if `dropped` says that the permission, the membership or the user is not removed. Every apply revokes
    a grant that `dropped` does not mention.
    """
    if grant.group:
        if dropped.get(f"group/{grant.group}") == Fate.REMOVED:
            return True
        names = [f"member/{grant.group}:{grant.holder}", f"user/{grant.holder}"]
    else:
        names = [f"acl/{grant.path}:{grant.holder}:{grant.role}"]
    return all(dropped.get(escape_non_ascii(name), Fate.REMOVED) == Fate.REMOVED for name in names)
