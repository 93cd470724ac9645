"""Imports realms, users, groups, tokens, roles, pools and ACLs from domains.cfg and user.cfg.

`lines["realm"]`, `lines["job"]` and `lines["account"]` are a node's domains.cfg, jobs.cfg and user.cfg. `Notes` are
comments for the new description, by key path. An `ImportedTable` has the TOML table, and in `left` the options that are
left out, which become comments.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from typing import Any
from urllib.parse import unquote

from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.options import import_declared_option
from pvegen.probe.sections import ImportedTable, add_imported_tables, import_option, parse_config_sections
from pvegen.pve import access as pve_access
from pvegen.tables.access.model import Realm
from pvegen.tables.access.realm_sources import RealmSource, is_filled_by_realm, read_realm_sources

Tables = dict[str, list[dict[str, Any]]]
"""The entries of [[user]], [[group]] and the other arrays, by the array's name."""
_MAX_FIELDS = 8


def import_table(context: ImportContext) -> Notes:
    """Add the realms with their sync jobs, and the objects of user.cfg."""
    lines = context.nodes[0].lines
    realm_tables, unsupported = import_realms(lines["realm"])
    import_realm_sync_jobs(lines["job"], realm_tables)
    for realm in realm_tables:
        _omit_unsafe_defaults(realm.table)
    realm_notes = add_imported_tables("realm", realm_tables, unsupported, context.data)

    realms = read_realm_sources(lines["realm"], lines["job"])
    tables, notes = import_user_config(lines["account"], realms, with_all_users=context.is_exclusive)
    mark_users_without_password(tables, lines["no-password"])
    context.data.update(tables)
    return realm_notes | notes


def _omit_unsafe_defaults(realm: dict[str, Any]) -> None:
    """Leave these values to the last stage of the import, which writes and marks them whether stored or not."""
    if realm.get("mode") == "ldap":
        del realm["mode"]
    elif "mode" in realm and realm.get("verify") is False:
        del realm["verify"]


def import_realms(lines: Sequence[str], *, with_built_in: bool = False) -> tuple[list[ImportedTable], list[str]]:
    """Convert domains.cfg to [[realm]] tables. By default, pam and pve are skipped unless they have a second factor.

    Return the tables, and the realms whose type pvegen does not know.
    """
    realms, unsupported = [], []
    for section in parse_config_sections("domains.cfg", lines):
        if section.type not in pve_access.REALMS:
            unsupported.append(f"{section.type}: {section.id}")
            continue
        is_plain_built_in = section.type in ("pam", "pve") and "tfa" not in dict(section.options)
        if is_plain_built_in and not with_built_in:
            continue

        realm_type = pve_access.REALMS[section.type]
        keys = ("comment", "default", *realm_type.needs, *realm_type.takes)
        keys_by_option = {pve_access.to_realm_option_name(key): key for key in keys}
        realm = ImportedTable({"name": section.id, "type": section.type}, [])
        for option, value in section.options:
            if option == "secure":
                realm.table.setdefault("mode", "ldaps" if value == "1" else "ldap")
                continue
            is_imported = import_declared_option(realm, "realm", option, value)
            if not is_imported:
                import_option(realm, Realm.KEYS, keys_by_option, option, value)
        realms.append(realm)
    return realms, unsupported


def import_realm_sync_jobs(lines: Sequence[str], realms: Sequence[ImportedTable]) -> set[str]:
    """Add the daily sync jobs in jobs.cfg to their [[realm]] tables, and return the IDs of those jobs."""
    imported_ids = set()
    for job in parse_config_sections("jobs.cfg", lines):
        options = dict(job.options)
        realm = next((realm for realm in realms if realm.table["name"] == options.get("realm")), None)
        if job.type != "realm-sync" or realm is None or "sync_time" in realm.table:
            continue

        # A node script would change a job with any other schedule, or without a scope.
        is_daily = re.fullmatch("[0-9]{2}:[0-9]{2}", options.get("schedule", ""))
        if is_daily and "scope" in options:
            _import_sync_options(realm, options)
            imported_ids.add(job.id)
    return imported_ids


