"""Formats the recorded applies for `pvegen log`, each with the settings in which it differs from the one before.

The nodes store the `history` of the last applies, oldest first. The settings of an apply are the values of its
description by table, entry and key, such as settings["user"]["user/anna@pve"]["enable"].
"""

import json
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from functools import partial
from typing import Any, Literal, NamedTuple

from pvegen.describe.model.lookup import find_tables_with_key
from pvegen.describe.model.spelling import spell_key
from pvegen.messages import catalogue
from pvegen.messages.catalogue import escape_unprintable
from pvegen.pull.entries import Settings, is_checksum
from pvegen.pull.record import MAX_APPLIES, Apply
from pvegen.pull.report import format_time
from pvegen.support.passwords import mask_setting

_format = partial(catalogue.format_message, "log")
_SIGNS = {"added": "+", "changed": "~", "deleted": "-"}


class KeyChange(NamedTuple):
    """A key with its values before and after an apply. None stands for a key that is not described."""

    key: str
    old: object
    new: object


class EntryChange(NamedTuple):
    """A table or object of the description that an apply has added, changed or deleted."""

    action: Literal["added", "changed", "deleted"]
    table: str
    name: str
    keys: list[KeyChange]


def compare_settings(before: Settings, after: Settings) -> Iterator[EntryChange]:
    """Yield the entries that differ between the settings of two applies."""
    for table in after | before:
        old_entries, new_entries = before.get(table, {}), after.get(table, {})
        for name in new_entries | old_entries:
            old, new = old_entries.get(name, {}), new_entries.get(name, {})
            differing = [key for key in new | old if old.get(key) != new.get(key)]
            keys = [_make_key_change(table, key, old.get(key), new.get(key)) for key in differing]
            if not old:
                yield EntryChange("added", table, name, keys)
            elif not new:
                yield EntryChange("deleted", table, name, keys)
            elif keys:
                yield EntryChange("changed", table, name, keys)


def _make_key_change(table: str, key: str, old: object, new: object) -> KeyChange:
    """Mask the passwords that an apply by a release before 0.15.0 may have recorded."""
    return KeyChange(_spell(table, key), mask_setting(key, old), mask_setting(key, new))


def _spell(table: str, key: str) -> str:
    """Return the documented spelling of a key. The keys of a map, such as [sysctl], are the user's own."""
    is_declared = any(header.strip("[]") == table for header, _ in find_tables_with_key(key))
    return spell_key(key) if is_declared else key


def _list_applies(history: Sequence[Apply]) -> Iterator[tuple[Apply, list[EntryChange] | None]]:
    """Yield the applies with their changes, the newest first. Those of the oldest are unknown."""
    for number in reversed(range(1, len(history))):
        yield history[number], list(compare_settings(history[number - 1].settings, history[number].settings))
    if history:
        yield history[0], None


def list_log_lines(history: Sequence[Apply]) -> Iterator[str]:
    """Yield the text of the log. Its last line says how far back the record goes."""
    for apply, changes in _list_applies(history):
        yield _format("heading", time=format_time(apply.time), who=apply.who)
        if changes is None:
            yield f"  {_format('oldest')}"
        for change in changes or ():
            yield escape_unprintable(f"  {_SIGNS[change.action]} {change.name}")
            if change.action != "deleted":
                yield from (escape_unprintable(f"      {_format_key(key)}") for key in change.keys)
        yield ""
    yield _format("extent", time=format_time(history[0].time), count=MAX_APPLIES) if history else _format("empty")


def _format_key(change: KeyChange) -> str:
    if change.old is None:
        return f"{change.key} = {_format_value(change.new)}"
    return _format("key_changed", key=change.key, old=_format_value(change.old), new=_format_value(change.new))


def _format_value(value: object) -> str:
    if value is None:
        return _format("undescribed")
    if is_checksum(value):
        return _format("checksum", start=str(value).removeprefix("sha256:")[:8])
    return json.dumps(value, ensure_ascii=False)


def format_log_as_json(cluster: str, history: Sequence[Apply]) -> str:
    """Return the log as one JSON object, which docs/reference/commands.md describes."""
    applies = []
    for apply, changes in _list_applies(history):
        listed = None if changes is None else [_convert_to_json(change) for change in changes]
        applies.append({"time": _format_timestamp(apply.time), "who": apply.who, "changes": listed})
    since = _format_timestamp(history[0].time) if history else None
    return json.dumps({"cluster": cluster, "since": since, "applies": applies}, indent=2)


def _convert_to_json(change: EntryChange) -> dict[str, Any]:
    return change._asdict() | {"keys": [key._asdict() for key in change.keys]}


def _format_timestamp(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
