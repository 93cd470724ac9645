"""The access that applies have taken away, as the nodes list it. A node's script refuses to give it back."""

import re
from collections.abc import Callable, Sequence
from typing import NamedTuple

_ENTRY = re.compile(r"^pvegen-removed (?P<time>[0-9]{1,18}) (?P<step>\S+) (?P<name>\S+)$", re.MULTILINE)


class RemovedAccess(NamedTuple):
    """A line of the shell function `read_removed_access`. `time` is in seconds since 1970."""

    time: int
    step: str
    name: str


ReturnFinder = Callable[[str, Sequence[RemovedAccess]], list[RemovedAccess]]
"""Given a node's name and its entries, returns those that the description has put back."""


def parse_removed_access(output: str) -> tuple[RemovedAccess, ...]:
    """Return the entries in the output of programs/greet.sh."""
    return tuple(RemovedAccess(int(time), step, name) for time, step, name in _ENTRY.findall(output))


def format_removed_access(entries: Sequence[RemovedAccess], *, is_unconfirmed: bool = False) -> str:
    """Return the entries on one line, which programs/start.sh splits again. An unconfirmed one allows nothing."""
    prefix = "unconfirmed:" if is_unconfirmed else ""
    return " ".join(f"{prefix}{entry.time} {entry.step} {entry.name}" for entry in entries)
