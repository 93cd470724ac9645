"""A password that somebody gives to a call."""

from __future__ import annotations

import sys

from pvegen import errors


def prompt_password(question: str) -> str:
    """Typed unseen on a terminal, else a line of standard input; "" where there is none."""
    if sys.stdin is None:
        return ""
    if not sys.stdin.isatty():
        # PowerShell can begin what it passes on with a byte order mark.
        return sys.stdin.readline().rstrip("\r\n").removeprefix("\ufeff")
    import getpass

    try:
        return getpass.getpass(question)
    except (KeyboardInterrupt, EOFError):
        raise errors.abort_prompt() from None
