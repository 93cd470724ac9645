"""Checks users, realms, roles and permissions for unknown references and for features that the target lacks."""

from collections.abc import Iterable, Iterator
from itertools import product

from pvegen.describe.checks.context import CheckContext, UnsafeChoice
from pvegen.describe.model.kinds_cluster import NEVER
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import access as pve_access
from pvegen.pve.versions import get_version_range, parse_version
from pvegen.tables.access.model import Acl, Pool, Realm, User
from pvegen.tables.access.realm_subjects import find_creating_realm
from pvegen.tables.access.token_policy import check_tokens_fit_policy
from pvegen.tables.disks.derivation import find_pool_storages


def check_access_control(context: CheckContext) -> None:
    """Check each access control table and its references to other tables."""
    for number, realm in enumerate(context.description.realm):
        _check_realm(context, ("realm", number), realm)
    _check_single_default_realm(context)
    _check_roles(context)
    for number, user in enumerate(context.description.user):
        _check_user(context, ("user", number), user)
    _check_api_tokens(context)
    check_tokens_fit_policy(context)
    for number, acl in enumerate(context.description.acl):
        _check_acl(context, ("acl", number), acl)
    _check_acl_propagation_conflicts(context)
    for number, pool in enumerate(context.description.pool):
        ids = {storage.id for storage in context.description.storage} | {"local", *find_pool_storages(context.view)}
        warn_about_undescribed_names(context, ("pool", number, "storages"), pool.storages, ids, "storage")
        _check_nested_resource_pool(context, ("pool", number), pool)


def _check_nested_resource_pool(context: CheckContext, here: Path, pool: Pool) -> None:
    """Check that a nested resource pool's parent is described, and that the Proxmox VE version supports nesting."""
    parent, path = pool.name.rpartition("/")[0], (*here, "name")
    if not parent or not context.is_valid(path):
        return
    if context.target_lacks_feature(pve_access.NESTED_SINCE):
        context.report("target_lacks_option", path, key=pool.name, since=pve_access.NESTED_SINCE)
    elif parent not in {other.name for other in context.description.pool}:
        context.report_undescribed_object(path, "pool", parent)


def warn_about_undescribed_names(
    context: CheckContext, path: Path, names: Iterable[str], described: set[str], table: str
) -> None:
    """Report references to objects that the cluster description does not define."""
    for number, name in enumerate(names):
        here = (*path, number)
        if name not in described and context.is_valid(here):
            _report_undescribed_name(context, here, table, name)


def _report_undescribed_name(context: CheckContext, path: Path, table: str, name: str) -> None:
    """A user or group that a realm creates need not exist beforehand, because the scripts wait for it."""
    if table in ("user", "group") and find_creating_realm(context.description, table, name):
        context.report_if_removed(path, table, name)
    else:
        context.report_undescribed_object(path, table, name)


def _check_realm(context: CheckContext, here: Path, realm: Realm) -> None:
    """Check that an authentication realm has the settings that its type requires, and no others.

    The Proxmox VE version must also support each setting.
    """
    if not context.is_valid((*here, "type")):
        return
    _check_realm_keys(context, here, realm)

    # The built-in realms pam and pve are each the only realm of their type.
    is_built_in = realm.name in ("pam", "pve") or realm.type in ("pam", "pve")
    if is_built_in and realm.name != realm.type and context.is_valid((*here, "name")):
        context.report("built_in_realm_redefined", (*here, "name"), value=realm.name, type=realm.type)

    _check_realm_support(context, here, realm)
    if "mode" in pve_access.REALMS[realm.type].takes:
        _check_directory_encryption(context, here, realm)


