"""Finds the shared shell functions that a [[step]] may call. docs/reference/words.md lists them."""

from functools import cache

from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS
from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions
from pvegen.shell.snippets import read_builtin_file


@cache
def load_documented_functions() -> dict[str, str]:
    """Returns the text of each of them, by name."""
    shared = [read_builtin_file(name).decode() for name in layout.list_shell_files("runtime", "host", "chapter")]
    functions = dict(split_functions("\n".join(shared)))
    return {name: functions[name] for name in DOCUMENTED_FUNCTIONS}
