"""The description's tables of the cluster's options and its backup jobs."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_key, declare_option
from pvegen.describe.model.kinds import ListOf
from pvegen.pve import datacenter as known


class Datacenter(Table):
    """Options of the whole cluster; what is not stated is left as it is."""

    FILE = "`/etc/pve/datacenter.cfg`: "

    language: str | None = declare_option(
        kinds.make_choice_kind(*known.LANGUAGES), "Language of the web interface.", '"ru"'
    )
    keyboard: str | None = declare_option(
        kinds.make_choice_kind(*known.KEYBOARDS), "Keyboard of the guests' consoles.", '"en-us"'
    )
    console: str | None = declare_option(
        kinds.make_choice_kind("html5", "xtermjs", "vv"),
        "The default viewer for the guests' consoles.",
        '"html5"',
    )
    email_from: str | None = declare_option(own.MAIL, "Sender address of the cluster's mail.", '"pve@example.org"')
    http_proxy: str | None = declare_option(
        own.PROXY,
        "HTTP proxy for downloads. Set one with a password in the web interface.",
        '"http://10.0.0.3:3128"',
    )
    mac_prefix: str | None = declare_option(
        own.MAC_PREFIX, "First bytes of the MAC addresses of new guests.", '"02:AB:CD"'
    )
    max_workers: int | None = declare_option(
        kinds.make_integer_kind(1, 64),
        "How many guests a node starts, stops or moves at a time.",
        "4",
    )
    migration_network: Any = declare_option(
        kinds.NETWORK,
        "Network for migrating guests; every node needs one address in it.",
        '"10.10.10.0/24"',
        "`migration`: `network`",
    )
    migration_type: str | None = declare_option(
        kinds.make_choice_kind("secure", "insecure"),
        "Whether migration is encrypted by ssh. `insecure` is faster, for a private network.",
        '"insecure"',
        "`migration`: `type`",
        derived="secure where nothing is set",
    )
    ha_shutdown_policy: str | None = declare_option(
        kinds.make_choice_kind("freeze", "failover", "conditional", "migrate"),
        "What happens to HA guests when their node shuts down.",
        '"migrate"',
        "`ha`: `shutdown_policy`",
    )
    next_id_lower: int | None = declare_option(
        kinds.make_integer_kind(100, 999999999),
        "Lowest ID for new guests.",
        "1000",
        "`next-id`: `lower`",
    )
    next_id_upper: int | None = declare_option(
        kinds.make_integer_kind(100, 999999999),
        "Upper end of the IDs for new guests; itself not used.",
        "2000",
        "`next-id`: `upper`",
    )
    description: str | None = declare_option(
        own.TEXT,
        "Notes on the cluster, one line.",
        '"Questions: ops@example.org"',
        "lines that begin with `#`",
    )


class Backup(Table):
    """A backup job: all guests, or some, at a time of the day."""

    FILE = "`/etc/pve/jobs.cfg`, before PVE 7.1 `vzdump.cron`: "

    id: str = declare_key(own.JOB_ID, "Its name; before PVE 7.1 jobs have none.", "`vzdump: <id>`", '"nightly"')
    storage: str = declare_key(own.STORAGE_ID, "Where the backups go.", "`storage`", '"backup"')
    time: str = declare_key(own.TIME, "Start time, by the nodes' clocks.", "`schedule`", '"21:00"')
    days: tuple[str, ...] | None = declare_option(
        ListOf(kinds.make_choice_kind(*known.DAYS)),
        "Days of the week on which it runs; `[]` for every day.",
        '["sat"]',
        "`schedule`",
        derived="a new job runs every day",
    )
    guests: tuple[int, ...] = declare_option(
        ListOf(kinds.make_integer_kind(100, 999999999)),
        "IDs of the guests.",
        "[100, 101]",
        "`vmid`",
        default=(),
        derived="a new job is for all guests, or those of `pool`",
    )
    pool: str | None = declare_option(own.GROUP_NAME, "Back up only the guests of this pool.", '"web"')
    exclude: tuple[int, ...] | None = declare_option(
        ListOf(kinds.make_integer_kind(100, 999999999)),
        "IDs of guests to leave out when all are backed up.",
        "[900]",
    )
    mode: str | None = declare_option(
        kinds.make_choice_kind("snapshot", "suspend", "stop"),
        "Whether the guest keeps running, is suspended, or is stopped during the backup.",
        '"stop"',
        derived="snapshot for a new job",
    )
    compress: str | None = declare_option(
        kinds.make_choice_kind("0", "gzip", "lzo", "zstd"),
        "Compression; a Proxmox Backup Server compresses by itself.",
        '"zstd"',
        derived="for a new job zstd, or lzo where a node may run PVE before 6.2",
    )
    enabled: bool | None = declare_option(kinds.BOOLEAN, "Whether it runs.", "false", derived="a new job runs")
    node: str | None = declare_option(
        kinds.NODE_NAME,
        "Back up only the guests of this node.",
        '"pve1"',
        derived="a new job runs on every node, each for its own guests",
    )
    mailto: str | None = declare_option(own.MAIL, "Who is told.", '"ops@example.org"')
    comment: str | None = declare_option(own.TEXT, "What it is for.", '"Every night"')
    notes_template: str | None = declare_option(
        own.LINE,
        "What is noted beside each backup; `{{guestname}}` and its like are filled in.",
        '"{{guestname}}, {{node}}"',
        "`notes-template`",
    )
    keep_last: int | None = own.declare_retention_key("backups, the last ones,")
    keep_hourly: int | None = own.declare_retention_key("backups of different hours")
    keep_daily: int | None = own.declare_retention_key("backups of different days")
    keep_weekly: int | None = own.declare_retention_key("backups of different weeks")
    keep_monthly: int | None = own.declare_retention_key("backups of different months")
    keep_yearly: int | None = own.declare_retention_key("backups of different years")
