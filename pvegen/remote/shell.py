"""Builds the shell commands that run on a node, from the files in `programs/`."""

import re
from collections.abc import Sequence

from pvegen.shell.quote import quote_word, remove_internal_markers
from pvegen.shell.remote_programs import read_remote_programs

OTHER_RUN = 253
"""The exit status with which put.sh, start.sh and uploads.sh report that another run uses the same files."""
# Single quotes do not protect these in every login shell: tcsh expands "!" and rejects line breaks, and fish interprets
# backslashes before backslashes and quotes. All shells leave a backslash before a digit or a letter unchanged.
_UNSAFE_IN_QUOTES = re.compile(rb"[^ -~]|['!\\]")
# sudo removes SSH_CONNECTION, which the lockout guards read, and stays in the account's home directory.
_LAUNCHER = (
    'program=$(printf %b "$1"); if [ "$(id -u)" = 0 ]; then exec sh -c "$program"; fi; '
    'exec sudo -n -H env SSH_CONNECTION="$SSH_CONNECTION" sh -c "cd; $program"'
)
_UNPRIVILEGED_LAUNCHER = 'exec sh -c "$(printf %b "$1")"'


def wrap_for_login_shell(program: str, *, as_root: bool = True) -> str:
    """Return the command with which any login shell runs a program under sh. It reads no standard input."""
    return f"sh -c '{_LAUNCHER if as_root else _UNPRIVILEGED_LAUNCHER}' sh '{_encode_for_printf(program)}'"


def list_sh_arguments(program: str, arguments: Sequence[str]) -> list[str]:
    """Return the arguments, each on one line, with which sh runs a program that is in no file."""
    return ["-c", 'eval "shift; $(printf %b "$1")"', "sh", _encode_for_printf(program), *arguments]


def _encode_for_printf(program: str) -> str:
    """Replace the unsafe bytes with the escapes that `printf %b` decodes."""

    def escape(match: re.Match[bytes]) -> bytes:
        byte = match[0]
        return rb"\n" if byte == b"\n" else rb"\0%03o" % ord(byte)

    return _UNSAFE_IN_QUOTES.sub(escape, program.encode("utf-8", "surrogateescape")).decode()


def build_remote_command(*names: str, arguments: Sequence[str] = (), **variables: str | int) -> str:
    """Combine the named shell files from `programs/` into one command to run over ssh.

    `arguments` become "$@", and `variables` become shell variables. Both are quoted, so they may contain any text.
    """
    # Output from .bashrc may not end with a newline.
    lines = ["echo", *(f"{name}={remove_internal_markers(quote_word(value))}" for name, value in variables.items())]
    if arguments:
        lines.append(f"set -- {remove_internal_markers(quote_word(list(arguments)))}")
    return "\n".join([*lines, read_remote_programs(*names)])
