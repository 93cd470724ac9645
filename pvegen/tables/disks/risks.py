"""The risks of changes to a node's ZFS pools, thin pools and directories."""

from pvegen.pve.disks import VDEV_CLASSES
from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit

STEP = "disks"


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an added or removed pool, one of its keys, or `zfs_arc_max`."""
    if edit.now is None or edit.now is False:
        risk = Risk.LEFT_UNCHANGED
    elif edit.kind == "added":
        risk = Risk.FORMATS
    elif edit.path[-1] in VDEV_CLASSES:
        risk = Risk.FORMATS if set(edit.now) - set(edit.was or ()) else Risk.LEFT_UNCHANGED
    else:
        risk = edit.list_keys()[0].risk or Risk.POOL_DIFFERS
    return edit.set_risk(risk, lambda step: step.step == STEP)
