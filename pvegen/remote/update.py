"""`pvegen update`: performs a rolling update, one node at a time, until it ends or needs the administrator.

update.sh decides what is due. Its survey, a call without an action, reports all nodes and names the next step. A node's
turn has up to four actions: `guests` moves its guests away, `packages` installs, `reboot`, and `back` returns them.
"""

import os
import time
from collections.abc import Sequence

from pvegen.compose.update import UPDATE
from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote import run_error, run_message
from pvegen.remote.boot import Boot, query_boot_state
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.planned_stop import require_all_nodes
from pvegen.remote.ssh import LOST
from pvegen.remote.update_printer import UpdatePrinter
from pvegen.remote.update_protocol import MOUNT, Step
from pvegen.remote.update_script import SCRIPT_PATH, Outcome, UpdateRun, get_next_script_path, run_update_script

# Exit statuses of update.sh.
_PENDING, _REFUSED = 2, 78
BOOT_TIMEOUT = 900.0
"""Seconds that a node may take to reboot, or to answer again after a lost connection."""
PAUSE = 3.0
"""Seconds between two attempts to reach a node."""
_ATTEMPTS = 5
"""The maximum number of attempts at one action if the connection is lost repeatedly."""
_MAX_REPEATS = 4
"""How often an action may be due on one node: small updates, a repair, the last updates of a release, the upgrade."""


def run_rolling_update(cluster: Cluster, arguments: Sequence[str]) -> int:
    """Update a cluster or a single node with the complete output of update.sh, and return the exit status."""
    return run_due_actions(cluster.nodes, prepare_update(cluster, arguments), UpdatePrinter())


def prepare_update(cluster: Cluster, arguments: Sequence[str]) -> UpdateRun:
    """Copy update.sh and the node scripts to the nodes. Raises UserError if a node cannot be reached.

    `arguments` are passed to each run of update.sh, such as the folder of an update medium.
    """
    run = create_update_run(cluster, arguments)
    require_all_nodes(cluster.nodes)
    upload_scripts(cluster.nodes, run)
    return run


def create_update_run(cluster: Cluster, arguments: Sequence[str], *, with_node_scripts: bool = True) -> UpdateRun:
    """Read update.sh. Raises UserError if the build has none."""
    script = cluster.folder / UPDATE
    if not script.is_file():
        raise run_error("no_update", cluster=cluster.name)
    return UpdateRun(f"update-{os.urandom(8).hex()}", script.read_bytes(), arguments, with_node_scripts)


def upload_scripts(nodes: Sequence[Node], run: UpdateRun) -> None:
    """Copy update.sh to each node, and the node's own script if the run needs it."""
    for node in nodes:
        node.upload(SCRIPT_PATH, run.script)
        if run.with_node_scripts:
            node.upload(get_next_script_path(node), node.script, node.source)


def run_due_actions(nodes: Sequence[Node], run: UpdateRun, printer: UpdatePrinter) -> int:
    """Start or continue the rolling update. Raises UserError if a node no longer answers.

    Return 0 if the update is finished, 4 if the user must act, and 1 on failure.
    """
    nodes_by_name = {node.name: node for node in nodes}
    history: list[Step] = []
    step = None
    while True:
        if step is None:
            survey = _query_update_status(nodes, run)
            printer.add_survey(survey.lines)
            if survey.status != _PENDING:
                return translate_update_exit_status(survey.status)
            step = survey.next_step
        if step is None:
            return errors.EXIT_CHANGES
        if step.node not in nodes_by_name:
            printer.report_undescribed_node(step.node)
            return errors.EXIT_CHANGES
        if step.action == MOUNT:
            printer.report_missing_medium(step.node)
            return errors.EXIT_CHANGES
        if _is_update_stuck(history, step):
            printer.report_loop(step)
            return errors.EXIT_CHANGES

        history.append(step)
        outcome = _run_update_action(nodes_by_name[step.node], run, step, printer)
        if outcome.status != 0:
            printer.report_failure(step)
            return translate_update_exit_status(outcome.status)
        step = outcome.next_step


