"""Runs a function for several nodes in worker threads, and stops cleanly on Ctrl+C."""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from typing import TypeVar

Item = TypeVar("Item")


def run_parallel(work: Callable[[Item], bool], items: Sequence[Item], jobs: int, stop: Callable[[], None]) -> bool:
    """Call `work` for each item in order, `jobs` at a time. Return whether it returned true for all of them.

    After a false result or an exception, no further item is started; the exception is raised once the running calls
    have ended. The first Ctrl+C calls `stop` and waits for the running calls, and the second one does not wait. Both
    raise KeyboardInterrupt.
    """
    waiting = list(items)
    failed: list[BaseException | None] = []  # None stands for a false result, or for Ctrl+C
    lock = threading.Lock()

    def run_worker(ended: threading.Event) -> None:
        while True:
            with lock:
                if failed or not waiting:
                    ended.set()
                    return
                item = waiting.pop(0)
            try:
                succeeded = work(item)
                if not succeeded:
                    failed.append(None)
            except BaseException as error:
                failed.append(error)

    ends = [threading.Event() for _ in range(min(jobs, len(items)))]
    for ended in ends:
        # Daemon threads do not delay the exit after a second Ctrl+C.
        threading.Thread(target=run_worker, args=[ended], daemon=True).start()
    try:
        _wait_for_workers(ends)
    except KeyboardInterrupt:
        failed.append(None)
        stop()
        _wait_for_workers(ends)
        raise

    for error in failed:
        if error is not None:
            raise error
    return not failed


def _wait_for_workers(ends: Sequence[threading.Event]) -> None:
    """Wait for the workers' events. In Python 3.11, an interrupted Thread.join wrongly marks the thread as ended."""
    for ended in ends:
        # On Windows, Ctrl+C does not interrupt a wait without a timeout.
        while not ended.wait(0.2):
            pass
