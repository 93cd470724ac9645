"""Formats the notice of `build` and `diff` about the objects that are no longer described."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial

from pvegen.messages import catalogue
from pvegen.messages.markdown import format_code_span
from pvegen.pve.firewall import FIREWALL_RULE
from pvegen.pve.removal import load_removal_kinds
from pvegen.tables.dropped_object import FIREWALL, MEMBER, OPEN_PORT, DroppedObject
from pvegen.tables.fates import Fate

_format = partial(catalogue.format_message, "dropped")
_ADVICE_WITHOUT_COMMAND = {FIREWALL_RULE: "firewall_rule", OPEN_PORT: "open_port", MEMBER: "membership"}


def format_dropped_objects_as_text(dropped: Sequence[DroppedObject]) -> str:
    """Formats the notice for a terminal."""
    return _indent(_list_lines(dropped, catalogue.escape_unprintable))


def format_deleted_access(staying: Sequence[DroppedObject]) -> str:
    """Formats the advice about users, tokens and permissions that still give access, for a terminal."""
    lines = _explain_staying_objects(staying, catalogue.escape_unprintable)
    return _indent([(0, _format("access")), *lines, (0, _format("access_except"))])


def _indent(lines: Iterable[tuple[int, str]]) -> str:
    return "\n".join("  " * level + line for level, line in lines)


def format_dropped_objects_as_markdown(dropped: Sequence[DroppedObject]) -> str:
    """Formats the notice for a pull request comment."""
    lines = (
        f"{'  ' * (level - 1)}- {line}" if level else f"\n{line}\n"
        for level, line in _list_lines(dropped, format_code_span)
    )
    return "\n".join(lines).strip("\n")


def _list_lines(dropped: Sequence[DroppedObject], quote: Callable[[str], str]) -> Iterator[tuple[int, str]]:
    """Yields (level of indentation, line). `quote` formats a name or a command."""
    for fate in (Fate.UNDONE, Fate.NO_HOST_CODE, Fate.INSTALLED, Fate.NOT_UNDONE):
        if entries := [one for one in dropped if one.fate == fate]:
            yield 0, _format(fate.replace("-", "_"))
            yield from ((1, _format("on_nodes", name=quote(one.name), nodes=", ".join(one.nodes))) for one in entries)
    for fate in (Fate.REMOVED, Fate.EXCEPTED, Fate.UNSET, Fate.WIDENED):
        if names := [one.name for one in dropped if one.fate == fate]:
            yield 0, _format(fate.replace("-", "_"))
            yield from ((1, quote(name)) for name in names)
        if fate == Fate.REMOVED and any((one.kind, one.fate) == ("sync", fate) for one in dropped):
            yield 0, _format("after_sync")
    if options := [one for one in dropped if one.fate == Fate.KEEPS_VALUE]:
        yield 0, _format("keeps_value")
        yield from ((1, _explain_kept_option(one, quote)) for one in options)
    if staying := [one for one in dropped if one.fate == Fate.STAYS]:
        yield 0, _format("stays")
        yield from _explain_staying_objects(staying, quote)


def _explain_kept_option(one: DroppedObject, quote: Callable[[str], str]) -> str:
    name = quote(one.name)
    if one.needs_format_3:
        return _format("option_undone_by", name=name, line=quote("format = 3"))
    if one.undoing_line:
        return _format("option_undone_by", name=name, line=quote(one.undoing_line))
    return name if one.undoing_line is None else _format("option_without_value", name=name)


def _explain_staying_objects(
    staying: Sequence[DroppedObject], quote: Callable[[str], str]
) -> Iterator[tuple[int, str]]:
    for one in staying:
        if one.kind == FIREWALL:
            yield 1, _format("firewall_enabled", table=quote("[firewall]"))
            yield 2, quote("enable = false")
            continue
        yield 1, _format("stays_active", name=quote(one.name))
        yield from ((2, line) for line in _explain_manual_removal(one, quote))
    if any(one.needs_format_3 for one in staying):
        yield 0, _format("older_format", line=quote("format = 3"))
    if tables := list(dict.fromkeys(table for one in staying for table in one.exclusive_tables)):
        yield 0, _format("automatic", table=quote("[exclusive]"))
        yield 1, quote(f"tables = {json.dumps(tables)}")


def _explain_manual_removal(one: DroppedObject, quote: Callable[[str], str]) -> Iterator[str]:
    if not one.command:
        yield _format(_ADVICE_WITHOUT_COMMAND.get(one.kind, "ask_node"))
        return
    yield _format("command", command=quote(shlex.join(one.command)))
    if (kind := load_removal_kinds().get(one.kind)) and kind.also:
        yield _format("also", also=kind.also)
    if (caution := f"caution_{one.kind.partition('.')[0]}") in catalogue.load_catalogue().get_message_section(
        "dropped"
    ):
        yield _format(caution)
