"""The risk of `remove_old` for `pvegen diff`. The key changes only update.sh, so no step shows it."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit, Side
from pvegen.tables.kernel.derivation import removes_old_kernels


def assess_risk(edit: Edit) -> list[ChangedStep] | None:
    """Returns the risk for each node whose updates begin to remove kernels, or None for another key."""
    if edit.path[-1] != "remove_old":
        return None
    names = _list_removing_nodes(edit.new) - _list_removing_nodes(edit.old)
    return [ChangedStep(name, "kernel", Risk.REMOVES_KERNELS) for name in sorted(names)]


def _list_removing_nodes(side: Side) -> set[str]:
    return {node.name for node in side.description.node if removes_old_kernels(side.description, node)}
