"""The reader of ifupdown2's syntax check. tests/contracts/in_sandbox/test_ifupdown2.py has the real messages."""

from __future__ import annotations

import random

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library

DELAY = 'warning: vmbr0: bridge-fd: value of out range "0": valid attribute range: 2-255'
HARMLESS = [DELAY, "warning: vxlan_web: missing vxlan-local-tunnelip"]
ERRORS = [
    DELAY.replace('"0"', '"300"'),
    DELAY.replace("bridge-fd", "bridge-maxage"),
    "warning: nic0.5: vlan dev mtu 9000 is greater than lower realdev nic0 mtu 1500",
    "error: Another instance of this program is already running.",
]


def list_errors(status: int, output: str, awk: str = AWKS[0]) -> list[str]:
    return run_library(f'list_interfaces_errors {status} "$(cat)"', output, awk=awk)


@pytest.mark.parametrize("awk", AWKS)
def test_only_harmless_warnings_are_dropped(awk: str) -> None:
    dice = random.Random(1)
    for _ in range(10):
        lines = dice.choices(HARMLESS + ERRORS, k=dice.randint(1, 5))
        assert list_errors(1, "\n".join(lines), awk) == [line for line in lines if line in ERRORS]


@pytest.mark.parametrize(("status", "output"), [(1, ""), (255, ""), (137, DELAY)])
def test_an_unexplained_failure_is_an_error(status: int, output: str) -> None:
    assert list_errors(status, output) == [f"ifreload -a -s: exit status {status}"]


def test_a_successful_check_has_no_errors() -> None:
    assert list_errors(0, "warning: attribute x is deprecated.") == []
