"""The [copies] table."""

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_toml_key

DEFAULT_SCHEDULE = "daily"
DEFAULT_KEEP = 14


class Copies(Table):
    """Each node writes an encrypted copy of `/etc/pve` to a storage on a schedule."""

    storage: str | None = declare_toml_key(
        kinds_cluster.STORAGE_ID,
        "A file-based storage that all nodes have, and that is not on the system disk. The table requires it.",
        applied_to="the folder `pvegen-copies` of this storage",
        example='"nas"',
        default=None,
        derived="without a `[copies]` table there are no scheduled copies",
    )
    every: str | None = declare_toml_key(
        kinds_cluster.CALENDAR,
        'The schedule, in systemd timer syntax: "hourly", "daily", "weekly", or a time such as "03:00" or "Sun 03:00".',
        applied_to="`/etc/systemd/system/pvegen-copy.timer`: `OnCalendar`",
        example='"03:00"',
        default=None,
        derived=f'`"{DEFAULT_SCHEDULE}"`',
    )
    keep: int | None = declare_toml_key(
        kinds.make_integer_value_type(1, 1000),
        "How many copies each node keeps. It removes only those that its present installation has written.",
        applied_to="the nodes' scripts",
        example="30",
        default=None,
        derived=str(DEFAULT_KEEP),
    )
