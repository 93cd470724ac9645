"""Corrects the changed steps of an edit that drops objects, or that changes which objects are exclusive.

The steps' values do not show whether a dropped object is removed: that depends on all edits together.
"""

from __future__ import annotations

from collections.abc import Sequence

from pvegen.comparison import variants as vary
from pvegen.comparison.dropped import list_dropped_objects
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.describe.model.description import Description
from pvegen.pve.removal import HOST_KINDS
from pvegen.pve.removal_patterns import can_match_host_kind, list_kinds_for_pattern
from pvegen.script.risks import Risk
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.fates import Fate

_STEP = "exclusive"


def correct_removal_steps(
    edit: Edit, steps: list[ChangedStep], edited: Description, all_dropped: Sequence[DroppedObject]
) -> list[ChangedStep]:
    """Returns the steps with the risk "removes" if a plan removes something, and "left" where an object stays.

    `edited` is the old description with only this edit. `all_dropped` are the objects that all edits together drop.
    """
    first = edit.new.description.node[0].name
    dropped = _list_objects_dropped_by(edit, edited, all_dropped)
    fates = {one.fate for one in dropped}
    if dropped and _only_drops(edit):
        steps = [step._replace(risk=Risk.LEFT_UNCHANGED) if _makes_changes(step, edit) else step for step in steps]
    # This step's other changes only tell it what is described.
    steps = [step._replace(risk=Risk.HARMLESS) if step.step == _STEP else step for step in steps]
    if Fate.REMOVED in fates or _widens_exclusive(edit) or _moves_to_format_3(edit):
        steps = [step for step in steps if (step.node, step.step) != (first, _STEP)]
        if fates <= {Fate.REMOVED}:
            steps = [step._replace(risk=Risk.HARMLESS) if step.risk == Risk.LEFT_UNCHANGED else step for step in steps]
        steps.append(ChangedStep(first, _STEP, Risk.REMOVES))
    if edit.path[0] == "exclusive":
        steps = _correct_host_steps(edit, steps)
    if any(_loses_last_token(one, edit.new.description) for one in dropped):
        steps.append(ChangedStep(first, "access", Risk.NEEDS_PASSWORD))
    return steps


def _list_objects_dropped_by(
    edit: Edit, edited: Description, all_dropped: Sequence[DroppedObject]
) -> list[DroppedObject]:
    if not all_dropped:
        return []
    edited = vary.copy_with_value(edited, ("exclusive",), edit.new.description.exclusive)
    try:
        own = list_dropped_objects(derive_cluster_settings(edit.old.description), derive_cluster_settings(edited))
    except (ValueError, KeyError, StopIteration):  # one edit alone may leave the description invalid
        return []
    names = {one.name for one in own}
    return [one for one in all_dropped if one.name in names]


def _only_drops(edit: Edit) -> bool:
    """Returns whether an edit that drops objects adds and changes nothing."""
    rule = find_diff_rules(edit.path).only_drops
    answer = rule(edit) if rule else None
    return edit.kind == "removed" if answer is None else answer


def _makes_changes(step: ChangedStep, edit: Edit) -> bool:
    """Returns whether the step has the risk of creating or changing the edited objects."""
    return step.risk in ((Risk.FIREWALL,) if "firewall" in edit.path else (Risk.CLUSTER_WIDE, Risk.AFFECTS_GUESTS))


def _moves_to_format_3(edit: Edit) -> bool:
    """Returns whether the edit makes the next plan remove what was deleted earlier."""
    return edit.path == ("format",) and edit.was < 3 <= edit.now


def _widens_exclusive(edit: Edit) -> bool:
    """Returns whether the edit adds an exclusive table of Proxmox VE's objects, or drops an exception for them."""
    tables, patterns = _list_widenings(edit)
    return bool(set(edit.new.description.exclusive.object_tables) & tables) or bool(
        edit.new.description.exclusive.object_tables and any(map(list_kinds_for_pattern, patterns))
    )


def _list_widenings(edit: Edit) -> tuple[set[str], set[str]]:
    """Returns the exclusive tables that the edit adds, and the exceptions that it drops."""
    if edit.path == ("exclusive", "tables"):
        return set(edit.now) - set(edit.was), set()
    return set(), set(edit.was) - set(edit.now) if edit.path == ("exclusive", "except") else set()


def _correct_host_steps(edit: Edit, steps: list[ChangedStep]) -> list[ChangedStep]:
    """Returns the steps of an edit of [exclusive], with the risks of the steps that remove accounts and root's keys."""
    tables, patterns = _list_widenings(edit)
    new = edit.new.description
    nodes = [node.name for node in new.node]
    for table, name, removers in (("account", "accounts", nodes), ("ssh.root_keys", "root-keys", nodes[:1])):
        steps = [step._replace(risk=Risk.HARMLESS) if step.step == name else step for step in steps]
        is_unprotected = any(can_match_host_kind(pattern, HOST_KINDS[table]) for pattern in patterns)
        if table in tables or (table in new.exclusive.tables and is_unprotected):
            steps = [step for step in steps if step.step != name or step.node not in removers]
            steps += [ChangedStep(node, name, Risk.REMOVES) for node in removers]
    return steps


def _loses_last_token(dropped: DroppedObject, new: Description) -> bool:
    """Returns whether the object is the last token of a user who therefore needs a password."""
    name = dropped.id.rpartition("!")[0]
    if dropped.kind != "token" or not name.endswith("@pve") or any(token.user == name for token in new.token):
        return False
    return any(user.name == name and user.needs_password is None for user in new.user)
