"""A long run of carriage returns is read in linear time."""

from __future__ import annotations

import pytest

from pvegen.messages.errors import UserError
from pvegen.node_output.plans.parser import MAX_SIZE, parse_plan
from pvegen.support import textfile


@pytest.mark.not_quick
def test_a_plan_of_the_largest_size_may_consist_of_carriage_returns() -> None:
    """In quadratic time, this would take half a day."""
    with pytest.raises(UserError):
        parse_plan("a.plan", b"pvegen-plan 1\n" + b"\r" * (MAX_SIZE - 20) + b"x\n")


def test_only_carriage_returns_before_a_line_feed_are_removed() -> None:
    assert textfile.normalize_line_endings("a\r\r\n\r\nb\r\rc\n") == "a\n\nb\r\rc\n"
