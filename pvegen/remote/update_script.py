"""Runs update.sh on a node over ssh, relays its output and confirmation prompt, and stops it if pvegen exits."""

import contextlib
import os
import subprocess
from collections.abc import Iterator, Sequence
from typing import IO, NamedTuple

from pvegen.compose.update import UPDATE
from pvegen.remote import run_error
from pvegen.remote.nodes import Node, format_checksums
from pvegen.remote.shell import OTHER_RUN, build_remote_command
from pvegen.remote.update_printer import UpdatePrinter
from pvegen.remote.update_protocol import Step, is_question, parse_next_step, separate_end_marker

SCRIPT_PATH = f"/root/{UPDATE}"
_OUTPUT_BEGINS = "pvegen-update"
_STOP_TIMEOUT = 70.0
"""Seconds to wait for the script after Ctrl+C; a little longer than end_session in programs/update.sh waits."""


class UpdateRun(NamedTuple):
    """The values that all calls of update.sh in one `pvegen update` share.

    `script` is the content of update.sh. `arguments` follow the action, such as the folder of an update medium.
    `with_node_scripts` says whether the run also uploads each node's own script; see `get_next_script_path`.
    """

    id: str
    script: bytes
    arguments: Sequence[str]
    with_node_scripts: bool = True


class Outcome(NamedTuple):
    """The result of one run of update.sh on a node.

    - `next_step`: the action that the script has named as the next one.
    - `ssh_error`: the last line of ssh's standard error.
    - `asked`: whether the script prompted for confirmation.
    - `lines`: its output.
    """

    status: int
    next_step: Step | None = None
    ssh_error: str = ""
    asked: bool = False
    lines: Sequence[str] = ()


def get_next_script_path(node: Node) -> str:
    """Return where an update puts the node's script, which may be a draft and must not replace the applied one."""
    return f"/root/{node.name}.next.sh"


def run_update_script(node: Node, run: UpdateRun, action: str, printer: UpdatePrinter | None = None) -> Outcome:
    """Run an action of update.sh on a node, or with "" its survey, and pass its lines and question to `printer`.

    If an earlier run with the same ID is still active after a lost connection, it is stopped first. Standard
    input stays open until the script has ended, because the node treats end of input as a request to stop.
    Raises UserError if another run has replaced the scripts.
    """
    arguments = [SCRIPT_PATH, *([action] if action else []), *run.arguments]
    uploads = {SCRIPT_PATH: run.script}
    if run.with_node_scripts:
        uploads[get_next_script_path(node)] = node.script
    checksums = format_checksums(uploads)
    process = node.ssh.start(
        build_remote_command("uploads", "update", arguments=arguments, id=run.id, checksums=checksums)
    )
    assert process.stdin and process.stdout and process.stderr

    lines: list[str] = []
    begun = asked = False
    try:
        for line in _read_lines(process.stdout):
            if not begun:
                begun = line == _OUTPUT_BEGINS
                continue
            lines.append(line)
            if printer:
                printer.add_line(node.name, line)
            if not asked and is_question(line):
                asked = True
                is_confirmed = printer is not None and printer.confirm(node.name)
                _send_confirmation_reply(process.stdin, "yes" if is_confirmed else "no")

        ssh_error = process.stderr.read().decode("utf-8", "replace").strip().rpartition("\n")[2]
        status = process.wait()
        if status == OTHER_RUN and not begun:
            raise run_error("other_run", node=node.name)
        return Outcome(status, parse_next_step("\n".join(lines)), ssh_error, asked, lines)
    except KeyboardInterrupt:
        if printer:
            printer.report_interruption(node.name)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.communicate(timeout=_STOP_TIMEOUT)  # closes standard input
        raise
    finally:
        node.ssh.close_process(process)


def _read_lines(stream: IO[bytes]) -> Iterator[str]:
    """Yield the output lines of update.sh as they arrive. A prompt is yielded without waiting for a line break."""
    pending = b""
    while chunk := os.read(stream.fileno(), 65536):
        *complete, pending = (pending + chunk).split(b"\n")
        if is_question(pending.decode("utf-8", "replace")):
            complete, pending = [*complete, pending], b""
        for line in complete:
            yield from separate_end_marker(line.decode("utf-8", "replace"))
    if pending:
        yield pending.decode("utf-8", "replace")


def _send_confirmation_reply(stream: IO[bytes], answer: str) -> None:
    """Send the user's reply to a confirmation prompt to the standard input of update.sh.

    The write is unbuffered, so that closing the stream cannot fail if the connection was lost during the prompt.
    """
    with contextlib.suppress(OSError):
        os.write(stream.fileno(), f"{answer}\n".encode())
