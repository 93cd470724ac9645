"""The sequence and the output of `pvegen stop` and `pvegen start`. One call of update.sh does all the work.

The script classifies its lines with markers, as in "pvegen-done guests". The marker "option" precedes advice on another
way to continue, and "refusal" the reason why nothing was changed. "done" names a finished stage:

- guests: all guests are off.
- detach: the rest of the work continues even if this ssh connection ends.
- stop: the nodes are powering off.

Only update.sh is uploaded. The description may be a draft, so the nodes keep their own scripts.
"""

import sys
import time
from collections.abc import Sequence

from pvegen.commands.workflow.request import WorkflowAdvice
from pvegen.commands.workflow.status_line import StatusLine
from pvegen.commands.workflow.updating.transcript import UpdateTranscript, format_guests
from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.outcome import Outcome
from pvegen.remote.planned_stop import power_message
from pvegen.remote.power import list_reachable_nodes, wait_for_any_node
from pvegen.remote.ssh import LOST
from pvegen.remote.update import create_update_run, translate_update_exit_status, upload_scripts
from pvegen.remote.update_printer import UpdatePrinter
from pvegen.remote.update_protocol import split_marker
from pvegen.remote.update_script import UpdateRun, run_update_script


class PowerProgress(UpdatePrinter):
    """Prints the script's plan, warnings and results. `finished` has the stages that it has reported as done."""

    def __init__(self, action: str, advice: WorkflowAdvice) -> None:
        self.action, self.advice = action, advice
        self.transcript = UpdateTranscript()
        self.finished: set[str] = set()
        self.is_declined = self._is_asking = False
        self.status_line = StatusLine(self._format_status, is_logged=True)
        self._start = time.monotonic()

    def add_line(self, node: str, line: str) -> None:
        """Print a line that needs attention, or every line with --verbose."""
        shown = self.transcript.read_line(line)
        marker, text = split_marker(line)
        if marker == "option" or (marker == "refusal" and not self.is_declined):
            shown.append(text)
        elif marker == "done":
            self.finished.add(text)
            shown.append(power_message("guests_off") if text == "guests" else format_guests(self.transcript.guests))
            self.transcript.guests.clear()

        if self.advice.request.verbose:
            super().add_line(node, line)
            return
        for text in filter(None, shown):
            self.status_line.print(escape_unprintable(self.advice.convert(text).expandtabs()))

    def confirm(self, node: str) -> bool:
        """Ask without the status line."""
        self._is_asking = True
        self.status_line.refresh()
        self.is_declined = not (sys.stdin.isatty() and super().confirm(node))
        self._is_asking = False
        return not self.is_declined

    def report_interruption(self, node: str) -> None:
        """Print nothing, because the last line says whether the work continues."""

    def _format_status(self) -> str:
        if self.advice.request.verbose or self._is_asking:
            return ""
        seconds = round(time.monotonic() - self._start)
        return power_message(f"status_{self.action}", seconds=seconds, activity=self.transcript.activity).strip()


def stop_nodes(cluster: Cluster, advice: WorkflowAdvice, name: str | None) -> Outcome:
    """Power off the node with this name, or with None all nodes. Raises UserError if there is no login."""
    run = create_update_run(cluster, ["--all"] if name is None else ["--node", name], with_node_scripts=False)
    nodes = cluster.nodes if name is None else cluster.select_nodes([name])
    failure = _run_action(nodes, run, PowerProgress("stop", advice))
    if failure:
        return failure
    return Outcome(
        advice.convert(power_message("cluster_stopped" if name is None else "node_stopped", node=name)), status=0
    )


def start_nodes(cluster: Cluster, advice: WorkflowAdvice, *, force: bool) -> Outcome | None:
    """End a stop, and return None if that has succeeded. Raises UserError if there is no login."""
    run = create_update_run(cluster, ["--force"] if force else [], with_node_scripts=False)
    wait_for_any_node(cluster.nodes)
    return _run_action(cluster.nodes, run, PowerProgress("start", advice))


def _run_action(nodes: Sequence[Node], run: UpdateRun, progress: PowerProgress) -> Outcome | None:
    """Run the action on the first reachable node. Return None after a success, and otherwise how to go on."""
    reachable = list_reachable_nodes(nodes)
    upload_scripts(reachable, run)
    node = reachable[0]
    command = progress.advice.request.format_command(progress.action, *run.arguments)

    def describe(key: str, status: int) -> Outcome:
        return Outcome(power_message(key, node=node.name, command=command), status)

    try:
        with progress.status_line.show():
            status = run_update_script(node, run, progress.action, progress).status
    except KeyboardInterrupt:
        return describe("detached" if "detach" in progress.finished else "interrupted", errors.EXIT_INTERRUPTED)

    # A shutdown may also kill the script before it exits.
    is_lost = status == LOST or status > 128
    if status == 0 or (is_lost and "stop" in progress.finished):
        return None
    if is_lost and "detach" in progress.finished:
        return describe("detached", errors.EXIT_CHANGES)
    if is_lost:
        return describe("lost", errors.EXIT_FAILURE)
    if progress.is_declined:
        return describe("declined" if sys.stdin.isatty() else "no_terminal", errors.EXIT_CHANGES)
    return describe("repeat", translate_update_exit_status(status))