def _import_sync_options(realm: ImportedTable, options: Mapping[str, str]) -> None:
    """Add the options of a sync job to its realm's table, and note those that are left out."""
    removes = sorted(word for word in options.get("remove-vanished", "none").split(";") if word != "none")
    realm.table.update(
        _drop_empty_values(sync_time=options["schedule"], sync_scope=options["scope"], sync_removes=removes)
    )

    for option in sorted(options.keys() - {"realm", "schedule", "scope", "remove-vanished"}):
        is_default = option in ("enabled", "enable-new") and options[option] == "1"
        if is_default:
            continue
        is_imported = import_declared_option(realm, "sync", option, options[option])
        if not is_imported:
            realm.left.append(f"realm-sync {option}")


def import_user_config(
    lines: Sequence[str], realms: Mapping[str, RealmSource], *, with_all_users: bool
) -> tuple[Tables, Notes]:
    """Convert user.cfg to description tables, and return them with their comments. Default values are omitted.

    `with_all_users` keeps the users of unsynced LDAP and Active Directory realms that nothing refers to.
    """
    tables, groups_by_user = _parse_user_config(lines)
    for user in tables["user"]:
        if user["name"] == "root@pam":
            # A description cannot have these keys, or groups, for root@pam.
            user.pop("enable", None)
            user.pop("expire", None)
        elif user["name"] in groups_by_user:
            user["groups"] = groups_by_user[user["name"]]
    tables["user"] = [user for user in tables["user"] if user != {"name": "root@pam"}]

    notes = _drop_unreferenced_ldap_accounts(tables, realms, with_all_users=with_all_users)
    notes |= _drop_settings_of_realms(tables["user"], realms, groups_by_user)
    for number, pool in enumerate(tables["pool"]):
        if networks := pool.pop("network", None):
            notes["pool", number] = [import_message("option", option=f"network {networks}")]
    return {kind: entries for kind, entries in tables.items() if entries}, notes


def _parse_user_config(lines: Sequence[str]) -> tuple[Tables, dict[str, list[str]]]:
    """Return a table for each line "KIND:FIELD:FIELD...", and the groups of each user."""
    tables: Tables = {kind: [] for kind in ("role", "group", "user", "token", "pool", "acl")}
    groups_by_user: dict[str, list[str]] = {}
    for line in lines:
        kind, *fields = line.split(":")
        fields += [""] * (_MAX_FIELDS - len(fields))
        if not _has_identity(kind, fields):
            continue

        if kind == "group":
            name, members, comment, *_ = fields
            tables[kind].append(_drop_empty_values(name=name, comment=unquote(comment)))
            for user in split_list(members):
                groups_by_user.setdefault(user, []).append(name)
        elif kind == "user":
            tables[kind].append(_parse_user(fields))
        elif kind == "token":
            tables[kind].append(_parse_token(fields))
        elif kind == "role":
            name, privileges, *_ = fields
            tables[kind].append({"name": name, "privileges": split_list(privileges)})
        elif kind == "pool":
            name, comment, _guests, storages, network, *_ = fields
            pool = _drop_empty_values(
                name=name, comment=unquote(comment), storages=split_list(storages), network=network
            )
            tables[kind].append(pool)
        elif kind == "acl":
            tables[kind].append(_parse_acl(fields))
    return tables, groups_by_user


def mark_users_without_password(tables: Tables, names: Sequence[str]) -> None:
    """Set `needs_password = false` for these users, so that verify passes. It is the default for a token's owner."""
    unmarked = set(names) - {token["user"] for token in tables.get("token", ())}
    for user in tables.get("user", ()):
        if user["name"] in unmarked:
            user["needs_password"] = False


def _drop_unreferenced_ldap_accounts(
    tables: Tables, realms: Mapping[str, RealmSource], *, with_all_users: bool
) -> Notes:
    """Remove imported LDAP and Active Directory users and groups that no ACL, token or local group refers to.

    A comment says how many were removed.
    """
    synced_suffixes = tuple(f"-{name}" for name, realm in realms.items() if realm.is_synced)
    directories = {name for name, realm in realms.items() if realm.is_synced or (realm.is_ldap and not with_all_users)}
    referenced = {*acl.get(key, ()) for acl in tables["acl"] for key in ("users", "groups")}
    referenced |= {token["user"] for token in tables["token"]}
    notes: Notes = {}

    users, dropped_users = [], Counter[str]()
    for user in tables["user"]:
        realm = user["name"].rpartition("@")[2]
        local_groups = [group for group in user.get("groups", ()) if not group.endswith(synced_suffixes)]
        if realm not in directories or user["name"] in referenced or local_groups:
            users.append(user)
        else:
            dropped_users[realm] += 1
    tables["user"] = users

    groups = [
        group for group in tables["group"] if group["name"] in referenced or not group["name"].endswith(synced_suffixes)
    ]
    if dropped_groups := len(tables["group"]) - len(groups):
        notes["group",] = [import_message("synced_groups", count=dropped_groups)]
    tables["group"] = groups
    if dropped_users:
        notes["user",] = [
            import_message("users_of_realm", realm=realm, count=count) for realm, count in dropped_users.items()
        ]
    return notes


