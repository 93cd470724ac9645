"""Template values for the `access` step: realms, roles, groups, users, tokens, pools and ACLs.

- `maker`: the node that applies the step for the whole cluster.
- `has`, `words`: an object's options. KEY=VALUE sets one, KEY+=VALUE adds to a list, and KEY?=VALUE is for creation.
- `fixed`: options that cannot be changed after the object is created.
- `realm_subjects`: the undescribed users and groups that a realm's sync or login creates.
"""

import re
from collections.abc import Container, Iterator
from typing import Any, Literal

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.kinds_cluster import parse_epoch_seconds
from pvegen.pve import access as pve_access
from pvegen.pve.options import format_options
from pvegen.pve.text import escape_non_ascii, format_option_value
from pvegen.pve.unset import format_unset_sync_words, format_unset_words
from pvegen.pve.versions import get_min_version_to_check_on_node, get_version_range, parse_version, target_lacks_feature
from pvegen.script import Step
from pvegen.tables.access.model import Acl, Realm, Role, User
from pvegen.tables.access.realm_subjects import find_creating_realm, plan_realm_subjects
from pvegen.tables.access.token_policy import format_described_policy
from pvegen.targets import Target

TABLES = ("realm", "role", "group", "user", "token", "pool", "acl")


def plan_access_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step `access`, if the description has any of its tables."""
    is_needed = any(getattr(view.description, table) for table in TABLES)
    return [Step(name="access", snippet="access", values=plan_access_control_step(view, target))] if is_needed else []


def list_access_secrets(view: View, _: NodeView) -> Iterator[str]:
    """Yield the names of the objects whose password or token is set with the script's `secret` command."""
    description = view.description
    yield from (f"realm/{realm.name}" for realm in description.realm if realm.bind_dn or realm.type == "openid")
    yield from (f"user/{escape_non_ascii(user.name)}" for user in description.user if user.name.endswith("@pve"))
    yield from (f"token/{escape_non_ascii(token.user)}!{token.name}" for token in description.token)


def plan_access_control_step(view: View, target: Target) -> dict[str, Any]:
    """Return the template values for the script step that sets up realms, roles, groups, users, tokens and ACLs.

    - `needs`, `lost`: the features for which a node's Proxmox VE may be too old, and the privileges that it may no
      longer have.
    - `secrets`, `client_keys`: the realms with a bind password, and the OpenID realms, which can have a client key.
    - `rights`: the permissions.
    """
    description = view.description
    realm_subjects = plan_realm_subjects(description, target)
    optional_values = _plan_case_insensitive_users(view, target) | _plan_token_policy(view, target)
    return optional_values | {
        "maker": view.nodes[0].name,
        "needs": list(_list_version_requirements(view, target)),
        "lost": list(_list_removed_privileges(view, target)),
        "realms": [_plan_realm(realm, target) for realm in description.realm],
        "secrets": [f"realm/{realm.name}" for realm in description.realm if realm.bind_dn],
        "client_keys": [f"realm/{realm.name}" for realm in description.realm if realm.type == "openid"],
        "syncs": [_plan_realm_sync(realm) for realm in description.realm if realm.sync_time],
        "roles": [_plan_role(role) for role in description.role],
        "groups": [{"name": group.name, "has": _list_pve_options("group", group)} for group in description.group],
        "undescribed_groups": _list_undescribed_groups(view),
        "realm_subjects": [{"name": name, "sync": command} for name, command in realm_subjects.items()],
        "users": [_plan_user(view, user, realm_subjects) for user in description.user],
        "pam_accounts": _list_undescribed_pam_accounts(view),
        "tokens": [
            {"user": escape_non_ascii(token.user), "name": token.name, "has": _list_pve_options("token", token, "user")}
            for token in description.token
        ],
        "pools": [
            {"name": pool.name, "has": _list_pve_options("pool", pool, "storages"), "storages": sorted(pool.storages)}
            # A nested pool is created after its parent.
            for pool in sorted(description.pool, key=lambda pool: pool.name.count("/"))
        ],
        "rights": _plan_acl_entries(description.acl),
    }


def _plan_case_insensitive_users(view: View, target: Target) -> dict[str, Any]:
    """Return the users that an old Proxmox VE cannot create, if the nodes may have such a version."""
    since = get_min_version_to_check_on_node(target, pve_access.CASE_SINCE)
    realms = tuple(f"@{realm.name}" for realm in view.description.realm if realm.case_sensitive is False)
    users = [escape_non_ascii(user.name) for user in view.description.user if user.name.endswith(realms)]
    return {"case_insensitive": {"since": since, "users": users}} if since and users else {}


