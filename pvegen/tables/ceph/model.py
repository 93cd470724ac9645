"""The [ceph] table, with its pools and file systems."""

from typing import Any, ClassVar

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Key, Table, declare_table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf, MapOf
from pvegen.describe.model.named_kinds import make_decimal_value_type
from pvegen.pve.storage import CEPH_COPIES, CEPH_MIN_COPIES
from pvegen.support.ip_types import IPNetwork
from pvegen.tables.ceph.settings import SECTIONS, SETTINGS
from pvegen.tables.disks.model import SIZE, parse_size

_FILE = "`/etc/pve/ceph.conf`: "


# Ceph accepts these characters (MonCommands.h, "osd crush set-device-class"). "-" alone means no class in the scripts.
DEVICE_CLASS = kinds.make_regex_value_type(
    "device class", "[A-Za-z0-9][A-Za-z0-9_.-]*", error_name="invalid_device_class", max_length=40
)
POOL_NAME = kinds.make_regex_value_type(
    "Ceph pool name", "[.]mgr|[A-Za-z0-9][A-Za-z0-9_.-]*", error_name="value_not_single_word", max_length=100
)
# The fs-name option of a storage must be able to name it (pve-configid in PVE::JSONSchema).
FS_NAME = kinds.make_regex_value_type(
    "CephFS name", "[A-Za-z][A-Za-z0-9_-]+", error_name="invalid_cephfs_name", max_length=80
)
_SIZE_FORM = 'size such as "2TiB", or bytes'
_LARGEST_SIZE = 1 << 60
ERASURE_CHUNKS = {"k": kinds.make_integer_value_type(2, 32), "m": kinds.make_integer_value_type(1, 16)}
METADATA_POOL_KEYS = ("size", "min_size", "device_class")
"""The keys of an erasure-coded [[ceph.pool]] that apply to its metadata pool."""


def _parse_target_size(value: int | str) -> int:
    size = parse_size(value)
    if not 0 <= size <= _LARGEST_SIZE:
        raise InvalidValue("wrong_value_format", value=str(value), form=_SIZE_FORM)
    return size


TARGET_SIZE = Kind(
    _SIZE_FORM,
    "integer or string",
    _parse_target_size,
    {"type": ["integer", "string"], "minimum": 0, "maximum": _LARGEST_SIZE, "pattern": f"^(?:{SIZE})$"},
)


def _declare_setting(kind: kinds.Kind, doc: str, *, applied_to: str, example: str, initial: str) -> Any:
    return declare_toml_key(
        kind, doc, applied_to=applied_to, example=example, default=None, derived=initial, unmanaged=True
    )


class ErasureCoding(Table):
    """The profile of an erasure-coded pool. Its keys are those of `pveceph pool create --erasure-coding`."""

    k: int | None = declare_toml_key(
        ERASURE_CHUNKS["k"],
        "Number of data chunks. Required. It can never change.",
        applied_to="`ceph osd erasure-code-profile set`",
        example="4",
        default=None,
    )
    m: int | None = declare_toml_key(
        ERASURE_CHUNKS["m"],
        "Number of coding chunks: that many nodes can be lost. Required. It can never change.",
        applied_to="`ceph osd erasure-code-profile set`",
        example="2",
        default=None,
    )
    device_class: str | None = declare_toml_key(
        DEVICE_CLASS,
        "The class of the OSDs that hold the chunks. For an existing pool, the script only reports a difference.",
        applied_to="`ceph osd erasure-code-profile set`: `crush-device-class`",
        example='"hdd"',
        default=None,
        derived="`device_class` of the pool",
    )


def name_erasure_pools(name: str) -> tuple[str, str]:
    """Returns the names of the data pool and the metadata pool (PVE/API2/Ceph/Pool.pm, createpool)."""
    return f"{name}-data", f"{name}-metadata"


