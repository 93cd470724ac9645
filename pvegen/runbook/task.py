"""One thing that people do while they set up a cluster."""

from __future__ import annotations

from typing import Any, NamedTuple


class Task(NamedTuple):
    """One thing to do.

    kind: which of the template's texts tells of it; console: the node at whose console
    it is done; command: what is typed there; other: the node that it is done for, or
    with which; facts: what the texts need beside that.
    """

    kind: str
    console: str
    command: str
    other: str = ""
    facts: dict[str, Any] = {}  # noqa: RUF012 - never changed
