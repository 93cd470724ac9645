"""An administrator who walks from console to console with one stick, and counts the visits."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from helpers.terminal import Terminal
from scripts.nodes import PASSWORD

from .node import Node

MOUNT = "/usb"
SHELL_PROMPT = r"\[status (\d+)\]# $"
_ANSWERS = {
    "cancel -- $": "",
    "Type yes[^:\n]*: $": "yes",
    r"\(yes/no.*\? $": "yes",
    "password: $": PASSWORD,
}
_SHELL = "env 'PS1=[status $?]# ' bash --norc --noediting"
# script provides a terminal of the node's own. A bind mount gives it the name of a virtual console.
_ON_TTY9 = f'touch /dev/tty9; umount -ql /dev/tty9; mount -B "$(tty)" /dev/tty9 && exec {_SHELL} <>/dev/tty9 >&0 2>&0'


class Console(Terminal):
    """Root's interactive shell on a node. With is_real, it runs on /dev/tty9.

    answers: {pattern of a prompt: the line to type}. questions: the prompts that were answered.
    """

    def __init__(self, node: Node, *, is_real: bool = False) -> None:
        shell = ["script", "--quiet", "--command", _ON_TTY9, "/dev/null"] if is_real else shlex.split(_SHELL)
        # The shell's session must be inside the node's PID namespace, for job control and for Proxmox VE's workers.
        session = ["env", "--chdir=/root", "setsid", "--ctty", "--wait"]
        super().__init__([*node.enter(), *session, *shell], Path("/"), os.environ, timeout=300)
        self.answers = dict(_ANSWERS)
        self.questions: list[str] = []
        self._command_line = 0
        self.answer(SHELL_PROMPT, "")

    @property
    def status(self) -> int | None:
        """The exit status in the shell's prompt, or None while a command runs."""
        prompt = re.search(SHELL_PROMPT, self.lines[-1])
        return int(prompt[1]) if prompt else None

    def run(self, command: str, status: int = 0) -> str:
        """Types a command, answers its questions, and returns its output."""
        self.begin(command)
        return self.wait_for_status(status)

    def begin(self, command: str) -> None:
        self._command_line = len(self.lines)
        self.answer("", f"{command}\n")

    def wait_for(self, pattern: str = SHELL_PROMPT) -> str:
        """Answers the questions of the running command until it prints this text, and returns its output."""
        while True:
            self.answer("|".join([pattern, SHELL_PROMPT, *self.answers]), "")
            answers = [answer for prompt, answer in self.answers.items() if re.search(prompt, self.lines[-1])]
            if not answers:
                break
            self.questions.append(self.lines[-1])
            self.answer("", f"{answers[0]}\n")
        output = "\n".join(self.lines[self._command_line :])
        assert re.search(pattern, output), f"the command has ended without printing: {pattern}"
        return re.sub(r"\x1b\[[0-9;]*[mK]", "", output)

    def wait_for_status(self, *statuses: int) -> str:
        output = self.wait_for()
        assert self.status in statuses
        return output

    def log_out(self) -> None:
        """Ends the shell after the running command. It would block a shutdown, because nsenter stops with it."""
        self.answer("", "exit\n")


class Administrator:
    """stick: the folder with the stick's files. visits: the names of the visited nodes, in order."""

    def __init__(self, stick: Path) -> None:
        self.stick = stick
        self.visits: list[str] = []

    @contextmanager
    def visit(self, node: Node) -> Iterator[Console]:
        """Logs in. A further login on the same node, as after its reboot, belongs to the same visit."""
        if self.visits[-1:] != [node.name]:
            self.visits.append(node.name)
        console = Console(node)
        with console:
            yield console

    @contextmanager
    def mount_stick(self, node: Node) -> Iterator[None]:
        """Gives the node the stick's files on a tmpfs, and takes back any report. No other node has them meanwhile."""
        node.run(f"mkdir -p {MOUNT} && mount -t tmpfs -o mode=755 stick {MOUNT}").check()
        for path in filter(Path.is_file, self.stick.rglob("*")):
            node.put(f"{MOUNT}/{path.relative_to(self.stick)}", path.read_bytes())
        yield
        for name in node.run("ls *.report", cwd=MOUNT).stdout.split():
            (self.stick / name).write_bytes(node.root.read(f"{MOUNT}/{name}"))
        node.run(f"umount {MOUNT}").check()
