"""Reads a password from the terminal or from standard input."""

import sys

from pvegen.messages import errors


def prompt_password(question: str) -> str:
    """Prompts for a password without echo, or reads one line if standard input is not a terminal.

    Returns "" if standard input is closed.
    """
    if sys.stdin is None:
        return ""
    if not sys.stdin.isatty():
        # PowerShell may prefix piped text with a byte order mark.
        return sys.stdin.readline().rstrip("\r\n").removeprefix("\ufeff")
    import getpass

    try:
        return getpass.getpass(question)
    except KeyboardInterrupt, EOFError:
        raise errors.abort_prompt() from None
