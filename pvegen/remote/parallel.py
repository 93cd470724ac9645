"""The same work on several nodes, side by side or one after another, that ^C can end in order."""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from typing import TypeVar

Item = TypeVar("Item")


def run_parallel(work: Callable[[Item], bool], items: Sequence[Item], jobs: int, stop: Callable[[], None]) -> bool:
    """Do the work for each item, in their order, `jobs` at a time; whether it was done for all.

    work: false where the rest is not to be begun. stop: called at the first ^C, has what is under
    way come to its end. Raises KeyboardInterrupt then, or at once at the second; what a
    piece of work raises, when all that had begun has ended.
    """
    waiting, failed, lock = list(items), list[BaseException | None](), threading.Lock()

    def take(ended: threading.Event) -> None:
        while True:
            with lock:
                if failed or not waiting:
                    ended.set()
                    return
                item = waiting.pop(0)
            try:
                if not work(item):
                    failed.append(None)
            except BaseException as error:
                failed.append(error)

    ends = [threading.Event() for _ in range(min(jobs, len(items)))]
    for ended in ends:
        # As daemons they keep nobody who leaves at the second ^C.
        threading.Thread(target=take, args=[ended], daemon=True).start()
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
    """Not by Thread.join: in Python 3.11 one that ^C breaks off takes the thread for ended."""
    for ended in ends:
        # On Windows nothing breaks off a wait without a limit.
        while not ended.wait(0.2):
            pass
