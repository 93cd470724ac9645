"""The risks of changes to the keys of [cluster] that no script can change on a member."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit
from pvegen.targets import Target


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for the cluster's name, its target and corosync's token coefficient."""
    match edit.path[-1]:
        case "target" if _is_upgrade_path(edit.old.target, edit.new.target):
            return edit.set_risk(Risk.NEEDS_UPGRADE)
        case "name" | "target":
            return edit.set_risk(Risk.REFUSED)
        case "token_coefficient" if edit.now is not None:
            return edit.set_risk(Risk.ONLY_COMPARED, lambda step: step.step == "create")
    return None


def _is_upgrade_path(old: Target, new: Target) -> bool:
    """Returns whether an in-place upgrade is possible, because the new system is a later release of the same OS."""
    same = old.release["package_manager"] == new.release["package_manager"]
    return bool(same and old.pve["released"] < new.pve["released"])