def _plan_token_policy(view: View, target: Target) -> dict[str, Any]:
    """Return the arguments of `need_allowed_tokens`, if the nodes may have a token policy."""
    parts = format_described_policy(view.description, target)
    tokens = []
    for token in view.description.token:
        words = [word for word in _list_pve_options("token", token, "user") if word.startswith(("expire=", "privsep="))]
        tokens.append(f"{escape_non_ascii(token.identify())}:{':'.join(words)}")
    return {"token_policy": {"parts": parts, "tokens": tokens}} if tokens and parts is not None else {}


def _plan_role(role: Role) -> dict[str, Any]:
    privileges = ",".join(sorted(role.privileges))
    return {"name": role.name, "has": [f"privs={privileges}"]}


def _plan_user(view: View, user: User, realm_subjects: Container[str]) -> dict[str, Any]:
    """Return a user's values. With either flag, the script does not revert the changes of a realm's sync or login."""
    return {
        "name": escape_non_ascii(user.name),
        "has": _list_user_options(view, user),
        "is_external": _is_external(user),
        "has_realm_group": any(f"group/{group}" in realm_subjects for group in user.groups or ()),
        "secret": get_password_requirement(view, user),
    }


def _list_undescribed_groups(view: View) -> list[dict[str, str]]:
    """Return each group that must already exist, with one of its users."""
    description = view.description
    described = {group.name for group in description.group}
    users = {group: user.name for user in reversed(description.user) for group in user.groups or ()}
    # A realm creates its groups later, so they must not keep the script from creating the realm.
    missing = sorted(name for name in users.keys() - described if not find_creating_realm(description, "group", name))
    return [{"user": escape_non_ascii(users[group]), "group": group} for group in missing]


def _list_undescribed_pam_accounts(view: View) -> list[str]:
    """Return the Linux accounts that must already exist. A disabled user needs none, nor does an API token."""
    description = view.description
    exempt = {"root@pam", *(f"{account.name}@pam" for account in description.account)}
    exempt |= {token.user for token in description.token}
    names = [user.name for user in description.user if user.enable is not False and user.name not in exempt]
    return [escape_non_ascii(name.removesuffix("@pam")) for name in names if name.endswith("@pam")]


def get_password_requirement(view: View, user: User) -> Literal["needed", "optional", ""]:
    """Return whether a Proxmox VE user needs a password.

    - "needed": the user needs a password.
    - "optional": the description says so, or the user has an API token.
    - "": Proxmox VE does not store this user's password.
    """
    if not user.name.endswith("@pve"):
        return ""
    if user.needs_password is not None:
        return "needed" if user.needs_password else "optional"
    return "optional" if any(token.user == user.name for token in view.description.token) else "needed"


def _list_pve_options(table_name: str, table: Any, *excluded: str) -> list[str]:
    """Return the settings of a description table as Proxmox VE options (KEY=VALUE).

    The object's name, unspecified settings and excluded settings are left out.
    """
    options = []
    for name in table.KEYS:
        value = getattr(table, name)
        if value is None or name in ("name", "unset", *excluded):
            continue
        text = parse_epoch_seconds(value) if name == "expire" else format_option_value(table, name)
        options.append(f"{name}={text}")
    return options + format_unset_words(table_name, table)


def _list_user_options(view: View, user: User) -> list[str]:
    """Return a user's options.

    If [exclusive] lists "group", the options only add memberships. The step `exclusive` then removes the others.
    """
    options = _list_pve_options("user", user, "needs_password")
    if "group" not in view.description.exclusive.tables:
        return options

    # For an external user, an empty list still removes the realm's groups that have been deleted from the list.
    if not _is_external(user):
        options = [option for option in options if option != "groups="]
    return [re.sub("^groups=", "groups+=", option) for option in options]


def _is_external(user: User) -> bool:
    """Return whether the user's realm is a directory or an identity provider."""
    return not user.name.endswith(("@pam", "@pve"))


def _plan_realm(realm: Realm, target: Target) -> dict[str, Any]:
    fixed_options, changeable_options = [], []
    for name, value in _convert_realm_keys(realm, target).items():
        if name.replace("-", "_") in pve_access.REALMS[realm.type].fixed:
            fixed_options.append(f"{name}={value}")
        else:
            changeable_options.append(f"{name}={value}")

    change = f"pvesh set /access/domains/{realm.name}"
    create = f"pvesh create /access/domains --realm {realm.name} --type {realm.type}"
    is_built_in = realm.name in ("pam", "pve")
    return {
        "type": realm.type,
        "name": realm.name,
        "create": change if is_built_in else create,
        "change": change,
        "fixed": fixed_options,
        "has": changeable_options + format_options("realm", realm) + format_unset_words("realm", realm),
        "files": _list_login_files(realm),
    }