def _drop_settings_of_realms(
    users: Sequence[dict[str, Any]], realms: Mapping[str, RealmSource], groups: Mapping[str, list[str]]
) -> Notes:
    """Remove the keys that a user's realm sets, because a script would revert the realm's changes.

    The parameter `groups` has the groups of each user. The key `groups` is removed if a realm assigns groups to the
    user, because a script takes the user out of every group that the key does not list.
    """
    filled = {group for names in groups.values() for group in names if is_filled_by_realm(group, realms)}
    notes: Notes = {}
    for number, user in enumerate(users):
        realm_name = user["name"].rpartition("@")[2]
        realm = realms.get(realm_name, RealmSource())
        for key in realm.user_keys:
            user.pop(key, None)

        user_groups = user.get("groups")
        if not user_groups:
            continue
        realm_fills_groups = realm.has_claim or any(group.endswith(f"-{realm_name}") for group in filled)
        if realm_fills_groups or filled.intersection(user_groups):
            del user["groups"]
            notes["user", number] = [import_message("in_groups", groups=", ".join(user_groups))]
    return notes


def _has_identity(kind: str, fields: Sequence[str]) -> bool:
    """Return whether a line names its object. Any other is ignored (parse_user_config in PVE::AccessControl)."""
    if kind == "acl":
        _propagate, path, holders, roles, *_ = fields
        return bool(path and holders and roles)
    if kind == "token":
        user, _separator, name = fields[0].partition("!")
        return bool(user and name)
    return bool(fields[0])


def _parse_token(fields: Sequence[str]) -> dict[str, Any]:
    token_id, expire, privsep, comment = fields[:4]
    user, _, name = token_id.partition("!")
    table = _drop_empty_values(user=user, name=name, expire=_format_expiry(expire), comment=unquote(comment))
    if privsep == "0":
        table["privsep"] = False
    return table


def _parse_user(fields: Sequence[str]) -> dict[str, Any]:
    name, enable, expire, *texts = fields
    first, last, email, comment = (unquote(text) for text in texts[:4])
    table = _drop_empty_values(
        name=name, expire=_format_expiry(expire), firstname=first, lastname=last, email=email, comment=comment
    )
    return table | ({"enable": False} if enable == "0" else {})


def _parse_acl(fields: Sequence[str]) -> dict[str, Any]:
    """Convert an ACL line, which may name several users and groups: "1:/vms:@admins,anna@pve:PVEAdmin,Ops"."""
    propagate, path, holder_list, roles, *_ = fields
    holders = split_list(holder_list)
    table = _drop_empty_values(
        path=path,
        roles=split_list(roles),
        groups=[holder.removeprefix("@") for holder in holders if holder.startswith("@")],
        users=[holder for holder in holders if "!" not in holder and not holder.startswith("@")],
        tokens=[holder for holder in holders if "!" in holder],
    )
    if propagate == "0":
        table["propagate"] = False
    return table


def _drop_empty_values(**values: Any) -> dict[str, Any]:
    """Return the keyword arguments, without empty strings and empty lists."""
    return {name: value for name, value in values.items() if value not in ("", [])}


def split_list(text: str) -> list[str]:
    """Split a list in a field of user.cfg."""
    return [word for word in re.split(r"[,; ]+", text) if word]


def _format_expiry(seconds: str) -> str:
    """Format an expiry time as a date, or as a timestamp if it is not midnight UTC. Return "" for never."""
    if not re.fullmatch(r"[1-9][0-9]{0,10}", seconds):
        return ""
    end = datetime.fromtimestamp(int(seconds), UTC)
    return end.strftime("%Y-%m-%d" if int(seconds) % 86400 == 0 else "%Y-%m-%dT%H:%M:%SZ")
