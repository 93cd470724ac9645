"""Corrects the changed steps of an edit that drops objects, or that changes which objects are exclusive.

`pvegen diff` lists the script steps that each edit of a description changes, each with a risk. An edit is one changed
key or table, with the old value `was` and the new value `now`. It drops an object if the object is no longer described.

The steps do not show the object's fate: whether it is removed from the cluster, or stays. That depends on all edits
together. A deleted [[user]], for example, is removed only if the new description has one of these settings:

- `format = 3`, with which a confirmed plan removes the objects that were deleted from the description.
- `tables = ["user"]` in [exclusive]. The table is then exclusive: a plan removes all its undescribed objects, apart
  from the exceptions in `except`. An edit widens [exclusive] if it adds a table or deletes an exception.
"""

from collections.abc import Sequence

from pvegen.comparison import variants as vary
from pvegen.comparison.dropped import list_dropped_objects
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.describe.model.description import Description
from pvegen.pve.removal import HOST_KINDS
from pvegen.pve.removal_patterns import can_match_host_kind, list_kinds_for_pattern
from pvegen.script.risks import Risk
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.tables.fates import Fate

_REMOVAL_STEP = "exclusive"


def correct_removal_steps(
    edit: Edit, steps: list[ChangedStep], edited: Description, all_dropped: Sequence[DroppedObject]
) -> list[ChangedStep]:
    """Returns the steps with the risk REMOVES if a plan removes something, and LEFT_UNCHANGED where an object stays.

    `edited` is the old description with only this edit. `all_dropped` are the objects that all edits together drop.
    """
    if edit.path == ("exclusive", "imported") and set(edit.now) - set(edit.was):
        # A step changes only if the added name is not described.
        return [step._replace(risk=Risk.REMOVES) for step in steps]

    first_node = edit.new.description.node[0].name  # it removes the cluster-wide objects
    dropped = _list_objects_dropped_by(edit, edited, all_dropped)
    fates = {item.fate for item in dropped}

    if dropped and _only_drops(edit):
        steps = _replace_risks(steps, _get_writing_risks(edit), Risk.LEFT_UNCHANGED)
    # The removal step has a list of the described objects, so it also differs when one is added. That is harmless.
    steps = _mark_as_harmless(steps, _REMOVAL_STEP)

    if Fate.REMOVED in fates:
        steps = _restore_usual_risks(steps, some_object_stays=len(fates) > 1)
        steps = _mark_as_removing(steps, _REMOVAL_STEP, [first_node])
    elif _widens_exclusive(edit) or _moves_to_format_3(edit):
        if not fates:
            steps = _replace_risks(steps, [Risk.LEFT_UNCHANGED], Risk.HARMLESS)
        steps = _mark_as_removing(steps, _REMOVAL_STEP, [first_node])

    if edit.path[0] == "exclusive":
        steps = _correct_host_steps(edit, steps)
    if any(_loses_last_token(item, edit.new.description) for item in dropped):
        steps.append(ChangedStep(first_node, "access", Risk.NEEDS_PASSWORD))
    return steps


def _replace_risks(steps: list[ChangedStep], old: Sequence[Risk], new: Risk) -> list[ChangedStep]:
    return [step._replace(risk=new) if step.risk in old else step for step in steps]


def _restore_usual_risks(steps: list[ChangedStep], *, some_object_stays: bool) -> list[ChangedStep]:
    """Gives the steps that lose an object their usual risk: its removal has at least the effect of disabling it."""
    losing = [step for step in steps if step.risk == Risk.LEFT_UNCHANGED]
    others = [step for step in steps if some_object_stays or step not in losing]
    return others + [step._replace(risk=get_step_metadata(step.step).risk) for step in losing]


def _mark_as_harmless(steps: list[ChangedStep], name: str) -> list[ChangedStep]:
    return [step._replace(risk=Risk.HARMLESS) if step.step == name else step for step in steps]


