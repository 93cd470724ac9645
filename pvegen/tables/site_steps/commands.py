"""Decides whether a [[step]] may run a command outside apply: it is known to only read, or the step declares that.

This catches mistakes in a step that its author means well. It is no sandbox: a variable may hide any argument.
"""

import re
from collections.abc import Mapping, Sequence

from pvegen.describe.shell_outline import Outline, Unbalanced, outline_script
from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS, PLAN_PREFIXES
from pvegen.tables.site_steps import programs
from pvegen.tables.site_steps.model import SHELL_PREFIX
from pvegen.tables.site_steps.read_only_commands import TEMPORARY

_HARMLESS_FILES = ("/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty")
_MKTEMP = re.compile(r'"?(\$\(|`)\s*mktemp\b[^;&|\n]*[)`]"?')
# A variable, possibly followed by the rest of a path that stays below it.
_PATH_IN_VARIABLE = re.compile(r"\$\{?(\w+)(?::\?)?\}?(?!.*\.\.)([./][\w./*-]*)?")
_WHOLE_VARIABLE = re.compile(r'"?\$\{?(\w+)\}?"?')
_QUOTED = re.compile(r"""'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)""", re.DOTALL)


def unquote(word: str) -> str:
    """Return a word without the shell's quotes and escapes."""

    def get_text(quoted: re.Match[str]) -> str:
        return quoted[1] or quoted[3] or re.sub(r'\\([$`"\\])', r"\1", quoted[2] or "")

    return _QUOTED.sub(get_text, word)


class CommandRules:
    """The commands and files that one step may use outside apply. All words have their quotes, as in the script."""

    def __init__(self, outline: Outline, values: Mapping[str, object], declarations: Sequence[str]) -> None:
        assigned = {name for name, _ in outline.assignments}
        self._temporary = assigned - {name for name, value in outline.assignments if not _MKTEMP.fullmatch(value)}
        variables = {SHELL_PREFIX + name: str(value) for name, value in values.items()}
        self._constants = {name: value for name, value in variables.items() if name not in assigned}
        self._functions = {function.name for function in outline.functions}
        self._declared = {tuple(self._expand(_split_declaration(declaration))) for declaration in declarations} - {()}

    def may_run(self, words: Sequence[str]) -> bool:
        """Return whether a command only reads. A function passes, because its commands are judged themselves."""
        name = unquote(words[0])
        if name in self._functions or name in (*DOCUMENTED_FUNCTIONS, *PLAN_PREFIXES):
            return True
        layers = programs.list_wrapped_commands(self._expand(words))
        return any(map(self._is_declared, layers)) or programs.is_known_to_read(layers[-1])

    def is_test(self, word: str) -> bool:
        """Return whether a word can be the test of want_state, which gets no arguments."""
        name = unquote(word)
        return name in self._functions or name in ("true", "false") or self._is_declared(self._expand([word]))

    def may_write(self, file: str) -> bool:
        """Return whether output may be redirected to a file."""
        return self._expand([file])[0] in (*_HARMLESS_FILES, TEMPORARY)

    def is_valid_declaration(self, declaration: str) -> bool:
        """Return whether an entry of `read_only` names one command, and not everything that a program can do."""
        words = self._expand(_split_declaration(declaration))
        return bool(words) and programs.is_specific(words)

    def suggest_declaration(self, words: Sequence[str]) -> str:
        """Return the entry of `read_only` that covers just this command, or "" if there is none."""
        declaration = " ".join(words)
        return declaration if self.is_valid_declaration(declaration) else ""

    def _is_declared(self, words: Sequence[str]) -> bool:
        return any(tuple(words[: len(declared)]) == declared for declared in self._declared)

    def _expand(self, words: Sequence[str]) -> list[str]:
        """Return words without quotes, with the step's values, and with a marker for each temporary file."""
        expanded = []
        for word in words:
            variable = _WHOLE_VARIABLE.fullmatch(word)
            path = _PATH_IN_VARIABLE.fullmatch(word.replace('"', ""))
            if variable and variable[1] in self._constants:
                value = self._constants[variable[1]]
                expanded += [value] if word.startswith('"') else value.split() or [""]
            elif path and path[1] in self._temporary:
                expanded.append(TEMPORARY)
            else:
                expanded.append(unquote(word))
        return expanded


def _split_declaration(declaration: str) -> list[str]:
    """Return the words of a simple command, or none if the text is anything else."""
    try:
        outline = outline_script(f"{declaration}\n")
    except Unbalanced:
        return []
    words = outline.commands[-1].words if outline.commands else []
    return words if " ".join(words).split() == declaration.split() else []
