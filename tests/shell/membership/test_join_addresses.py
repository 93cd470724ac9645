"""The checks before a join compare complete addresses."""

from __future__ import annotations

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime

pytestmark = pytest.mark.parametrize(
    ("address", "answer"), [("10.0.0.1", "yes"), ("10.0.0.11", "no"), ("110.0.0.1", "no")]
)


def ask(commands: str) -> str:
    return run_runtime(f"{read_chapters('joining')}own_address=10.0.0.1\n{commands} && echo yes || echo no").strip()


def test_a_longer_address_on_an_interface_is_not_the_described_one(address: str, answer: str) -> None:
    assert ask(mock_output("ip", f"2: eth0    inet {address}/24 scope global eth0\n") + "has_own_address") == answer


def test_a_longer_address_of_a_member_is_no_conflict(address: str, answer: str) -> None:
    assert ask(f"member_said='ring0 {address}'; member_state_matches $own_address") == answer
