"""The search for missing headers takes linear time, not quadratic time."""

from __future__ import annotations

import time

import pytest

from pvegen.describe.diagnostics.headers import find_missing_headers


@pytest.mark.not_quick
def test_thousands_of_unknown_keys_take_seconds() -> None:
    lines = ["[cluster]", *(f"key{number} = 1" for number in range(20_000))]
    began = time.process_time()
    assert find_missing_headers(lines) == {}
    assert time.process_time() - began < 20