def _list_login_files(realm: Realm) -> list[str]:
    """Return the files that a node opens at a login. It needs TLS and `verify` (connect_and_bind in Auth::LDAP)."""
    if realm.mode == "ldap" or not realm.verify:
        return []
    paths = (getattr(realm, key) for key in ("capath", "cert", "certkey"))
    return list(dict.fromkeys(str(path) for path in paths if path))


def _convert_realm_keys(realm: Realm, target: Target) -> dict[str, str]:
    """Return a realm's Proxmox VE options, without those of its sync job and those that pve/options.toml declares."""
    excluded = ("name", "type", "unset", *pve_access.SYNC, *realm.OPTIONS)
    options = {}
    for key in realm.KEYS:
        if key not in excluded and getattr(realm, key) is not None:
            options[pve_access.to_realm_option_name(key)] = format_option_value(realm, key)

    if realm.mode and target_lacks_feature(target, pve_access.MODE_SINCE):
        mode = options.pop("mode")
        options["secure"] = "1" if mode == "ldaps" else "0"
    return options


def _plan_realm_sync(realm: Realm) -> dict[str, Any]:
    """Return the values of the job that synchronizes a realm's users and groups."""
    words = [f"schedule={realm.sync_time}", f"scope={realm.sync_scope}" if realm.sync_scope else "scope?=both"]
    if realm.sync_removes is not None:
        words.append(f"remove-vanished={';'.join(sorted(realm.sync_removes)) or 'none'}")
    return {"name": realm.name, "words": words + format_options("sync", realm) + format_unset_sync_words(realm)}


def _plan_acl_entries(acls: tuple[Acl, ...]) -> list[dict[str, Any]]:
    """Merge the described ACLs into one entry for each combination of path and user, group or token.

    Each entry has two lists of roles:

    - `roles`: the roles as they are created, with "ROLE=0" for a role that does not propagate.
    - `stated`: the same, but with "ROLE=1" where the description explicitly enables propagation.
    """
    roles_by_holder: dict[tuple[str, str, str], dict[str, str]] = {}
    for acl in acls:
        propagation = "" if acl.propagate is None else f"={int(acl.propagate)}"
        for holder_key in ("groups", "users", "tokens"):
            for holder in getattr(acl, holder_key):
                roles = roles_by_holder.setdefault((acl.path, holder_key, holder), {})
                for role in acl.roles:
                    roles[role] = propagation or roles.get(role, "")

    return [
        {
            "path": path,
            "is_on_guest": bool(re.fullmatch(r"/vms/\d+", path)),
            "of": holder_key,
            "who": escape_non_ascii(holder),
            "roles": [role + propagation.removesuffix("=1") for role, propagation in sorted(roles.items())],
            "stated": [role + propagation for role, propagation in sorted(roles.items())],
        }
        for (path, holder_key, holder), roles in roles_by_holder.items()
    ]


def _list_removed_privileges(view: View, target: Target) -> Iterator[dict[str, str]]:
    """Yield the privileges in the description that were removed in a newer Proxmox VE version for the nodes' OS."""
    for role in view.description.role:
        for name in role.privileges:
            _since, gone = pve_access.PRIVILEGES[name]
            if gone and parse_version(gone) <= get_version_range(target)[1]:
                yield {"role": role.name, "privilege": name, "gone": gone}


def _list_version_requirements(view: View, target: Target) -> Iterator[dict[str, str]]:
    """Yield the minimum Proxmox VE version for each access control feature that the nodes may be too old for."""
    min_versions: dict[str, str] = {}
    for realm in view.description.realm:
        versions = [pve_access.get_realm_setting_min_version(realm, name) for name in realm.list_explicit_keys()]
        # Targets without the "mode" option get the older "secure" option, which has no minimum version.
        if realm.mode and not target_lacks_feature(target, pve_access.MODE_SINCE):
            versions.append(pve_access.MODE_SINCE)
        min_versions[f"realm {realm.name}"] = max(versions, key=parse_version)
    for role in view.description.role:
        min_versions[f"role {role.name}"] = max(
            (pve_access.PRIVILEGES[name][0] for name in role.privileges), key=parse_version
        )

    for acl in view.description.acl:
        min_versions |= {f"role {role}": pve_access.ROLES[role] for role in acl.roles if role in pve_access.ROLES}
        if get_version_range(target)[0] >= parse_version(pve_access.PATHS_SINCE):
            min_versions[f"permissions on {acl.path}"] = pve_access.get_acl_path_versions(acl.path)[0]
    min_versions |= {f"pool {pool.name}": pve_access.NESTED_SINCE for pool in view.description.pool if "/" in pool.name}
    if view.description.token:
        min_versions["tokens"] = pve_access.TOKENS_SINCE

    for feature, introduced in min_versions.items():
        if version := get_min_version_to_check_on_node(target, introduced):
            yield {"what": feature, "since": version}
