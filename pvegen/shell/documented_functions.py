"""Finds the shared shell functions that steps may call. docs/reference/words.md lists them."""

from __future__ import annotations

import os
import re
from functools import cache

from pvegen.shell.call_graph import split_functions
from pvegen.shell.snippets import find_snippets_folder, list_snippet_files, read_normalized_bytes

# Some functions are provided only for custom steps.
_STEP_FOLDERS = ("steps/", "chapters/custom-steps/", "chapters/site-steps/")
# Text that cannot be a call: Jinja expressions, quoted strings, comments and variables.
_NO_CALL = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|'[^']*'|^\s*#.*?$|\$\{[^{}]*\}|\$\w+", re.DOTALL | re.MULTILINE)
_WORD = re.compile(r"(?<![\w./-])[a-z_][a-z0-9_]*(?![\w./=-])")


def find_shell_command_names(snippet: str) -> list[str]:
    """Returns the words in a step snippet that may be commands or function calls."""
    return _WORD.findall(_NO_CALL.sub(" ", snippet))


@cache
def load_documented_functions() -> dict[str, str]:
    """Returns the text of each shared function that a built-in step calls, by name."""
    snippets = {
        name: read_normalized_bytes(os.path.join(find_snippets_folder(), name)).decode()
        for name in sorted(list_snippet_files(find_snippets_folder()))
        if name.endswith(".sh")
    }
    shared = [text for name, text in snippets.items() if name.startswith(("runtime/", "chapters/"))]
    steps = [text for name, text in snippets.items() if name.startswith(_STEP_FOLDERS)]
    called = {word for text in steps for word in find_shell_command_names(text)}
    return {name: function for name, function in sorted(split_functions("\n".join(shared))) if name in called}
