"""Reads the output of `strace -f`, which splits a system call into two lines if another process makes one meanwhile."""

from __future__ import annotations

import re
from collections import Counter

_UNFINISHED = " <unfinished ...>"
# With --decode-pids=comm, the command's name follows the process ID.
_LINE = re.compile(r"(?P<pid>\d+)(?:<[^>]*>)?\s*(?:<\.\.\. \w+ resumed>(?P<remainder>.*))?")
_STARTED_COMMAND = re.compile(r'\d+<(?:dash|sh|timeout|setsid|nohup|env|nice)>\s+execve\("(/[^"]+)".* = 0$')


def join_system_calls(text: str) -> list[str]:
    """Returns one line for each system call, in the order of its start.

    A child may run before its parent's fork returns. A call that never returns has no result.
    """
    calls: list[str] = []
    unfinished: dict[str, int] = {}
    for line in text.splitlines():
        parts = _LINE.match(line)
        assert parts, f"no process ID: {line}"
        if parts["remainder"] is not None and parts["pid"] in unfinished:
            calls[unfinished.pop(parts["pid"])] += parts["remainder"]
            continue
        if line.endswith(_UNFINISHED):
            unfinished[parts["pid"]] = len(calls)
        calls.append(line.removesuffix(_UNFINISHED))
    return calls


def count_started_commands(calls: list[str]) -> Counter[str]:
    """Returns how often shells have started each path, directly or through a command such as `timeout`.

    CALLS are joined, and have the names of the commands.
    """
    return Counter(match[1] for match in map(_STARTED_COMMAND.match, calls) if match)
