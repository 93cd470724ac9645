"""Finds the commands in shell templates, and puts a probe before each.

A probe is a redirection that creates a file. It starts no process and keeps `$?`. It works in dash, in detached units,
and in functions that a test has cut out of a script. Commands within quotes or here-documents get no probe.
It closes the file descriptor 4 for its command, so scripts must not use that one.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

Kind = Literal["refusal", "failing exit", "other"]
KINDS: tuple[Kind, ...] = ("refusal", "failing exit", "other")

_TEMPLATE_CODE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|\{!#.*?#!\}", re.DOTALL)
_ARITHMETIC = re.compile(r"\$\(\(.*?\)\)")
_HERE_DOCUMENT = re.compile(r"(?P<start><<-?'?(?P<end>[A-Z_]+)'?[^\n]*\n)(?P<body>.*?\n(?P=end)\n)", re.DOTALL)
_COMMAND_START = re.compile(
    r"""
    (?: ^\ *[^ (\n][^(\n]*\)\  | ^\ * | \b(?:then|else|do)\  | (?:\|\||&&|;|\{)\  )  # first: a pattern of "case"
    (?= (?P<word> [a-z_]\w*= | [a-z_][\w-]*(?=[ ;\n]) ) )
    (?! [\w-]+ (?:\ \|\ [^ (\n]+)+ \) | [^ (\n]*\) )                                 # not itself such a pattern
    """,
    re.VERBOSE | re.MULTILINE,
)
_KEYWORDS = {"if", "then", "elif", "else", "fi", "for", "while", "until", "do", "done", "case", "esac", "in"}
# The linker and the scripts' help search for these lines.
_LANDMARKS = ('main "$@"', "set -u")
_FUNCTION_BOUNDARY = re.compile(r"^(?:(\w+) ?\(\)|[})]$)", re.MULTILINE)
_REFUSAL = re.compile(
    r"(stop|stop_script|failed|need_failed|fail(_\w+)?|refuse\w*|leave_access|end_call)[ ;\n]|wrong=(?!'')"
)
_FAILING_EXIT = re.compile(r"(return|exit) [1-9]")


@dataclass(frozen=True)
class Command:
    """A simple command of a shell file. `key` identifies it even after lines elsewhere in the file have changed."""

    file: str
    line: int
    offset: int
    function: str
    text: str
    key: str

    @property
    def kind(self) -> Kind:
        # change.sh refuses a step if such a function prints anything.
        prints_blocker = self.function.startswith("list_blockers_") and self.text.startswith(("echo ", "printf "))
        if prints_blocker or _REFUSAL.match(f"{self.text}\n"):
            return "refusal"
        return "failing exit" if _FAILING_EXIT.match(self.text) else "other"


def find_commands(file: str, source: str) -> list[Command]:
    code = mask_text(source)
    lines = source.split("\n")
    boundaries = list(_FUNCTION_BOUNDARY.finditer(code))
    occurrences = Counter[str]()
    function = ""

    commands = []
    for match in _COMMAND_START.finditer(code):
        offset = match.end()
        while boundaries and boundaries[0].start() < offset:
            function = boundaries.pop(0)[1] or ""
        # The linker finds the top-level assignments by the start of their lines.
        is_global_assignment = match["word"].endswith("=") and not match[0]
        if match["word"] in _KEYWORDS or is_global_assignment or source.startswith(_LANDMARKS, offset):
            continue
        line = source.count("\n", 0, offset) + 1
        place = f"{file} {function} {lines[line - 1].strip()}"
        occurrences[place] += 1
        text = source[offset : source.index("\n", offset)]
        commands.append(Command(file, line, offset, function, text, f"{place} {occurrences[place]}"))
    return commands


def insert_probes(source: str, hit_files: Mapping[Command, Path]) -> str:
    """Returns the source with a probe before each of these commands, which creates the command's file."""
    for command in sorted(hit_files, key=lambda command: -command.offset):
        source = f"{source[: command.offset]}4>>{hit_files[command]} 4>&- {source[command.offset :]}"
    return source


def mask_text(source: str) -> str:
    """Replaces each character of Jinja code, arithmetic, here-documents, quotes and comments by "~"."""
    for pattern in (_TEMPLATE_CODE, _ARITHMETIC):
        source = pattern.sub(lambda match: "~" * len(match[0]), source)
    source = _HERE_DOCUMENT.sub(lambda match: match["start"] + re.sub(".", "~", match["body"]), source)

    parts = []
    position = 0
    while position < len(source):
        end = _find_end_of_text(source, position)
        parts.append("~" * (end - position) or source[position])
        position = max(end, position + 1)
    return "".join(parts)


def _find_end_of_text(source: str, start: int) -> int:
    """Returns the end of the escape, quotation or comment that begins at `start`, or `start` if there is none."""
    character = source[start]
    if character == "\\":
        return start + 2
    if character == "'":
        return source.index("'", start + 1) + 1
    if character == '"':
        return _find_end_of_double_quotes(source, start + 1)
    if character == "#" and (start == 0 or source[start - 1] in " \n"):
        return source.index("\n", start)
    return start


def _find_end_of_double_quotes(source: str, position: int) -> int:
    while source[position] != '"':
        if source.startswith("$(", position):
            position = _find_end_of_parentheses(source, position + 2)
        else:
            position += 2 if source[position] == "\\" else 1
    return position + 1


def _find_end_of_parentheses(source: str, position: int) -> int:
    while source[position] != ")":
        if source[position] == "(":
            position = _find_end_of_parentheses(source, position + 1)
        else:
            position = max(_find_end_of_text(source, position), position + 1)
    return position + 1
