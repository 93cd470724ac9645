"""The risks of changes to cluster objects that differ from the usual risk of their step."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Return the changed steps for another target of a replication job, which is no refusal. Otherwise return None."""
    if (edit.kind, edit.path[0], edit.path[-1]) != ("changed", "replication", "target"):
        return None
    return edit.set_risk(Risk.REPLICATION_TARGET, lambda step: step.step == "replication")


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Return {usual risk: more specific risk} for an edit that may end notifications or a replication."""
    if edit.path[0] == "notifications" and edit.kind != "added":
        return {Risk.CLUSTER_WIDE: Risk.NOTIFICATIONS}
    is_ended = edit.kind == "removed" or (edit.path[-1] == "disable" and edit.now)
    return {Risk.CLUSTER_WIDE: Risk.REPLICATION_ENDS} if edit.path[0] == "replication" and is_ended else {}
