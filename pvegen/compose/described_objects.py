"""Lists the cluster-wide objects of a build, so that a later script can name those that it has dropped."""

from __future__ import annotations

from collections.abc import Iterator

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.declaration import load_declaration


def list_described_object_lines(view: View) -> list[str]:
    """Return the lines that the shell function `judge_dropped_objects` compares.

    Each is the name of an object, or "all PREFIX" for a list that is described completely: apply removes the other
    objects whose names have this prefix. "except PATTERN" hands objects over to another tool.
    There are no commands, because only [exclusive] brings any into a script.
    """
    lines = [*_list_object_lines(view), *_list_membership_lines(view.description)]
    for list_lines in filter(None, (load_declaration(table).list_objects for table in view.tables)):
        lines += list_lines(view)
    lines += (f"except {escape_non_ascii(pattern)}" for pattern in view.description.exclusive.exceptions)
    return sorted(set(lines))


def _list_object_lines(view: View) -> Iterator[str]:
    for one in (one for one in list_cluster_objects(view) if not one.is_built_in):
        yield one.name
        if one.kind.name == "acl":
            # The roles of a holder on a path are a list.
            yield f"all {one.name.rpartition(':')[0]}:"


def _list_membership_lines(description: Description) -> Iterator[str]:
    for user in (user for user in description.user if user.groups is not None):
        prefix = f"user/{escape_non_ascii(user.name)}/group/"
        yield f"all {prefix}"
        yield from (prefix + group for group in user.groups or ())
