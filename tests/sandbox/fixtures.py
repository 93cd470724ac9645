"""Fixtures for tests that need sandboxes."""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack

import pytest

from .harness import Sandbox
from .patience import LONGEST
from .requirements import require_sandbox

MakeSandbox = Callable[..., Sandbox]


@pytest.fixture
def make_sandbox() -> Iterator[MakeSandbox]:
    """Returns a function that takes the arguments of Sandbox and creates one for the duration of the test."""
    require_sandbox()
    with ExitStack() as stack:
        yield lambda *words, **options: stack.enter_context(Sandbox(*words, **options))


@pytest.fixture(scope="module")
def make_shared() -> Iterator[MakeSandbox]:
    """Returns a function that creates a Sandbox for all tests of a module."""
    require_sandbox()
    with ExitStack() as stack:
        yield lambda *words, **options: stack.enter_context(Sandbox(*words, **options))


HOSTS = "127.0.0.1 localhost\n" + "".join(f"10.0.0.25{n} pve{n}.localdomain pve{n}\n" for n in (1, 2, 3))


@pytest.fixture
def eventually() -> Callable[[Callable[[], bool]], None]:
    """Returns a function that waits until a condition is true. It fails after ten seconds, multiplied by LONGEST."""

    def wait(holds: Callable[[], bool]) -> None:
        end = time.monotonic() + 10 * LONGEST
        while not holds():
            assert time.monotonic() < end, f"did not come about within {10 * LONGEST} s"
            time.sleep(0.05)

    return wait
