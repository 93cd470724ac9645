"""Finds the shared shell functions that steps may call. docs/reference/words.md lists them."""

from __future__ import annotations

import re
from functools import cache

from pvegen.script.site_steps import list_documented_functions
from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions
from pvegen.shell.snippets import read_builtin_file

_JINJA_TAG = r"\{\{.*?\}\}|\{%.*?%\}"
_SINGLE_QUOTED = "'[^']*'"
_COMMENT = r"(?<!\S)#.*?$"
_VARIABLE = r"\$\{[^{}]*\}|\$\w+"
_NO_CALL = re.compile(f"{_JINJA_TAG}|{_SINGLE_QUOTED}|{_COMMENT}|{_VARIABLE}", re.DOTALL | re.MULTILINE)
_WORD = re.compile(r"(?<![\w./-])[a-z_][a-z0-9_]*(?![\w./=-])")


def find_shell_command_names(snippet: str) -> list[str]:
    """Returns the words in a step snippet that may be commands or function calls."""
    return _WORD.findall(_NO_CALL.sub(" ", snippet))


@cache
def load_documented_functions() -> dict[str, str]:
    """Returns the text of each shared function that custom steps may call, by name."""
    shared = [read_builtin_file(name).decode() for name in layout.list_shell_files("runtime", "host", "chapter")]
    functions = dict(sorted(split_functions("\n".join(shared))))
    return {name: functions[name] for name in list_documented_functions()}
