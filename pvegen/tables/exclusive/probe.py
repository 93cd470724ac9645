"""Adds [exclusive] to an imported description. Each object that the description lacks becomes an exception."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import HOST_TABLE, Facts, Notes
from pvegen.probe.sections import parse_config_sections
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.removal import MEMBERSHIP, ClusterObject, load_removal_kinds
from pvegen.pve.removal_patterns import make_host_pattern, make_object_pattern
from pvegen.pve.text import escape_non_ascii
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.access.probe import split_list
from pvegen.tables.access.realm_sources import RealmSource, is_filled_by_realm, read_realm_sources
from pvegen.tables.accounts.derivation import list_node_accounts
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.tables.accounts.probe import list_open_accounts
from pvegen.tables.accounts.probe_root_keys import list_root_keys
from pvegen.tables.firewall.objects import list_object_lines

_TABLES = ("user", "group", "token", "role", "acl", "backup")
_HOST_TABLES = {"accounts": "account", "root-keys": "ssh.root_keys"}


def import_table(context: ImportContext) -> Notes:
    """Add [exclusive] if it was requested, or if it needs exceptions."""
    notes = _add_exclusive_table(context) if context.is_exclusive else _except_recorded_objects(context)
    return {("exclusive",): [import_message("takeover"), *notes]}


def _add_exclusive_table(context: ImportContext) -> list[str]:
    """Make the access tables, the backup jobs and the imported logins exclusive, so that a plan removes nothing."""
    all_facts, facts, data = context.nodes, context.nodes[0], context.data
    realms = read_realm_sources(facts.lines["realm"], facts.lines["job"])
    _describe_local_groups(facts, data, realms)
    view = context.validate(data).view
    has_named_jobs = not target_lacks_feature(context.target, NAMED_JOBS_SINCE)
    skipped = () if has_named_jobs else ("backup",)
    tables = [table for table in _TABLES if table not in skipped]
    missing = [one for one in _list_undescribed_objects(facts, view, realms) if one.kind.name not in skipped]
    missing += _list_recorded_memberships(context, view)
    exceptions = [make_object_pattern(one.name) for one in missing]
    exceptions += _list_recorded_firewall_objects(context, view)
    notes = [import_message("exclusive_tables")]
    collected = {name for one in all_facts for name in one.lines[HOST_TABLE]}
    host_tables = [table for name, table in _HOST_TABLES.items() if name in collected]
    if all(one.has_records for one in all_facts):
        tables += host_tables
        exceptions += map(make_host_pattern, _list_undescribed_logins(all_facts, data, view, host_tables))
    elif host_tables:
        notes.append(import_message("exclusive_old_facts", tables=", ".join(host_tables)))
    data["exclusive"] = {"tables": tables, "except": sorted(set(exceptions))}
    for error in context.validate(data).errors:
        if error.error_name == "reference_to_removed_object":  # a permission or a job has a stale reference
            exceptions.append(str(error.facts["name"]))
        elif error.error_name == "no_ssh_login_remains":  # with exclusive keys, nobody could log in
            tables.remove("ssh.root_keys")
    data["exclusive"] = {"tables": tables} | ({"except": sorted(set(exceptions))} if exceptions else {})
    if exceptions:
        notes.append(import_message("exclusive_exceptions"))
    inexact = {one for one in exceptions if "*" in one and not fnmatchcase(one, "member/*:[*]")}
    return notes + [import_message("exclusive_pattern", pattern=one) for one in sorted(inexact)]


def _except_recorded_objects(context: ImportContext) -> list[str]:
    """Add an exception for each object that a script has described and the import lacks, which a plan would remove."""
    notes = [import_message("exclusive_offer")]
    if not (recorded := _list_recorded_names(context)):
        return notes
    facts, data = context.nodes[0], context.data
    realms = read_realm_sources(facts.lines["realm"], facts.lines["job"])
    view = context.validate(data).view
    missing = [one for one in _list_undescribed_objects(facts, view, realms) if one.name in recorded]
    missing += _list_recorded_memberships(context, view)
    exceptions = {make_object_pattern(one.name) for one in missing} | _list_recorded_firewall_objects(context, view)
    if exceptions:
        data["exclusive"] = {"except": sorted(exceptions)}
        notes.append(import_message("exclusive_recorded"))
    return notes


def _list_recorded_names(context: ImportContext) -> set[str]:
    """Return the names of all objects that a script has described."""
    return {name for one in context.nodes for name in one.lines["described-access"]}


def _list_recorded_firewall_objects(context: ImportContext, view: View) -> set[str]:
    """Return the firewall's rules and objects that a script has applied, and that the import lacks."""
    recorded = {name for name in _list_recorded_names(context) if name.startswith("firewall/")}
    return {make_object_pattern(name) for name in recorded - set(list_object_lines(view))}


def _list_recorded_memberships(context: ImportContext, view: View) -> Iterator[ClusterObject]:
    """Yield the memberships that a script has described and the import lacks, which would be remaining access."""
    recorded = _list_recorded_names(context)
    groups = {user.name: user.groups or () for user in view.description.user}
    for group, members in _list_groups(context.nodes[0]):
        for user in members:
            if f"user/{escape_non_ascii(user)}/group/{group}" in recorded and group not in groups.get(user, ()):
                yield ClusterObject(MEMBERSHIP, f"{group}:{user}")


