"""Checks [exclusive], which makes scripts remove the undescribed objects of the tables that it lists.

A pattern in `except`, such as "user/*@pve", protects the matching objects. The description must not refer to an object
that would be removed. `CheckContext.report_undescribed_object` checks most references, and this module the rest.
"""

from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve.collections import list_described_objects, load_cluster_object_kinds
from pvegen.pve.datacenter import NAMED_JOBS_SINCE
from pvegen.pve.removal import HOST_KINDS, UNDO_KINDS, RemovalKind, load_removal_kinds
from pvegen.pve.removal_patterns import can_match_host_kind, list_kinds_for_pattern


def check_exclusive_tables(context: CheckContext) -> None:
    """Check that each pattern can match an object, and that no plan would remove what the description refers to."""
    exclusive = context.description.exclusive
    for number, pattern in enumerate(exclusive.exceptions):
        path = ("exclusive", "except", number)
        can_match_on_node = any(can_match_host_kind(pattern, kind) for kind in (*HOST_KINDS.values(), *UNDO_KINDS))
        can_match = can_match_on_node or pattern.startswith("firewall/") or list_kinds_for_pattern(pattern)
        if context.is_valid(path) and not can_match:
            forms = [kind.prefix + kind.form for kind in _guess_kinds(pattern, exclusive.tables)]
            context.report("exception_matches_nothing", path, value=pattern, forms=forms)

    if "backup" in exclusive.tables and context.target_lacks_feature(NAMED_JOBS_SINCE):
        path = ("exclusive", "tables", exclusive.tables.index("backup"))
        context.report("exclusive_backup_jobs_without_names", path, since=NAMED_JOBS_SINCE)

    if exclusive.tables:
        described = {(entry.kind.name, entry.id) for entry in list_cluster_objects(context.view)}
        for place, table, name in _list_references(context.description):
            if (table, name) not in described:
                context.report_if_removed(place, table, name)


def _guess_kinds(pattern: str, tables: tuple[str, ...]) -> list[RemovalKind]:
    """Return the kinds of objects that an invalid pattern was probably meant for."""
    kinds = [*load_removal_kinds().values(), *HOST_KINDS.values(), *UNDO_KINDS]
    return (
        [kind for kind in kinds if pattern.startswith((kind.prefix, f"{kind.name}/"))]
        or [kind for kind in kinds if kind.table in tables]
        or [load_removal_kinds()["user"]]
    )


def _list_references(description: Description) -> Iterator[tuple[Path, str, str]]:
    """Yield (position, table, name) for the references about which no other check warns."""
    for number, acl in enumerate(description.acl):
        for index, group in enumerate(acl.groups):
            yield ("acl", number, "groups", index), "group", group
        # Proxmox VE deletes the permissions on a storage or pool together with it.
        table, _, name = acl.path[1:].partition("/")
        if table in ("storage", "pool") and name:
            yield ("acl", number, "path"), table, name

    for collection in load_cluster_object_kinds().values():
        user_keys = [key for key, definition in collection.keys.items() if definition.kind == "many user"]
        for key in user_keys:
            for number, entry in enumerate(list_described_objects(description, collection.name)):
                for index, user in enumerate(getattr(entry, key) or ()):
                    yield (*collection.name.split("."), number, key, index), "user", user
