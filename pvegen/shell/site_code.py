"""Turns the script of a [[step]] into the body of a shell function, and traces lines of that body back.

With a [[step]] table, users add their own shell file, the site script, to the generated node scripts. In the step's
values, "script" is the path of that file, "code" is its text, and "function" is the NAME in `step_NAME() {`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from pvegen.describe.shell_outline import outline_script
from pvegen.messages.catalogue import make_user_error
from pvegen.script import Step
from pvegen.shell.quote import Sh
from pvegen.support.spelling import find_closest_match

# The declarative functions of pvegen's shell library. need_* states a precondition, want_* a state to establish, and
# expect_* a result to verify.
_DECLARATION = re.compile(r"(?:need|want|expect)_\w+")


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


def reject_unknown_functions(script: str, code: str, functions: Collection[str]) -> None:
    """Raises UserError if the code calls a declarative function that the node script lacks.

    The shell would only print "not found" and go on, so the step would pass without its requirement or its change.
    """
    for line, (name, *_), _ in outline_script(code.removesuffix("\n") + "\n").commands:
        if _DECLARATION.fullmatch(name) and name not in functions:
            near = find_closest_match(name, sorted(functions))
            key = "step_function_near" if near else "step_function"
            raise make_user_error("build", key, script=script, line=line, name=name, near=near)
