"""Runs update.sh on a node over ssh, relays its output and confirmation prompt, and stops it if pvegen exits."""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from typing import IO, NamedTuple

from pvegen.compose.update import UPDATE
from pvegen.messages import errors
from pvegen.remote import run_error, run_message
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.nodes import Node, format_checksums
from pvegen.remote.shell import OTHER_RUN, build_remote_command
from pvegen.remote.update_protocol import Step, get_visible_text, is_question, parse_next_step
from pvegen.support.wrapping import print_wrapped

SCRIPT_PATH = f"/root/{UPDATE}"
_OUTPUT_BEGINS = "pvegen-update"
_STOP_TIMEOUT = 70.0
"""Seconds to wait for the script after Ctrl+C; a little longer than end_session in programs/update.sh waits."""


class UpdateRun(NamedTuple):
    """The values that all calls of update.sh in one `pvegen update` share.

    `script` is the content of update.sh. `arguments` follow the action, such as the folder of an update medium.
    """

    id: str
    script: bytes
    arguments: Sequence[str]


class Outcome(NamedTuple):
    """The result of one run of update.sh on a node.

    - `next_step`: the action that the script has named as the next one.
    - `ssh_error`: the last line of ssh's standard error.
    - `asked`: whether the script prompted for confirmation.
    """

    status: int
    next_step: Step | None = None
    ssh_error: str = ""
    asked: bool = False


def run_update_script(node: Node, run: UpdateRun, action: str, show: Callable[[str], None]) -> Outcome:
    """Run an action of update.sh on a node, or with "" its survey, and pass each line of its output to `show`.

    If an earlier run with the same ID is still active after a lost connection, it is stopped first. Standard
    input stays open until the script has ended, because the node treats end of input as a request to stop.
    Raises UserError if another run has replaced the scripts.
    """
    arguments = [SCRIPT_PATH, *([action] if action else []), *run.arguments]
    checksums = format_checksums({SCRIPT_PATH: run.script, node.script_path: node.script})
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
            if (text := get_visible_text(line)) is not None:
                show(text)
            if not asked and is_question(line):
                asked = True
                _send_confirmation_reply(process.stdin, _prompt_confirmation(node))
        ssh_error = process.stderr.read().decode("utf-8", "replace").strip().rpartition("\n")[2]
        if process.wait() == OTHER_RUN and not begun:
            raise run_error("other_run", node=node.name)
        return Outcome(process.wait(), parse_next_step("\n".join(lines)), ssh_error, asked)
    except KeyboardInterrupt:
        print_wrapped(run_message("update_interrupted", node=node.name), stream=sys.stderr)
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
        yield from (line.decode("utf-8", "replace") for line in complete)
    if pending:
        yield pending.decode("utf-8", "replace")


def _prompt_confirmation(node: Node) -> str:
    """Return the answer for update.sh: "yes" only if the user types it on a terminal."""
    if not sys.stdin.isatty():
        print_node_line(node.name, run_message("update_no_terminal"))
        return "no"
    try:
        return "yes" if input(run_message("update_yes", node=node.name)).strip() == "yes" else "no"
    except (KeyboardInterrupt, EOFError):
        raise errors.abort_prompt() from None


def _send_confirmation_reply(stream: IO[bytes], answer: str) -> None:
    """Send the user's reply to a confirmation prompt to the standard input of update.sh.

    The write is unbuffered, so that closing the stream cannot fail if the connection was lost during the prompt.
    """
    with contextlib.suppress(OSError):
        os.write(stream.fileno(), f"{answer}\n".encode())
