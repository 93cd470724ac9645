"""The risks of a new or removed node, and of a changed address of a node."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit, Side

_MEMBERSHIP_STEPS = ("create", "join")


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for an edit of [[node]]."""
    if edit.kind == "added" and len(edit.path) == 2:
        return _assess_new_members(edit)
    if edit.kind == "removed" and len(edit.path) == 2:
        return edit.steps + _list_membership_steps(edit.old, edit.was, Risk.LEAVES)
    if edit.path[2:] in (("address",), ("hosts_address",)):
        node = edit.old.description.node[int(edit.path[1])].name
        return edit.set_risk(Risk.MEMBER_ADDRESS, lambda step: step.node == node and step.step in _MEMBERSHIP_STEPS)
    return None


def _assess_new_members(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps with the new node's join, and with the creation of a cluster on a standalone node."""
    joins = _list_membership_steps(edit.new, edit.now, Risk.JOINS)
    was_standalone = not any(script.values["is_cluster"] for script in edit.old.scripts.values())
    return edit.set_risk(Risk.JOINS, lambda step: was_standalone and step.step in _MEMBERSHIP_STEPS) + joins


def _list_membership_steps(side: Side, node: str, risk: Risk) -> list[ChangedStep]:
    """Returns the step that makes the node a member, with this risk. A standalone node has none."""
    return [ChangedStep(node, step.name, risk) for step in side.scripts[node].steps if step.name in _MEMBERSHIP_STEPS]