def _list_undescribed_objects(facts: Facts, view: View, realms: Mapping[str, RealmSource]) -> Iterator[ClusterObject]:
    """Yield the objects and memberships that a plan would remove."""
    # The node leaves the users and groups of a synced realm alone, and the members of the groups of an OpenID realm.
    synced = [name for name, realm in realms.items() if realm.is_synced]
    suffixes = {"user": tuple(f"@{name}" for name in synced), "group": tuple(f"-{name}" for name in synced)}
    described = {one.name for one in list_cluster_objects(view)}
    for one in _list_existing_objects(facts):
        if one.name not in described and not one.is_built_in and not one.id.endswith(suffixes.get(one.kind.name, ())):
            yield one
    groups = {user.name: user.groups or () for user in view.description.user}
    kept = {name: realm for name, realm in realms.items() if realm.is_synced or realm.has_claim}
    for group, members in _list_groups(facts):
        if is_filled_by_realm(group, kept) or f"group/{group}" not in described:
            continue
        if is_filled_by_realm(group, realms):
            # A manual sync fills it.
            yield ClusterObject(MEMBERSHIP, f"{group}:*")
            continue
        for user in members:
            # An excepted user keeps its groups.
            is_excepted = user not in groups and not user.endswith(suffixes["user"])
            if user != "root@pam" and not is_excepted and group not in groups.get(user, ()):
                yield ClusterObject(MEMBERSHIP, f"{group}:{user}")


def _list_undescribed_logins(
    all_facts: Sequence[Facts], data: dict[str, Any], view: View, tables: Sequence[str]
) -> Iterator[str]:
    """Yield the names of the accounts and root keys that a plan would remove on any node."""
    for facts in all_facts if "account" in tables else ():
        described = {account.name for account in list_node_accounts(view.description, facts.node)}
        yield from (f"account/{name}" for name in list_open_accounts(facts) if name not in described)
    if "ssh.root_keys" in tables:
        described = {compute_fingerprint(key) for key in view.description.ssh.root_keys}
        yield from (f"root-key/{fingerprint}" for fingerprint in list_root_keys(all_facts, data) - described)


def _describe_local_groups(facts: Facts, data: dict[str, Any], realms: Mapping[str, RealmSource]) -> None:
    """Give `groups` to the users who lack it because a realm adds them to other groups.

    With exclusive groups, the key leaves the realm's groups alone, and a user without it would leave the others. It is
    not given to a user whose logins replace all groups.
    """
    described = {group["name"] for group in data.get("group", ())}
    groups = [one for one in _list_groups(facts) if one[0] in described and not is_filled_by_realm(one[0], realms)]
    for user in data.get("user", ()):
        local = list(dict.fromkeys(group for group, members in groups if user["name"] in members))
        is_overwritten = realms.get(user["name"].rpartition("@")[2], RealmSource()).overwrites_groups
        if local and "groups" not in user and user["name"] != "root@pam" and not is_overwritten:
            user["groups"] = local


def _list_groups(facts: Facts) -> list[tuple[str, list[str]]]:
    """Return each group with its members."""
    return [(fields[1], split_list(fields[2])) for fields in _list_account_fields(facts) if fields[0] == "group"]


def _list_existing_objects(facts: Facts) -> Iterator[ClusterObject]:
    """Yield all removable objects of the cluster, whether or not they can be described."""
    kinds = load_removal_kinds()
    for kind, first, path, holders, roles in _list_account_fields(facts):
        if kind == "acl":
            ids = [f"{path}:{holder}:{role}" for holder in split_list(holders) for role in split_list(roles)]
            yield from (ClusterObject(kinds[kind], one) for one in ids)
        elif kind in kinds:
            yield ClusterObject(kinds[kind], first)
    for kind in ("storage", "realm"):
        yield from (
            ClusterObject(kinds[kind], one.id) for one in parse_config_sections(kinds[kind].file, facts.lines[kind])
        )
    for job in parse_config_sections("jobs.cfg", facts.lines["job"]):
        yield ClusterObject(kinds["sync" if job.type == "realm-sync" else "backup"], job.id)
    if facts.lines["cron"]:
        yield ClusterObject(kinds["backup"], "vzdump.cron:*")
    by_file: dict[str, list[str]] = {}
    for file, _, line in (line.partition(" ") for line in facts.lines["object"]):
        by_file.setdefault(file, []).append(line)
    for file, lines in by_file.items():
        sharing = [one for one in kinds.values() if one.file == file]
        for section in parse_config_sections(file, lines) if sharing else ():
            yield ClusterObject(next((one for one in sharing if section.id in one.built_in), sharing[0]), section.id)


def _list_account_fields(facts: Facts) -> list[list[str]]:
    """Return the first five fields of each line of user.cfg."""
    return [[*line.split(":"), *[""] * 5][:5] for line in facts.lines["account"]]
