"""Decides whether the undo of an earlier apply gives somebody more access.

An Undo is a described setting that would revert that apply. `applied` has the settings of the last apply, and a Change
is an item of a node's plan. A host table, such as [[account]], configures a node's operating system.
"""

import re
from collections.abc import Sequence

from pvegen.node_output.plans.parser import Change
from pvegen.pull.entries import Settings, load_rules
from pvegen.pull.history import Setting, Undo
from pvegen.pull.plans import is_restored_by, is_undone_by
from pvegen.remote.apply_record import ConsoleRemoval
from pvegen.tables.pull_rules import Entry, Values

# For keys of host tables, the values that are known to give no further access. None is a deleted key or list item, True
# is also an added item, and the key "" stands for the whole entry.
_NARROWING_VALUES: dict[tuple[str, str], tuple[object, ...]] = {
    ("account", ""): (None,),
    ("account", "keys"): (None,),
    ("account", "groups"): (None,),
    ("account", "sudo"): (None, False),
    ("linux_group", ""): (None,),
    ("ssh", "root_keys"): (None,),
    ("ssh", "disable_password_login"): (True,),
    ("node.ssh", "disable_password_login"): (True,),
    ("bundle", "signers"): (None,),
    ("web", "deny"): (True,),
}
_BLOCKING_RULE = re.compile(r"^firewall/.*/(IN|OUT|FORWARD)_(\w+\()?(DROP|REJECT)")


def widens_access(undo: Undo, changes: Sequence[Change], applied: Settings, described: Settings) -> bool:
    """Return whether one of the planned changes makes the undo, and may thereby give somebody more access."""
    table, name, key, _ = undo.setting
    if table not in load_rules():
        if key == "comment" or undo.value in _NARROWING_VALUES.get((table, key), ()):
            return False
        return is_undone_by([change for change in changes if "changes-access" in change.mark_names], undo)

    if not is_undone_by(changes, undo):
        return False
    before = applied.get(table, {}).get(name, {})
    after = _undo_key(before, undo) if key and before else described.get(table, {}).get(name, {})
    new_access = load_rules()[table].list_new_access(_as_entry(undo.setting, before), _as_entry(undo.setting, after))
    return any(new_access)


def restores_access(removal: ConsoleRemoval, changes: Sequence[Change]) -> bool:
    """Return whether one of the planned changes may give access by bringing back what was removed at a console."""
    if _BLOCKING_RULE.search(removal.name):
        return False
    access_changes = [change for change in changes if "changes-access" in change.mark_names]
    return any(is_restored_by(change, removal.step, removal.name) for change in access_changes)


def _undo_key(values: Values, undo: Undo) -> Values:
    """Return an entry's values with only this key or list item reverted."""
    _, _, key, item = undo.setting
    if item is not None:
        other_items = [other for other in values.get(key, ()) if other != item]
        return {**values, key: [*other_items, item] if undo.value else other_items}
    if undo.value is None:
        return {other: value for other, value in values.items() if other != key}
    return {**values, key: undo.value}


def _as_entry(setting: Setting, values: Values) -> dict[str, Entry]:
    """Return the setting's entry by its name, or nothing if it has no values."""
    return {setting.name: Entry(setting.table, setting.name, (), values)} if values else {}
