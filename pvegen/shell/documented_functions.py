"""Finds the shared shell functions that steps may call. docs/reference/words.md lists them."""

from __future__ import annotations

import re
from functools import cache

from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions
from pvegen.shell.snippets import read_builtin_file

# These chapters have the functions that are provided only for custom steps.
_CHAPTERS_FOR_SITES = "site_steps/"
# Functions that a release has documented, and that no built-in step calls any longer.
_RELEASED = frozenset((
    "answers", "api_answers", "expect", "get_web_address", "has_address_in", "has_root_login", "has_thin_pool",
    "has_zfs", "hosts_agree", "is_mounted", "is_on_btrfs", "keeps_no_ceph", "keeps_overlays_open", "leave_to_people",
    "need", "need_not_disabled", "need_version", "package_older", "pmxcfs_is_up", "resolves", "resolves_to_own", "same",
    "shows_own_certificate", "sshd_accepts", "step", "takes_nameservers", "uses_nameserver", "will_have_program",
    "works",
))  # fmt: skip
# Text that cannot be a call: Jinja expressions, quoted strings, comments and variables.
_NO_CALL = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|'[^']*'|(?<!\S)#.*?$|\$\{[^{}]*\}|\$\w+", re.DOTALL | re.MULTILINE)
_WORD = re.compile(r"(?<![\w./-])[a-z_][a-z0-9_]*(?![\w./=-])")


def find_shell_command_names(snippet: str) -> list[str]:
    """Returns the words in a step snippet that may be commands or function calls."""
    return _WORD.findall(_NO_CALL.sub(" ", snippet))


@cache
def load_documented_functions() -> dict[str, str]:
    """Returns the text of each shared function that a built-in step calls, or called in a release, by name."""
    snippets = {name: read_builtin_file(name).decode() for name in layout.list_files(".sh")}
    shared = [snippets[name] for name in layout.list_shell_files("runtime", "host", "chapter")]
    steps = [snippets[name] for name in layout.list_shell_files("step", "fragment")]
    steps += [text for name, text in snippets.items() if name.startswith(_CHAPTERS_FOR_SITES)]
    called = _RELEASED | {word for text in steps for word in find_shell_command_names(text)}
    return {name: function for name, function in sorted(split_functions("\n".join(shared))) if name in called}