def _check_directory_encryption(context: CheckContext, here: Path, realm: Realm) -> None:
    """Require a choice where Proxmox VE's default is unsafe (get_scheme_and_port, connect_and_bind in Auth::LDAP)."""
    mode, verify = (*here, "mode"), (*here, "verify")
    if not context.is_valid(mode, verify):
        return
    can_verify = not context.target_lacks_feature(pve_access.REALMS[realm.type].takes["verify"])
    lacks_verify = can_verify and realm.verify is None
    if realm.mode is None:
        lines = 'mode = "ldaps" and verify = true' if lacks_verify else 'mode = "ldaps"'
        choice = UnsafeChoice(mode, "ldap")
        context.report("realm_without_mode", here, underline="key", name=realm.name, lines=lines, unsafe_choice=choice)
    elif realm.mode != "ldap" and lacks_verify:
        context.report("realm_without_verify", mode, name=realm.name, unsafe_choice=UnsafeChoice(verify, False))


def _check_realm_keys(context: CheckContext, here: Path, realm: Realm) -> None:
    realm_type = pve_access.REALMS[realm.type]
    explicit_keys = realm.list_explicit_keys()
    allowed = [key for key in (*realm_type.needs, *realm_type.takes, "comment", "default") if key]
    for name in explicit_keys:
        if name not in ("name", "type", "unset", *allowed):
            context.report(
                "key_of_other_realm_type", (*here, name), underline="key", key=name, type=realm.type, takes=allowed
            )

    missing = [name for name in realm_type.needs if name not in explicit_keys and context.is_valid((*here, name))]
    if missing:
        context.report("missing_realm_keys", here, underline="key", type=realm.type, keys=missing)

    for name in pve_access.SYNC:
        if getattr(realm, name) is not None and realm.sync_time is None and context.is_valid((*here, "sync_time")):
            context.report("sync_option_without_sync_time", (*here, name), underline="key", key=name)


def _check_realm_support(context: CheckContext, here: Path, realm: Realm) -> None:
    type_since = pve_access.REALMS[realm.type].since
    if context.target_lacks_feature(type_since):
        context.report("target_lacks_realm_type", (*here, "type"), value=realm.type, since=type_since)
        return

    for name in realm.list_explicit_keys():
        since = pve_access.get_realm_setting_min_version(realm, name)
        if not context.target_lacks_feature(since):
            continue
        if name == "mode":
            context.report("target_lacks_option", (*here, name), key=realm.mode, since=since)
        else:
            context.report("target_lacks_option", (*here, name), underline="key", key=name, since=since)


def _check_single_default_realm(context: CheckContext) -> None:
    """Check that at most one realm is the default."""
    first: Path | None = None
    for number, realm in enumerate(context.description.realm):
        path = ("realm", number, "default")
        if realm.default and context.is_valid(path):
            if first is not None:
                context.report("two_default_realms", path, first=LineReference(first))
            first = first or path


def _check_roles(context: CheckContext) -> None:
    """Check that custom roles use no reserved names, and only privileges that the Proxmox VE version has."""
    for number, role in enumerate(context.description.role):
        here: Path = ("role", number)
        if context.is_valid((*here, "name")) and (role.name in pve_access.ROLES or role.name.upper().startswith("PVE")):
            context.report("reserved_role_name", (*here, "name"), value=role.name)
        for index, privilege in enumerate(role.privileges):
            path = (*here, "privileges", index)
            if not context.is_valid(path):
                continue
            since, gone = pve_access.PRIVILEGES[privilege]
            if context.target_lacks_feature(since):
                context.report("target_lacks_option", path, key=privilege, since=since)
            elif context.target_lacks_feature(since, gone):
                context.report("privilege_or_path_removed_from_target", path, value=privilege, gone=gone)


def _list_known_realms(context: CheckContext) -> set[str]:
    return {realm.name for realm in context.description.realm} | {"pam", "pve"}


