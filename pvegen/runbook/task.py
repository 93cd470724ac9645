"""One item of the runbook's checklist."""

from typing import Any, NamedTuple


class Task(NamedTuple):
    """One item of the runbook's checklist: a command that the administrator runs.

    - `kind`: selects its text in the template.
    - `console`: the node to run it on.
    - `other`: the second node involved, if any.
    - `facts`: further values for the template.
    """

    kind: str
    console: str
    command: str
    other: str = ""
    facts: dict[str, Any] = {}  # noqa: RUF012 - never changed
