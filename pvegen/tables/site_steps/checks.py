"""Checks that the script of each [[step]] can run inside a node script without disturbing it.

A [[step]] is shell code that the user has written. It runs in the same shell as pvegen's own ("shared") code, so its
functions and lower-case variables must start with SHELL_PREFIX, "site_". An `Outline` lists the commands, variables and
functions of a script.
"""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.shell_outline import Command, Outline, Unbalanced, outline_script
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value
from pvegen.messages.catalogue import format_message
from pvegen.messages.diagnostic import VerbatimText
from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS, PLAN_PREFIXES
from pvegen.support import textfile
from pvegen.tables.site_steps.calls import find_missing_tests, list_called_names, list_read_only_calls
from pvegen.tables.site_steps.commands import CommandRules
from pvegen.tables.site_steps.model import SHELL_PREFIX, SiteStep
lazy from pvegen.shell.layout import list_shared_functions
lazy from pvegen.support.spelling import find_closest_match

# The special built-in commands of POSIX that change the whole shell, and the regular ones that do.
_SHELL_WIDE_COMMANDS = frozenset({"alias", "cd", "exec", "exit", "set", "trap", "ulimit", "umask"})
# Variables that need no prefix. A test for the shell function `need` or `expect` reports its finding in $actual.
_OPEN_VARIABLES = frozenset({"actual", "_"})
# The environment variables that the node script itself sets.
_ENVIRONMENT = frozenset({"PATH", "HOME", "TMPDIR"})
# An error lists this many faulty lines, so that one check is enough for a script of ordinary length.
_MOST_PLACES = 50
_INTERNAL_FUNCTION = "site_step_calls_internal_function"
_UNKNOWN_COMMAND = "site_step_runs_command_directly"
# Names of this form are meant as functions of ours, even if they are misspelled.
_DECLARATION = re.compile(r"(?:need|want|expect)_\w+")


class _Fault(NamedTuple):
    """An error's name, its line and the offending word. `declaration` is an entry of `read_only` that would end it."""

    error_name: str
    line: int
    word: str
    declaration: str = ""


def check_site_steps(context: CheckContext) -> None:
    """Report the faults in the position and the script of each [[step]]."""
    for number, step in enumerate(context.description.step):
        if step.before and step.after:
            context.report("site_step_before_and_after", ("step", number, "after"), underline="key")
        if context.is_valid(("step", number, "script")):
            _check_script(context, ("step", number), step)


def _check_script(context: CheckContext, path: Path, step: SiteStep) -> None:
    outline = _read_outline(step.script.data)
    if isinstance(outline, _Fault):
        _report_faults(context, path, step, [outline])
        return

    declarations = step.read_only if context.is_valid((*path, "read_only")) else ()
    rules = CommandRules(outline, step.values or {}, declarations)
    for index, declaration in enumerate(declarations):
        if not rules.is_valid_declaration(declaration):
            context.report("site_step_declares_too_much", (*path, "read_only", index), value=declaration)
    _report_faults(context, path, step, list(_find_faults(outline, rules)))


def _report_faults(context: CheckContext, path: Path, step: SiteStep, faults: list[_Fault]) -> None:
    """Report each kind of fault once, with its places."""
    for error_name in dict.fromkeys(fault.error_name for fault in faults):
        own = [fault for fault in faults if fault.error_name == error_name]
        places = list(dict.fromkeys(map(_format_place, own)))
        shown = places if len(places) <= _MOST_PLACES else [*places[:_MOST_PLACES], "..."]
        facts: dict[str, Any] = {"value": step.script.path, "found": shown}
        if error_name == _UNKNOWN_COMMAND:
            facts["declaration"] = _offer_declaration(step, own[:_MOST_PLACES])
        context.report(error_name, (*path, "script"), **facts)


def _format_place(fault: _Fault) -> str:
    advice = f" (nearest: {_suggest_function(fault.word)})" if fault.error_name == _INTERNAL_FUNCTION else ""
    return f"{fault.word} in line {fault.line}{advice}"


def _offer_declaration(step: SiteStep, faults: list[_Fault]) -> VerbatimText:
    """Return the advice with the step's complete `read_only` line, or "" if no declaration can help."""
    additions = [fault.declaration for fault in faults if fault.declaration]
    if not additions:
        return VerbatimText("")
    entries = ", ".join(map(format_toml_value, dict.fromkeys([*step.read_only, *additions])))
    return VerbatimText("\n" + format_message("site_steps", "declare", entries=entries))


def _read_outline(data: bytes) -> Outline | _Fault:
    """Return the outline of a script, or the fault that makes it unreadable."""
    try:
        text = textfile.decode_text(data)
    except UnicodeDecodeError as error:
        number = data.count(b"\n", 0, error.start) + 1
        return _Fault("site_step_not_plain_text", number, f"byte 0x{error.object[error.start]:02x}")

    for number, line in enumerate(text.replace("\t", "").split("\n"), 1):
        if not line.isprintable():
            unprintable = next(character for character in line if not character.isprintable())
            return _Fault("site_step_not_plain_text", number, f"U+{ord(unprintable):04X}")

    try:
        return outline_script(text.removesuffix("\n") + "\n")
    except Unbalanced as error:
        return _Fault("site_step_unclosed_quote", error.line, error.token)


def _find_faults(outline: Outline, rules: CommandRules) -> Iterator[_Fault]:
    """Yield the faults of a readable script. A command has at most one."""
    for number, name in _find_reserved_names(outline):
        yield _Fault("site_step_uses_reserved_name", number, name)
    shell_wide = [(command.line, command.words[0]) for command in outline.commands if _changes_whole_shell(command)]
    for number, name in shell_wide:
        yield _Fault("site_step_affects_whole_shell", number, name)
    internal = _find_internal_calls(outline)
    for number, name in internal:
        yield _Fault(_INTERNAL_FUNCTION, number, name)
    for number, name in find_missing_tests(outline, rules):
        yield _Fault("site_step_lacks_test", number, name)

    reported = {*shell_wide, *internal}
    calls, output_files = list_read_only_calls(outline)
    unknown = [
        _Fault(_UNKNOWN_COMMAND, call.line, call.words[0], rules.suggest_declaration(call.words))
        for call in calls
        if not rules.may_run(call.words) and (call.line, call.words[0]) not in reported
    ]
    for file in output_files:
        if not rules.may_write(file.name):
            unknown.append(_Fault(_UNKNOWN_COMMAND, file.line, f">{file.name}"))
    yield from sorted(unknown)


def _find_internal_calls(outline: Outline) -> list[tuple[int, str]]:
    """Return the line and the name of each call of a function of ours that is not documented."""
    allowed = {*DOCUMENTED_FUNCTIONS, *PLAN_PREFIXES, *(function.name for function in outline.functions)}
    calls = {(line, name) for line, name in list_called_names(outline) if name not in allowed}
    return sorted(
        (line, name) for line, name in calls if _DECLARATION.fullmatch(name) or name in list_shared_functions()
    )


def _suggest_function(name: str) -> str:
    """Return the documented function with a similar name, or else the general one for that purpose."""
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
