"""The search for missing headers takes linear time, not quadratic time."""

from __future__ import annotations

import cProfile

import pytest

from pvegen.describe.diagnostics.headers import find_missing_headers


def count_calls(unknown_keys: int) -> int:
    lines = ["[cluster]", *(f"key{number} = 1" for number in range(unknown_keys))]
    with cProfile.Profile() as profile:
        assert find_missing_headers(lines) == {}
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.not_quick
def test_the_work_grows_linearly_with_the_number_of_unknown_keys() -> None:
    assert count_calls(1000) < 6 * count_calls(250)
