"""The two halves of a script, a node's own part and what scripts share, each to be looked at without the other.

A linter that sees one of them has to know what the other assigns, reads and calls:
that is said in a few lines which stand in for it.
"""

from __future__ import annotations

import re
from functools import cache

from pvegen.shell.render import RenderedScript
from pvegen.shell.runtime import END

_NAME = "[a-z_][a-z0-9_]*"
_READ = re.compile(rf"\$\{{?#?({_NAME})")
_ASSIGNED = re.compile(rf"(?<![\w.-])({_NAME})=|\bfor ({_NAME}) in|\bread (?:-r )?((?:{_NAME} ?)+)|\$\{{({_NAME}):?=")
_FUNCTION = re.compile(rf"^({_NAME})\(\)", re.MULTILINE)


def build_lint_input(script: RenderedScript) -> str:
    """The node's own part, which comes first, and what stands in for the rest."""
    assigned, read, words = scan_identifiers(script.shared)
    # A variable above the steps may be for scripts that do more.
    above = script.head.partition("\nstep_")[0]
    called = sorted(words & set(_FUNCTION.findall(script.head)))
    return script.head + build_stub_function(assigned, read | scan_identifiers(above)[0], called) + END


@cache
def scan_identifiers(text: str) -> tuple[set[str], set[str], set[str]]:
    """The variables that a text assigns, those that it reads, and all words that could be names of functions."""
    assigned = {name for found in _ASSIGNED.findall(text) for group in found for name in group.split()}
    return assigned, set(_READ.findall(text)), set(re.findall(_NAME, text))


def build_stub_function(assigned: set[str], read: set[str], called: list[str], name: str = "main") -> str:
    """A function that does all of that."""
    lines = [":", *(f"{variable}=''" for variable in sorted(assigned))]
    lines += [f': "${{{variable}:-}}"' for variable in sorted(assigned | read)]
    lines += [f'{function} "$@"' for function in called]
    return "".join([f"{name}() {{\n", *(f"    {line}\n" for line in lines), "}\n"])