def _check_user(context: CheckContext, here: Path, user: User) -> None:
    """Check a user's realm and groups. Proxmox VE accepts an unknown realm but may then fail to delete the user."""
    if not context.is_valid((*here, "name")):
        return
    if user.name == "root@pam" and (user.groups or user.enable is False or user.expire not in (None, NEVER)):
        context.report("groups_or_expiry_for_root", (*here, "name"))

    realm = user.name.rpartition("@")[2]
    if realm not in _list_known_realms(context) and context.is_valid(("realm",)):
        context.report(
            "user_in_unknown_realm",
            (*here, "name"),
            value=user.name,
            realm=realm,
            known=sorted(_list_known_realms(context)),
        )
    if user.needs_password is not None and realm != "pve":
        context.report("needs_password_in_other_realm", (*here, "needs_password"), underline="key", value=user.name)

    groups = {group.name for group in context.description.group}
    warn_about_undescribed_names(context, (*here, "groups"), user.groups or (), groups, "group")
    _check_keys_that_realms_set(context, here, user)


def _check_keys_that_realms_set(context: CheckContext, here: Path, user: User) -> None:
    """Warn about a `groups` or `expire` that a realm changes too.

    See login in PVE::API2::OpenId, and update_users and update_groups in PVE::API2::Domains.
    """
    if not context.is_valid(("realm",), (*here, "groups"), (*here, "expire")):
        return
    for realm in context.description.realm:
        is_users_realm = user.name.endswith(f"@{realm.name}")
        # A realm without a sync job can still be synced manually.
        fills_groups = realm.type in ("ad", "ldap") or bool(realm.groups_claim)
        has_realm_group = fills_groups and any(group.endswith(f"-{realm.name}") for group in user.groups or ())
        if has_realm_group or (is_users_realm and user.groups is not None and realm.overwrites_groups):
            context.report(
                "key_overwritten_by_realm",
                (*here, "groups"),
                underline="key",
                key="groups",
                value=user.name,
                realm=realm.name,
            )

        sync_drops_expiry = realm.removes_properties and user.expire != NEVER
        if is_users_realm and user.expire is not None and (sync_drops_expiry or "expire" in realm.synced_properties):
            context.report(
                "key_overwritten_by_realm",
                (*here, "expire"),
                underline="key",
                key="expire",
                value=user.name,
                realm=realm.name,
            )


def _check_api_tokens(context: CheckContext) -> None:
    """Check that the Proxmox VE version supports API tokens, and that each token has a user and permissions."""
    acls = [acl for acl in context.description.acl if _grants_access(acl)]
    described = {user.name: user for user in context.description.user}
    users = {*described, "root@pam"}
    for number, token in enumerate(context.description.token):
        here: Path = ("token", number)
        if context.target_lacks_feature(pve_access.TOKENS_SINCE):
            context.report("target_lacks_api_tokens", here, underline="key", since=pve_access.TOKENS_SINCE)
            continue
        if not context.is_valid((*here, "name"), (*here, "user"), ("acl",)):
            continue
        if token.user not in users:
            _report_undescribed_name(context, (*here, "user"), "user", token.user)

        name = f"{token.user}!{token.name}"
        token_acls = [acl for acl in acls if name in acl.tokens]
        has_privilege_separation = token.privsep is not False
        if has_privilege_separation and not token_acls:
            context.report("token_without_permissions", here, underline="key", value=name)
        elif token.user in described and token.user != "root@pam":
            # A token never has more permissions than its user.
            user_acls = _select_user_acls(described[token.user], acls)
            if has_privilege_separation:
                has_access = any(_do_acl_paths_overlap(*pair) for pair in product(token_acls, user_acls))
            else:
                has_access = bool(user_acls)
            if not has_access:
                context.report("token_user_without_permissions", here, underline="key", value=name, user=token.user)


def _select_user_acls(user: User, acls: Iterable[Acl]) -> list[Acl]:
    """Return the ACLs of a user and of the user's groups."""
    groups = set(user.groups or ())
    return [acl for acl in acls if user.name in acl.users or groups.intersection(acl.groups)]


def _grants_access(acl: Acl) -> bool:
    """Return whether an ACL grants anything. NoAccess cancels all other roles (roles in PVE::AccessControl)."""
    return "NoAccess" not in acl.roles


