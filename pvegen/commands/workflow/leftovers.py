"""Reports leftovers: objects and settings that were deleted from the description, but still exist on the nodes.

They are known from the comparison with the previous build (`deployment.dropped`), and from the receipts, the result
files of the nodes' scripts. The fate of a deleted item says what happens to it: with Fate.STAYS, it remains until it is
removed manually. An Attribution compares the description with the nodes' history of applies.
"""

from collections.abc import Sequence

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.attribution import Attribution
from pvegen.commands.workflow.deployment import Deployment
from pvegen.comparison.dropped_report import format_deleted_access, format_dropped_objects_as_text
from pvegen.comparison.leftovers import describe_deleted_access
from pvegen.node_output.receipts.parser import Receipt
from pvegen.remote.outcome import Outcome
from pvegen.tables.fates import Fate

# Receipts do not list these leftovers: the value of a deleted key, an installed package, and the effect of a [[step]].
_KNOWN_ONLY_FROM_BUILD = (Fate.KEEPS_VALUE, Fate.INSTALLED, Fate.NOT_UNDONE)


def print_access_advice(deployment: Deployment, names: Sequence[str]) -> None:
    """Print how to remove these users, tokens and permissions manually, except for those that a plan removes."""
    deleted = describe_deleted_access(names, deployment.view, deployment.targets)
    if staying := [access for access in deleted if access.fate == Fate.STAYS]:
        print("", format_deleted_access(staying), "", sep="\n")


def print_kept_keys(deployment: Deployment, attribution: Attribution) -> None:
    """Print the deleted keys that keep their values, unless the build has shown them."""
    shown = {dropped.name for dropped in deployment.dropped}
    if kept := [key for key in attribution.list_kept_keys() if key.name not in shown]:
        print(format_dropped_objects_as_text(kept), end="\n\n")
        deployment.dropped = [*deployment.dropped, *kept]


def add_leftover_count(outcome: Outcome, deployment: Deployment, receipts: Sequence[Receipt]) -> Outcome:
    """Add the number of leftovers to the command's last line. Those that give access are reported separately."""
    attribution = deployment.get_attribution([receipt.node for receipt in receipts])
    names = {name for receipt in receipts for name in receipt.leftovers if not attribution.is_no_leftover(name)}
    names |= {dropped.name for dropped in deployment.dropped if dropped.fate in _KNOWN_ONLY_FROM_BUILD}
    if not names:
        return outcome
    names |= {*receipt.blocked_removals for receipt in receipts}
    return outcome.start_last_line(workflow_message("leftovers", count=len(names)))