def translate_update_exit_status(status: int) -> int:
    """Translate an exit status of update.sh into the exit status of `pvegen update`."""
    return {0: 0, _PENDING: errors.EXIT_CHANGES, _REFUSED: errors.EXIT_CHANGES}.get(status, errors.EXIT_FAILURE)


def _is_update_stuck(history: Sequence[Step], step: Step) -> bool:
    """Return whether the rolling update is stuck, because its next step has already been tried without effect.

    The same action may be due again for a different reason: an upgrade visits each node twice.
    """
    if step.action == "guests" and step._replace(action="reboot") in history:
        return True  # for example, the node has booted its old kernel again
    # The reason for `back` says nothing about progress: the actions before it do.
    comparable = history[-1:] if step.action == "back" else history
    if step in comparable:
        return True
    return sum((old.node, old.action) == (step.node, step.action) for old in history) >= _MAX_REPEATS


def _query_update_status(nodes: Sequence[Node], run: UpdateRun) -> Outcome:
    """Return the state of the update, as the first reachable node reports it. One without the medium refuses."""
    refusals = []
    for node in nodes:
        outcome = run_update_script(node, run, action="")
        if outcome.status == _REFUSED and run.arguments:
            refusals.append(outcome)
        elif outcome.status != LOST:
            return outcome
    if refusals:
        return refusals[0]
    raise run_error("update_no_node", why=escape_unprintable(outcome.ssh_error))


def _run_update_action(node: Node, run: UpdateRun, step: Step, printer: UpdatePrinter) -> Outcome:
    """Run one action of update.sh on a node, and wait for any reboot that it causes.

    The action is run again if the connection is lost.
    """
    action = step.action
    boot_before = _wait_for_node(node).id if action == "reboot" else ""
    for attempt in range(_ATTEMPTS):
        printer.begin_action(step)
        outcome = run_update_script(node, run, action, printer)

        # A shutdown may also kill the script before it exits.
        lost = outcome.status == LOST or (action == "reboot" and outcome.status > 128)
        if action == "reboot" and (lost or outcome.status == 0) and not outcome.next_step:
            printer.begin_reboot(node.name)
            has_rebooted = _wait_for_reboot(node, boot_before, is_certain=not lost)
            if has_rebooted:
                printer.finish_reboot(node.name)
                # No survey here: `back` waits for the cluster, which may not see the node yet.
                return Outcome(status=0, next_step=Step(node.name, "back", reason=""))
        elif attempt > 0 and outcome.status == _REFUSED and not outcome.asked:
            # The previous attempt may have finished the action. If not, the survey names it again, and the run stops.
            return Outcome(status=0)
        elif not lost:
            return outcome

        why = escape_unprintable(outcome.ssh_error or "ssh")
        printer.print_message(run_message("update_reconnects", node=node.name, why=why))
        time.sleep(PAUSE)
        _wait_for_node(node)
    return outcome


def _wait_for_node(node: Node) -> Boot:
    """Wait until the node answers. Raises UserError if it does not."""
    deadline = time.monotonic() + BOOT_TIMEOUT
    while (boot := query_boot_state(node)) is None:
        if time.monotonic() >= deadline:
            raise run_error("update_unreachable", node=node.name, minutes=round(BOOT_TIMEOUT / 60))
        time.sleep(PAUSE)
    return boot


def _wait_for_reboot(node: Node, boot_before: str, *, is_certain: bool) -> bool:
    """Wait until the node has rebooted, which a new boot ID shows. Raises UserError if it stays up or stays down.

    `is_certain` means that the reboot was definitely requested. Otherwise the connection may have been lost before the
    request, and False is returned if the node keeps running normally.
    """
    deadline = time.monotonic() + BOOT_TIMEOUT
    normal_answers = 0
    while (boot := query_boot_state(node)) is None or boot.id == boot_before:
        normal_answers = normal_answers + 1 if boot and not boot.stopping else 0
        # systemd-logind may delay a shutdown by five seconds (InhibitDelayMaxSec).
        if normal_answers > 3 and not is_certain:
            return False
        if time.monotonic() >= deadline:
            message = "update_not_rebooted" if boot else "update_unreachable"
            raise run_error(message, node=node.name, minutes=round(BOOT_TIMEOUT / 60))
        time.sleep(PAUSE)
    return True
