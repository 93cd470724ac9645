"""Imports realms, users, groups, tokens, roles, pools and ACLs from domains.cfg and user.cfg."""

from __future__ import annotations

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
from pvegen.pve import access as known
from pvegen.tables.access.model import Realm
from pvegen.tables.access.realm_sources import RealmSource, is_filled_by_realm, read_realm_sources

Tables = dict[str, list[dict[str, Any]]]


def import_table(context: ImportContext) -> Notes:
    """Add the realms with their sync jobs, and the objects of user.cfg."""
    lines = context.nodes[0].lines
    found, others = import_realms(lines["realm"])
    import_realm_sync_jobs(lines["job"], found)
    realm_notes = add_imported_tables("realm", found, others, context.data)
    realms = read_realm_sources(lines["realm"], lines["job"])
    tables, notes = import_user_config(lines["account"], realms, with_all_users=context.is_exclusive)
    mark_users_without_password(tables, lines["no-password"])
    context.data.update(tables)
    return realm_notes | notes


def import_realms(lines: Sequence[str], *, with_built_in: bool = False) -> tuple[list[ImportedTable], list[str]]:
    """Convert domains.cfg to [[realm]] tables. By default, pam and pve are skipped unless they have a second factor.

    Return the tables, and the realms whose type pvegen does not know.
    """
    found, others = [], []
    for section in parse_config_sections("domains.cfg", lines):
        if section.type not in known.REALMS:
            others.append(f"{section.type}: {section.id}")
        elif with_built_in or section.type not in ("pam", "pve") or "tfa" in dict(section.options):
            kind = known.REALMS[section.type]
            names = {known.to_realm_option_name(key): key for key in ("comment", "default", *kind.needs, *kind.takes)}
            one = ImportedTable({"name": section.id, "type": section.type}, [])
            for option, value in section.options:
                if option == "secure":
                    one.table.setdefault("mode", "ldaps" if value == "1" else "ldap")
                elif not import_declared_option(one, "realm", option, value):
                    import_option(one, Realm.KEYS, names, option, value)
            found.append(one)
    return found, others


def import_realm_sync_jobs(lines: Sequence[str], realms: Sequence[ImportedTable]) -> set[str]:
    """Add the daily sync jobs in jobs.cfg to their [[realm]] tables, and return the IDs of those jobs."""
    told = {"realm", "schedule", "scope"}
    taken = set()
    for section in parse_config_sections("jobs.cfg", lines):
        words = dict(section.options)
        one = next((one for one in realms if one.table["name"] == words.get("realm")), None)
        if section.type != "realm-sync" or one is None or "sync_time" in one.table:
            continue
        daily = re.fullmatch("[0-9]{2}:[0-9]{2}", words.get("schedule", ""))
        # A node script would change a job with any other schedule or options.
        if not daily or not told <= words.keys():
            continue
        removes = sorted(word for word in words.get("remove-vanished", "none").split(";") if word != "none")
        one.table.update(
            _drop_empty_values(sync_time=words["schedule"], sync_scope=words["scope"], sync_removes=removes)
        )
        for option in sorted(words.keys() - told - {"remove-vanished"}):
            is_default = option in ("enabled", "enable-new") and words[option] == "1"
            if not is_default and not import_declared_option(one, "sync", option, words[option]):
                one.left.append(f"{section.type} {option}")
        taken.add(section.id)
    return taken


def import_user_config(
    lines: Sequence[str], realms: Mapping[str, RealmSource], *, with_all_users: bool
) -> tuple[Tables, Notes]:
    """Convert user.cfg to description tables, and return them with their comments. Default values are omitted.

    `with_all_users` keeps the users of unsynced LDAP and Active Directory realms that nothing refers to.
    """
    made: Tables = {name: [] for name in ("role", "group", "user", "token", "pool", "acl")}
    groups: dict[str, list[str]] = {}
    for line in lines:
        kind, *fields = [*line.split(":"), *[""] * 9][:9]
        if not _has_identity(kind, fields):
            continue
        if kind == "group":
            made[kind].append(_drop_empty_values(name=fields[0], comment=unquote(fields[2])))
            for user in split_list(fields[1]):
                groups.setdefault(user, []).append(fields[0])
        elif kind == "user":
            made[kind].append(_parse_user(fields))
        elif kind == "token":
            user, _, name = fields[0].partition("!")
            own = {"privsep": False} if fields[2] == "0" else {}
            made[kind].append(
                _drop_empty_values(user=user, name=name, expire=_format_expiry(fields[1]), comment=unquote(fields[3]))
                | own
            )
        elif kind == "role":
            made[kind].append({"name": fields[0], "privileges": split_list(fields[1])})
        elif kind == "pool":
            made[kind].append(
                _drop_empty_values(name=fields[0], comment=unquote(fields[1]), storages=split_list(fields[3]))
            )
        elif kind == "acl":
            made[kind].append(_parse_acl(fields))
    for table in made["user"]:
        # root@pam has all permissions anyway.
        if table["name"] in groups and table["name"] != "root@pam":
            table["groups"] = groups[table["name"]]
    made["user"] = [table for table in made["user"] if table != {"name": "root@pam"}]
    notes = _drop_unreferenced_ldap_accounts(made, realms, with_all_users=with_all_users)
    notes |= _drop_settings_of_realms(made["user"], realms, groups)
    return {name: tables for name, tables in made.items() if tables}, notes


