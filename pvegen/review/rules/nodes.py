"""The risks of a new node, and of a changed address of a node."""

from __future__ import annotations

from pvegen.review.edit import ChangedStep, Edit
from pvegen.tables.ceph import risks as ceph
from pvegen.tables.disks import risks as disks


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for an edit of [[node]]."""
    if edit.kind == "added" and len(edit.path) == 2:
        steps = edit.steps + ceph.list_ceph_steps(edit, ("ceph_disks",), "", [edit.now])
        formats = disks.has_local_pools(edit.new.scripts[edit.now])
        return [*steps, ChangedStep(edit.now, disks.STEP, "formats")] if formats else steps
    if edit.path[2:] in (("address",), ("hosts_address",)):
        # The node's address is part of the corosync configuration.
        node = edit.old.description.node[int(edit.path[1])].name
        return edit.set_risk("member", lambda step: step.node == node and step.step in ("create", "join"))
    return None
