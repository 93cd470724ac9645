"""Names the access that an import has found, and finds what has been deleted from the description since.

A script removes only what an apply has recorded. `imported` in [exclusive] replaces that record until then. Besides
the names of accounts/imported.py and firewall/imported.py, it has:

    user/NAME     user/NAME/group/GROUP     token/ID     acl/PATH:HOLDER:ROLE     key/OBJECT/OPTION

The last is a key with an unsafe value. It is reset or reported only while its object is described.
"""

from collections.abc import Iterator
from fnmatch import fnmatchcase

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.pve.collections import list_described_objects
from pvegen.pve.deleted_keys import list_safe_values
from pvegen.pve.removal import load_removal_kinds
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.accounts.imported import list_login_names
from pvegen.tables.firewall.imported import is_firewall_owner_described, list_firewall_access

_OBJECT_PREFIXES = ("user/", "token/", "acl/")
_KEY = "key/"


def list_access_names(view: View) -> list[str]:
    """Return the value of `imported` for a description that `pvegen import` has just made."""
    return [*sorted(_list_cluster_access(view)), *list_login_names(view.description)]


def list_deleted_import_lines(view: View) -> list[str]:
    """Return "imported NAME" for the deleted cluster-wide access, for snippets/objects/applied.awk."""
    imported = set(view.description.exclusive.imported)
    if not imported:
        return []
    deleted = sorted(imported - _list_cluster_access(view))
    key_owners = {name for _, name, _ in _list_key_owners(view)}
    return [f"imported {name}" for name in deleted if _is_removable(name, view.description, key_owners)]


def _is_removable(name: str, description: Description, key_owners: set[str]) -> bool:
    """Return whether the name is cluster-wide, and its owner has not been left to another tool."""
    if name.startswith(_KEY):
        return name.removeprefix(_KEY).rpartition("/")[0] in key_owners
    if name.startswith("firewall/"):
        return is_firewall_owner_described(name, description)
    return name.startswith(_OBJECT_PREFIXES)


def _list_cluster_access(view: View) -> set[str]:
    return {
        *_list_access_objects(view),
        *_list_memberships(view.description),
        *_list_unsafe_keys(view),
        *list_firewall_access(view),
    }


def _list_access_objects(view: View) -> set[str]:
    """Return the users, tokens and permissions. NoAccess is left out, because its removal would give access."""
    names = {entry.name for entry in list_cluster_objects(view) if not entry.is_built_in}
    return {name for name in names if name.startswith(_OBJECT_PREFIXES) and not name.endswith(":NoAccess")}


def _list_memberships(description: Description) -> Iterator[str]:
    """Yield the memberships, except in the groups whose only role is NoAccess."""
    roles_by_group: dict[str, set[str]] = {}
    for acl in description.acl:
        for group in acl.groups:
            roles_by_group.setdefault(group, set()).update(acl.roles)
    for user in description.user:
        for group in user.groups or ():
            if roles_by_group.get(group) != {"NoAccess"}:
                yield f"user/{escape_non_ascii(user.name)}/group/{group}"


def _list_unsafe_keys(view: View) -> Iterator[str]:
    """Yield the described keys that are reset or judged once they are deleted, unless their value is safe."""
    for table_name, name, table in _list_key_owners(view):
        for key, (option, patterns) in list_safe_values(table_name).items():
            value = getattr(table, key)
            stored = int(value) if isinstance(value, bool) else value
            if value is not None and not any(fnmatchcase(str(stored), pattern) for pattern in patterns):
                yield f"{_KEY}{name}/{option}"


def _list_key_owners(view: View) -> Iterator[tuple[str, str, Table]]:
    """Yield the table's name, the name in plans and the entry of each described object that can have such keys."""
    description = view.description
    if description.datacenter.list_explicit_keys():
        yield "datacenter", "options", description.datacenter
    cluster_objects = list_cluster_objects(view)
    for table_name in filter(list_safe_values, load_removal_kinds()):
        names = [entry.name for entry in cluster_objects if entry.kind.name == table_name]
        entries = list_described_objects(description, table_name)
        # The storages of local pools come last, and have no entry.
        for name, entry in zip(names, entries, strict=False):
            yield table_name, name, entry
