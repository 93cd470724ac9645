"""Runs a function for several nodes in worker threads, and stops cleanly on Ctrl+C."""

import threading
from collections.abc import Callable, Sequence


def run_parallel[Item](
    work: Callable[[Item], bool], items: Sequence[Item], jobs: int, stop: Callable[[], None]
) -> bool:
    """Call `work` for each item in order, `jobs` at a time. Return whether it returned true for all of them.

    After a false result or an exception, no further item is started; the exception is raised once the running calls
    have ended. The first Ctrl+C calls `stop` and waits for the running calls, and the second one does not wait. Both
    raise KeyboardInterrupt.
    """
    waiting = list(items)
    failed: list[BaseException | None] = []  # None stands for a false result, or for Ctrl+C
    lock = threading.Lock()

    def run_worker() -> None:
        while True:
            with lock:
                if failed or not waiting:
                    return
                item = waiting.pop(0)
            try:
                succeeded = work(item)
                if not succeeded:
                    failed.append(None)
            except BaseException as error:
                failed.append(error)

    # Daemon threads do not delay the exit after a second Ctrl+C.
    workers = [threading.Thread(target=run_worker, daemon=True) for _ in range(min(jobs, len(items)))]
    for worker in workers:
        worker.start()
    try:
        _wait_for_workers(workers)
    except KeyboardInterrupt:
        failed.append(None)
        stop()
        _wait_for_workers(workers)
        raise

    for error in failed:
        if error is not None:
            raise error
    return not failed


def _wait_for_workers(workers: Sequence[threading.Thread]) -> None:
    for worker in workers:
        # On Windows, Ctrl+C does not interrupt a wait without a timeout.
        while worker.is_alive():
            worker.join(0.2)