def mark_users_without_password(tables: Tables, names: Sequence[str]) -> None:
    """Set `needs_password = false` for these users, so that verify passes. It is the default for a token's owner."""
    unmarked = set(names) - {token["user"] for token in tables.get("token", ())}
    for user in tables.get("user", ()):
        if user["name"] in unmarked:
            user["needs_password"] = False


def _drop_unreferenced_ldap_accounts(made: Tables, realms: Mapping[str, RealmSource], *, with_all_users: bool) -> Notes:
    """Remove imported LDAP and Active Directory users and groups that no ACL, token or local group refers to.

    A comment says how many were removed.
    """
    synced = tuple(f"-{name}" for name, realm in realms.items() if realm.is_synced)
    directories = {name for name, realm in realms.items() if realm.is_synced or (realm.is_ldap and not with_all_users)}
    named = {name for acl in made["acl"] for key in ("users", "groups") for name in acl.get(key, ())}
    named |= {token["user"] for token in made["token"]}
    notes: Notes = {}
    users, others = [], Counter[str]()
    for user in made["user"]:
        realm = user["name"].rpartition("@")[2]
        own = [group for group in user.get("groups", ()) if not group.endswith(synced)]
        if realm not in directories or user["name"] in named or own:
            users.append(user)
        else:
            others[realm] += 1
    made["user"] = users
    groups = [group for group in made["group"] if group["name"] in named or not group["name"].endswith(synced)]
    if left := len(made["group"]) - len(groups):
        notes["group",] = [import_message("synced_groups", count=left)]
    made["group"] = groups
    if others:
        notes["user",] = [import_message("users_of_realm", realm=realm, count=count) for realm, count in others.items()]
    return notes


def _drop_settings_of_realms(
    users: Sequence[dict[str, Any]], realms: Mapping[str, RealmSource], groups: Mapping[str, list[str]]
) -> Notes:
    """Remove the keys that a user's realm sets, because a script would revert the realm's changes.

    `groups` has the groups of each user. The key lists all of them, so it would also end a later membership in a group
    that the realm fills.
    """
    filled = {group for names in groups.values() for group in names if is_filled_by_realm(group, realms)}
    notes: Notes = {}
    for number, user in enumerate(users):
        name = user["name"].rpartition("@")[2]
        realm, own = realms.get(name, RealmSource()), user.get("groups", [])
        for key in realm.user_keys:
            user.pop(key, None)
        if own and (realm.has_claim or filled.intersection(own) or any(one.endswith(f"-{name}") for one in filled)):
            notes["user", number] = [import_message("in_groups", groups=", ".join(user.pop("groups")))]
    return notes


def _has_identity(kind: str, fields: Sequence[str]) -> bool:
    """Return whether a line names its object. Any other is ignored (parse_user_config in PVE::AccessControl)."""
    return all({"acl": fields[1:4], "token": fields[0].partition("!")}.get(kind, fields[:1]))


def _parse_user(fields: Sequence[str]) -> dict[str, Any]:
    name, enable, expire, *texts = fields
    first, last, email, comment = (unquote(text) for text in texts[:4])
    table = _drop_empty_values(
        name=name, expire=_format_expiry(expire), firstname=first, lastname=last, email=email, comment=comment
    )
    return table | ({"enable": False} if enable == "0" else {})


def _parse_acl(fields: Sequence[str]) -> dict[str, Any]:
    """Convert an ACL line, which may name several users and groups: "1:/vms:@admins,anna@pve:PVEAdmin,Ops"."""
    who = split_list(fields[2])
    table = _drop_empty_values(
        path=fields[1],
        roles=split_list(fields[3]),
        groups=[one[1:] for one in who if one.startswith("@")],
        users=[one for one in who if "!" not in one and not one.startswith("@")],
        tokens=[one for one in who if "!" in one],
    )
    return table | ({"propagate": False} if fields[0] == "0" else {})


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
