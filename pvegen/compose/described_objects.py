"""Lists the described cluster-wide objects for the first node's script.

By comparing this list with that of an earlier build, a script finds the objects that were deleted from the description.
"""

from collections.abc import Iterator

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.declaration import load_declaration


def list_described_object_lines(view: View) -> list[str]:
    """Return the lines that the shell function `judge_dropped_objects` compares.

    A line has one of four forms:

    - "user/anna@pve": this object is described.
    - "all user/anna@pve/group/": all objects with this prefix are described, and apply removes any others.
    - "except user/*@ldap": the matching objects are left to another tool.
    - "imported user/carl@pve": an import has found this object, and it is no longer described.

    The lines have only names, and no commands that remove the objects.
    """
    lines = [*_list_object_lines(view), *_list_membership_lines(view.description)]
    for table in view.tables:
        if list_objects := load_declaration(table).list_objects:
            lines += list_objects(view)
    lines += (f"except {escape_non_ascii(pattern)}" for pattern in view.description.exclusive.exceptions)
    return sorted(set(lines))


def _list_object_lines(view: View) -> Iterator[str]:
    for cluster_object in list_cluster_objects(view):
        if cluster_object.is_built_in:
            continue
        yield cluster_object.name
        if cluster_object.kind.name == "acl":
            # The name ends with ":ROLE". The roles of a user, group or token on a path are a complete list.
            name_without_role = cluster_object.name.rpartition(":")[0]
            yield f"all {name_without_role}:"


def _list_membership_lines(description: Description) -> Iterator[str]:
    for user in description.user:
        if user.groups is None:
            continue
        prefix = f"user/{escape_non_ascii(user.name)}/group/"
        yield f"all {prefix}"
        yield from (prefix + group for group in user.groups)
