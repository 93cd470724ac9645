"""Collects the items that were deleted from a description, for the notices of `build`, `diff`, `apply` and `verify`.

An item is a cluster-wide object, such as a user, or a host entry, such as a [[file]]. An object that would stay in the
cluster carries advice on how to make pvegen remove it: with its `exclusive_tables` as `tables` in [exclusive], all
undescribed objects of these tables are removed.
"""

from collections.abc import Iterable
from functools import cache

from pvegen.comparison.dropped import decide_fate, list_dropped_objects
from pvegen.comparison.dropped_host import list_dropped_host_entries
from pvegen.describe.derivation.views import View
from pvegen.describe.load import validate_description
from pvegen.document.source import Source
from pvegen.output.manifest import convert_to_plain_data
from pvegen.pve.removal import parse_access_object
from pvegen.tables.dropped_object import DroppedObject
from pvegen.targets import Targets


def list_dropped_entries(old: View, new: View, targets: Targets) -> list[DroppedObject]:
    """Return the host entries and the cluster-wide objects that only the old description has."""
    return _check_advice([*list_dropped_host_entries(old, new), *list_dropped_objects(old, new)], new, targets)


def describe_deleted_access(names: Iterable[str], view: View, targets: Targets) -> list[DroppedObject]:
    """Return how the users, tokens and permissions that a node has reported can be removed.

    `names` are objects that are no longer described but still exist, such as "user/ben@pve".
    """
    objects = filter(None, map(parse_access_object, names))
    dropped = [decide_fate(item, view) for item in objects]
    return _check_advice(dropped, view, targets)


def _check_advice(dropped: list[DroppedObject], view: View, targets: Targets) -> list[DroppedObject]:
    """Withdraw the advice to make a table exclusive, if the description would then have an error."""

    @cache
    def count_errors(tables: tuple[str, ...]) -> int:
        data = convert_to_plain_data(view.description)
        data["exclusive"] = data.get("exclusive", {}) | {"tables": list(tables)}
        _, diagnostics = validate_description(Source(name="", text=""), data, targets)
        return sum(not diagnostic.is_warning for diagnostic in diagnostics)

    # The data lacks the content of source files, which may cause errors of its own.
    present_tables = view.description.exclusive.tables
    checked = []
    for item in dropped:
        if item.exclusive_tables and count_errors(item.exclusive_tables) > count_errors(present_tables):
            item = item._replace(exclusive_tables=())
        checked.append(item)
    return checked
