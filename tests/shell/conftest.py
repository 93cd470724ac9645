"""Fixtures for the tests that run shell code: shells, and a scripted node."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.update_support import ScriptedNode
from sandbox.shells import SHELLS

SH = ("/bin/sh",)
"""The shell that every machine has. The six other shells are used where they are installed."""


@pytest.fixture(params=["sh", *(pytest.param(name, marks=pytest.mark.shells) for name in SHELLS)])
def shell(request: pytest.FixtureRequest) -> tuple[str, ...]:
    """Returns the command that starts a shell: this machine's own, and each shell that node scripts must run in."""
    words = SHELLS.get(request.param, SH)
    if not Path(words[0]).exists():
        workstation.skip_or_fail_in_ci(f"there is no {words[0]} here")
    return words


@pytest.fixture(scope="session", params=["sh", pytest.param("all shells", marks=pytest.mark.shells)])
def shells(request: pytest.FixtureRequest) -> dict[str, tuple[str, ...]]:
    """Returns shell commands by name: only this machine's own, or all shells that node scripts must run in."""
    if request.param == "sh":
        return {"sh": SH}
    missing = [words[0] for words in SHELLS.values() if not Path(words[0]).exists()]
    if missing:
        workstation.skip_or_fail_in_ci(f"missing here: {', '.join(missing)}")
    return SHELLS


@pytest.fixture
def node(tmp_path: Path) -> ScriptedNode:
    """Returns a mock node for the tests of update.sh."""
    return ScriptedNode(tmp_path)