class CephPool(Table):
    """A pool. Its keys, except for `device_class`, are the parameters of `pveceph pool create`."""

    DUPLICATE_ERROR = None  # `pools` has further names

    name: str = declare_toml_key(
        POOL_NAME,
        "Name of the pool. `NAME_data` and `NAME_metadata` are the pools of the file system `NAME`, and `.mgr` is the "
        "pool that Ceph 17 and later create for the managers. Any other pool is for guest disks.",
        applied_to="`pveceph pool create`",
        example='"fast"',
    )
    size: int | None = _declare_setting(
        kinds.make_integer_value_type(2, 7, error_name="invalid_ceph_pool_size"),
        "Number of copies, each on another node. Lowering it deletes copies, and raising it moves data.",
        applied_to="`--size`; `ceph osd pool set` for an existing pool",
        example="3",
        initial="`size` of `[ceph]` for a new pool",
    )
    min_size: int | None = _declare_setting(
        kinds.make_integer_value_type(1, 7),
        "Number of copies that must be available for reads and writes. **1 can lose data**.",
        applied_to="`--min_size`; `ceph osd pool set` for an existing pool",
        example="2",
        initial="`min_size` of `[ceph]` for a new pool",
    )
    pg_autoscale_mode: str | None = _declare_setting(
        kinds.make_enum_value_type("on", "off", "warn"),
        "Whether Ceph adjusts the number of placement groups, or only warns.",
        applied_to="`--pg_autoscale_mode`; `ceph osd pool set` for an existing pool",
        example='"on"',
        initial='"on" for a new pool',
    )
    device_class: str | None = _declare_setting(
        DEVICE_CLASS,
        "The class of the OSDs that hold the pool, as `ceph osd tree` shows it. Changing it moves the pool's data.",
        applied_to="`--crush_rule`, with the rule `replicated_<class>` unless an equal one exists",
        example='"ssd"',
        initial="a new pool uses all OSDs",
    )
    pg_num: int | None = _declare_setting(
        kinds.make_integer_value_type(1, 32768),
        'Number of placement groups, best a power of two. An existing pool gets it only with `pg_autoscale_mode` "off" '
        'or "warn", which moves data.',
        applied_to="`--pg_num`; `ceph osd pool set` for an existing pool",
        example="128",
        initial="32 for a new pool, or `pg_num_min` if that is more",
    )
    pg_num_min: int | None = _declare_setting(
        kinds.make_integer_value_type(0, 32768),
        "The fewest placement groups that the autoscaler leaves. An existing pool must already have that many.",
        applied_to="`ceph osd pool set`",
        example="16",
        initial="none for a new pool",
    )
    target_size: int | None = _declare_setting(
        TARGET_SIZE,
        "How much data the autoscaler expects in the pool; 0 removes the estimate.",
        applied_to="`ceph osd pool set`: `target_size_bytes`",
        example='"2TiB"',
        initial="none for a new pool",
    )
    target_size_ratio: str | None = _declare_setting(
        make_decimal_value_type(0, 1000),
        "The pool's expected size in relation to other pools with this key. It overrides `target_size`.",
        applied_to="`ceph osd pool set`",
        example="0.5",
        initial="none for a new pool",
    )
    erasure_coding: ErasureCoding = declare_table(
        ErasureCoding,
        "Stores guest disks as `k` + `m` chunks, each on another node, in the pool `NAME-data`. `size`, `min_size` and "
        "`device_class` of `[[ceph.pool]]` then apply to the replicated pool `NAME-metadata`, and its other keys to "
        "`NAME-data`.",
    )

    @property
    def is_erasure_coded(self) -> bool:
        return bool(self.erasure_coding and self.erasure_coding.list_explicit_keys())

    def split_settings(self) -> dict[str, dict[str, Any]]:
        """Returns the described settings for each pool that this table stands for. A data pool comes first."""
        keys = [key for key in self.list_explicit_keys() if key not in ("name", "erasure_coding")]
        settings = {key: getattr(self, key) for key in keys}
        if not self.is_erasure_coded:
            return {self.name: settings}

        metadata = {key: settings[key] for key in METADATA_POOL_KEYS if key in settings}
        data = {key: value for key, value in settings.items() if key not in METADATA_POOL_KEYS}
        data |= {"k": self.erasure_coding.k, "m": self.erasure_coding.m}
        if device_class := self.erasure_coding.device_class or self.device_class:
            data["device_class"] = device_class

        data_pool, metadata_pool = name_erasure_pools(self.name)
        return {data_pool: data, metadata_pool: metadata}


OSD_DEVICE_KEYS = ("db_dev", "wal_dev")
"""The keys of an OSD's further devices. KEY_size is the size of its volume there."""
VOLUME_SIZE = kinds.make_integer_value_type(1, 65536, unit="GiB")


