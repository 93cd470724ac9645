"""The [datacenter] and [[backup]] tables."""

from typing import Any

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_optional_key, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.options import declare_options, declare_unset
from pvegen.pve import datacenter as pve_datacenter
from pvegen.support.ip_types import IPNetwork
from pvegen.tables.jobs.kinds import NOTES, NOTES_TEMPLATE


class Datacenter(Table):
    """Cluster-wide options. Options that you have never described are left unchanged."""

    FILE = "`/etc/pve/datacenter.cfg`: "
    OPTIONS = declare_options("datacenter")
    replication_network: IPNetwork | None  # one of OPTIONS

    language: str | None = declare_optional_key(
        kinds.make_enum_value_type(*pve_datacenter.LANGUAGES), "Language of the web interface.", example='"ru"'
    )
    keyboard: str | None = declare_optional_key(
        kinds.make_enum_value_type(*pve_datacenter.KEYBOARDS),
        "The keyboard layout of the guest consoles.",
        example='"en-us"',
    )
    console: str | None = declare_optional_key(
        kinds.make_enum_value_type("html5", "xtermjs", "vv"),
        "The default viewer for the guests' consoles.",
        example='"html5"',
    )
    email_from: str | None = declare_optional_key(
        kinds_cluster.MAIL, "Sender address of the cluster's mail.", example='"pve@example.org"'
    )
    http_proxy: str | None = declare_optional_key(
        kinds_cluster.PROXY,
        "The HTTP proxy for downloads. pvegen also passes it to APT, unless APT has a proxy of its own. "
        "If it needs a password, set it in the web interface instead.",
        example='"http://10.0.0.3:3128"',
    )
    mac_prefix: str | None = declare_optional_key(
        kinds_cluster.MAC_PREFIX, "First bytes of the MAC addresses of new guests.", example='"02:AB:CD"'
    )
    max_workers: int | None = declare_optional_key(
        kinds.make_integer_value_type(1, 64),
        "How many guests a node starts, stops or migrates in parallel.",
        example="4",
    )
    migration_network: IPNetwork | None = declare_optional_key(
        kinds.NETWORK,
        "Network for migrating guests; every node needs one address in it.",
        example='"10.10.10.0/24"',
        applied_to="`migration`: `network`",
    )
    migration_type: str | None = declare_optional_key(
        kinds.make_enum_value_type("secure", "insecure"),
        "Whether migration traffic is encrypted with SSH. `insecure` is faster, but safe only on a private network.",
        example='"insecure"',
        applied_to="`migration`: `type`",
        derived="the Proxmox VE default is secure",
    )
    ha_shutdown_policy: str | None = declare_optional_key(
        kinds.make_enum_value_type("freeze", "failover", "conditional", "migrate"),
        "What happens to HA guests when their node shuts down.",
        example='"migrate"',
        applied_to="`ha`: `shutdown_policy`",
    )
    crs_ha: str | None = declare_optional_key(
        kinds.make_enum_value_type("basic", "static", "dynamic"),
        "How HA selects a node: by the number of guests, by their configured size, or by their current load.",
        example='"static"',
        applied_to="`crs`: `ha`",
    )
    crs_ha_rebalance_on_start: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether HA selects the best node when a guest starts.",
        example="true",
        applied_to="`crs`: `ha-rebalance-on-start`",
    )
    crs_ha_auto_rebalance: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether HA migrates guests to balance the nodes.",
        example="true",
        applied_to="`crs`: `ha-auto-rebalance`",
    )
    crs_ha_auto_rebalance_threshold: int | None = declare_optional_key(
        kinds.make_integer_value_type(0, 100, unit="percent"),
        "The imbalance between the nodes above which HA migrates guests.",
        example="40",
        applied_to="`crs`: `ha-auto-rebalance-threshold`",
    )
    crs_ha_auto_rebalance_method: str | None = declare_optional_key(
        kinds.make_enum_value_type("bruteforce", "topsis"),
        "How HA rates the possible balancing migrations.",
        example='"topsis"',
        applied_to="`crs`: `ha-auto-rebalance-method`",
    )
    crs_ha_auto_rebalance_hold_duration: int | None = declare_optional_key(
        kinds.make_integer_value_type(0, 1000000, unit="rounds"),
        "How many rounds of the HA manager the imbalance must last before HA migrates a guest.",
        example="6",
        applied_to="`crs`: `ha-auto-rebalance-hold-duration`",
    )
    crs_ha_auto_rebalance_margin: int | None = declare_optional_key(
        kinds.make_integer_value_type(0, 100, unit="percent"),
        "How much a migration must reduce the imbalance to be carried out.",
        example="20",
        applied_to="`crs`: `ha-auto-rebalance-margin`",
    )
    next_id_lower: int | None = declare_optional_key(
        kinds.make_integer_value_type(100, 999999999),
        "Lowest ID for new guests.",
        example="1000",
        applied_to="`next-id`: `lower`",
    )
    next_id_upper: int | None = declare_optional_key(
        kinds.make_integer_value_type(100, 999999999),
        "The upper limit of the IDs for new guests (exclusive).",
        example="2000",
        applied_to="`next-id`: `upper`",
    )
    next_id_unique: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether the IDs of deleted guests are never suggested again.",
        example="true",
        applied_to="`next-id`: `unique`",
    )
    next_id_enforce: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "Whether a new guest is refused if its ID is outside the range or, with `next_id_unique`, was used before.",
        example="true",
        applied_to="`next-id`: `enforce`",
    )
    description: str | None = declare_optional_key(
        NOTES,
        "Notes on the cluster, in Markdown.",
        example='"Questions: ops@example.org"',
        applied_to="lines that begin with `#`",
    )
    unset: tuple[str, ...] = declare_unset("http_proxy")

    def list_option_keys(self) -> list[str]:
        """Return the keys that give an option a value."""
        return [key for key in self.list_explicit_keys() if key != "unset"]

    def list_transfer_networks(self) -> list[Any]:
        """Return the described networks in which the nodes migrate and replicate guests."""
        return [network for network in (self.migration_network, self.replication_network) if network is not None]