def _do_acl_paths_overlap(first: Acl, second: Acl) -> bool:
    """Return whether two ACLs apply to at least one common path."""
    upper, lower = sorted((first, second), key=lambda acl: len(acl.path))
    below = lower.path.startswith(upper.path.rstrip("/") + "/")
    return upper.path == lower.path or (below and upper.propagate is not False)


def _iter_acl_subjects(acl: Acl) -> Iterator[tuple[str, int, str]]:
    for key in ("groups", "users", "tokens"):
        for number, name in enumerate(getattr(acl, key)):
            yield key, number, name


def _check_acl_propagation_conflicts(context: CheckContext) -> None:
    """Report ACLs that give the same subject the same role on a path with different propagate settings."""
    first_grants: dict[tuple[str, str, str, str], tuple[bool, Path]] = {}
    for number, acl in enumerate(context.description.acl):
        here = ("acl", number)
        propagates = acl.propagate is not False
        for key, _, name in _iter_acl_subjects(acl):
            for role in acl.roles:
                first_propagates, first_acl = first_grants.setdefault((acl.path, key, name, role), (propagates, here))
                if propagates != first_propagates and context.is_valid((*here, "propagate"), (*first_acl, "propagate")):
                    facts = {"value": name, "role": role, "where": acl.path, "first": LineReference(first_acl)}
                    context.report("conflicting_propagate", here, underline="key", **facts)


def _check_acl_path(context: CheckContext, here: Path, acl: Acl) -> None:
    """Check that the Proxmox VE version supports permissions on the ACL's path."""
    target, path = context.target, (*here, "path")
    if (
        target is None
        or not context.is_valid(path)
        or get_version_range(target)[0] < parse_version(pve_access.PATHS_SINCE)
    ):
        return
    since, gone = pve_access.get_acl_path_versions(acl.path)
    if context.target_lacks_feature(since):
        context.report("target_lacks_option", path, key=acl.path, since=since)
    elif context.target_lacks_feature(since, gone):
        context.report("privilege_or_path_removed_from_target", path, value=acl.path, gone=gone)


def _check_acl(context: CheckContext, here: Path, acl: Acl) -> None:
    """Check that an ACL has at least one subject, and that its subjects and roles exist."""
    _check_acl_path(context, here, acl)
    _check_acl_subjects(context, here, acl)
    _check_acl_roles(context, here, acl)


def _check_acl_subjects(context: CheckContext, here: Path, acl: Acl) -> None:
    has_subjects = acl.groups or acl.users or acl.tokens
    if not has_subjects and context.is_valid((*here, "groups"), (*here, "users"), (*here, "tokens")):
        context.report("permission_without_holders", here, underline="key", where=acl.path)
    for key, number, name in _iter_acl_subjects(acl):
        # Root's tokens are allowed: with privilege separation, a token has only its own permissions.
        if name == "root@pam":
            context.report("permission_for_root", (*here, key, number), value=name)

    description = context.description
    groups = {group.name for group in description.group}
    groups |= {name for name in acl.groups if find_creating_realm(description, "group", name)}
    warn_about_undescribed_names(context, (*here, "groups"), acl.groups, groups, "group")
    users = {user.name for user in description.user} | {"root@pam"}
    warn_about_undescribed_names(context, (*here, "users"), acl.users, users, "user")
    tokens = {f"{token.user}!{token.name}" for token in description.token}
    warn_about_undescribed_names(context, (*here, "tokens"), acl.tokens, tokens, "token")


def _check_acl_roles(context: CheckContext, here: Path, acl: Acl) -> None:
    custom_roles = {role.name for role in context.description.role}
    for number, role in enumerate(acl.roles):
        path = (*here, "roles", number)
        since = pve_access.ROLES.get(role, "")
        if not context.is_valid(path, ("role",)):
            continue
        if not since and role not in custom_roles:
            context.report("unknown_role", path, value=role, known=[*sorted(custom_roles), *pve_access.ROLES])
        elif since and context.target_lacks_feature(since):
            context.report("target_lacks_option", path, key=role, since=since)
