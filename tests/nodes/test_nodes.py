"""Tests a fixed set of nodes, which covers every part. `make nodes` generates others.

Every 18th node runs before each commit, and the others weekly.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from lab.inside.networks import NODES as IN_THE_MACHINE

from .__main__ import format_rerun_command
from .parts import load_parts
from .trial import run_trial
from .words import parse_spec

LINES = Path(__file__).with_name("fixed-nodes.txt").read_text("utf-8").splitlines()
NODES = {words: named.split(", ") if named else [] for words, _, named in (line.partition(" | ") for line in LINES)}
"""{a node's specification: the texts that its refusal must contain}. A node without any must be set up, not refused."""


@pytest.mark.sandbox
@pytest.mark.parametrize(
    "text", [pytest.param(text, marks=[] if number % 18 else [pytest.mark.core]) for number, text in enumerate(NODES)]
)
def test_node_is_set_up_without_loss_or_refused_as_expected(text: str) -> None:
    result = run_trial(parse_spec(text))
    assert result.violations == [], f"{result.end}\n{format_rerun_command(result.words)}"
    assert result.end.startswith("refused: " if NODES[text] else "went through"), result.end
    assert [named for named in NODES[text] if named not in result.end] == [], result.end


def test_each_part_is_on_a_tested_node() -> None:
    """A new part must be added to one of the nodes."""
    tried = {form.part for text in (*NODES, *IN_THE_MACHINE) for form in parse_spec(text).forms}
    assert set(load_parts()) - tried == set()
