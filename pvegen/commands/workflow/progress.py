"""Follows the scripts of one run, and prints only its progress and what cannot wait until its end."""

import time
from collections.abc import Callable, Collection, Sequence

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.status_line import StatusLine
from pvegen.commands.workflow.transcript import Transcript
from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote.monitor import ProgressMessage, RoutineMessage


class ProgressMonitor:
    """The monitor of a session whose scripts print TAP. `transcripts` has the parsed output of each node.

    - `plan_codes`: the checksums of the approved plans. A script's message that names one of them is not shown.
    - `printed`: the messages that the user has seen, as (node, text). The runs of one command share it.

    The session calls `finish_logins` before it starts the scripts, `add_output` for all text about a node, and
    `finish_node` when that node's script has ended.
    """

    def __init__(
        self,
        action: str,
        nodes: Sequence[str],
        convert_advice: Callable[[str], str],
        plan_codes: Collection[str],
        printed: set[tuple[str, str]],
    ) -> None:
        self.transcripts = {node: Transcript() for node in nodes}
        self.status_line = StatusLine(self._format_status, is_logged=action == "apply")
        self._action, self._convert_advice = action, convert_advice
        self._plan_codes, self._printed = plan_codes, printed
        self._finished: set[str] = set()
        self._latest_node = ""
        self._start = time.monotonic()

    def add_output(self, node: str, text: str) -> None:
        """Take lines of a node's script, or a message of pvegen about that node."""
        if isinstance(text, RoutineMessage):
            return
        self._latest_node = node
        if isinstance(text, ProgressMessage):
            self.transcripts[node].activity = text
            return
        for line in text.removeprefix(f"{node}: ").split("\n"):
            message = self.transcripts[node].read_line(line)
            if not any(code in message for code in self._plan_codes):
                self._print_once(node, message)

    def finish_logins(self) -> None:
        """Stop showing the wait for a login, because a password prompt may follow."""
        for transcript in self.transcripts.values():
            transcript.activity = ""
        self.status_line.refresh()

    def finish_node(self, node: str, status: int) -> None:
        """Print the result of an apply that has succeeded on a node, with the notes that its plan did not have."""
        self._finished.add(node)
        if self._action != "apply":
            return
        transcript = self.transcripts[node]
        for note in transcript.notes:
            self._print_once(node, note)
        if status == 0 and transcript.change_count:
            key = "node_changed_one" if transcript.change_count == 1 else "node_changed"
            self.status_line.print(workflow_message(key, node=node, count=transcript.change_count))

    def print_message(self, text: str) -> None:
        """Print a message about the whole run."""
        self.status_line.print(text)

    def _print_once(self, node: str, message: str) -> None:
        text = self._convert_advice(message)
        if text and (node, text) not in self._printed:
            self._printed.add((node, text))
            self.status_line.print(f"{node}: {escape_unprintable(text)}")

    def _format_status(self) -> str:
        """Return what the node that has reported last is doing. There is no status yet while a prompt may be open."""
        started = [node for node, transcript in self.transcripts.items() if transcript.step or transcript.activity]
        running = [node for node in started if node not in self._finished]
        if not running:
            return ""

        node = self._latest_node if self._latest_node in running else running[0]
        transcript = self.transcripts[node]
        activity = ": ".join(filter(None, (transcript.step, transcript.activity)))
        seconds = round(time.monotonic() - self._start)
        return workflow_message(f"status_{self._action}", node=node, activity=activity, seconds=seconds)
