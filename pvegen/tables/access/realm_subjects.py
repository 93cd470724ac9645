"""Finds the users and groups that a description refers to, and leaves to one of its realms to create."""

from pvegen.describe.model.description import Description
from pvegen.pve.access import SYNC_SINCE
from pvegen.pve.text import escape_non_ascii
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.access.model import Realm
from pvegen.targets import Target


def find_creating_realm(description: Description, kind: str, name: str) -> Realm | None:
    """Return the described realm that can create this "user" (NAME@REALM) or "group" (NAME-REALM), if there is one."""
    separator = "@" if kind == "user" else "-"
    external = [realm for realm in description.realm if realm.type in ("ad", "ldap", "openid")]
    matching = [realm for realm in external if name.endswith(f"{separator}{realm.name}")]
    return max(matching, key=lambda realm: len(realm.name), default=None)


def plan_realm_subjects(description: Description, target: Target) -> dict[str, str]:
    """Map each undescribed "user/NAME" or "group/NAME" of a realm to the sync command that creates it, or to ""."""
    groups = {*(user.groups or ()) for user in description.user}
    groups |= {*acl.groups for acl in description.acl}
    users = {token.user for token in description.token} | {*acl.users for acl in description.acl}
    undescribed = {
        "group": groups - {group.name for group in description.group},
        "user": users - {user.name for user in description.user},
    }

    commands = {}
    for kind, names in undescribed.items():
        for name in sorted(names):
            realm = find_creating_realm(description, kind, name)
            if realm:
                commands[f"{kind}/{escape_non_ascii(name)}"] = _format_sync_command(realm, kind, target)
    return commands


def _format_sync_command(realm: Realm, kind: str, target: Target) -> str:
    """A manual sync ignores the options of the sync job, and needs a scope (parse_sync_opts in PVE::API2::Domains)."""
    if realm.type == "openid" or target_lacks_feature(target, SYNC_SINCE):
        return ""
    scope = realm.sync_scope or realm.sync_defaults_scope or "both"
    if scope not in ("both", f"{kind}s"):
        return ""  # a wider sync could remove the objects of this kind that were created manually
    command = f"pveum realm sync {realm.name} --scope {scope}"
    return command if realm.sync_enable_new is None else f"{command} --enable-new {int(realm.sync_enable_new)}"
