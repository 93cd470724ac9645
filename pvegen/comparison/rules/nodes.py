"""The risks of a new node, and of a changed address of a node."""

from __future__ import annotations

from pvegen.tables.ceph import risks as ceph
from pvegen.tables.disks import risks as disks
from pvegen.tables.edit import ChangedStep, Edit

_MEMBERSHIP_STEPS = ("create", "join")


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for an edit of [[node]]."""
    if edit.kind == "added" and len(edit.path) == 2:
        steps = _assess_new_members(edit) + ceph.list_ceph_steps(edit, ("ceph_disks",), "", [edit.now])
        formats = disks.has_local_pools(edit.new.scripts[edit.now])
        return [*steps, ChangedStep(edit.now, disks.STEP, "formats")] if formats else steps
    if edit.path[2:] in (("address",), ("hosts_address",)):
        # The node's address is part of the corosync configuration.
        node = edit.old.description.node[int(edit.path[1])].name
        return edit.set_risk("member", lambda step: step.node == node and step.step in _MEMBERSHIP_STEPS)
    return None


def _assess_new_members(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps with the new node's join, and with the creation of a cluster on a standalone node."""
    joins = [
        ChangedStep(edit.now, step.name, "joins")
        for step in edit.new.scripts[edit.now].steps
        if step.name in _MEMBERSHIP_STEPS
    ]
    was_standalone = not any(script.values["is_cluster"] for script in edit.old.scripts.values())
    return edit.set_risk("joins", lambda step: was_standalone and step.step in _MEMBERSHIP_STEPS) + joins
