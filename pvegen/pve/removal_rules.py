"""Formats the rules by which a node removes cluster-wide objects. `snippets/exclusive/model.awk` reads them.

    kind KIND PREFIX FILE TYPE,TYPE...   the sections of a file that are objects of this kind
    command|nested|also KIND TEXT        these fields of removal.toml
    built-in PREFIX ID...                objects that are never removed
    refers PREFIX OPTION PREFIX          an option that names another object
    locates PREFIX OPTION                an option with a path that may lie on a storage

A prefix is the start of an object's name in plans, such as "user/".

For example, "refers job/ storage storage/" says that the option `storage` of a backup job names a storage. The node
does not remove a storage that is in use in this way.
"""

from collections.abc import Iterator
from textwrap import wrap

from pvegen.pve import access, storage
from pvegen.pve.collections import list_object_kinds_with_prefix, load_cluster_object_kinds
from pvegen.pve.removal import MEMBERSHIP, RemovalKind, load_removal_kinds

# (kind, option, kind that the option names), in addition to `refers` in collections.toml.
REFERENCES = (
    ("backup", "storage", "storage"),
    ("backup", "fleecing", "storage"),
    ("backup", "pool", "pool"),
    ("backup", "notification-target", "notifications.sendmail"),
    ("storage", "base", "storage"),
    # A storage counts as used by a pool only if the description lists it in `storages`. Proxmox VE's own option is
    # "storage", and loses the entry when the storage is removed.
    ("pool", "storages", "storage"),
    ("sdn.zone", "bridge", "sdn.vnet"),
)
# (kind, option) for the options with a path that may lie on a storage.
PATHS = (
    ("storage", "path"),
    ("backup", "dumpdir"),
    ("backup", "tmpdir"),
    ("backup", "script"),
    ("mapping.dir", "map"),
)
# The node reads these kinds in one pass. Proxmox VE edits them when it removes a storage, too.
USER_CFG_PREFIXES = ("user/", "token/", "group/", "member/", "role/", "pool/", "acl/")


def list_kinds() -> list[RemovalKind]:
    """Return all kinds of removable objects, memberships too, in the order of their removal."""
    acl, *others = load_removal_kinds().values()
    return [acl, MEMBERSHIP, *others]


def format_all_rules() -> str:
    """Return the rules for all kinds of objects, one on each line."""
    lines = [*define_kind(kind) for kind in list_kinds()]
    lines += [f"refers {prefix} {option} {other}" for prefix, option, other in list_references()]
    lines += [f"locates {prefix} {option}" for prefix, option in list_paths()]
    return "\n".join(lines)


def format_all_sources() -> str:
    """Return the arguments with which `cluster_values` lists all removable objects, one on each line."""
    return "\n".join(sorted({get_source(kind.prefix) for kind in list_kinds()}))


def list_paths() -> list[tuple[str, str]]:
    """Return (prefix, option) for each option with a path that may lie on a storage."""
    return [(load_removal_kinds()[kind].prefix, key) for kind, key in PATHS]


def define_kind(kind: RemovalKind) -> Iterator[str]:
    """Yield the rules that say how an object of this kind is recognized and removed."""
    yield f"kind {kind.name} {kind.prefix} {kind.file} {','.join(_list_section_types(kind))}"
    for field in ("command", "nested", "also"):
        if getattr(kind, field):
            yield f"{field} {kind.name} {getattr(kind, field)}"
    yield from (f"built-in {kind.prefix} {row}" for row in wrap(" ".join(kind.built_in), 90, break_on_hyphens=False))


def _list_section_types(kind: RemovalKind) -> list[str]:
    """Return the types whose removal is known. Another type, such as a storage plugin, might delete data with it."""
    if collection := load_cluster_object_kinds().get(kind.name):
        if collection.is_type_in_id:
            return ["vm", "ct"]
        return list(collection.types) or [collection.type]
    types = {"storage": [*storage.TYPES], "realm": [*access.REALMS], "backup": ["vzdump"], "sync": ["realm-sync"]}
    return types.get(kind.name, [kind.name])


def list_references() -> list[tuple[str, str, str]]:
    """Return (prefix, option, prefix) for each option that names other objects."""
    kinds = load_removal_kinds()
    declared = [
        (collection.name, key, list_object_kinds_with_prefix(other)[0].name)
        for collection in load_cluster_object_kinds().values()
        for key, other in collection.refers.items()
    ]
    return [(kinds[kind].prefix, key, kinds[other].prefix) for kind, key, other in (*REFERENCES, *declared)]


def get_source(prefix: str) -> str:
    """Return the argument for which the shell function `cluster_values` lists the objects with this prefix."""
    return "user" if prefix in USER_CFG_PREFIXES else prefix.removesuffix("/")
