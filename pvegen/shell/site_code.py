"""Turns the script of a [[step]] into the body of a shell function, and traces lines of that body back.

With a [[step]] table, users add their own shell file, the site script, to the generated node scripts. In the step's
values, "script" is the path of that file, "code" is its text, and "function" is the NAME in `step_NAME() {`.
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pvegen.describe.shell_outline import outline_script
from pvegen.script import Step
from pvegen.shell.quote import Sh


class SiteScript(NamedTuple):
    """The path of a [[step]]'s script, and the numbers of the lines that it occupies in a node script."""

    path: str
    lines: range


def locate_site_scripts(head: str, steps: Sequence[Step]) -> Iterator[SiteScript]:
    """Yields where the scripts of these [[step]] tables are in the node's own part, `head`."""
    for step in steps:
        body = format_function_body(step.values["code"])
        function_start = head.find(f"\nstep_{step.values['function']}() ")
        body_start = head.find(f"\n{body}\n}}\n", function_start) + 1
        first_line = head.count("\n", 0, body_start) + 1
        line_count = body.count("\n") + 1
        yield SiteScript(step.values["script"], range(first_line, first_line + line_count))


def format_function_body(code: str) -> Sh:
    """Indents a checked script, line for line. Here-documents and quoted texts stay as they are."""
    # ShellCheck allows "#!" only in the first line of a file.
    lines = re.sub(r"\A#!", "# ", code).removesuffix("\n").split("\n")
    code_lines = outline_script("\n".join(lines) + "\n").code_lines
    for index, line in enumerate(lines):
        if line and index + 1 in code_lines:
            lines[index] = f"    {line}"
    return Sh("\n".join(lines))
