"""Nodes that each submission tries: each part is on one of them. `make nodes` makes others."""

from __future__ import annotations

from pathlib import Path

import pytest
from lab.inside.networks import NODES as IN_THE_MACHINE

from .__main__ import command
from .parts import parts
from .trial import trial
from .words import words_of

LINES = Path(__file__).with_name("each-submission.txt").read_text("utf-8").splitlines()
NODES = {words: named.split(", ") if named else [] for words, _, named in (line.partition(" | ") for line in LINES)}
"""{a node's words: what its refusal names}. One that names nothing is set up: who refuses all loses nothing."""


@pytest.mark.sandbox
@pytest.mark.ci
@pytest.mark.parametrize("text", NODES)
def test_nothing_is_lost(text: str) -> None:
    told = trial(words_of(text))
    assert told.violations == [], f"{told.end}\n{command(told.words)}"
    assert told.end.startswith("refused: " if NODES[text] else "went through"), told.end
    assert [named for named in NODES[text] if named not in told.end] == [], told.end


def test_each_part_is_tried() -> None:
    """A new part gets onto one of the nodes."""
    tried = {form.part for text in (*NODES, *IN_THE_MACHINE) for form in words_of(text).forms}
    assert set(parts()) - tried == set()
