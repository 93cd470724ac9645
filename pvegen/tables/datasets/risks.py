"""The risks of changes to ZFS datasets."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for a deleted dataset or property, which stays on the node."""
    is_deleted = edit.now is None and edit.path[-1] != "nodes"
    return edit.set_risk(Risk.LEFT_UNCHANGED) if is_deleted else None


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Returns the risk of `sync = "disabled"`, and of a first or lower quota."""
    if edit.path[-1] in ("quota", "refquota") and isinstance(edit.now, int):
        return {} if isinstance(edit.was, int) and edit.was < edit.now else {Risk.DATASET: Risk.QUOTA}
    return {Risk.DATASET: Risk.UNSYNCED_WRITES} if (edit.path[-1], edit.now) == ("sync", "disabled") else {}
