"""Names the access that `pvegen pull` would add to the description."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from pvegen.describe.model.kinds_cluster import parse_epoch_seconds
from pvegen.messages.catalogue import format_message
from pvegen.tables.access.pull_permissions import NOT_PROPAGATED
from pvegen.tables.pull_rules import Entry, Values

_format = partial(format_message, "pull")
_NO_ACCESS = "NoAccess"
_GRANTING_LISTS = {"user": "groups", "role": "privileges", "pool": "storages"}


def list_new_access(old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
    """Yield a line for each new login, membership, privilege and permission."""
    for name, entry in {**new, **old}.items():
        before, after = (one[name].values if name in one else {} for one in (old, new))
        if entry.table == "acl":
            yield from _list_new_roles(entry, before, after)
        elif after and entry.table in ("user", "token", "realm"):
            if not before:
                yield _format("access_new", name=name)
            elif keys := _list_loosened_keys(entry.table, before, after):
                yield _format("access_changed", name=name, keys=", ".join(keys))
        if (key := _GRANTING_LISTS.get(entry.table)) and (items := _list_added(key, before, after)):
            yield _format("access_items", name=name, key=key, items=", ".join(items))


def _list_added(key: str, before: Values, after: Values) -> list[str]:
    return [item for item in after.get(key, ()) if item not in before.get(key, ())]


def _list_new_roles(entry: Entry, before: Values, after: Values) -> Iterator[str]:
    place = {"holder": entry.values["holder"], "path": entry.values["path"]}
    now_propagated = [role for role in _list_added(NOT_PROPAGATED, after, before) if role in after.get("roles", ())]
    for key, roles in (("access_role", _list_added("roles", before, after)), ("access_below", now_propagated)):
        yield from (_format(key, role=role, **place) for role in roles if role != _NO_ACCESS)
    now_limited = [role for role in _list_added(NOT_PROPAGATED, before, after) if role in before.get("roles", ())]
    if _NO_ACCESS in (*_list_added("roles", after, before), *now_limited):
        yield _format("access_unblocked", role=_NO_ACCESS, **place)


def _list_loosened_keys(table: str, before: Values, after: Values) -> list[str]:
    changed = [key for key in before | after if before.get(key) != after.get(key)]
    if table == "realm":
        return [key for key in changed if key not in ("comment", "default", "sync_time")]
    old_end, new_end = (int(parse_epoch_seconds(one["expire"])) if "expire" in one else 0 for one in (before, after))
    # An expiry that was not described may have been earlier.
    is_loosened = {
        "enable": after.get("enable"),
        "privsep": not after.get("privsep"),
        "expire": not 0 < new_end < old_end,
    }
    return [key for key in changed if is_loosened.get(key)]
