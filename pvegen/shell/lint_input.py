"""Lets ShellCheck check the node-specific part of a script without the shared code, or the reverse.

ShellCheck must know which variables the omitted part assigns and reads, and which functions it calls. A short stub
function provides that.

The node-specific part, `script.head`, assigns variables and then defines one function step_NAME for each step. The
shared code consists of the runtime, which every script has, and of optional modules, the chapters.
"""

import re
from functools import cache

from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.runtime import END

_NAME = "[a-z_][a-z0-9_]*"
# $NAME, ${NAME or ${#NAME.
_READ = re.compile(rf"\$\{{?#?({_NAME})")
_ASSIGNMENT = rf"(?<![\w.-])({_NAME})="
_FOR_LOOP = rf"\bfor ({_NAME}) in"
_READ_COMMAND = rf"\bread (?:-r )?((?:{_NAME} ?)+)"
_DEFAULT_ASSIGNMENT = rf"\$\{{({_NAME}):?="  # ${NAME:=
_ASSIGNED = re.compile(f"{_ASSIGNMENT}|{_FOR_LOOP}|{_READ_COMMAND}|{_DEFAULT_ASSIGNMENT}")
_FUNCTION = re.compile(rf"^({_NAME})\(\)", re.MULTILINE)


def build_lint_input(script: RenderedScript) -> str:
    """Returns the node-specific part of a script, followed by a stub that replaces the shared code."""
    assigned, read, words = set[str](), set[str](), set[str]()
    for module in (script.runtime.text, *(chapter.text for chapter in script.chapters)):
        module_assigned, module_read, module_words = scan_identifiers(module)
        assigned |= module_assigned
        read |= module_read
        words |= module_words

    # Variables defined above the steps may be read only by chapters that this script does not include.
    above_steps = script.head.partition("\nstep_")[0]
    assigned_above_steps, _, _ = scan_identifiers(above_steps)
    read |= assigned_above_steps
    called = sorted(words & set(_FUNCTION.findall(script.head)))

    # Other variables cannot cause a finding in the node's part, and would take most of ShellCheck's time.
    mentioned = set(re.findall(_NAME, script.head))
    return script.head + build_stub_function(assigned & mentioned, read & mentioned, called) + END


@cache
def scan_identifiers(text: str) -> tuple[set[str], set[str], set[str]]:
    """Returns the variables that shell code assigns, the variables that it reads, and all its identifiers."""
    assigned: set[str] = set()
    for groups in _ASSIGNED.findall(text):
        assigned.update(" ".join(groups).split())
    return assigned, set(_READ.findall(text)), set(re.findall(_NAME, text))


def build_stub_function(assigned: set[str], read: set[str], called: list[str], name: str = "main") -> str:
    """Returns a shell function that assigns and reads the given variables and calls the given functions."""
    lines = [":", *(f"{variable}=''" for variable in sorted(assigned))]
    lines += [f': "${{{variable}:-}}"' for variable in sorted(assigned | read)]
    lines += [f'{function} "$@"' for function in called]
    return "".join([f"{name}() {{\n", *(f"    {line}\n" for line in lines), "}\n"])
