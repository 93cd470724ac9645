"""The risks of changes to cluster objects that differ from the usual risk of their step."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Return the changed steps for another target of a replication job, which is no refusal. Otherwise return None."""
    if (edit.kind, edit.path[0], edit.path[-1]) != ("changed", "replication", "target"):
        return None
    return edit.set_risk(Risk.REPLICATION_TARGET, lambda step: step.step == "replication")
