"""The last lines of `pvegen run`: the state that the nodes are in, and the command to run next."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt
from pvegen.remote import run_message
from pvegen.remote.absent_nodes import describe_absent_nodes
from pvegen.remote.remaining_access import list_deleted_access, list_members_left_behind, list_nodes_with_access
from pvegen.remote.session import CHANGES_PENDING, Session

_MAX_NAMES = 5


class Outcome(NamedTuple):
    """The last lines of a run, and the exit status of pvegen."""

    text: str
    status: int

    def start_last_line(self, sentence: str) -> Outcome:
        """Return the outcome with a sentence at the start of its last line."""
        *lines, last = self.text.split("\n")
        return self._replace(text="\n".join([*lines, f"{sentence} {last}".rstrip()]))


def list_failures(session: Session, chosen: Sequence[str], call: str, connection: str) -> Iterator[str]:
    """Yield one line for each way in which nodes have failed. `connection` has the options for a suggested command."""
    rebooting = _list_nodes(session, tasks.needs_only_reboot)
    upgrading = _list_nodes(session, tasks.is_waiting_for_upgrade)
    reverting = _list_nodes(session, tasks.would_revert_changes)
    groups: dict[tuple[str, int], list[str]] = {}
    left = ", ".join(name for name in chosen if name not in session.statuses)
    for name, status in session.statuses.items():
        if status in session.success_statuses:
            continue
        if name in session.unreachable:
            key = "failed_login"
        elif name in upgrading:
            key = "failed_upgrade"
        elif name in reverting:
            key = "failed_older"
        elif name in rebooting and call == "verify":
            key = "reboot_pending"
        else:
            key = "failed" if left else "failed_last"
        groups.setdefault((key, status), []).append(name)
    # Nothing is known about an unreachable node, so it gets the last line.
    for (key, status), names in sorted(groups.items(), key=lambda group: group[0][0] == "failed_login"):
        yield run_message(key, nodes=", ".join(names), call=call, status=status, left=left, options=connection)


def describe_success(session: Session, call: str, apply_options: str, connection: str, *, is_partial: bool) -> Outcome:
    """Return the outcome of a successful check, plan or apply. `is_partial` means that some nodes were not selected."""

    def describe(key: str, nodes: Sequence[str], options: str = connection) -> Outcome:
        status = errors.EXIT_CHANGES if pending or key == "removals_pending" else 0
        return Outcome(run_message(key, nodes=", ".join(nodes), options=options), status)

    pending = [name for name, status in session.statuses.items() if status == CHANGES_PENDING]
    removing = _list_nodes(session, lambda receipt: bool(receipt.removals))
    rebooting = _list_nodes(session, tasks.needs_only_reboot)
    if call == "plan":
        waiting = [name for name in pending if name in session.plans and not session.plans[name].changes]
        rebooting = [name for name in waiting if name in rebooting and name not in removing]
        # The plans have the removals among their changes.
        removing, only_removing = [], []
    else:
        has_tasks = tasks.has_only_manual_tasks if call == "check" else lambda receipt: bool(receipt.manual)
        waiting = [name for name in _list_nodes(session, has_tasks) if call == "apply" or name in pending]
        only_removing = _list_nodes(session, lambda receipt: bool(receipt.removals) and not receipt.manual)
    if changing := [name for name in pending if name not in (*waiting, *only_removing)]:
        return describe("plans_apply" if call == "plan" else "waits", changing, apply_options)
    if removing and (pending or call == "apply"):
        return describe("removals_pending", removing)
    if waiting:
        return describe("reboot_pending" if waiting == rebooting else "tasks_left", waiting)
    key = "prove" if call == "apply" else "nothing_waits"
    return describe(f"{key}_on" if is_partial else key, list(session.statuses))


def add_remaining_access(outcome: Outcome, session: Session, nodes: Sequence[str], outdated: Sequence[str]) -> Outcome:
    """Make the last line of an apply or verify say where undescribed access remains. Such a run never ends with 0.

    `nodes` are all nodes of the cluster. `outdated` are those outside the run that may lack the current build.
    """
    receipts = session.parse_receipts()
    found, absent = list_nodes_with_access(receipts, nodes), list_members_left_behind(receipts, outdated)
    if not found and not absent:
        return add_deleted_access(outcome, list_deleted_access(receipts))
    lines = [*outcome.text.splitlines(), *(describe_absent_nodes(nodes, absent, list(receipts)) if absent else ())]
    if found:
        names = ", ".join(name for name in nodes if name in (*found, *absent, *session.unreachable))
        lines[-1:] = [" ".join([run_message("access_remains", nodes=names), *lines[-1:]])]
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