class Backup(Table):
    """A scheduled backup job for all guests or for a selection of them."""

    ID_KEY = "id"
    FILE = "`/etc/pve/jobs.cfg`, before PVE 7.1 `vzdump.cron`: "
    OPTIONS = declare_options("backup")
    notification_mode: str | None  # one of OPTIONS

    id: str = declare_toml_key(
        kinds_cluster.JOB_ID,
        "The job ID. Before Proxmox VE 7.1, jobs have no ID.",
        applied_to="`vzdump: <id>`",
        example='"nightly"',
    )
    storage: str = declare_toml_key(
        kinds_cluster.STORAGE_ID, "The storage for the backups.", applied_to="`storage`", example='"backup"'
    )
    time: str | None = declare_optional_key(
        kinds_cluster.BACKUP_TIME,
        "The start time, in the nodes' local time. A job needs either `time` or `schedule`.",
        example='"21:00"',
        applied_to="`schedule`",
        unmanaged=False,
    )
    schedule: str | None = declare_optional_key(
        kinds_cluster.CALENDAR_EVENT,
        "When the job runs, as a Proxmox VE calendar event. It replaces `time` and `days`.",
        example='"mon..fri 2,22:30"',
        unmanaged=False,
    )
    days: tuple[str, ...] | None = declare_optional_key(
        ListOf(kinds.make_enum_value_type(*pve_datacenter.DAYS)),
        "The days of the week on which the job runs at `time`.",
        example='["sat"]',
        applied_to="`schedule`",
        derived="every day",
        unmanaged=False,
    )
    guests: tuple[int, ...] = declare_optional_key(
        ListOf(kinds.make_integer_value_type(100, 999999999)),
        "The IDs of the guests to back up. Widening an existing job to all guests counts as a "
        "[removal](../removal.md#how-objects-are-removed).",
        example="[100, 101]",
        applied_to="`vmid`",
        default=(),
        derived="all guests, or those of `pool`",
        unmanaged=False,
    )
    pool: str | None = declare_optional_key(
        kinds_cluster.GROUP_NAME, "Back up only the guests of this pool.", example='"web"', unmanaged=False
    )
    exclude: tuple[int, ...] | None = declare_optional_key(
        ListOf(kinds.make_integer_value_type(100, 999999999)),
        "The IDs of guests to exclude from a job for all guests.",
        example="[900]",
    )
    mode: str | None = declare_optional_key(
        kinds.make_enum_value_type("snapshot", "suspend", "stop"),
        "Whether the guest keeps running, is suspended, or is stopped during the backup.",
        example='"stop"',
        derived="a new job uses snapshot",
    )
    compress: str | None = declare_optional_key(
        kinds.make_enum_value_type("0", "gzip", "lzo", "zstd"),
        "The compression algorithm. Proxmox Backup Server applies its own compression.",
        example='"zstd"',
        derived="a new job uses zstd, or lzo if the target includes versions before 6.2",
    )
    enabled: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether the job is enabled.", example="false", derived="a new job is enabled"
    )
    node: str | None = declare_optional_key(
        kinds.NODE_NAME,
        "Back up only the guests of this node.",
        example='"pve1"',
        derived="a new job runs on every node, each for its own guests",
    )
    mailto: str | None = declare_optional_key(
        kinds_cluster.MAIL_ADDRESSES, "The mail addresses for notifications.", example='"ops@example.org"'
    )
    comment: str | None = declare_optional_key(kinds_cluster.TEXT, "A comment.", example='"Every night"')
    notes_template: str | None = declare_optional_key(
        NOTES_TEMPLATE,
        "The template for the notes of each backup. Variables such as `{{guestname}}` are expanded. "
        "A line break can also be written as Proxmox VE's `\\n`.",
        example='"{{guestname}}, {{node}}"',
        applied_to="`notes-template`",
    )
    keep_last: int | None = kinds_cluster.declare_backup_retention_setting("most recent")
    keep_hourly: int | None = kinds_cluster.declare_backup_retention_setting("hourly")
    keep_daily: int | None = kinds_cluster.declare_backup_retention_setting("daily")
    keep_weekly: int | None = kinds_cluster.declare_backup_retention_setting("weekly")
    keep_monthly: int | None = kinds_cluster.declare_backup_retention_setting("monthly")
    keep_yearly: int | None = kinds_cluster.declare_backup_retention_setting("yearly")
    unset: tuple[str, ...] = declare_unset("script")
