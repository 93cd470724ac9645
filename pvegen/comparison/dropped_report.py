"""Formats the notice of `build` and `diff` about the objects that are no longer described.

The notice has one section for each fate, which says what happens to an object in the cluster: for example, the next
plan removes it, or it stays. The notice gives the command that removes it. For an object that stays, it also suggests
the settings with which pvegen would remove it: the line `format = 3`, or the object's table in [exclusive].

A line is a pair of its level of indentation and its text. Level 0 is a heading. `quote` formats a name or a command.
"""

import json
import shlex
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial

from pvegen.messages import catalogue
from pvegen.messages.markdown import format_literal
from pvegen.pve.firewall import FIREWALL_RULE
from pvegen.pve.removal import load_removal_kinds
from pvegen.tables.dropped_object import FIREWALL, MEMBER, OPEN_PORT, DroppedObject
from pvegen.tables.fates import Fate

_format = partial(catalogue.format_message, "dropped")
# The fates of files, packages and other settings of a node's operating system. These are listed with their nodes.
_HOST_FATES = (Fate.UNDONE, Fate.INSTALLED, Fate.NOT_UNDONE)
_SECTIONS = (
    *_HOST_FATES,
    Fate.REMOVED,
    Fate.EXCEPTED,
    Fate.UNSET,
    Fate.RESET,
    Fate.WIDENED,
    Fate.KEEPS_VALUE,
    Fate.STAYS,
)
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
    lines = []
    for level, text in _list_lines(dropped, format_literal):
        if level == 0:
            lines.append(f"\n{text}\n")
        else:
            lines.append("  " * (level - 1) + f"- {text}")
    return "\n".join(lines).strip("\n")


def _list_lines(dropped: Sequence[DroppedObject], quote: Callable[[str], str]) -> Iterator[tuple[int, str]]:
    for fate in _SECTIONS:
        items = [item for item in dropped if item.fate == fate]
        if not items:
            continue

        yield 0, _format(fate.replace("-", "_"))
        if fate == Fate.STAYS:
            yield from _explain_staying_objects(items, quote)
            continue
        for item in items:
            text = _explain_kept_option(item, items, quote) if fate == Fate.KEEPS_VALUE else _format_item(item, quote)
            yield 1, text
        if fate == Fate.REMOVED and any(item.kind == "sync" for item in items):
            yield 0, _format("after_sync")


def _format_item(item: DroppedObject, quote: Callable[[str], str]) -> str:
    if item.fate in _HOST_FATES:
        return _format("on_nodes", name=quote(item.name), nodes=", ".join(item.nodes))
    return _explain_removal(item, quote) if item.fate == Fate.REMOVED else quote(item.name)


def _explain_removal(item: DroppedObject, quote: Callable[[str], str]) -> str:
    """Names an object that the next plan removes, with the command that the script runs."""
    # Scripts rewrite the firewall's files. The commands of its objects are only for a manual removal.
    if item.name.startswith(f"{FIREWALL}/"):
        return _format("removed_from_file", name=quote(item.name))
    if not item.command:
        return quote(item.name)
    command = shlex.join(item.command)
    if item.kind == MEMBER:  # only the node knows the user's other groups
        command = f"{shlex.join(item.command[:-1])} OTHER_GROUPS"
    return _format("removed_with", name=quote(item.name), command=quote(command))


def _explain_kept_option(option: DroppedObject, kept: Sequence[DroppedObject], quote: Callable[[str], str]) -> str:
    """Names a deleted key whose value stays in effect, with the description line that would undo it, if there is one.

    A table can have `unset` only once, so that line has all `kept` keys of the object.
    """
    name, line = quote(option.name), option.undoing_line
    if option.unset:
        keys = dict.fromkeys(key for other in kept if other.owner == option.owner for key in other.unset)
        line = f"unset = {json.dumps(list(keys))}"
    return _format("option_undone_by", name=name, line=quote(line)) if line else name


def _explain_staying_objects(
    staying: Sequence[DroppedObject], quote: Callable[[str], str]
) -> Iterator[tuple[int, str]]:
    for item in staying:
        if item.kind == FIREWALL:
            yield 1, _format("firewall_enabled", table=quote("[firewall]"))
            yield 2, quote("enable = false")
            continue
        yield 1, _format("stays_active", name=quote(item.name))
        yield from ((2, line) for line in _explain_manual_removal(item, quote))

    if tables := list(dict.fromkeys(table for item in staying for table in item.exclusive_tables)):
        yield 0, _format("automatic", table=quote("[exclusive]"))
        yield 1, quote(f"tables = {json.dumps(tables)}")


def _explain_manual_removal(item: DroppedObject, quote: Callable[[str], str]) -> Iterator[str]:
    if not item.command:
        yield _format(_ADVICE_WITHOUT_COMMAND.get(item.kind, "ask_node"))
        return
    yield _format("command", command=quote(shlex.join(item.command)))
    kind = load_removal_kinds().get(item.kind)
    if kind and kind.also:
        yield _format("also", also=kind.also)

    caution = "caution_" + item.kind.partition(".")[0]
    if caution in catalogue.load_catalogue().get_message_section("dropped"):
        yield _format(caution)
