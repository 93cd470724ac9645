"""Removes imported settings that a description does not allow, and leaves a comment with the reason for each."""

from __future__ import annotations

import json
from typing import Any

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import MapOf
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.messages.diagnostic import Diagnostic
from pvegen.probe import import_message
from pvegen.probe.validation import format_error_reason, validate_imported_data
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.targets import Targets

Data = dict[str, Any]
Notes = dict[Path, list[str]]

# The lists of an ACL's holders.
_APART = ("groups", "users", "tokens")
# Without one of these keys, a backup job would run for all guests, or on every day.
_JOB_LIMITS = ("guests", "pool", "days")
_NAMES = ("name", "id", "to", "network", "dev")


def drop_invalid_settings(data: Data, notes: Notes, targets: Targets) -> None:
    """Remove invalid settings until the description can be built. A node's name and address are never removed."""
    reasons: dict[int, str] = {}
    had = _collect_acl_roles(data)
    while True:
        taken: set[Path] = set()
        for error in sorted(
            validate_imported_data(data, targets).errors, key=lambda one: _get_path_sort_key(one.path), reverse=True
        ):
            table, key, item = _split_error_path(data, error.path)
            if not taken & {table, (*table, key)} and _drop_setting(data, notes, (table, key, item), error, reasons):
                taken |= {table, (*table, key)}
        if not taken and not _drop_incomplete_acls(data, notes, had):
            return


def _collect_acl_roles(data: Data) -> dict[tuple[str, str], set[str]]:
    """Map each pair of an ACL path and a user, group or token to its roles."""
    found: dict[tuple[str, str], set[str]] = {}
    for acl in data.get("acl", ()):
        for who in (f"{key}:{one}" for key in _APART for one in acl.get(key, ())):
            found.setdefault((acl["path"], who), set()).update(acl["roles"])
    return found


def _drop_incomplete_acls(data: Data, notes: Notes, had: dict[tuple[str, str], set[str]]) -> bool:
    """Remove an imported ACL entirely if some of its roles were dropped as invalid.

    Otherwise the generated scripts would revoke the dropped roles.
    """
    parts = {place for place, roles in _collect_acl_roles(data).items() if roles != had[place]}
    for number, acl in reversed([*enumerate(data.get("acl", ()))] if parts else []):
        for key in _APART:
            if key in acl:
                acl[key] = [one for one in acl[key] if (acl["path"], f"{key}:{one}") not in parts]
                if not acl[key]:
                    del acl[key]
        if not acl.keys() & set(_APART):
            _remove_table(data, notes, ("acl", number))
    notes.setdefault(("acl",), []).extend(
        import_message("other_thing", thing=f"acl {path} {who.partition(':')[2]}") for path, who in sorted(parts)
    )
    return bool(parts)


def _get_path_sort_key(path: Path) -> list[tuple[bool, int, str]]:
    """Return a key that sorts list indexes numerically, so that items can be removed from last to first."""
    return [(isinstance(part, int), part if isinstance(part, int) else 0, str(part)) for part in path]


def _split_error_path(data: Data, path: Path) -> tuple[Path, str, int | None]:
    """Split the key path of a validation error into (path of the table, key, index in the key's list)."""
    here: Any = data
    for number, part in enumerate(path):
        if isinstance(here, list) and int(part) >= len(here):  # the table has just been removed
            return path[: number + 1], "", None
        inner = here.get(part) if isinstance(here, dict) else here[part]
        if not isinstance(inner, dict) and not (isinstance(inner, list) and inner and isinstance(inner[0], dict)):
            item = path[number + 1] if len(path) > number + 1 else None
            return path[:number], str(part), item if isinstance(item, int) else None
        here = inner
    return path, "", None


def _drop_setting(
    data: Data, notes: Notes, place: tuple[Path, str, int | None], error: Diagnostic, reasons: dict[int, str]
) -> bool:
    """Remove the smallest invalid part: a list item, a key or a table. Return whether anything was removed."""
    path, key, item = place
    table = _get_value_at(data, path)
    why = reasons.get(id(table)) or format_error_reason(error)
    if not isinstance(table, dict):
        return False
    collection = load_cluster_object_kinds().get(".".join(map(str, path[:-1])))
    is_essential = collection is not None and collection.is_indivisible and key not in ("comment", "alias")
    is_essential |= path[:-1] == ("backup",) and key in _JOB_LIMITS
    if key in table and not _is_required(path, key) and not is_essential:
        value = table[key]
        if item is not None and _has_independent_items(path, key):
            value = value.pop(item)
            why = format_error_reason(error)
        if value is table.get(key) or not table[key]:
            del table[key]
        reasons[id(table)] = why
        shown = json.dumps(value, ensure_ascii=False)
        notes.setdefault(path, []).insert(0, import_message("no_key", key=spell_key(key), value=shown, why=why))
        return True
    if ("ceph",) in (path, (*path, key)) and "ceph" in data:
        # Ceph cannot be described without its network or monitors, or on a target that lacks it.
        del data["ceph"]
        notes.setdefault(("ceph",), []).insert(0, import_message("ceph_left", why=why))
        return True
    if len(path) < 2 or not isinstance(path[-1], int) or path[:-1] == ("node",):
        return False
    name = next((str(table[name]) for name in ((collection.id,) if collection else _NAMES) if name in table), "")
    more = _remove_table(data, notes, path)
    notes.setdefault(path[:-1], [])[:0] = [import_message("no_table", table=path[-2], name=name, why=why), *more]
    return True


def _has_independent_items(path: Path, key: str) -> bool:
    """Return whether one item can be removed from this list without changing the meaning of the rest."""
    if path[:1] == ("acl",):
        return key in _APART
    return path[-1:] == ("kernel",) or (path[:1] == ("node",) and key == "addresses")


def _get_value_at(data: Data, path: Path) -> Any:
    here: Any = data
    for part in path:
        here = here[part]
    return here


def _is_required(path: Path, key: str) -> bool:
    """Return whether the key is required in the table at this path."""
    kind: Any = Description
    for part in path:
        kind = kind.KEYS[part].kind if isinstance(part, str) else kind
    if isinstance(kind, MapOf):
        return False
    assert issubclass(kind, Table)
    return key in kind.KEYS and kind.KEYS[key].default is REQUIRED


def _remove_table(data: Data, notes: Notes, path: Path) -> list[str]:
    """Remove one table from a TOML array of tables, and return that table's comments.

    The comments of the following tables stay attached to them.
    """
    above, number = path[:-1], int(path[-1])
    tables = _get_value_at(data, above)
    del tables[number]
    if not tables:
        del _get_value_at(data, path[:-2])[path[-2]]
    depth = len(above)
    below = [noted for noted in notes if noted[:depth] == above and len(noted) > depth]
    moved = {noted: notes.pop(noted) for noted in below}
    left = []
    for noted, lines in moved.items():
        at = int(noted[depth])
        if at == number:
            left += lines
        else:
            notes[(*above, at - (at > number), *noted[depth + 1 :])] = lines
    return left
