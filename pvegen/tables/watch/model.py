"""The [watch] table."""

from typing import Any, ClassVar

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.pve.timers import get_period

DEFAULT_PATIENCE = 10
# The textfile directory of Debian's node_exporter package.
DEFAULT_TEXTFILE_DIRECTORY = "/var/lib/prometheus/node-exporter"


class Watch(Table):
    """Drift detection: each node runs `verify` on a schedule and mails root if it no longer matches the description."""

    # Defaults that apply only if the description has a [watch] table.
    ALONE: ClassVar[dict[str, Any]] = {"every": "daily"}

    every: str | None = declare_toml_key(
        kinds_cluster.CALENDAR,
        'The schedule, in systemd timer syntax: "hourly", "daily", "weekly", or a time such as "03:00" or "Sun 03:00".',
        applied_to="`/etc/systemd/system/pvegen-watch.timer`: `OnCalendar`",
        example='"daily"',
        default=None,
        derived='`"daily"`; without a `[watch]` table there are no scheduled checks',
    )
    patience: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 120, unit="minutes"),
        "How long a problem must persist before it is reported, so that a reboot or an update causes no alert.",
        applied_to="the nodes' scripts",
        example="30",
        default=None,
        derived=str(DEFAULT_PATIENCE),
    )
    textfiles: str | None = declare_toml_key(
        kinds_cluster.STORAGE_PATH,
        "The directory that node_exporter's textfile collector reads. A node without this directory writes no metrics.",
        applied_to="`pvegen.prom` in this directory",
        example='"/srv/metrics"',
        default=None,
        derived=f'`"{DEFAULT_TEXTFILE_DIRECTORY}"`',
    )

    @property
    def minutes(self) -> int:
        """How many minutes a problem must persist before it is reported."""
        return DEFAULT_PATIENCE if self.patience is None else self.patience

    @property
    def metrics_directory(self) -> str:
        """The directory for node_exporter's metrics file."""
        return self.textfiles or DEFAULT_TEXTFILE_DIRECTORY

    @property
    def seconds(self) -> int:
        """The longest interval between two scheduled checks, in seconds."""
        return get_period(self.every or "daily")
