"""The sequence of `pvegen update`, and its last lines: the result, or where the guests are and how to go on."""

import contextlib
import re
from functools import partial

from pvegen.commands.workflow.request import WorkflowAdvice
from pvegen.commands.workflow.updating import update_message
from pvegen.commands.workflow.updating.overview import describe_update
from pvegen.commands.workflow.updating.progress import UpdateProgress
from pvegen.commands.workflow.updating.transcript import UpdateTranscript, format_guests
from pvegen.messages import errors
from pvegen.remote.nodes import Cluster
from pvegen.remote.update import prepare_update, run_due_actions
from pvegen.remote.update_script import UpdateRun, run_update_script

# Advice such as "sh update.sh reboot" is replaced by a plain `pvegen update`, which finds the next action itself.
_CONSOLE_COMMAND = re.compile(r"\bsh update\.sh .*")


def update_cluster(cluster: Cluster, advice: WorkflowAdvice) -> int:
    """Start or continue the rolling update, and return the exit status. Raises UserError if a node is unreachable."""
    medium = advice.request.medium
    run = prepare_update(cluster, [medium] if medium else [])
    progress = UpdateProgress(
        partial(describe_update, cluster.nodes, run), advice.convert, verbose=advice.request.verbose
    )

    def print_stop() -> None:
        progress.print_lines([_describe_stop(progress)])
        progress.print_lines([_locate_guests(cluster, run, progress)])

    try:
        with progress.status_line.show():
            status = run_due_actions(cluster.nodes, run, progress)
    except KeyboardInterrupt:
        status, progress.advice = errors.EXIT_INTERRUPTED, update_message("next_interrupted")
    except errors.UserError:
        print_stop()  # the error names the cause and the way to go on
        raise

    if status:
        print_stop()
        next_step = _CONSOLE_COMMAND.sub("pvegen update", progress.advice)
        progress.print_lines([next_step or update_message("next_repeat")])
    else:
        progress.print_lines([_describe_success(progress)])
    return status


def _describe_success(progress: UpdateProgress) -> str:
    with_notices = ", ".join(node for node, state in progress.states.items() if state.notices)
    sentences = [update_message("end_notices" if with_notices else "end_current", nodes=with_notices)]
    if rebooted := dict.fromkeys(progress.rebooted):
        sentences.append(update_message("end_rebooted", nodes=", ".join(rebooted)))
    if progress.is_upgrade:
        sentences.append(update_message("next_apply"))
    return " ".join(sentences)


def _describe_stop(progress: UpdateProgress) -> str:
    text = update_message("stopped_at" if progress.node else "stopped", node=progress.node)
    done = [node for node, state in progress.states.items() if not (state.is_pending or state.is_blocked)]
    return f"{text} {update_message('stopped_done', nodes=', '.join(done))}" if done else text


def _locate_guests(cluster: Cluster, run: UpdateRun, progress: UpdateProgress) -> str:
    """Return where the guests of an unfinished node are. That node is asked last, because it may be down or cut off."""
    for node in sorted(cluster.nodes, key=lambda node: node.name == progress.node):
        with contextlib.suppress(errors.UserError):
            outcome = run_update_script(node, run, "locate")
            if outcome.status == 0:
                guests = format_guests(UpdateTranscript(outcome.lines).guests)
                return update_message("located" if guests else "located_none", guests=guests)
    return update_message("not_located")
