"""Removes imported settings that a description does not allow, and leaves a comment with the reason for each.

`data` is the description as TOML data, and `notes` has its comments by path. A path has keys and list indexes, such as
("storage", 0, "content"). The holders of an ACL are the users, groups and tokens to which it gives its roles.
"""

import json
from typing import Any, NamedTuple

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import MapOf
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.messages.diagnostic import Diagnostic
from pvegen.probe import import_message
from pvegen.probe.validation import format_error_reason, validate_imported_data
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.support.passwords import mask_setting
from pvegen.targets import Targets

Data = dict[str, Any]
Notes = dict[Path, list[str]]
_Grant = tuple[str, str, str]
"""The path of an ACL, one of `_ACL_HOLDER_KEYS`, and a user, group or token in that list."""

_ACL_HOLDER_KEYS = ("groups", "users", "tokens")
# Without one of these keys, a backup job would run for all guests, or on every day.
_JOB_LIMITS = ("guests", "pool", "days")
_ID_KEYS = ("name", "id", "to", "network", "dev")


class _Place(NamedTuple):
    """The place of an error: a table, its key or "", and the index in that key's list or None."""

    table: Path
    key: str = ""
    item: int | None = None


def drop_invalid_settings(data: Data, notes: Notes, targets: Targets) -> None:
    """Remove invalid settings until the description can be built. A node's name and address are never removed."""
    # Why a table has lost a key, by the table's id(). Its later errors are taken for consequences of that.
    reasons: dict[int, str] = {}
    original_roles = _collect_acl_roles(data)

    has_dropped = True
    while has_dropped:
        errors = validate_imported_data(data, targets).errors
        has_dropped = _drop_one_setting_per_table(data, notes, errors, reasons)
        if not has_dropped:
            has_dropped = _drop_incomplete_acls(data, notes, original_roles)


def _drop_one_setting_per_table(data: Data, notes: Notes, errors: list[Diagnostic], reasons: dict[int, str]) -> bool:
    """Return whether anything was removed. One removal may fix a table's other errors, so these wait."""
    edited_paths: set[Path] = set()
    for error in sorted(errors, key=lambda error: _get_path_sort_key(error.path), reverse=True):
        place = _split_error_path(data, error.path)
        paths = {place.table, (*place.table, place.key)}
        if paths & edited_paths:
            continue
        is_dropped = _drop_setting(data, notes, place, error, reasons)
        if is_dropped:
            edited_paths |= paths
    return bool(edited_paths)


def _collect_acl_roles(data: Data) -> dict[_Grant, set[str]]:
    roles: dict[_Grant, set[str]] = {}
    for acl in data.get("acl", ()):
        for key in _ACL_HOLDER_KEYS:
            for holder in acl.get(key, ()):
                roles.setdefault((acl["path"], key, holder), set()).update(acl["roles"])
    return roles


def _drop_incomplete_acls(data: Data, notes: Notes, original_roles: dict[_Grant, set[str]]) -> bool:
    """Remove an imported ACL entirely if some of its roles were dropped as invalid.

    Otherwise the generated scripts would revoke the dropped roles.
    """
    comments = notes.setdefault(("acl",), [])
    incomplete = {grant for grant, roles in _collect_acl_roles(data).items() if roles != original_roles[grant]}
    if not incomplete:
        return False

    for number, acl in reversed(list(enumerate(data["acl"]))):
        for key in acl.keys() & _ACL_HOLDER_KEYS:
            acl[key] = [holder for holder in acl[key] if (acl["path"], key, holder) not in incomplete]
            if not acl[key]:
                del acl[key]
        if acl.keys().isdisjoint(_ACL_HOLDER_KEYS):
            _remove_table(data, notes, ("acl", number))

    for path, _, holder in sorted(incomplete):
        comments.append(import_message("other_thing", thing=f"acl {path} {holder}"))
    return True


