"""The schedules of pvegen's systemd timers."""

_HOUR = 3600
_DAY = 24 * _HOUR
_WEEK = 7 * _DAY
_NAMED_PERIODS = {"hourly": _HOUR, "daily": _DAY, "weekly": _WEEK}


def get_period(schedule: str) -> int:
    """Return the seconds between two runs of a schedule such as "daily", "03:00" or "Sun 03:00"."""
    has_weekday = " " in schedule
    return _NAMED_PERIODS.get(schedule, _WEEK if has_weekday else _DAY)
