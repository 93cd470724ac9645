"""Tests a shell command against a table of situations. One ShellRunner run covers the whole table."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NamedTuple

from helpers.messages import has_script_message
from helpers.shell_runner import ShellRunner


class Outcome(NamedTuple):
    """The result of the command in one situation.

    - `calls`: the traced names, in order. Each name in a table is a stub that succeeds, unless the test defines it.
      Code of the test adds a name with `trace NAME`.
    - `message`: the key of a script message, or a part of the output. Other messages of the table must be absent.
    """

    status: int = 0
    calls: str = ""
    message: str = ""


def succeeding(*names: str) -> str:
    """Returns shell code that replaces these functions or programs by ones that do nothing."""
    return "".join(f"{name}() {{ :; }}\n" for name in names)


def failing(*names: str) -> str:
    """Returns shell code that replaces these functions or programs by ones that fail."""
    return "".join(f"{name}() {{ false; }}\n" for name in names)


def failing_for(program: str, pattern: str) -> str:
    """Returns shell code that makes a program fail if its joined arguments match the pattern."""
    return f'{program}() {{ case $* in {pattern}) return 1 ;; esac; command {program} "$@"; }}\n'


def printing(name: str, text: str) -> str:
    """Returns shell code that replaces a function or program by one that prints the text."""
    return f"{name}() {{ printf '%s\\n' '{text}'; }}\n"


def assert_outcomes(
    shell: ShellRunner, command: str, table: Mapping[str, Outcome], *, setup: str = "", afterwards: str = ":"
) -> None:
    """Runs `setup`, the row's shell code and the command, for each row, on a new copy of the node's files.

    `afterwards` runs even if the command exits, and can trace the state that it has left.
    """
    traced_names = sorted({name for outcome in table.values() for name in outcome.calls.split()})
    stubs = "".join(f"{name}() {{ trace {name}; }}\n" for name in traced_names)
    code = 'table_root=${HOME%/*}\ncd "$table_root/.."\nmv "$table_root" "$table_root.saved"\n'
    for situation in table:
        code += f"""
            cp -a "$table_root.saved" "$table_root"
            (cd "$HOME"\n{stubs}{setup}\n{situation}\n{command}\n) 2>&1
            printf '\\n@status %s\\n' "$?"
            {afterwards}
            trace @end
            rm -rf "$table_root"\n"""
    shell.mock("trace")
    parts = re.split(r"\n@status (\d+)\n", shell.run(code).stdout)
    traces = " ".join(call.removeprefix("trace ") for call in shell.list_calls("trace")).split("@end")

    messages = sorted({outcome.message for outcome in table.values()} - {""})
    differences = []
    for situation, output, status, calls in zip(table, parts[:-1:2], parts[1::2], traces[:-1], strict=True):
        found_messages = " and ".join(message for message in messages if _has_message(output, message))
        found = Outcome(int(status), calls.strip(), found_messages)
        if found != table[situation]:
            differences.append(f"With {situation!r}, expected {table[situation]}, but found {found}:\n{output}")
    assert not differences, "\n".join(differences)


def _has_message(output: str, message: str) -> bool:
    is_key = re.fullmatch(r"[a-z_]+\.[a-z_]+", message)
    return has_script_message(output, message) if is_key else message in output