def _get_path_sort_key(path: Path) -> list[tuple[bool, int, str]]:
    """Return a key that sorts list indexes numerically, so that items can be removed from last to first."""
    return [(isinstance(part, int), part if isinstance(part, int) else 0, str(part)) for part in path]


def _split_error_path(data: Data, path: Path) -> _Place:
    """Follow the path of a validation error until it leaves the tables."""
    container: Any = data
    for depth, part in enumerate(path):
        if isinstance(container, list) and int(part) >= len(container):  # the table has just been removed
            return _Place(path[: depth + 1])

        value = container.get(part) if isinstance(container, dict) else container[part]
        is_array_of_tables = isinstance(value, list) and value and isinstance(value[0], dict)
        if not isinstance(value, dict) and not is_array_of_tables:
            item = path[depth + 1] if len(path) > depth + 1 else None
            return _Place(path[:depth], str(part), item if isinstance(item, int) else None)
        container = value
    return _Place(path)


def _drop_setting(data: Data, notes: Notes, place: _Place, error: Diagnostic, reasons: dict[int, str]) -> bool:
    """Remove the smallest invalid part: a list item, a key or a table. Return whether anything was removed."""
    path, key, item = place
    table = _get_value_at(data, path)
    why = reasons.get(id(table)) or format_error_reason(error)
    if not isinstance(table, dict):
        return False

    collection = load_cluster_object_kinds().get(".".join(map(str, path[:-1])))
    # An object would mean something else without an essential key, so the whole table is removed instead.
    is_essential = collection is not None and collection.is_indivisible and key not in ("comment", "alias")
    is_essential |= path[:-1] == ("backup",) and key in _JOB_LIMITS
    if key in table and not _is_required(path, key) and not is_essential:
        value = table[key]
        if item is not None and _has_independent_items(path, key):
            value = value.pop(item)
            why = format_error_reason(error)
            if not table[key]:
                del table[key]
        else:
            del table[key]
        if error.error_name == "literal_password":
            notes.setdefault(path, []).insert(0, import_message("has_password", key=spell_key(key)))
            return True
        reasons[id(table)] = why
        shown = json.dumps(mask_setting(key, value), ensure_ascii=False)
        notes.setdefault(path, []).insert(0, import_message("no_key", key=spell_key(key), value=shown, why=why))
        return True

    concerns_ceph = path == ("ceph",) or (path == () and key == "ceph")
    if concerns_ceph and "ceph" in data:
        # Ceph cannot be described without its network or monitors, or on a target that lacks it.
        del data["ceph"]
        notes.setdefault(("ceph",), []).insert(0, import_message("ceph_left", why=why))
        return True

    is_in_array = len(path) >= 2 and isinstance(path[-1], int)
    if not is_in_array or path[:-1] == ("node",):
        return False
    id_keys = (collection.id,) if collection else _ID_KEYS
    name = next((str(table[id_key]) for id_key in id_keys if id_key in table), "")
    table_comments = _remove_table(data, notes, path)
    notes.setdefault(path[:-1], [])[:0] = [
        import_message("no_table", table=path[-2], name=name, why=why),
        *table_comments,
    ]
    return True


def _has_independent_items(path: Path, key: str) -> bool:
    """Return whether one item can be removed from this list without changing the meaning of the rest."""
    if path[:1] == ("acl",):
        return key in _ACL_HOLDER_KEYS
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
    array, number = path[:-1], int(path[-1])
    tables = _get_value_at(data, array)
    del tables[number]
    if not tables:
        del _get_value_at(data, path[:-2])[path[-2]]

    depth = len(array)
    note_paths = [note_path for note_path in notes if note_path[:depth] == array and len(note_path) > depth]
    moved = {note_path: notes.pop(note_path) for note_path in note_paths}
    table_comments = []
    for note_path, lines in moved.items():
        index = int(note_path[depth])
        if index == number:
            table_comments += lines
        else:
            new_index = index - 1 if index > number else index
            notes[(*array, new_index, *note_path[depth + 1 :])] = lines
    return table_comments
