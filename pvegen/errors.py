"""Exceptions to what the user reads and the exit status: the one place.

0 done; 1 mistakes in a description, or a file that cannot be written; 2 a wrong
call; 3 a bug in pvegen, with a report to paste; 130 after ^C; 141 when the
reader of the output has gone.
"""

from __future__ import annotations

import errno
import os
import sys
from collections.abc import Callable, Sequence

from pvegen import __version__

EXIT_FAILURE = 1
EXIT_USAGE = 2
EXIT_BUG = 3
EXIT_CHANGES = 4
EXIT_INTERRUPTED = 130
EXIT_BROKEN_PIPE = 141


class UserError(Exception):
    """What was asked for cannot be done, for a reason outside of pvegen: one clear message, exit status 1.

    message: what is wrong and what to do, one line or several.
    """


class InternalError(Exception):
    """A bug in pvegen that it noticed itself; message: what, for the report that the user pastes."""


def print_error(message: str) -> None:
    """One message about a call, on standard error."""
    print(f"pvegen: {message}", file=sys.stderr)


def abort_prompt() -> KeyboardInterrupt:
    """What ^C and ^D at a question are; its line, which is open still, ends here."""
    print(file=sys.stderr)
    return KeyboardInterrupt()


def run_with_error_handling(call: Callable[[Sequence[str]], int], arguments: Sequence[str]) -> int:
    """Run a command line; its exit status, whatever happens."""
    _reopen_closed_streams()
    for stream in (sys.stdout, sys.stderr):
        # A name that this terminal's encoding lacks must not end in a traceback. Elsewhere
        # TOML, JSON and shell are UTF-8 with Unix line ends on every desk.
        form = {} if stream.isatty() else {"encoding": "utf-8", "newline": "\n"}
        getattr(stream, "reconfigure", lambda **_: None)(errors="backslashreplace", **form)
    try:
        code = call(arguments)
        sys.stdout.flush()
        return code
    except UserError as refused:
        print_error(str(refused))
        return EXIT_FAILURE
    except KeyboardInterrupt:
        print_error("interrupted")
        return EXIT_INTERRUPTED
    except BrokenPipeError:
        return _discard_pending_output(EXIT_BROKEN_PIPE)
    except OSError as error:
        # What Windows says instead of a broken pipe.
        if os.name == "nt" and error.errno == errno.EINVAL and not error.filename:
            return _discard_pending_output(EXIT_BROKEN_PIPE)
        name = f"{error.filename}: " if error.filename else ""
        print_error(f"{name}{error.strerror or error}")
        return _discard_pending_output(EXIT_FAILURE)
    except Exception as error:
        print(_format_bug_report(error), file=sys.stderr)
        return EXIT_BUG


def _reopen_closed_streams() -> None:
    """Whoever closed an output (>&-) does not want to read it: it goes nowhere, and is no fault."""
    for name in ("stdout", "stderr"):
        if getattr(sys, name) is None:
            setattr(sys, name, open(os.devnull, "w"))  # noqa: SIM115 - open until the end


def _discard_pending_output(code: int) -> int:
    """Keep Python from trying to write the rest of the output once more when it ends."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return code


def _format_bug_report(error: Exception) -> str:
    """A report of a bug in pvegen, ready to paste."""
    import platform
    import traceback

    trace = "".join(traceback.format_exception(error)).rstrip()
    return "\n".join(
        [
            "pvegen: this is a bug in pvegen, not a mistake in your description.",
            "Please report it with everything below and, if you may, the description.",
            "",
            f"pvegen {__version__}, Python {platform.python_version()}, {platform.platform()}",
            f"arguments: {sys.argv[1:]!r}",
            "",
            trace,
        ]
    )
