"""The validator of calendar events and the two counters of their runs, on examples and on seeded random events.

With PVEGEN_CALENDAR_PARSER=PROGRAM, the random events are also compared with Proxmox's parser. PROGRAM reads one event
per line, and prints 1 or 0 for each: whether it parses as proxmox_time::CalendarEvent.
"""

from __future__ import annotations

import os
import random
import subprocess

import pytest
from helpers.awk_support import run_awk

from pvegen.pve.calendar_event import count_periods, find_invalid_part

# The presets of the web interface (PVE.form.CalendarEvent), and examples from the manual.
VALID = [
    "*/30", "*/2:00", "21:00", "2,22:30", "mon..fri 00:00", "mon..fri */1:00", "mon..fri 7..18:00/15", "sun 01:00",
    "monthly", "sat *-1..7 15:00", "yearly", "sat..mon", "2015-10-21", "12/2:5", "mon,tue,wed,thu,fri 8..17,22:0/15",
    "Sunday 3:00:30 UTC", "daily UTC",
]  # fmt: skip
INVALID = {
    "25:00": "25:00", "21:60": "21:60", "mon-fri 21:00": "mon-fri", "0 21 * * *": "21", "daily 21:00": "daily",
    "21:00 mon": "mon", "*/0": "*/0", "18..7:00": "18..7:00", "*-13-01": "*-13-01", "*-*-0": "*-*-0", "Monthly": "Monthly",
    "UTC": "UTC", "21:00 ": "21:00 ", " 21:00": " 21:00", "": "", "２１:00": "２１:00",
}  # fmt: skip


@pytest.mark.parametrize("event", VALID)
def test_valid_events_are_accepted(event: str) -> None:
    assert find_invalid_part(event) is None


@pytest.mark.parametrize(("event", "part"), INVALID.items())
def test_the_invalid_part_is_named(event: str, part: str) -> None:
    assert find_invalid_part(event) == part


def generate_field(chance: random.Random, low: int, high: int) -> str:
    first = chance.randint(low, high)
    last, step = chance.randint(first, high), chance.randint(1, high)
    return chance.choice(["*", f"*/{step}", f"{first:02}", f"{first}..{last}", f"{first}/{step}", f"{first},{last}"])


def generate_event(chance: random.Random) -> str:
    date = [generate_field(chance, *limits) for limits in ((2000, 2199), (1, 12), (1, 31))]
    time = [generate_field(chance, 0, high) for high in (23, 59, 59)]
    words = [
        chance.choice(["mon", "Fri..tuesday", "sat,sun", "mon..wed,fri"]),
        "-".join(date[chance.randrange(2) :]),
        ":".join(chance.choice([time, time[:2], time[1:2]])),
    ]
    chosen = [word for word in words if chance.random() < 0.6] or words
    return " ".join(chosen) + chance.choice(["", "", " UTC"])


def mutate(chance: random.Random, event: str) -> str:
    at = chance.randrange(len(event))
    return event[:at] + chance.choice(["", *"0369:-.,/* x\t"]) + event[at + chance.randrange(2) :]


@pytest.mark.not_quick
def test_generated_events_are_accepted_and_errors_quote_the_input() -> None:
    chance = random.Random("calendar")
    events = [generate_event(chance) for _ in range(5000)]
    assert [event for event in events if find_invalid_part(event) is not None] == []

    mutants = [mutate(chance, event) for event in events for _ in range(4)]
    parts = {event: find_invalid_part(event) for event in mutants}
    assert all(part in event for event, part in parts.items() if part is not None)
    accepted = [*VALID, *events, *(event for event, part in parts.items() if part is None)]
    assert len(events) + 1000 < len(accepted) < len(events) + len(parts) / 2

    if program := os.environ.get("PVEGEN_CALENDAR_PARSER"):
        verdicts = subprocess.check_output([program], input="\n".join(accepted), text=True).split()
        assert [event for event, verdict in zip(accepted, verdicts, strict=True) if verdict != "1"] == []


def count_periods_on_node(lists: list[list[str]]) -> list[tuple[int, ...]]:
    """Returns the result of the node scripts' counter for each list of events."""
    keys = ("last", "hourly", "daily", "weekly", "monthly", "yearly")
    counts = ", ".join(f'count_periods($0, "keep-{key}") + 0' for key in keys)
    text = "".join("".join(f"{event};" for event in events) + "\n" for events in lists)
    lines = run_awk(["jobs/schedules"], f"{{ print {counts} }}", text).splitlines()
    return [tuple(map(int, line.split())) for line in lines]


@pytest.mark.parametrize(
    ("event", "periods"),
    [
        ("daily", (336, 336, 336, 48, 12, 1)),
        ("mon..fri 2,22:30", (480, 480, 240, 48, 12, 1)),
        ("*-1", (12, 12, 12, 12, 12, 1)),
        ("1/6-1,2 3:0/30", (8, 4, 4, 2, 2, 1)),
        ("sat *-1..7 15:00", (12, 12, 12, 12, 12, 1)),
        ("weekly  ", (48, 48, 48, 48, 12, 1)),
    ],
)
def test_both_counters_give_the_runs_and_periods_of_a_year(event: str, periods: tuple[int, ...]) -> None:
    assert [count_periods([event])] == count_periods_on_node([[event]]) == [periods]


@pytest.mark.not_quick
def test_the_workstation_and_the_nodes_count_random_events_alike() -> None:
    chance = random.Random("periods")
    lists = [[event] for event in VALID]
    lists += [[generate_event(chance) for _ in range(chance.randint(1, 3))] for _ in range(300)]
    assert count_periods_on_node(lists) == list(map(count_periods, lists))
