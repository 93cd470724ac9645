"""The last lines of `pvegen run`: the state that the nodes are in, and the command to run next.

`call` is the scripts' action, such as check or apply. A receipt is the result file of one node's run.

A removal deletes an object that the description lacks, and needs a reviewed plan. A task is work for the administrator.
Remaining or deleted access is an account, key, user or permission that still works, although it is not described.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt
from pvegen.remote import run_message
from pvegen.remote.absent_nodes import describe_absent_nodes
from pvegen.remote.remaining_access import list_deleted_access, list_members_left_behind, list_nodes_with_access
from pvegen.remote.session import Session
from pvegen.remote.session_request import CHANGES_PENDING

_MAX_NAMES = 5


class Outcome(NamedTuple):
    """The last lines of a run, and the exit status of pvegen."""

    text: str
    status: int

    def start_last_line(self, sentence: str) -> Outcome:
        """Return the outcome with a sentence at the start of its last line."""
        *lines, last = self.text.split("\n")
        return self._replace(text="\n".join([*lines, f"{sentence} {last}".rstrip()]))


class _RemainingWork(NamedTuple):
    """The nodes that need an apply, a plan for their removals, manual tasks, or a reboot as their only task."""

    changes: list[str]
    removals: list[str]
    tasks: list[str]
    reboots: list[str]


def list_failures(session: Session, chosen: Sequence[str], call: str, connection: str) -> Iterator[str]:
    """Yield one line for each way in which nodes have failed. `connection` has the options for a suggested command."""
    rebooting = _list_nodes(session, tasks.needs_only_reboot)
    upgrading = _list_nodes(session, tasks.is_waiting_for_upgrade)
    reverting = _list_nodes(session, tasks.would_revert_changes)
    skipped = ", ".join(name for name in chosen if name not in session.statuses)

    def choose_message(name: str) -> str:
        if name in session.unreachable:
            return "failed_login"
        if name in upgrading:
            return "failed_upgrade"
        if name in reverting:
            return "failed_older"
        if name in rebooting and call == "verify":
            return "reboot_pending"
        return "failed" if skipped else "failed_last"

    failed = [name for name, status in session.statuses.items() if status not in session.success_statuses]
    # Nothing is known about an unreachable node, so it gets the last line.
    failed.sort(key=lambda name: name in session.unreachable)
    groups: dict[tuple[str, int], list[str]] = {}
    for name in failed:
        groups.setdefault((choose_message(name), session.statuses[name]), []).append(name)
    for (key, status), names in groups.items():
        yield run_message(key, nodes=", ".join(names), call=call, status=status, left=skipped, options=connection)


def describe_success(session: Session, call: str, apply_options: str, connection: str, *, is_partial: bool) -> Outcome:
    """Return the outcome of a successful check, plan or apply. `is_partial` means that some nodes were not selected."""
    pending = [name for name, status in session.statuses.items() if status == CHANGES_PENDING]
    work = _find_work_in_plans(session, pending) if call == "plan" else _find_work_in_receipts(session, call, pending)
    status = errors.EXIT_CHANGES if pending else 0

    def describe(key: str, nodes: Sequence[str], options: str = connection) -> str:
        return run_message(key, nodes=", ".join(nodes), options=options)

    if work.changes:
        key = "plans_apply" if call == "plan" else "waits"
        return Outcome(describe(key, work.changes, apply_options), status)
    if work.removals and (pending or call == "apply"):
        return Outcome(describe("removals_pending", work.removals), errors.EXIT_CHANGES)
    if work.tasks:
        key = "reboot_pending" if work.tasks == work.reboots else "tasks_left"
        unfinished = _list_nodes(session, lambda receipt: receipt.status == CHANGES_PENDING)
        return Outcome(describe(key, work.tasks), errors.EXIT_CHANGES if unfinished else status)

    key = "prove" if call == "apply" else "nothing_waits"
    return Outcome(describe(f"{key}_on" if is_partial else key, list(session.statuses)), status)


def _find_work_in_plans(session: Session, pending: Sequence[str]) -> _RemainingWork:
    """Classify the nodes that have reported pending work. With an empty plan, that work must be manual."""
    with_tasks = [name for name in pending if name in session.plans and not session.plans[name].changes]
    rebooting = _list_nodes(session, lambda receipt: tasks.needs_only_reboot(receipt) and not receipt.removals)
    return _RemainingWork(
        changes=[name for name in pending if name not in with_tasks],
        removals=[],  # the plans have them among their changes
        tasks=with_tasks,
        reboots=[name for name in with_tasks if name in rebooting],
    )


def _find_work_in_receipts(session: Session, call: str, pending: Sequence[str]) -> _RemainingWork:
    """Classify the nodes after check or apply. An apply that leaves tasks has still run to its end."""
    if call == "check":
        with_tasks = [name for name in _list_nodes(session, tasks.has_only_manual_tasks) if name in pending]
    else:
        with_tasks = _list_nodes(session, lambda receipt: bool(receipt.manual))
    only_removing = _list_nodes(session, lambda receipt: bool(receipt.removals) and not receipt.manual)
    return _RemainingWork(
        changes=[name for name in pending if name not in with_tasks and name not in only_removing],
        removals=_list_nodes(session, lambda receipt: bool(receipt.removals)),
        tasks=with_tasks,
        reboots=_list_nodes(session, tasks.needs_only_reboot),
    )


def add_remaining_access(outcome: Outcome, session: Session, nodes: Sequence[str], outdated: Sequence[str]) -> Outcome:
    """Make the last line of an apply or verify say where undescribed access remains. Such a run never ends with 0.

    `nodes` are all nodes of the cluster. `outdated` are those outside the run that may lack the current build.
    """
    receipts = session.parse_receipts()
    with_access = list_nodes_with_access(receipts, nodes)
    absent = list_members_left_behind(receipts, outdated)
    if not with_access and not absent:
        return add_deleted_access(outcome, list_deleted_access(receipts))

    lines = outcome.text.splitlines()
    if absent:
        lines += describe_absent_nodes(nodes, absent, list(receipts))
    if with_access:
        affected = {*with_access, *absent, *session.unreachable}
        warning = run_message("access_remains", nodes=", ".join(name for name in nodes if name in affected))
        if lines:
            lines[-1] = f"{warning} {lines[-1]}"
        else:
            lines.append(warning)
    outcome = Outcome("\n".join(lines), outcome.status or errors.EXIT_CHANGES)
    return add_deleted_access(outcome, list_deleted_access(receipts))


def add_deleted_access(outcome: Outcome, names: Sequence[str]) -> Outcome:
    """Make the last line name these users, tokens and permissions, if there are any. It then never ends with 0."""
    if not names:
        return outcome
    shown = escape_unprintable(", ".join(names[:_MAX_NAMES]))
    key = "deleted_access_more" if len(names) > _MAX_NAMES else "deleted_access"
    outcome = outcome.start_last_line(run_message(key, names=shown, count=len(names) - _MAX_NAMES))
    return outcome._replace(status=outcome.status or errors.EXIT_CHANGES)


def _list_nodes(session: Session, condition: Callable[[Receipt], bool]) -> list[str]:
    """Return the nodes that have returned a valid receipt which meets the condition."""
    return [name for name, receipt in session.parse_receipts().items() if condition(receipt)]
