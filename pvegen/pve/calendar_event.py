"""Validates calendar events, the schedule format of Proxmox VE's jobs.

The grammar follows parse_calendar_event_incomplete in proxmox-time's calendar_event.rs. It is stricter where
Proxmox VE accepts a likely typo: "25:00" would run at minute 25 of every hour, and day or month 0 would never run.
"""

from __future__ import annotations

import re

_KEYWORDS = (
    "minutely", "hourly", "daily", "weekly", "monthly", "quarterly", "semiannually", "semi-annually", "yearly",
    "annually",
)  # fmt: skip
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
    return len(fields) in (2, 3) and all(map(_is_number_list, fields, _DATE_FIELDS[-len(fields) :]))


def _is_time(word: str) -> bool:
    fields = word.split(":")
    ranges = (_MINUTES,) if len(fields) == 1 else (_HOURS, _MINUTES, _SECONDS)
    return len(fields) <= 3 and all(map(_is_number_list, fields, ranges))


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
