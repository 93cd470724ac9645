"""Fixtures for the build tests: shells, a scripted node and a browser."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
import workstation
from browser import Browser, found
from sandbox.shells import SHELLS
from update_support import ScriptedNode

SH = ("/bin/sh",)
"""What everybody has; the six shells are asked for where they are installed."""


@pytest.fixture(params=["sh", *(pytest.param(name, marks=pytest.mark.shells) for name in SHELLS)])
def shell(request: pytest.FixtureRequest) -> tuple[str, ...]:
    """The words that start a shell: this machine's own, and each of those that node scripts have to run in."""
    words = SHELLS.get(request.param, SH)
    if not Path(words[0]).exists():
        workstation.absent(f"there is no {words[0]} here")
    return words


@pytest.fixture(scope="session", params=["sh", pytest.param("all shells", marks=pytest.mark.shells)])
def shells(request: pytest.FixtureRequest) -> dict[str, tuple[str, ...]]:
    """Shells by name: this machine's own, or all that node scripts have to run in."""
    if request.param == "sh":
        return {"sh": SH}
    missing = [words[0] for words in SHELLS.values() if not Path(words[0]).exists()]
    if missing:
        workstation.absent(f"missing here: {', '.join(missing)}")
    return SHELLS


@pytest.fixture
def node(tmp_path: Path) -> ScriptedNode:
    """A node for the tests of update.sh."""
    return ScriptedNode(tmp_path)


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    program = found()
    if program is None:
        workstation.absent("there is no chromium here: apt-get install chromium")
    one = Browser(program, tmp_path_factory.mktemp("browser"))
    yield one
    one.close()
