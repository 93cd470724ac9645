"""The description's table of the watch: how often nodes look at themselves, and who learns what they find."""

from __future__ import annotations

from typing import Any, ClassVar

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_key

_HOUR = 3600
_DAY = 24 * _HOUR
_LENGTHS = {"hourly": _HOUR, "daily": _DAY, "weekly": 7 * _DAY}
_PATIENCE = 10
# Where Debian's package looks for them.
_PLACE = "/var/lib/prometheus/node-exporter"


class Watch(Table):
    """Each node runs `verify` by itself, and mails root when something is no longer as described."""

    ALONE: ClassVar[dict[str, Any]] = {"every": "daily"}

    every: str | None = declare_key(
        own.CALENDAR,
        'How often, in systemd\'s words: "hourly", "daily", "weekly", or a time, as "03:00" or "Sun 03:00".',
        "`/etc/systemd/system/pvegen-watch.timer`: `OnCalendar`",
        '"daily"',
        default=None,
        derived='`"daily"`; no node looks if the description has no `[watch]`',
    )
    patience: int | None = declare_key(
        kinds.make_integer_kind(0, 120, "minutes"),
        "What a look has found is told if it is still so after this time: a reboot or an update is nothing to tell.",
        "the nodes' scripts",
        "30",
        default=None,
        derived=str(_PATIENCE),
    )
    textfiles: str | None = declare_key(
        own.STORAGE_PATH,
        "The directory that node_exporter's textfile collector reads. Nodes without it write nothing.",
        "`pvegen.prom` in this directory",
        '"/srv/metrics"',
        default=None,
        derived=f'`"{_PLACE}"`',
    )

    @property
    def minutes(self) -> int:
        """How long what was found has to last."""
        return _PATIENCE if self.patience is None else self.patience

    @property
    def place(self) -> str:
        """Where node_exporter finds what it is told."""
        return self.textfiles or _PLACE

    @property
    def seconds(self) -> int:
        """The longest time between two looks."""
        every = self.every or "daily"
        return _LENGTHS.get(every, 7 * _DAY if " " in every else _DAY)
