"""Runs docs/tutorial.md, from an empty folder to a complete cluster and its first change.

pytest tests/pages/test_tutorial.py --renew     updates the output on the page, and the README's picture
"""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from scripts.support import ROOT

from .blocks import CUT, parse_events
from .picture import draw_screen
from .runner import Host, PageRunner, PageWorkstation, compare

PAGE = ROOT / "docs" / "tutorial.md"
PICTURE = ROOT / "docs" / "apply.svg"


@pytest.fixture
def page_workstation(tmp_path: Path) -> PageWorkstation:
    """Returns a workstation with an empty folder, and with the sources of this checkout in ~/pvegen."""
    made = PageWorkstation(tmp_path)
    clone = made.home / "pvegen"
    for name in ("pvegen", "snippets"):
        shutil.copytree(ROOT / name, clone / name, ignore=shutil.ignore_patterns("__pycache__"))
    for name in ("pyproject.toml", "README.md", "CHANGELOG.md"):
        shutil.copy(ROOT / name, clone / name)
    return made


@pytest.mark.sandbox
def test_tutorial_commands_print_the_output_that_it_shows(
    page_workstation: PageWorkstation, nodes: dict[str, Host], renew: bool
) -> None:
    page = PAGE.read_text("utf-8")
    runner = PageRunner(page_workstation, nodes.__getitem__)
    compare(PAGE, runner.page(page), renew, "pytest tests/pages/test_tutorial.py")
    rows = runner.screens[0].split("\n")
    summary = [number for number, row in enumerate(rows) if not row][-2] + 1  # the paragraph before the question
    picture = draw_screen("pvegen apply forms a cluster of three nodes", [*rows[:14], CUT, *rows[summary:]])
    assert "<tspan fill=" in picture
    compare(PICTURE, picture, renew, "pytest tests/pages/test_tutorial.py")


def test_tutorial_covers_every_step_from_installation_to_verify() -> None:
    """Every step is in a block that the test above runs."""
    lines = [command.line for event in parse_events(PAGE.read_text("utf-8")) for command in event.commands]
    for call in ("pip install", "pvegen init", "pvegen apply", "pvegen verify", "git commit"):
        assert [line for line in lines if call in line], call


def test_a_change_and_a_verify_fit_on_one_screen() -> None:
    """The page has their complete output for three nodes, as the first test proves."""
    shown = {one.line: one.shown for event in parse_events(PAGE.read_text("utf-8")) for one in event.commands}
    change, verify = shown["pvegen apply"], shown["pvegen verify"]
    assert "Lisbon" in "".join(change) and CUT not in (*change, *verify)
    assert len(change) <= 25 and 1 <= len(verify) <= 3
