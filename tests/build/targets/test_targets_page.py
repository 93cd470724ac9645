"""Tests that the table in docs/development/targets.md has every target, and that the tests it cites exist."""

from __future__ import annotations

import re

from helpers import workstation

from pvegen import targets
from pvegen.targets.facts import parse_facts

PAGE = workstation.ROOT / "docs" / "development" / "targets.md"
CELL = re.compile(r"-i?|[GSR]L?i?")

# ------------------------------------------------- the verification table


def read_table_rows() -> list[list[str]]:
    """Returns the table's rows. Each has the claim, one cell per target, and the tests."""
    table = "| Claim" + PAGE.read_text("utf-8").partition("\n| Claim")[2].partition("\n\n")[0]
    return [
        [cell.strip() for cell in line.strip("|").split("|")] for line in table.splitlines() if line.startswith("|")
    ]


def test_the_table_has_every_target() -> None:
    head, _, *body = read_table_rows()
    assert head == ["Claim", *(f"`{name}`" for name in targets.list_builtin_target_names()), "Where"]
    for claim, *cells, _ in body:
        assert len(cells) == len(targets.list_builtin_target_names()), claim
        assert all(CELL.fullmatch(cell) for cell in cells), claim


def test_the_tests_that_the_table_cites_exist() -> None:
    named = {path for *_, where in read_table_rows()[2:] for path in re.findall(r"`([^`]+)`", where)}
    assert [path for path in sorted(named) if not (workstation.ROOT / path).exists()] == []
    assert all(re.findall(r"`([^`]+)`", row[-1]) for row in read_table_rows()[2:])


def test_the_table_marks_claims_that_depend_on_inferred_facts() -> None:
    """A claim is marked if one of its facts is inferred, and every inferred fact appears in a claim."""
    inferred = {
        name: {fact.name for fact in parse_facts(targets.get_builtin_targets().read_text(name), targets.load_builtin_target(name).data) if fact.confidence == "inferred"}
        for name in targets.list_builtin_target_names()
    }  # fmt: skip
    claimed = dict.fromkeys(targets.list_builtin_target_names(), frozenset[str]())
    for claim, *cells, _ in read_table_rows()[2:]:
        known = set(re.findall(r"`([a-z]+\.[a-z_]+)`", claim))
        for name, cell in zip(targets.list_builtin_target_names(), cells, strict=True):
            assert cell.endswith("i") == bool(known & inferred[name]), (claim, name)
            claimed[name] |= known
    assert {name: inferred[name] - claimed[name] for name in inferred if inferred[name] - claimed[name]} == {}
