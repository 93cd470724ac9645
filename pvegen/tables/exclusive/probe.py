"""Adds [exclusive] to an imported description. Each object that the description lacks becomes an exception.

The first plan after an import must remove nothing. A plan removes the undescribed objects of exclusive tables, and
the undescribed "recorded" objects: those that an applied script has described. An exception is a pattern in `except`
that protects objects by name, such as "user/anna@pve" or "member/GROUP:USER".

`Facts` has the configuration that was collected from one node. `data` is the TOML data of the new description, and
`view` is that description after validation.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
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
from pvegen.tables.collections.probe import group_lines_by_file
from pvegen.tables.exclusive.imported import list_access_names
from pvegen.tables.firewall.objects import list_object_lines

_TABLES = ("user", "group", "token", "role", "acl", "backup")
# The tables for logins, by their name in `--host NAME`.
_HOST_TABLES = {"accounts": "account", "root-keys": "ssh.root_keys"}


def import_table(context: ImportContext) -> Notes:
    """Add [exclusive] if it was requested, if it needs exceptions, or if the import has found access."""
    notes = _add_exclusive_table(context) if context.is_exclusive else _except_recorded_objects(context)
    if names := list_access_names(context.validate(context.data).view):
        context.data.setdefault("exclusive", {})["imported"] = names
        notes.append(import_message("exclusive_imported"))
    return {("exclusive",): [import_message("takeover"), *notes]}


def _add_exclusive_table(context: ImportContext) -> list[str]:
    """Make the access tables, the backup jobs and the imported logins exclusive, so that a plan removes nothing."""
    facts, data = context.nodes[0], context.data
    realms = read_realm_sources(facts.lines["realm"], facts.lines["job"])
    _describe_local_groups(facts, data, realms)
    view = context.validate(data).view

    has_named_jobs = not target_lacks_feature(context.target, NAMED_JOBS_SINCE)
    skipped = () if has_named_jobs else ("backup",)
    tables = [table for table in _TABLES if table not in skipped]
    missing = [entry for entry in _list_undescribed_objects(facts, view, realms) if entry.kind.name not in skipped]
    missing += _list_recorded_memberships(context, view)
    exceptions = {make_object_pattern(entry.name) for entry in missing}
    exceptions |= _list_recorded_firewall_objects(context, view)

    notes = [import_message("exclusive_tables")]
    collected = {*node.lines[HOST_TABLE] for node in context.nodes}
    host_tables = [table for name, table in _HOST_TABLES.items() if name in collected]
    # Facts from an older probe lack the records of applied settings, and their logins are not made exclusive.
    if all(node.has_records for node in context.nodes):
        tables += host_tables
        exceptions.update(map(make_host_pattern, _list_undescribed_logins(context.nodes, data, view, host_tables)))
    elif host_tables:
        notes.append(import_message("exclusive_old_facts", tables=", ".join(host_tables)))

    # Validate a draft of the table, and correct what it would break.
    data["exclusive"] = {"tables": tables, "except": sorted(exceptions)}
    for error in context.validate(data).errors:
        if error.error_name == "reference_to_removed_object":  # a permission or a job has a stale reference
            exceptions.add(str(error.facts["name"]))
        elif error.error_name == "no_ssh_login_remains":  # with exclusive keys, nobody could log in
            tables.remove("ssh.root_keys")

    data["exclusive"] = {"tables": tables}
    if exceptions:
        data["exclusive"]["except"] = sorted(exceptions)
        notes += _explain_exceptions(exceptions)
    return notes


def _explain_exceptions(exceptions: set[str]) -> Iterator[str]:
    """Yield a general comment, and one for each pattern that may match more objects than intended."""
    yield import_message("exclusive_exceptions")
    for pattern in sorted(exceptions):
        is_for_all_members = pattern.startswith("member/") and pattern.endswith(":*")
        if "*" in pattern and not is_for_all_members:
            yield import_message("exclusive_pattern", pattern=pattern)


def _except_recorded_objects(context: ImportContext) -> list[str]:
    """Add an exception for each object that a script has described and the import lacks, which a plan would remove."""
    notes = [import_message("exclusive_offer")]
    recorded = _list_recorded_names(context)
    if not recorded:
        return notes

    facts, data = context.nodes[0], context.data
    realms = read_realm_sources(facts.lines["realm"], facts.lines["job"])
    view = context.validate(data).view
    missing = [entry for entry in _list_undescribed_objects(facts, view, realms) if entry.name in recorded]
    missing += _list_recorded_memberships(context, view)
    exceptions = {make_object_pattern(entry.name) for entry in missing} | _list_recorded_firewall_objects(context, view)
    if exceptions:
        data["exclusive"] = {"except": sorted(exceptions)}
        notes.append(import_message("exclusive_recorded"))
    return notes


def _list_recorded_names(context: ImportContext) -> set[str]:
    """Return the names of all objects that a script has described."""
    return {*facts.lines["described-access"] for facts in context.nodes}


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
    synced_realms = [name for name, realm in realms.items() if realm.is_synced]
    synced_suffixes = {
        "user": tuple(f"@{name}" for name in synced_realms),
        "group": tuple(f"-{name}" for name in synced_realms),
    }
    described = {entry.name for entry in list_cluster_objects(view)}
    for entry in _list_existing_objects(facts):
        is_synced = entry.id.endswith(synced_suffixes.get(entry.kind.name, ()))
        if entry.name not in described and not entry.is_built_in and not is_synced:
            yield entry

    groups_by_user = {user.name: user.groups or () for user in view.description.user}
    automatic_realms = {name: realm for name, realm in realms.items() if realm.is_synced or realm.has_claim}
    for group, members in _list_groups(facts):
        if is_filled_by_realm(group, automatic_realms) or f"group/{group}" not in described:
            continue
        if is_filled_by_realm(group, realms):
            # A manual sync fills it.
            yield ClusterObject(MEMBERSHIP, f"{group}:*")
            continue
        for user in members:
            # An excepted user keeps its groups.
            is_excepted = user not in groups_by_user and not user.endswith(synced_suffixes["user"])
            if user != "root@pam" and not is_excepted and group not in groups_by_user.get(user, ()):
                yield ClusterObject(MEMBERSHIP, f"{group}:{user}")


def _list_undescribed_logins(
    all_facts: Sequence[Facts], data: dict[str, Any], view: View, tables: Sequence[str]
) -> Iterator[str]:
    """Yield the names of the accounts and root keys that a plan would remove on any node."""
    if "account" in tables:
        for facts in all_facts:
            described = {account.name for account in list_node_accounts(view.description, facts.node)}
            yield from (f"account/{name}" for name in list_open_accounts(facts) if name not in described)
    if "ssh.root_keys" in tables:
        described = {compute_fingerprint(key) for key in view.description.ssh.root_keys}
        yield from (f"root-key/{fingerprint}" for fingerprint in list_root_keys(all_facts, data) - described)


def _describe_local_groups(facts: Facts, data: dict[str, Any], realms: Mapping[str, RealmSource]) -> None:
    """Give `groups` to the users who lack it because a realm adds them to other groups.

    If groups are exclusive, a user without that key would be taken out of all local groups, and the key does not affect
    the realm's groups. A user is skipped if each OpenID login replaces all of the user's groups.
    """
    local_groups = {group["name"] for group in data.get("group", ()) if not is_filled_by_realm(group["name"], realms)}
    memberships = [(group, members) for group, members in _list_groups(facts) if group in local_groups]
    for user in data.get("user", ()):
        realm = realms.get(user["name"].rpartition("@")[2], RealmSource())
        if "groups" in user or user["name"] == "root@pam" or realm.overwrites_groups:
            continue
        groups = [group for group, members in memberships if user["name"] in members]
        if groups:
            user["groups"] = list(dict.fromkeys(groups))


def _list_groups(facts: Facts) -> list[tuple[str, list[str]]]:
    """Return each group with its members."""
    return [(name, split_list(members)) for kind, name, members, *_ in _list_account_fields(facts) if kind == "group"]


def _list_existing_objects(facts: Facts) -> Iterator[ClusterObject]:
    """Yield all removable objects of the cluster, whether or not they can be described."""
    kinds = load_removal_kinds()
    for kind, *fields in _list_account_fields(facts):
        if kind == "acl":
            _propagate, path, holders, roles = fields
            for holder, role in product(split_list(holders), split_list(roles)):
                yield ClusterObject(kinds[kind], f"{path}:{holder}:{role}")
        elif kind in kinds:
            yield ClusterObject(kinds[kind], fields[0])

    for kind in ("storage", "realm"):
        for section in parse_config_sections(kinds[kind].file, facts.lines[kind]):
            yield ClusterObject(kinds[kind], section.id)

    for job in parse_config_sections("jobs.cfg", facts.lines["job"]):
        yield ClusterObject(kinds["sync" if job.type == "realm-sync" else "backup"], job.id)
    if facts.lines["cron"]:
        yield ClusterObject(kinds["backup"], "vzdump.cron:*")

    yield from _list_collection_objects(facts)


def _list_collection_objects(facts: Facts) -> Iterator[ClusterObject]:
    """Yield the removable objects in the facts "object FILE LINE", such as HA rules and SDN zones."""
    for file, lines in group_lines_by_file(facts.lines["object"]).items():
        kinds = [kind for kind in load_removal_kinds().values() if kind.file == file]
        if not kinds:
            continue
        for section in parse_config_sections(file, lines):
            # The kinds of one file name their objects alike, so the kind matters only for a built-in object.
            kind = next((kind for kind in kinds if section.id in kind.built_in), kinds[0])
            yield ClusterObject(kind, section.id)


def _list_account_fields(facts: Facts) -> list[list[str]]:
    """Return the first five fields of each line of user.cfg."""
    padded_lines = [f"{line}::::" for line in facts.lines["account"]]
    return [line.split(":")[:5] for line in padded_lines]
