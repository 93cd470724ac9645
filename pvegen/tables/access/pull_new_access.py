"""Names the access that `pvegen pull` would add to the description.

`old` and `new` are the description's objects before and after the pull, by names such as "user/anna@pve". An "acl"
entry has all `roles` of one `holder` (a user, group or token) on one `path`. Its key NOT_PROPAGATED lists the roles
that do not apply below that path.
"""

import math
from collections.abc import Iterator, Mapping
from functools import partial

from pvegen.describe.model.kinds_cluster import parse_epoch_seconds
from pvegen.messages.catalogue import format_message
from pvegen.tables.access.pull_permissions import NOT_PROPAGATED
from pvegen.tables.pull_rules import Entry, Values

_format = partial(format_message, "pull")
_NO_ACCESS = "NoAccess"
# By table, the key whose items give access.
_GRANTING_LISTS = {"user": "groups", "role": "privileges", "pool": "storages"}


def list_new_access(old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
    """Yield a line for each new login, membership, privilege and permission."""
    for name, entry in {**new, **old}.items():
        before = old[name].values if name in old else {}
        after = new[name].values if name in new else {}
        if entry.table == "acl":
            yield from _list_new_roles(entry, before, after)
        elif after and entry.table in ("user", "token", "realm"):
            if not before:
                yield _format("access_new", name=name)
            elif keys := _list_loosened_keys(entry.table, before, after):
                yield _format("access_changed", name=name, keys=", ".join(keys))

        if entry.table in _GRANTING_LISTS:
            key = _GRANTING_LISTS[entry.table]
            items = _list_added(key, before, after)
            if items:
                yield _format("access_items", name=name, key=key, items=", ".join(items))


def _list_added(key: str, before: Values, after: Values) -> list[str]:
    return [item for item in after.get(key, ()) if item not in before.get(key, ())]


def _list_removed(key: str, before: Values, after: Values) -> list[str]:
    return [item for item in before.get(key, ()) if item not in after.get(key, ())]


def _list_new_roles(entry: Entry, before: Values, after: Values) -> Iterator[str]:
    """Yield a line for each role that is new or now reaches the paths below, and for a NoAccess that blocks less."""
    place = {"holder": entry.values["holder"], "path": entry.values["path"]}
    for role in _list_added("roles", before, after):
        if role != _NO_ACCESS:
            yield _format("access_role", role=role, **place)

    for role in _list_removed(NOT_PROPAGATED, before, after):
        if role != _NO_ACCESS and role in after.get("roles", ()):
            yield _format("access_below", role=role, **place)

    was_blocked = _NO_ACCESS in before.get("roles", ())
    is_lifted = _NO_ACCESS not in after.get("roles", ())
    stops_propagating = _NO_ACCESS in _list_added(NOT_PROPAGATED, before, after)
    if was_blocked and (is_lifted or stops_propagating):
        yield _format("access_unblocked", role=_NO_ACCESS, **place)


def _list_loosened_keys(table: str, before: Values, after: Values) -> list[str]:
    """Return the changed keys of a user, token or realm that may allow more than before."""
    unset = _list_added("unset", before, after)
    changed = [key for key in before | after if key != "unset" and before.get(key) != after.get(key)]
    changed += [key for key in unset if key not in changed]
    if table == "realm":
        return [key for key in changed if key not in ("comment", "default", "sync_time")]

    # Any other change of the expiry may extend it: an expiry that was not described may have been earlier.
    expires_earlier = "expire" in before and _parse_expiry(after) < _parse_expiry(before)
    is_loosened = {
        "enable": after.get("enable") or "enable" in unset,
        "privsep": after.get("privsep") is False,
        "expire": not expires_earlier,
    }
    return [key for key in changed if is_loosened.get(key)]


def _parse_expiry(values: Values) -> float:
    """Return the expiry in seconds since 1970, or infinity if there is none."""
    seconds = int(parse_epoch_seconds(values["expire"])) if "expire" in values else 0
    return seconds or math.inf
