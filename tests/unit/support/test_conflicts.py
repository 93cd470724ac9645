"""Both sides of a merge conflict are recovered from the text that git leaves."""

from __future__ import annotations

import random

import pytest

from pvegen.support.conflicts import list_conflict_sides


@pytest.mark.parametrize("seed", range(20))
def test_both_sides_are_recovered(seed: int) -> None:
    chance = random.Random(seed)

    def make_lines() -> str:
        return "".join(chance.choices(["a = 1\n", "\n", 'b = "======="\n', "<<< c\n"], k=chance.randrange(4)))

    ours = theirs = text = ""
    for _ in range(chance.randrange(1, 4)):
        common, our_lines, their_lines = make_lines(), make_lines(), make_lines()
        ancestor = chance.choice(["", f"||||||| base\n{make_lines()}"])
        text += f"{common}<<<<<<< HEAD\n{our_lines}{ancestor}=======\n{their_lines}>>>>>>> other\n"
        ours += common + our_lines
        theirs += common + their_lines
    assert list_conflict_sides(text) == [ours, theirs]


@pytest.mark.parametrize("text", ["", "a = 1\n", "Title\n=======\n", "<<<<<<< HEAD\na = 1\n"])
def test_a_text_without_a_complete_conflict_has_no_sides(text: str) -> None:
    assert list_conflict_sides(text) == []