def _mark_as_removing(steps: list[ChangedStep], name: str, nodes: Sequence[str]) -> list[ChangedStep]:
    """Returns the steps, with the named one as a removal on these nodes, even if its values are unchanged."""
    others = [step for step in steps if step.step != name or step.node not in nodes]
    return others + [ChangedStep(node, name, Risk.REMOVES) for node in nodes]


def _list_objects_dropped_by(
    edit: Edit, edited: Description, all_dropped: Sequence[DroppedObject]
) -> list[DroppedObject]:
    if not all_dropped:
        return []
    edited = vary.copy_with_value(edited, ("exclusive",), edit.new.description.exclusive)
    try:
        dropped = list_dropped_objects(derive_cluster_settings(edit.old.description), derive_cluster_settings(edited))
    except ValueError, KeyError, StopIteration:  # one edit alone may leave the description invalid
        return []
    names = {item.name for item in dropped}
    return [item for item in all_dropped if item.name in names]


def _only_drops(edit: Edit) -> bool:
    """Returns whether an edit that drops objects adds and changes nothing.

    The edited table can have its own rule for this. Otherwise it holds only for the deletion of a whole entry.
    """
    rule = find_diff_rules(edit.path).only_drops
    answer = rule(edit) if rule else None
    if answer is not None:
        return answer
    return edit.kind == "removed"


def _get_writing_risks(edit: Edit) -> list[Risk]:
    """Returns the usual risks of the steps that create or change the edited objects."""
    if "firewall" in edit.path:
        return [Risk.FIREWALL]
    return [Risk.CLUSTER_WIDE, Risk.AFFECTS_GUESTS]


def _moves_to_format_3(edit: Edit) -> bool:
    """Returns whether the edit makes the next plan remove what was deleted earlier."""
    return edit.path == ("format",) and edit.was < 3 <= edit.now


def _widens_exclusive(edit: Edit) -> bool:
    """Returns whether the edit adds an exclusive table of Proxmox VE's objects, or drops an exception for them."""
    object_tables = set(edit.new.description.exclusive.object_tables)
    if not object_tables:
        return False
    if object_tables & _list_added_tables(edit):
        return True
    return any(list_kinds_for_pattern(pattern) for pattern in _list_dropped_exceptions(edit))


def _list_added_tables(edit: Edit) -> set[str]:
    if edit.path != ("exclusive", "tables"):
        return set()
    return set(edit.now) - set(edit.was)


def _list_dropped_exceptions(edit: Edit) -> set[str]:
    if edit.path != ("exclusive", "except"):
        return set()
    return set(edit.was) - set(edit.now)


def _correct_host_steps(edit: Edit, steps: list[ChangedStep]) -> list[ChangedStep]:
    """Returns the steps of an edit of [exclusive], with the risks of the steps that remove accounts and root's keys."""
    nodes = [node.name for node in edit.new.description.node]

    steps = _mark_as_harmless(steps, "accounts")
    if _widens_host_table(edit, "account"):
        steps = _mark_as_removing(steps, "accounts", nodes)

    # The nodes share root's keys, so only the first removes them.
    steps = _mark_as_harmless(steps, "root-keys")
    if _widens_host_table(edit, "ssh.root_keys"):
        steps = _mark_as_removing(steps, "root-keys", nodes[:1])
    return steps


def _widens_host_table(edit: Edit, table: str) -> bool:
    """Returns whether the edit makes a host table exclusive, or drops an exception for an exclusive one.

    `table` is "account" or "ssh.root_keys". These configure the nodes' operating system, and not Proxmox VE.
    """
    if table in _list_added_tables(edit):
        return True
    if table not in edit.new.description.exclusive.tables:
        return False
    return any(can_match_host_kind(pattern, HOST_KINDS[table]) for pattern in _list_dropped_exceptions(edit))


def _loses_last_token(dropped: DroppedObject, new: Description) -> bool:
    """Returns whether the object is the last token of a user who therefore needs a password."""
    if dropped.kind != "token":
        return False
    user_name, _, _token_name = dropped.id.rpartition("!")
    if not user_name.endswith("@pve") or any(token.user == user_name for token in new.token):
        return False
    return any(user.name == user_name and user.needs_password is None for user in new.user)
