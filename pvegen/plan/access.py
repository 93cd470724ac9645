"""People and rights, as the step `access` takes them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import View
from pvegen.describe.model.access import Acl, Realm
from pvegen.describe.model.kinds_cluster import parse_epoch_seconds
from pvegen.pve import access as known
from pvegen.pve.text import escape_non_ascii, format_option_value
from pvegen.pve.versions import get_required_version, get_version_range, parse_version, target_lacks_feature
from pvegen.targets import Target

TABLES = ("realm", "role", "group", "user", "token", "pool", "acl")


def plan_access(view: View, target: Target) -> dict[str, Any]:
    """The values of the step."""
    description = view.description
    return {
        "maker": view.nodes[0].name,
        "needs": list(_list_version_requirements(view, target)),
        "lost": list(_list_removed_privileges(view, target)),
        "realms": [_plan_realm(realm, target) for realm in description.realm],
        "secrets": [f"realm/{realm.name}" for realm in description.realm if realm.bind_dn],
        "client_keys": [f"realm/{realm.name}" for realm in description.realm if realm.type == "openid"],
        "syncs": [_plan_realm_sync(realm) for realm in description.realm if realm.sync_time],
        "roles": [{"name": one.name, "has": [f"privs={','.join(sorted(one.privileges))}"]} for one in description.role],
        "groups": [{"name": one.name, "has": _list_pve_options(one)} for one in description.group],
        "users": [
            {
                "name": escape_non_ascii(one.name),
                "has": _list_pve_options(one),
                "secret": _get_password_requirement(view, one.name),
            }
            for one in description.user
        ],
        "tokens": [
            {"user": escape_non_ascii(one.user), "name": one.name, "has": _list_pve_options(one, "user")}
            for one in description.token
        ],
        "pools": [
            {"name": one.name, "has": _list_pve_options(one, "storages"), "storages": sorted(one.storages)}
            # A pool comes after the one that it is in.
            for one in sorted(description.pool, key=lambda pool: pool.name.count("/"))
        ],
        "rights": _plan_acl_entries(description.acl),
    }


def _get_password_requirement(view: View, name: str) -> str:
    """Whether PVE itself keeps a user's password; a program with a token can do without one."""
    if not name.endswith("@pve"):
        return ""
    return "optional" if any(token.user == name for token in view.description.token) else "needed"


def _list_pve_options(table: Any, *apart: str) -> list[str]:
    """What a table states, as KEY=VALUE of PVE; apart: what is no option of its own."""
    stated = {name: getattr(table, name) for name in table.KEYS if name not in ("name", *apart)}
    return [
        f"{name}={parse_epoch_seconds(value) if name == 'expire' else format_option_value(table, name)}"
        for name, value in stated.items()
        if value is not None
    ]


def _plan_realm(realm: Realm, target: Target) -> dict[str, Any]:
    fixed = known.REALMS[realm.type].fixed
    stated = {name: getattr(realm, name) for name in realm.KEYS if name not in ("name", "type", *known.SYNC)}
    words = {
        known.to_realm_option_name(name): format_option_value(realm, name)
        for name, value in stated.items()
        if value is not None
    }
    if realm.mode and target_lacks_feature(target, known.MODE_SINCE):
        words["secure"] = str(int(words.pop("mode") == "ldaps"))
    change = f"pvesh set /access/domains/{realm.name}"
    create = f"pvesh create /access/domains --realm {realm.name} --type {realm.type}"
    return {
        "type": realm.type,
        "name": realm.name,
        # PVE has these two by itself.
        "create": change if realm.name in ("pam", "pve") else create,
        "change": change,
        "fixed": [f"{name}={value}" for name, value in words.items() if name.replace("-", "_") in fixed],
        "has": [f"{name}={value}" for name, value in words.items() if name.replace("-", "_") not in fixed],
    }


def _plan_realm_sync(realm: Realm) -> dict[str, Any]:
    """The job that takes over a realm's people."""
    words = [f"schedule={realm.sync_time}", f"scope={realm.sync_scope}" if realm.sync_scope else "scope?=both"]
    if realm.sync_removes is not None:
        words.append(f"remove-vanished={';'.join(sorted(realm.sync_removes)) or 'none'}")
    return {"name": realm.name, "words": words}


def _plan_acl_entries(acls: tuple[Acl, ...]) -> list[dict[str, Any]]:
    """What each of those named gets on a path, by however many tables.

    roles: what new ones are, "ROLE=0" where they are for the path alone; stated: with "=1" where the others are said to
    apply below it.
    """
    found: dict[tuple[str, str, str], dict[str, str]] = {}
    for acl in acls:
        below = "" if acl.propagate is None else f"={int(acl.propagate)}"
        for of in ("groups", "users", "tokens"):
            for who in getattr(acl, of):
                roles = found.setdefault((acl.path, of, who), {})
                roles.update({role: below or roles.get(role, "") for role in acl.roles})
    return [
        {
            "path": path,
            "of": of,
            "who": escape_non_ascii(who),
            "roles": [role + below.removesuffix("=1") for role, below in sorted(roles.items())],
            "stated": [role + below for role, below in sorted(roles.items())],
        }
        for (path, of, who), roles in found.items()
    ]


def _list_removed_privileges(view: View, target: Target) -> Iterator[dict[str, str]]:
    """Privileges that only some releases of the target still have."""
    for role in view.description.role:
        for name in role.privileges:
            gone = known.PRIVILEGES[name][1]
            if gone and parse_version(gone) <= get_version_range(target)[1]:
                yield {"role": role.name, "privilege": name, "gone": gone}


def _list_version_requirements(view: View, target: Target) -> Iterator[dict[str, str]]:
    """What not every release of the target has."""
    found: dict[str, str] = {}
    for realm in view.description.realm:
        since = [known.get_realm_key_min_version(realm, name) for name in realm.list_explicit_keys()]
        # Its older form is only for targets without it.
        if realm.mode and not target_lacks_feature(target, known.MODE_SINCE):
            since.append(known.MODE_SINCE)
        found[f"realm {realm.name}"] = max(since, key=parse_version)
    for role in view.description.role:
        found[f"role {role.name}"] = max((known.PRIVILEGES[name][0] for name in role.privileges), key=parse_version)
    for acl in view.description.acl:
        found |= {f"role {role}": known.ROLES[role] for role in acl.roles if role in known.ROLES}
        if get_version_range(target)[0] >= parse_version(known.PATHS_SINCE):
            found[f"rights on {acl.path}"] = known.get_acl_path_versions(acl.path)[0]
    found |= {f"pool {pool.name}": known.NESTED_SINCE for pool in view.description.pool if "/" in pool.name}
    if view.description.token:
        found["tokens"] = known.TOKENS_SINCE
    for what, came in found.items():
        if since_ := get_required_version(target, came):
            yield {"what": what, "since": since_}
