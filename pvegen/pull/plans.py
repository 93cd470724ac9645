"""Finds out which entry of the description a planned change or a plan's warning is about.

- An entry is an object or table, with a name such as "user/anna@pve" or "file[/etc/motd on pve1]". Its ID is the part
  that the user has chosen: "anna@pve" or "/etc/motd".
- A host table, such as [[file]], configures a node's operating system. `load_rules()` has only the other tables.
- A Change is one item of a node's plan. Its `details` are lines such as "run COMMAND", "-OLD" and "+NEW".
- An Undo is a described setting that would revert an earlier apply.

Plans show commands and lines of files, not TOML keys, so most comparisons here look for the same words.
"""

import re
from collections.abc import Callable, Iterable

from pvegen.node_output.plans.parser import Change, SavedPlan
from pvegen.pull.entries import is_checksum, load_rules
from pvegen.pull.history import Undo
from pvegen.pull.steps import is_applied_by
from pvegen.pve.text import escape_non_ascii

# The start of a warning about objects that were dropped (deleted) from the description, but still exist.
_DROPPED = "undescribed: "
_OBJECT_NAME = r"\S+/\S*[^\s,.]"
# The list of names in that warning, such as "user/anna@pve, user/ben@pve". No other word contains a slash.
_NAMES = re.compile(f"{_OBJECT_NAME}(?:, {_OBJECT_NAME})*")
_NO_BRACKET = r"[^\]\[]"
# Captures "/etc/motd" in "file[/etc/motd]" and in "file[/etc/motd on pve1]".
_HOST_ENTRY_ID = re.compile(rf"\[(?P<id>{_NO_BRACKET}+?)(?: on {_NO_BRACKET}+)?\]$")
# The part of a name before the ID, such as "user/" or "firewall/node/pve1/".
_OBJECT_KIND = re.compile(r"^(firewall/(node|group)/[^/]+|firewall/[^/]+|[^/]+)/")


def is_part_of(object_name: str, entry_name: str) -> bool:
    """Return whether an object in a plan is this entry, or a part of it.

    For example, the membership "member/ops:anna@pve" is a part of "user/anna@pve", and the role
    "acl//:anna@pve:Administrator" is a part of "acl//:anna@pve".
    """
    if object_name.startswith("member/"):
        _group, _, user = object_name.partition(":")
        return entry_name == f"user/{user}"
    if object_name in (f"{entry_name}/guest-selection", f"{entry_name}/backups"):
        return True
    as_enabled_rule = object_name.replace("/|", "/")  # a disabled firewall rule starts with "|"
    without_role = object_name.rpartition(":")[0]
    return entry_name in (as_enabled_rule, without_role)


def is_changed_by(changes: Iterable[Change], table: str, name: str, key: str = "") -> bool:
    """Return whether a planned change concerns an entry. Of a host table, only the step is compared."""
    is_host_table = table not in load_rules()
    for change in changes:
        if is_part_of(change.object, name):
            return True
        if is_applied_by(change.step, table, name, key) and (is_host_table or _may_concern(change, name)):
            return True
    return False


def _may_concern(change: Change, name: str) -> bool:
    """Return whether a change is one of a whole file, or is a command that has all words of the entry's ID."""
    if change.kind != "command":
        return "/" not in change.object
    commands = " ".join(line for line in change.details if line.startswith("run "))
    return _split_words(name.partition("/")[2]) <= _split_words(commands)


def is_undone_by(changes: Iterable[Change], undo: Undo) -> bool:
    """Return whether a planned change makes this undo, and not only others in the same object or file."""
    table, name, key, _ = undo.setting
    return any(
        is_changed_by([change], table, name, key) and _names_entry(change, table, name) and _shows_setting(change, undo)
        for change in changes
    )


def is_restored_by(change: Change, step: str, name: str) -> bool:
    """Return whether a planned change brings back the object or host entry that this step has removed."""
    if change.object == name:
        return change.kind != "removal"
    if change.step != step:
        return False
    additions = [line for line in change.details if line.startswith(("+", "run "))]
    words = _split_words(_OBJECT_KIND.sub("", name).removeprefix("management/"))
    return any(words <= _split_words(line) for line in additions)


def _names_entry(change: Change, table: str, name: str) -> bool:
    """Return whether a change has the ID of an entry of a host table, such as the path in "file[/etc/motd]"."""
    entry_id = _HOST_ENTRY_ID.search(name)
    if entry_id is None or table == "node" or table in load_rules():
        return True
    return _split_words(entry_id["id"]) <= _split_words(" ".join([change.step, change.object, *change.details]))


def _shows_setting(change: Change, undo: Undo) -> bool:
    """Return whether a line of a change has the list item, the key, one of its values, or the object's ID."""
    _, name, key, item = undo.setting
    if item is not None:
        # An open port is written without the "from" of its description.
        terms = [str(item).replace(" from ", " ")]
    elif is_checksum(undo.value) or any(map(is_checksum, undo.later_values)):
        return True
    elif key:
        terms = [key, *(str(value) for value in (undo.value, *undo.later_values) if value is not None)]
    elif is_part_of(change.object, name) or name.endswith("]"):
        return True
    else:
        terms = [_OBJECT_KIND.sub("", name)]

    # A command can repeat the options that stay as they are.
    differences = [line for line in change.details if line.startswith(("-", "+"))]
    lines = [change.object, *(differences or change.details)]
    return any(_split_words(term) <= _split_words(line) for term in terms for line in lines)


def _split_words(text: str) -> set[str]:
    return set(re.findall("[a-z0-9]+", escape_non_ascii(text).lower()))


def hide_dropped_names(plan: SavedPlan, is_hidden: Callable[[str], bool]) -> SavedPlan:
    """Return a copy of a plan for its summary, whose warnings about dropped objects leave out the hidden names."""
    warnings = []
    for warning in plan.warnings:
        match = _NAMES.search(warning) if warning.startswith(_DROPPED) else None
        if match is None:
            warnings.append(warning)
            continue
        shown_names = [name for name in match[0].split(", ") if not is_hidden(name)]
        if shown_names:
            warnings.append(warning.replace(match[0], ", ".join(shown_names)))
    return plan._replace(warnings=tuple(warnings))
