"""Wraps text to the width of the terminal. A word, a path or a command is never split."""

import contextlib
import os
import re
import shutil
import sys
from typing import TextIO

_MIN_COLUMNS, _DEFAULT_COLUMNS = 40, 80
_PROGRAMS = "pve[a-z]+|systemctl|journalctl|ceph|apt-get|ssh|ssh-keygen|scp|sh|rm|mv|ip|grep|find|sed|cat|openssl"
# A command is in backticks, or it extends to the next punctuation mark that is followed by a space.
# Without backticks, it starts like "pvegen run ..." or "sh pve1.sh ...", or with one of the programs after a colon or a
# semicolon, as in "To see why: journalctl -u corosync".
_COMMAND = rf"`[^`]+`|(?:pvegen (?:run|update|secret)|sh \S+\.sh|(?<=[:;] )(?:{_PROGRAMS})) .*?(?=[;.,] |$)"
# The two groups are the leading spaces, and a whole command or a single word.
_WORD = re.compile(rf"( *)((?:{_COMMAND})[^ ]*|[^ ]+)")
_COLOUR = re.compile(r"\x1b\[[0-9;]*m")


def get_terminal_width(stream: TextIO | None = None) -> int | None:
    """Return the longest line that fits on the terminal, or None if the stream (standard output) is not a terminal."""
    stream = stream or sys.stdout
    if stream is None or not stream.isatty():
        return None
    # shutil asks only standard output, which may be redirected.
    columns = 0
    with contextlib.suppress(OSError):
        columns = os.get_terminal_size(stream.fileno()).columns
    return max(shutil.get_terminal_size((columns or _DEFAULT_COLUMNS, 0)).columns, _MIN_COLUMNS) - 1


def wrap_line(text: str, width: int | None, first: str = "", rest: str = "") -> list[str]:
    """Wrap text after the prefix `first`, and start further lines with `rest`. Without a width, nothing is wrapped."""
    lines, line, is_empty = [], first, True
    for space, word in _WORD.findall(text):
        if width and not is_empty and len(_COLOUR.sub("", line + space + word)) > width:
            lines.append(line)
            line = rest + word
        else:
            line += space + word
        is_empty = False
    return [*lines, line.rstrip()]


def wrap_for_terminal(text: str, stream: TextIO | None = None) -> str:
    """Wrap the long lines of a text with a hanging indent. The text is unchanged if the output is not a terminal."""
    width = get_terminal_width(stream)
    if width is None:
        return text
    lines = []
    for line in text.split("\n"):
        plain_line = _COLOUR.sub("", line)
        indent = len(plain_line) - len(plain_line.lstrip(" "))
        lines += wrap_line(line, width, rest=" " * (indent + 2))
    return "\n".join(lines)


def print_wrapped(*texts: str, stream: TextIO | None = None) -> None:
    """Print each text on its own line, wrapped if the output is a terminal."""
    print(wrap_for_terminal("\n".join(texts), stream), file=stream, flush=True)
