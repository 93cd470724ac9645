"""Shows what a long run is doing, without filling the screen."""

import contextlib
import os
import threading
import time
from collections.abc import Callable, Iterator
from typing import TextIO

from pvegen.messages.catalogue import escape_unprintable
from pvegen.support.wrapping import get_terminal_width, print_wrapped

LOG_INTERVAL = 30.0
"""Seconds of silence after which the status is written to a pipe or a file."""
REFRESH_INTERVAL = 0.25


class StatusLine:
    """One line on a terminal that is rewritten, and erased before other output. Any thread may call its methods.

    `get_status` returns its text, or "" if there is nothing to show. With `is_logged`, other output than a terminal
    gets the status as an ordinary line after each `log_interval` of silence, by default LOG_INTERVAL.
    """

    def __init__(self, get_status: Callable[[], str], *, is_logged: bool, log_interval: float | None = None) -> None:
        self._get_status, self._is_logged = get_status, is_logged
        self._log_interval = log_interval or LOG_INTERVAL
        self._lock = threading.RLock()
        self._shown = ""
        self._last_output = time.monotonic()

    @contextlib.contextmanager
    def show(self) -> Iterator[None]:
        """Keep the status up to date during a `with` block."""
        ended = threading.Event()

        def refresh_until_ended() -> None:
            # The main thread reports a closed output.
            with contextlib.suppress(OSError):
                while not ended.wait(REFRESH_INTERVAL):
                    self.refresh()

        thread = threading.Thread(target=refresh_until_ended, daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
            self._draw("")

    def print(self, text: str, stream: TextIO | None = None) -> None:
        """Print a permanent line."""
        with self._lock:
            self._draw("")
            print_wrapped(text, stream=stream)
            self._last_output = time.monotonic()

    def refresh(self) -> None:
        """Show the present status."""
        with self._lock:
            status, width = escape_unprintable(self._get_status()), get_terminal_width()
            if width and os.environ.get("TERM") != "dumb":
                self._draw(status[:width])
            elif status and self._is_logged and time.monotonic() - self._last_output >= self._log_interval:
                self.print(status)

    def _draw(self, text: str) -> None:
        """Replace the status on the screen. Spaces erase it, because a Windows console may not know escape codes."""
        with self._lock:
            if text != self._shown:
                print(f"\r{' ' * len(self._shown)}\r{text}", end="", flush=True)
                self._shown = text
