"""Compares the planned steps of two sets of scripts, and gives each step that differs its usual risk.

A `Script` is not yet shell text: it has template values of its own, and a list of steps with their template values. A
step differs if its values do. The usual risk is the one in the step's metadata file (see shell/steps.py).
"""

from collections.abc import Iterator
from typing import Any

from pvegen.script import Script, Step
from pvegen.script.risks import Risk
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.edit import ChangedStep

NO_STEP = ""
"""Stands for the values of a script that belong to no step, such as its timeouts."""


def find_changed_steps(old: dict[str, Script], new: dict[str, Script]) -> list[ChangedStep]:
    """Compares the old and new script of each node, and returns the steps that differ.

    Nodes that exist on only one side are skipped.
    """
    return [*_find_node_step_changes(old[name], new[name]) for name in new if name in old]


def _find_node_step_changes(old: Script, new: Script) -> Iterator[ChangedStep]:
    if old.values != new.values:
        yield ChangedStep(new.node, NO_STEP, Risk.HARMLESS)

    before, after = _index_steps_by_name(old), _index_steps_by_name(new)
    for name in after | before:
        old_step, new_step = before.get(name), after.get(name)
        if old_step == new_step:
            continue
        if get_step_metadata(name).of_cluster and not _applies_for_cluster(new, new_step):
            yield ChangedStep(new.node, name, Risk.HARMLESS)
        else:
            yield ChangedStep(new.node, name, _assess_step_risk(name, old_step, new_step))


def _applies_for_cluster(script: Script, step: Step | None) -> bool:
    """Returns whether a node applies a cluster-wide step. The others only check it."""
    is_first_node = script.values["member"] == ""  # any other node joins through a member
    if is_first_node:
        return True
    # The value "maker" names the node that applies the step. For Ceph and the QDevice, that can be a later node.
    return step is not None and script.node in (step.values.get("maker"), step.values.get("ceph_maker"))


def _index_steps_by_name(script: Script) -> dict[str, Step]:
    """Returns a script's steps without the values that only repeat that another step has changed."""
    return {step.name: step._replace(values=_omit_repeating_values(step.values)) for step in script.steps}


def _omit_repeating_values(values: dict[str, Any]) -> dict[str, Any]:
    """Returns a step's values, with blanks for those that are derived from the settings of other steps.

    For example, "cluster_build" is a checksum of all cluster-wide settings. Without this function, a new storage would
    also count as a change of the step that has this checksum.
    """
    # These lines of the list are kept, because they can change while all other steps stay the same.
    kept = [line for line in values.get("described_objects", ()) if line.startswith(("except ", "imported "))]
    repeating: dict[str, Any] = {"cluster_build": [], "own_pools": "", "other_mount_points": "", "time_role": ""}
    return values | repeating | {"described_objects": kept, "pam_accounts": []}


def _assess_step_risk(name: str, old: Step | None, new: Step | None) -> Risk:
    """Returns the risk of a changed step. None stands for a step that the script lacks."""
    metadata = get_step_metadata(name)
    old_values = old.values if old else {}
    new_values = new.values if new else {}
    differing = {key for key in old_values | new_values if old_values.get(key) != new_values.get(key)}
    only_checks = differing <= metadata.looks_at  # the step checks these values, but never applies them
    risk = Risk.HARMLESS if only_checks else metadata.risk

    if new is None:
        only_omits = metadata.of_cluster or metadata.stays_if_omitted
    elif old and metadata.of_cluster and risk in (Risk.CLUSTER_WIDE, Risk.AFFECTS_GUESTS):
        only_omits = _is_subset_of_old_values(new_values, old_values)
    else:
        only_omits = False

    if not only_omits:
        return risk
    return metadata.risk if metadata.undone_if_omitted else Risk.LEFT_UNCHANGED


def _is_subset_of_old_values(now: Any, was: Any, key: str = "") -> bool:
    """Returns whether a step's new settings only omit entries of its old settings, and add or change nothing.

    An object that is omitted from the description is not deleted from the cluster.
    """
    if isinstance(now, dict) and isinstance(was, dict):
        return all(name in was and _is_subset_of_old_values(value, was[name], name) for name, value in now.items())
    # Roles are an exception: a role that is no longer listed for a path is revoked.
    if isinstance(now, list) and isinstance(was, list) and key != "roles":
        return all(item in was or any(_is_subset_of_old_values(item, old_item) for old_item in was) for item in now)
    return bool(now == was)
