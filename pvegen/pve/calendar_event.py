"""Validates calendar events, the schedule format of Proxmox VE's jobs, and counts their runs.

The grammar follows parse_calendar_event_incomplete in proxmox-time's calendar_event.rs. It is stricter where
Proxmox VE accepts a likely typo: "25:00" would run at minute 25 of every hour, and day or month 0 would never run.
"""

import re
from collections.abc import Iterable
from typing import NamedTuple

_KEYWORDS = {
    "minutely": "*", "hourly": "0", "daily": "0:0", "weekly": "mon", "monthly": "*-1", "quarterly": "1/3-1",
    "semiannually": "1/6-1", "semi-annually": "1/6-1", "yearly": "1-1", "annually": "1-1",
}  # fmt: skip
_WEEKDAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
_WEEKDAY_NAMES = {*_WEEKDAYS, *(day[:3] for day in _WEEKDAYS)}
_DATE_FIELDS = (range(2200), range(1, 13), range(1, 32))
_HOURS, _MINUTES, _SECONDS = range(24), range(60), range(60)
_ITEM = re.compile(r"(?P<first>[0-9]{1,9})(?:\.\.(?P<last>[0-9]{1,9}))?(?:/(?P<step>[0-9]{1,9}))?")
_WILDCARD = re.compile(r"\*(?:/(?P<step>[0-9]{1,9}))?")


def find_invalid_part(event: str) -> str | None:
    """Return the first invalid word of `[WEEKDAYS] [DATE] [TIME] [UTC]`, or None if the event is valid."""
    words = re.split(" +", event.removesuffix("UTC").rstrip(" "))
    if len(words) == 1 and words[0] in _KEYWORDS:
        return None

    for is_valid in (_is_weekday_list, _is_date, _is_time):
        if words and is_valid(words[0]):
            del words[0]
    if event.endswith(" "):
        return event
    if not words:
        return None
    return words[0] or event  # the word is empty after a leading space


def _is_weekday_list(word: str) -> bool:
    """Return whether a word is a list of weekdays and ranges, such as "mon..fri,sun"."""
    spans = [span.split("..") for span in word.lower().split(",")]
    return word.isascii() and all(len(span) <= 2 and _WEEKDAY_NAMES.issuperset(span) for span in spans)


def _is_date(word: str) -> bool:
    fields = word.split("-")
    return len(fields) in (2, 3) and all(map(_is_number_list, fields, _DATE_FIELDS[-len(fields) :], strict=True))


def _is_time(word: str) -> bool:
    fields = word.split(":")
    ranges = (_MINUTES,) if len(fields) == 1 else (_HOURS, _MINUTES, _SECONDS)
    return len(fields) <= 3 and all(map(_is_number_list, fields, ranges, strict=False))


def _is_number_list(field: str, allowed: range) -> bool:
    """Return whether a field is "*", "*/STEP", or a list of "FIRST[..LAST][/STEP]" within the allowed range."""
    if wildcard := _WILDCARD.fullmatch(field):
        return 0 < int(wildcard["step"] or 1) < allowed.stop
    for text in field.split(","):
        item = _ITEM.fullmatch(text)
        if item is None:
            return False
        first, last = int(item["first"]), int(item["last"] or item["first"])
        if not allowed.start <= first <= last < allowed.stop or int(item["step"] or 0) >= allowed.stop:
            return False
    return True


class Runs(NamedTuple):
    """The days of the year and the hours on which an event occurs, and how often it does in each such hour."""

    days: list[int]
    hours: set[int]
    per_hour: int


def count_periods(events: Iterable[str]) -> tuple[int, ...]:
    """Return the number of runs of valid events in a year, and of the hours, days, weeks, months and years with a run.

    The year has twelve months of four weeks, so that another weekday or day of the month gives the same result. Node
    scripts count in the same way (snippets/jobs/schedules.awk).
    """
    total = 0
    hours: set[int] = set()
    for runs in map(_list_runs, events):
        total += len(runs.days) * len(runs.hours) * runs.per_hour
        hours.update(day * 24 + hour for day in runs.days for hour in runs.hours)
    lengths = (1, 24, 7 * 24, 28 * 24, 12 * 28 * 24)
    return (total, *(len({hour // length for hour in hours}) for length in lengths))


def _list_runs(event: str) -> Runs:
    event = event.removesuffix("UTC").strip()
    weekday_list, date, time = "*", "*-*", "0:0"
    for word in _KEYWORDS.get(event, event).lower().split():
        if word[0].isalpha():
            weekday_list = word
        elif "-" in word:
            date = word
        else:
            time = word if ":" in word else f"*:{word}"
    for number, name in enumerate(_WEEKDAYS, 1):
        weekday_list = re.sub(f"{name[:3]}[a-z]*", str(number), weekday_list)

    weekdays = _expand_field(weekday_list, 1, 7)
    months = _expand_field(date.split("-")[-2], 1, 12)
    month_days = _expand_field(date.split("-")[-1], 1, 28)
    days = [day for day in range(12 * 28) if day % 7 in weekdays and day % 28 in month_days and day // 28 in months]
    hours, minutes, *_ = time.split(":")
    return Runs(days, _expand_field(hours, 0, 24), len(_expand_field(minutes, 0, 60)))


def _expand_field(field: str, start: int, size: int) -> set[int]:
    """Return the values of a field such as "1..5,10/2", counted from `start`."""
    values: set[int] = set()
    for item in field.split(","):
        bounds, _, step_text = item.partition("/")
        first_text, _, last_text = bounds.partition("..")
        step = int(step_text or 0)
        first = start if bounds == "*" else int(first_text)
        open_end = start + size - 1 if bounds == "*" or step else first
        last = int(last_text or open_end)
        if last < first:  # as in "sat..mon"
            last += size
        values.update((value - start) % size for value in range(first, last + 1, step or 1))
    return values
