"""Reads a password from the terminal or from standard input."""

import sys
lazy import getpass

from pvegen.messages import errors
from pvegen.messages.catalogue import make_user_error


def prompt_password(question: str) -> str:
    """Prompts for a password without echo, or reads one line if standard input is not a terminal.

    Returns "" if standard input is closed.
    """
    if sys.stdin is None:
        return ""
    try:
        if sys.stdin.isatty():
            return getpass.getpass(question)
        # PowerShell may prefix piped text with a byte order mark.
        password = sys.stdin.readline().rstrip("\r\n").removeprefix("\ufeff")
        password.encode()  # standard input turns invalid bytes into surrogates, which fail here
        return password
    except KeyboardInterrupt, EOFError:
        raise errors.abort_prompt() from None
    except (UnicodeDecodeError, UnicodeEncodeError) as error:
        raise make_user_error("run", "password_encoding", encoding=error.encoding.upper()) from None