class Osd(Table):
    """An OSD with settings. Its keys are the parameters of `pveceph osd create`."""

    DUPLICATE_ERROR = None  # other tables use disks too
    ID_KEY = "dev"

    dev: str = declare_toml_key(
        kinds_cluster.CEPH_DISK,
        "The disk, as in `ceph_disks`, where it is then not listed.",
        applied_to="`pveceph osd create`",
        example='"/dev/disk/by-id/nvme-Samsung_PM9A3_S64HNE0T"',
    )
    crush_device_class: str | None = _declare_setting(
        DEVICE_CLASS,
        "The device class. For an existing OSD, the script only reports a difference.",
        applied_to="`--crush-device-class`",
        example='"nvme"',
        initial="Ceph detects the class of a new OSD",
    )
    encrypted: bool | None = _declare_setting(
        kinds.BOOLEAN,
        "Whether the disk is encrypted, which needs `[copies]` for its key. It cannot be changed later.",
        applied_to="`--encrypted`",
        example="true",
        initial="a new OSD is not encrypted",
    )
    db_dev: str | None = _declare_setting(
        kinds_cluster.CEPH_DISK,
        "A faster disk for the OSD's database and write-ahead log (WAL). Several OSDs can share it, and **all of them "
        "are lost with it**. It must be empty, or hold only DB and WAL volumes of this Ceph cluster.",
        applied_to="`--db_dev`",
        example='"/dev/disk/by-id/nvme-Micron_7450_22403BC4"',
        initial="a new OSD has its database on `dev`",
    )
    db_dev_size: int | None = _declare_setting(
        VOLUME_SIZE,
        "Size of the OSD's volume on `db_dev`. Ceph's option `bluestore_block_db_size` is not used.",
        applied_to="`--db_dev_size`",
        example="200",
        initial="10% of `dev` for a new OSD",
    )
    wal_dev: str | None = _declare_setting(
        kinds_cluster.CEPH_DISK,
        "A disk for the WAL alone, with the same rules as `db_dev`. It is useful only if it is faster than that.",
        applied_to="`--wal_dev`",
        example='"/dev/disk/by-id/nvme-INTEL_SSDPF21Q400GB_PHAL1203"',
        initial="a new OSD has its WAL with its database",
    )
    wal_dev_size: int | None = _declare_setting(
        VOLUME_SIZE,
        "Size of the OSD's volume on `wal_dev`. Ceph's option `bluestore_block_wal_size` is not used.",
        applied_to="`--wal_dev_size`",
        example="4",
        initial="1% of `dev` for a new OSD",
    )

    def get_devices(self) -> dict[str, str]:
        """Returns the described DB and WAL devices by their keys."""
        return {key: getattr(self, key) for key in OSD_DEVICE_KEYS if getattr(self, key)}


class CephFs(Table):
    """A CephFS file system."""

    DUPLICATE_ERROR = "duplicate_ceph_pool_or_cephfs"

    name: str = declare_toml_key(
        FS_NAME,
        "Name of the file system. A new one gets the pools `<name>_data` and `<name>_metadata`, whose settings "
        "`[[ceph.pool]]` can describe.",
        applied_to="`pveceph fs create --name`",
        example='"cephfs"',
    )

    def list_pool_names(self) -> tuple[str, str]:
        """Returns the names of the pools that pveceph creates for it (PVE/API2/Ceph/FS.pm, createfs)."""
        return f"{self.name}_data", f"{self.name}_metadata"


# The check of [ceph.config] knows which options exist, and which values each of them takes.
_OPTION_NAME = Kind("Ceph option", "string", lambda name: name)
_OPTION_VALUE = Kind("the option's value", "boolean or float or integer or string", lambda value: value)
_OPTION_EXAMPLES = {
    "global": "{ osd_deep_scrub_interval = 1209600 }",
    "mon": "{ mon_osd_down_out_interval = 1800 }",
    "mgr": "{ mon_target_pg_per_osd = 200 }",
    "osd": '{ osd_memory_target = "8GiB" }',
    "mds": '{ mds_cache_memory_limit = "8GiB" }',
}


