"""A wait lasts its full time, and verify waits for the kernel's verdict on a neighbour."""

from __future__ import annotations

import pytest
from helpers.runtime_support import run_runtime

# The uptime is $clock, in hundredths of a second. A sleep takes slightly more than a second, as it really does.
CLOCK = """
read() { eval "$2=$(printf '%d.%02d' $((clock / 100)) $((clock % 100)))"; }
sleep() { clock=$((clock + 101)); }
"""
# The neighbour entry is in the state DELAY, and from $decided on in the state $verdict.
NEIGHBOUR = """
ping() { return 1; }
ip() { if [ "$clock" -lt "$decided" ]; then echo "10.0.0.1 DELAY"; else echo "10.0.0.1 $verdict"; fi; }
call=verify clock=0
"""


@pytest.mark.parametrize("start", [0, 8, 99, 12_300, 12_309, 12_398, 3_000_000_099])
def test_a_wait_lasts_its_full_time_wherever_in_a_second_it_starts(start: int) -> None:
    assert run_runtime(f"{CLOCK}clock={start}; within 6 false || echo $((clock - {start}))") == "606\n"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("decided", "verdict", "expected"),
    [
        (525, "REACHABLE", "0 606"),
        (760, "REACHABLE", "0 808"),  # only the last of three probes was answered
        (860, "FAILED", "1 909"),
        (0, "FAILED", "1 0"),
    ],
)
def test_verify_waits_until_the_kernel_has_probed_a_gateway(decided: int, verdict: str, expected: str) -> None:
    commands = f'decided={decided} verdict={verdict}; answers 10.0.0.1; echo "$? $clock"'
    assert run_runtime(CLOCK + NEIGHBOUR + commands) == f"{expected}\n"
