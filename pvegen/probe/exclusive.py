"""Adds [exclusive] to an imported description. Each object that the description lacks becomes an exception."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.access import find_directory_realms, split_list
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.probe.validation import validate_imported_data
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.removal import ClusterObject, load_removal_kinds
from pvegen.pve.versions import target_lacks_feature
from pvegen.targets import Targets

_TABLES = ("user", "group", "token", "role", "acl", "backup")


def add_exclusive_table(
    all_facts: Sequence[Facts], data: dict[str, Any], notes: dict[Path, list[str]], targets: Targets
) -> None:
    """Make the access tables and the backup jobs exclusive, in such a way that a plan removes nothing."""
    facts = next(one for one in all_facts if one.node == data["node"][0]["name"])
    synced = [
        realm
        for realm, is_synced in find_directory_realms(facts.lines["realm"], facts.lines["job"]).items()
        if is_synced
    ]
    # The node leaves the users and groups of a synced realm alone.
    suffixes = {"user": tuple(f"@{realm}" for realm in synced), "group": tuple(f"-{realm}" for realm in synced)}
    described = {one.name for one in list_cluster_objects(validate_imported_data(data, targets).view)}
    missing = [
        one
        for one in _list_existing_objects(facts)
        if one.name not in described and not one.is_built_in and not one.id.endswith(suffixes.get(one.kind.name, ()))
    ]
    has_named_jobs = not target_lacks_feature(targets.load(data["cluster"]["target"]), NAMED_JOBS_SINCE)
    skipped = () if has_named_jobs else ("backup",)
    # A pattern cannot contain spaces or control characters.
    exceptions = [re.sub("[^!-~]+", "*", one.name) for one in missing if one.kind.name not in skipped]
    tables = [table for table in _TABLES if table not in skipped]
    _describe_local_groups(facts, data, suffixes["group"])
    data["exclusive"] = {"tables": tables, "except": exceptions}
    # A permission or a job may still refer to an object that no longer exists.
    mistakes = validate_imported_data(data, targets).mistakes
    exceptions += [str(mistake.facts["name"]) for mistake in mistakes if mistake.code == "PVE682"]
    data["exclusive"] = {"tables": tables} | ({"except": sorted(set(exceptions))} if exceptions else {})
    notes[("exclusive",)] = [import_message("exclusive_tables")]
    if exceptions:
        notes[("exclusive",)].append(import_message("exclusive_exceptions"))
    notes[("exclusive",)] += [
        import_message("exclusive_pattern", pattern=one) for one in sorted(set(exceptions)) if "*" in one
    ]


def _describe_local_groups(facts: Facts, data: dict[str, Any], synced: tuple[str, ...]) -> None:
    """Give `groups` to the users who lack it because they are also in synced groups.

    With exclusive groups, the key leaves the synced groups alone, and a user without it would leave the others.
    """
    groups = [(fields[1], split_list(fields[2])) for fields in _list_account_fields(facts) if fields[0] == "group"]
    for user in data.get("user", ()):
        local = [group for group, members in groups if user["name"] in members and not group.endswith(synced)]
        if local and "groups" not in user and user["name"] != "root@pam":
            user["groups"] = local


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
