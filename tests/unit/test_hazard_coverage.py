"""Each hazard in tests/scripts/traps.toml has a test that runs in CI."""

from __future__ import annotations

import re

import pytest
from scripts import traps

FACTS = {"N": 10, "I": 2, "T": 1, "H": 2, "S": 8, "R": 2, "C": 3, "V": 6, "K": 12}
"""The number of hazards found in the wiki's commands, by ID letter."""


def test_every_hazard_has_a_table_entry() -> None:
    named = [f"{letter}{number}" for letter, count in FACTS.items() for number in range(1, count + 1)]
    assert [name for name in traps.load_hazards() if not name.startswith("B")] == named
    assert all(set(item) == {"wrong", "ours"} for item in traps.load_hazards().values())
    assert {re.sub(r"\d+$", "", name) for name in traps.load_hazards()} == {*FACTS, "B"}


@pytest.mark.not_quick
def test_every_hazard_has_a_test() -> None:
    assert [name for name in traps.load_hazards() if name not in traps.find_guards()] == []


@pytest.mark.not_quick
def test_every_hazard_has_a_test_that_runs_in_ci() -> None:
    assert [name for name, tests in traps.find_guards().items() if not set(tests) & traps.find_ci_tests()] == []


@pytest.mark.not_quick
def test_no_test_is_marked_with_an_unknown_hazard() -> None:
    assert set(traps.find_guards()) - set(traps.load_hazards()) == set()
