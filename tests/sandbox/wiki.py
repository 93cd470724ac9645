"""Runs the manual procedure that node scripts replace: the wiki's commands, typed on a fresh node.

``wiki/commands-NODE.sh`` has the page's commands verbatim, with the member's name in place of its placeholder. As on
the page, the copy for /etc/network/interfaces has the address 10.0.0.254, although no node has it.
"""

import shlex
from dataclasses import dataclass
from pathlib import Path

from .harness import Sandbox

FOLDER = Path(__file__).parent / "wiki"

# All commands run in one shell, which continues after a failure, as an interactive shell does.
_TYPE = """
i=0
while [ -f "/run/wiki/$i.command" ]; do
    eval "$(cat "/run/wiki/$i.command")" > "/run/wiki/$i.stdout" 2> "/run/wiki/$i.stderr"
    printf '%s\\n' "$?" > "/run/wiki/$i.status"
    i=$((i + 1))
done
"""


@dataclass(frozen=True)
class Outcome:
    """One command of the page and its result."""

    command: str
    status: int
    stdout: str
    stderr: str


def read_commands(node: str) -> list[str]:
    """Returns the page's commands for NODE ("pve1" creates the cluster, "pve2" joins). A heredoc is part of its
    command.
    """
    found: list[str] = []
    end = ""
    for line in (FOLDER / f"commands-{node}.sh").read_text().splitlines():
        if end:
            found[-1] += f"{line}\n"
            end = "" if line == end else end
        else:
            found.append(f"{line}\n")
            end = "EOF" if "<<EOF" in line else ""
    return found


def type_commands(node: Sandbox, typed: str = "", timeout: float = 120) -> list[Outcome]:
    """Types the page's commands for NODE's host name. TYPED has the answers to their prompts."""
    todo = read_commands(node.hostname)
    for number, command in enumerate(todo):
        node.put(f"/run/wiki/{number}.command", command)
    node.run(["/bin/bash", "-c", _TYPE], tty=True, stdin=typed, timeout=timeout).check()
    found = []
    for number, command in enumerate(todo):
        stdout, stderr = (node.read(f"/run/wiki/{number}.{name}") for name in ("stdout", "stderr"))
        found.append(Outcome(command, int(node.read(f"/run/wiki/{number}.status")), stdout, stderr))
    return found


def list_failed_commands(outcomes: list[Outcome]) -> list[str]:
    """Returns the first two words of each failed command."""
    return [" ".join(shlex.split(o.command, posix=False)[:2]) for o in outcomes if o.status != 0]
