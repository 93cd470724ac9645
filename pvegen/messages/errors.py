"""The exit statuses of pvegen, and the translation of exceptions into messages and exit statuses.

0: success. 1: errors in a description, or the command failed. 2: usage error. 3: a bug in pvegen. 4: changes were
found. 130: interrupted by Ctrl-C. 141: the output pipe was closed.
"""

import errno
import os
import sys
from collections.abc import Callable, Sequence
lazy import platform
lazy import traceback

from pvegen import __version__

EXIT_FAILURE = 1
EXIT_USAGE = 2
EXIT_BUG = 3
EXIT_CHANGES = 4
EXIT_INTERRUPTED = 130
EXIT_BROKEN_PIPE = 141

# Loading the message catalogue would need more memory.
OUT_OF_MEMORY = "out of memory. Close other programs or raise the memory limit, and run the command again."


class UserError(Exception):
    """A failure that the user can fix. Its message states the problem and the fix, and the exit status is 1."""


class InternalError(Exception):
    """A bug that pvegen detected in itself. Its message becomes part of the bug report."""


def print_error(message: str) -> None:
    """Prints an error message to standard error, prefixed with "pvegen:"."""
    print(f"pvegen: {message}", file=sys.stderr)


def abort_prompt() -> KeyboardInterrupt:
    """Handles Ctrl-C or Ctrl-D at a prompt: prints a line break, and returns the exception to raise."""
    print(file=sys.stderr)
    return KeyboardInterrupt()


def run_with_error_handling(call: Callable[[Sequence[str]], int], arguments: Sequence[str]) -> int:
    """Runs a command line and returns its exit status. Every exception becomes a message and a status."""
    _reopen_closed_streams()
    for stream in (sys.stdout, sys.stderr):
        # Characters that the terminal's encoding lacks must not cause a traceback. Redirected output (TOML, JSON,
        # shell) is UTF-8 with Unix line endings on every platform.
        form = {} if stream.isatty() else {"encoding": "utf-8", "newline": "\n"}
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors="backslashreplace", **form)

    try:
        code = call(arguments)
        sys.stdout.flush()
        return code
    except UserError as error:
        print_error(str(error))
        return EXIT_FAILURE
    except KeyboardInterrupt:
        print_error("interrupted")
        return EXIT_INTERRUPTED
    except MemoryError:
        print_error(OUT_OF_MEMORY)
        return EXIT_FAILURE
    except BrokenPipeError:
        return _discard_pending_output(EXIT_BROKEN_PIPE)
    except OSError as error:
        # Windows reports a broken pipe as EINVAL.
        if os.name == "nt" and error.errno == errno.EINVAL and not error.filename:
            return _discard_pending_output(EXIT_BROKEN_PIPE)
        name = f"{error.filename}: " if error.filename else ""
        print_error(f"{name}{error.strerror or error}")
        return _discard_pending_output(EXIT_FAILURE)
    except Exception as error:
        print(_format_bug_report(error), file=sys.stderr)
        return EXIT_BUG


def _reopen_closed_streams() -> None:
    """Redirects standard output and standard error to the null device if the caller closed them (>&-)."""
    for name in ("stdout", "stderr"):
        if getattr(sys, name) is None:
            setattr(sys, name, open(os.devnull, "w"))  # noqa: SIM115 - stays open until the process exits


def _discard_pending_output(code: int) -> int:
    """Stops Python from retrying a failed write to standard output at exit, and returns `code`."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return code


def _format_bug_report(error: Exception) -> str:
    """Formats an unexpected exception as a bug report that the user can paste."""
    trace = "".join(traceback.format_exception(error)).rstrip()
    return "\n".join(
        [
            "pvegen: this is a bug in pvegen, not an error in your description.",
            "Please report it with the text below and, if possible, your description.",
            "",
            f"pvegen {__version__}, Python {platform.python_version()}, {platform.system()} {platform.release()}",
            f"arguments: {sys.argv[1:]!r}",
            "",
            trace,
        ]
    )
