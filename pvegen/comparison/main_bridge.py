"""Corrects the changed steps of nodes whose `nic` setting was added or removed."""

from pvegen.comparison.changed_steps import NO_STEP
from pvegen.compose import Script
from pvegen.describe.derivation.network import MAIN_BRIDGE_KEYS
from pvegen.tables.edit import ChangedStep, Edit

_NETWORK_STEPS = (NO_STEP, "host", "address", "bridge", "mirror", "resolver")


def correct_network_steps(edit: Edit, steps: list[ChangedStep]) -> list[ChangedStep]:
    """Returns the steps, with those of such nodes replaced by the network steps that all edits together change.

    The settings of the main bridge are added and removed together with `nic`, so their effect cannot be measured one at
    a time.
    """
    if edit.kind != "changed" or edit.path[-1] not in ("nic", "nameservers", "search", *MAIN_BRIDGE_KEYS):
        return steps
    old, new = edit.old.scripts, edit.new.scripts
    nodes = {step.node for step in steps if step.node in old and step.node in new}
    nodes = {node for node in nodes if _has_address_step(old[node]) != _has_address_step(new[node])}
    network = [step for step in edit.all_steps if step.node in nodes and step.step in _NETWORK_STEPS]
    return [*(step for step in steps if step.node not in nodes), *network]


def _has_address_step(script: Script) -> bool:
    return any(step.name == "address" for step in script.steps)