def _declare_section(section: str) -> Any:
    names = ", ".join(f"`{name}`" for name, setting in SETTINGS.items() if setting.section == section)
    return declare_toml_key(
        MapOf(_OPTION_NAME, _OPTION_VALUE),
        f"For all daemons: any option below, and {names}." if section == "global" else f"{names}.",
        applied_to=f"`ceph config set {section}`",
        example=_OPTION_EXAMPLES[section],
        default=None,
        unmanaged=True,
    )


class CephConfig(Table):
    """The sections of Ceph's configuration database."""

    OPTIONS: ClassVar[dict[str, Key]] = {section: _declare_section(section) for section in SECTIONS}

    def list_settings(self) -> list[tuple[str, str, Any]]:
        """Returns the section, name and value of each described option."""
        sections = {section: getattr(self, section) or {} for section in SECTIONS}
        return [(section, name, value) for section, options in sections.items() for name, value in options.items()]


class Ceph(Table):
    """Ceph on the cluster's own nodes. The scripts set it up and extend it, but never remove anything."""

    network: IPNetwork | None = declare_toml_key(
        kinds.NETWORK,
        "The Ceph public network. Every node that runs a Ceph service needs an address in it.",
        applied_to=_FILE + "`public_network`",
        example='"10.10.10.0/24"',
        default=None,
    )
    cluster_network: IPNetwork | None = declare_toml_key(
        kinds.NETWORK,
        "The network for replication between OSDs.",
        applied_to=_FILE + "`cluster_network`",
        example='"10.10.20.0/24"',
        default=None,
        unmanaged=True,
        derived="a new Ceph cluster uses `network`",
    )
    size: int | None = _declare_setting(
        kinds.make_integer_value_type(2, 7, error_name="invalid_ceph_pool_size"),
        "Number of copies in new pools. For an existing Ceph cluster, the script only reports a difference.",
        applied_to=_FILE + "`osd_pool_default_size`",
        example="3",
        initial="3 for a new Ceph cluster",
    )
    min_size: int | None = _declare_setting(
        kinds.make_integer_value_type(1, 7),
        "Number of copies that new pools need for reads and writes. **1 can lose data**.",
        applied_to=_FILE + "`osd_pool_default_min_size`",
        example="2",
        initial="2 for a new Ceph cluster",
    )
    monitors: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a monitor. More than half of them must be up, so use at least three.",
        applied_to="`pveceph mon create` on each of them",
        example='["pve1", "pve2", "pve3"]',
        default=(),
    )
    managers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a manager. One is active, and the others are on standby.",
        applied_to="`pveceph mgr create` on each of them",
        example='["pve1", "pve2"]',
        default=(),
        derived="the nodes with a monitor",
    )
    pools: tuple[str, ...] = declare_toml_key(
        ListOf(kinds_cluster.CEPH_POOL),
        "The pools for guest disks. Storages of type `rbd` refer to them. For settings, use `[[ceph.pool]]`.",
        applied_to="`pveceph pool create`",
        example='["guests"]',
        default=(),
    )
    metadata_servers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a CephFS metadata server. Each file system uses one, and the others are on standby.",
        applied_to="`pveceph mds create` on each of them",
        example='["pve1", "pve2"]',
        default=(),
    )
    own_key_backup: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether you save the keys of encrypted OSDs yourself. Otherwise such an OSD requires `[copies]`.",
        applied_to="no script; only the checks of pvegen",
        example="true",
        default=None,
        derived="false",
    )
    pool: tuple[CephPool, ...] = declare_table_array(
        CephPool, "A Ceph pool with its settings. Settings that you do not specify are left unchanged."
    )
    fs: tuple[CephFs, ...] = declare_table_array(CephFs, "A CephFS file system. It needs `metadata_servers`.")
    config: CephConfig = declare_table(
        CephConfig,
        "Options in Ceph's configuration database, by the daemons that they apply to. Only the options listed here are "
        "accepted. They take effect without a restart.",
    )

    def split_pool_settings(self) -> dict[str, dict[str, Any]]:
        """Returns the described settings of all [[ceph.pool]] tables, by the names of the pools in Ceph."""
        return {name: settings for pool in self.pool for name, settings in pool.split_settings().items()}

    def get_new_pool_sizes(self) -> tuple[int, int]:
        """Returns `size` and `min_size` of a new pool that specifies neither."""
        return self.size or CEPH_COPIES, self.min_size or CEPH_MIN_COPIES
