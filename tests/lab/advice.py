"""Extracts the commands that a script advises from its output, and runs them verbatim."""

import re

from sandbox import Result
from scripts.support import Run

from .node import Node

# Matches the end of a command within a sentence, where the prose continues.
_END = re.compile(r"(?:; then run apply again|; then (?:run )?apply| -- |\. (?=[A-Z])|\.?$)")


def collect_advice(run: Run) -> str:
    """Returns the help texts of all failed test points of RUN."""
    return "\n".join(str(point.yaml["help"]) for point in run.tap.failures() if "help" in point.yaml)


def extract_command(run: Run, begins: str) -> str:
    """Returns the command in the advice of RUN that starts with BEGINS, up to the end of its sentence."""
    for line in collect_advice(run).splitlines():
        if begins in line:
            found = line[line.index(begins) :]
            end = _END.search(found)
            assert end is not None
            return found[: end.start()]
    raise AssertionError(f"nothing that begins with {begins!r} is advised:\n{run}")


def follow_advice(node: Node, run: Run, begins: str) -> Result:
    """Runs the command that RUN advises on NODE, in root's shell."""
    return node.run(extract_command(run, begins), shell="dash", cwd="/root").check()
