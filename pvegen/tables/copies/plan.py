"""The step `copy`. It is not named like its table, because the folder `copies` of a node's store is already in use."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.timers import get_period
from pvegen.script import Step
from pvegen.tables.copies.model import DEFAULT_KEEP, DEFAULT_SCHEDULE
from pvegen.targets import Target


def plan_copies(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step that schedules the copies, if [copies] is set."""
    stated = view.description.copies
    if stated.storage is None:
        return []
    every = stated.every or DEFAULT_SCHEDULE
    values = {
        "storage": stated.storage,
        "every": every,
        # The age limit of the newest copy: two periods.
        "hours": 2 * get_period(every) // 3600,
        "keep": stated.keep or DEFAULT_KEEP,
        "encrypted_disks": [osd.dev for osd in node.node.osd if osd.encrypted],
        "maker": view.nodes[0].name,
    }
    return [Step(name="copy", snippet="copy", values=values)]


def list_copy_secrets(view: View, _: NodeView) -> list[str]:
    """Return the name of the secret that encrypts the copies."""
    return ["copies"] if view.description.copies.storage else []
