"""Waits for conditions by polling instead of sleeping for a fixed time."""

import time
from collections.abc import Callable

from .patience import LONGEST


def wait_until(holds: Callable[[], object], what: str, limit: float = 60, *, every: float = 0.2) -> float:
    """Waits until HOLDS returns true, and returns the elapsed seconds. Raises AssertionError with WHAT after LIMIT
    seconds.

    The limit is multiplied by the factor in sandbox.patience.
    """
    limit *= LONGEST
    start = time.monotonic()
    while not holds():
        waited = time.monotonic() - start
        assert waited < limit, f"not so within {limit:g} s: {what}"
        time.sleep(every)
    return time.monotonic() - start


def assert_stays_true(holds: Callable[[], object], what: str, seconds: float, *, every: float = 0.5) -> None:
    """Asserts that HOLDS stays true for this many seconds."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        assert holds(), f"no longer so: {what}"
        time.sleep(every)
