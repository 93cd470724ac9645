"""Checks that the script of each [[step]] can run inside a node script without disturbing it.

A [[step]] is shell code that the user has written. It runs in the same shell as pvegen's own ("shared") code, so its
functions and lower-case variables must start with SHELL_PREFIX, "site_". An `Outline` lists the commands, variables and
functions of a script.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.shell_outline import Command, Outline, Unbalanced, outline_script
from pvegen.document.source import Path
from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS, PLAN_PREFIXES
from pvegen.support import textfile
from pvegen.tables.site_steps.commands import find_unplanned_changes, list_called_names
from pvegen.tables.site_steps.model import SHELL_PREFIX

# The special built-in commands of POSIX that change the whole shell, and the regular ones that do.
_SHELL_WIDE_COMMANDS = frozenset({"alias", "cd", "exec", "exit", "set", "trap", "ulimit", "umask"})
# Variables that need no prefix. A test for the shell function `need` or `expect` reports its finding in $actual.
_OPEN_VARIABLES = frozenset({"actual", "_"})
# The environment variables that the node script itself sets.
_ENVIRONMENT = frozenset({"PATH", "HOME", "TMPDIR"})
# An error lists this many faulty lines, so that one check is enough for a script of ordinary length.
_MOST_PLACES = 50
_INTERNAL_FUNCTION = "site_step_calls_internal_function"
# Names of this form are meant as functions of ours, even if they are misspelled.
_DECLARATION = re.compile(r"(?:need|want|expect)_\w+")


def check_site_steps(context: CheckContext) -> None:
    """Report the faults in the position and the script of each [[step]]."""
    for number, step in enumerate(context.description.step):
        if step.before and step.after:
            context.report("site_step_before_and_after", ("step", number, "after"), underline="key")
        path: Path = ("step", number, "script")
        if not context.is_valid(path):
            continue

        faults: dict[str, list[str]] = {}
        for error_name, line, word in _find_faults(step.script.data):
            advice = f" (nearest: {_suggest_function(word)})" if error_name == _INTERNAL_FUNCTION else ""
            faults.setdefault(error_name, []).append(f"{word} in line {line}{advice}")
        for error_name, places in faults.items():
            shown = places if len(places) <= _MOST_PLACES else [*places[:_MOST_PLACES], "..."]
            context.report(error_name, path, value=step.script.path, found=shown)


def _find_faults(data: bytes) -> Iterator[tuple[str, int, str]]:
    """Yield the error's name, the line and the offending word of each fault."""
    try:
        text = textfile.decode_text(data)
    except UnicodeDecodeError as error:
        number = data.count(b"\n", 0, error.start) + 1
        yield "site_step_not_plain_text", number, f"byte 0x{error.object[error.start]:02x}"
        return

    for number, line in enumerate(text.replace("\t", "").split("\n"), 1):
        if not line.isprintable():
            unprintable = next(character for character in line if not character.isprintable())
            yield "site_step_not_plain_text", number, f"U+{ord(unprintable):04X}"
            return

    try:
        outline = outline_script(text.removesuffix("\n") + "\n")
    except Unbalanced as error:
        yield "site_step_unclosed_quote", error.line, error.token
        return

    for number, name in _find_reserved_names(outline):
        yield "site_step_uses_reserved_name", number, name
    shell_wide = [(command.line, command.words[0]) for command in outline.commands if _changes_whole_shell(command)]
    for number, name in shell_wide:
        yield "site_step_affects_whole_shell", number, name
    internal = _find_internal_calls(outline)
    for number, name in internal:
        yield _INTERNAL_FUNCTION, number, name
    for number, name in sorted(set(find_unplanned_changes(outline, text)) - {*shell_wide, *internal}):
        yield "site_step_runs_command_directly", number, name


def _find_internal_calls(outline: Outline) -> list[tuple[int, str]]:
    """Return the line and the name of each call of a function of ours that is not documented."""
    from pvegen.shell.layout import list_shared_functions

    allowed = {*DOCUMENTED_FUNCTIONS, *PLAN_PREFIXES, *(function.name for function in outline.functions)}
    calls = {(line, name) for line, name in list_called_names(outline) if name not in allowed}
    return sorted(
        (line, name) for line, name in calls if _DECLARATION.fullmatch(name) or name in list_shared_functions()
    )


def _suggest_function(name: str) -> str:
    """Return the documented function with a similar name, or else the general one for that purpose."""
    from pvegen.support.spelling import find_closest_match

    prefix = name.partition("_")[0]
    general = prefix if prefix in ("need", "expect") else "want_state"
    return find_closest_match(name, DOCUMENTED_FUNCTIONS, likeness=0.8) or general


def _find_reserved_names(outline: Outline) -> list[tuple[int, str]]:
    """Return the first line and the name of each variable and function that could be one of the shared code."""
    variables = [
        variable
        for variable in outline.variables
        if variable.name not in _OPEN_VARIABLES and (not variable.name.isupper() or variable.name in _ENVIRONMENT)
    ]
    lines: dict[str, int] = {}
    for line, name in sorted([*variables, *outline.functions]):
        if not name.startswith(SHELL_PREFIX):
            lines.setdefault(name, line)
    return [(line, name) for name, line in lines.items()]


def _changes_whole_shell(command: Command) -> bool:
    return (
        command.words[0] in _SHELL_WIDE_COMMANDS and command.words[:2] != ["set", "--"] and not command.is_in_subshell
    )
