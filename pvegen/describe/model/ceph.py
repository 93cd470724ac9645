"""The [ceph] table, with its pools and file systems."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/pve/ceph.conf`: "


# Ceph accepts these characters (MonCommands.h, "osd crush set-device-class"). "-" alone means no class in the scripts.
DEVICE_CLASS = kinds.make_regex_value_type("device class", "[A-Za-z0-9][A-Za-z0-9_.-]*", "PVE871", 40)
POOL_NAME = kinds.make_regex_value_type("Ceph pool name", "[.]mgr|[A-Za-z0-9][A-Za-z0-9_.-]*", "PVE602", 100)
# The fs-name option of a storage must be able to name it (pve-configid in PVE::JSONSchema).
FS_NAME = kinds.make_regex_value_type("CephFS name", "[A-Za-z][A-Za-z0-9_-]+", "PVE872", 80)


def _declare_setting(kind: kinds.Kind, doc: str, lands: str, example: str, initial: str) -> Any:
    return declare_toml_key(kind, doc, lands, example, default=None, derived=initial, unmanaged=True)


class CephPool(Table):
    """A replicated pool. Its keys, except for `device_class`, are the parameters of `pveceph pool create`."""

    name: str = declare_toml_key(
        POOL_NAME,
        "Name of the pool. `NAME_data` and `NAME_metadata` are the pools of the file system `NAME`, and `.mgr` is the "
        "pool that Ceph 17 and later create for the managers. Any other pool is for guest disks.",
        "`pveceph pool create`",
        '"fast"',
    )
    size: int | None = _declare_setting(
        kinds.make_integer_value_type(2, 7, code="PVE870"),
        "Number of copies, each on another node. Lowering it deletes copies, and raising it moves data.",
        "`--size`; `ceph osd pool set` for an existing pool",
        "3",
        "3 for a new pool",
    )
    min_size: int | None = _declare_setting(
        kinds.make_integer_value_type(1, 7),
        "Number of copies that must be available for reads and writes. **1 can lose data**.",
        "`--min_size`; `ceph osd pool set` for an existing pool",
        "2",
        "2 for a new pool",
    )
    pg_autoscale_mode: str | None = _declare_setting(
        kinds.make_enum_value_type("on", "off", "warn"),
        "Whether Ceph adjusts the number of placement groups, or only warns. A new pool starts with 32.",
        "`--pg_autoscale_mode`; `ceph osd pool set` for an existing pool",
        '"on"',
        '"on" for a new pool',
    )
    device_class: str | None = _declare_setting(
        DEVICE_CLASS,
        "The class of the OSDs that hold the pool, as `ceph osd tree` shows it. Changing it moves the pool's data.",
        "`--crush_rule`, with the rule `replicated_<class>` unless an equal one exists",
        '"ssd"',
        "a new pool uses all OSDs",
    )

    def get_settings(self) -> dict[str, Any]:
        """Returns the settings that the description specifies."""
        return {key: getattr(self, key) for key in self.list_explicit_keys() if key != "name"}


class CephFs(Table):
    """A CephFS file system."""

    name: str = declare_toml_key(
        FS_NAME,
        "Name of the file system. A new one gets the pools `<name>_data` and `<name>_metadata`, whose settings "
        "`[[ceph.pool]]` can describe.",
        "`pveceph fs create --name`",
        '"cephfs"',
    )

    def list_pool_names(self) -> tuple[str, str]:
        """Returns the names of the pools that pveceph creates for it (PVE/API2/Ceph/FS.pm, createfs)."""
        return f"{self.name}_data", f"{self.name}_metadata"


class Ceph(Table):
    """Ceph on the cluster's own nodes. The scripts set it up and extend it, but never remove anything."""

    network: Any = declare_toml_key(
        kinds.NETWORK,
        "The Ceph public network. Every node that runs a Ceph service needs an address in it.",
        _FILE + "`public_network`",
        '"10.10.10.0/24"',
        default=None,
    )
    cluster_network: Any = declare_toml_key(
        kinds.NETWORK,
        "The network for replication between OSDs.",
        _FILE + "`cluster_network`",
        '"10.10.20.0/24"',
        default=None,
        unmanaged=True,
        derived="a new Ceph cluster uses `network`",
    )
    monitors: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a monitor. More than half of them must be up, so use at least three.",
        "`pveceph mon create` on each of them",
        '["pve1", "pve2", "pve3"]',
        default=(),
    )
    managers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a manager. One is active, and the others are on standby.",
        "`pveceph mgr create` on each of them",
        '["pve1", "pve2"]',
        default=(),
        derived="the nodes with a monitor",
    )
    pools: tuple[str, ...] = declare_toml_key(
        ListOf(own.CEPH_POOL),
        "The pools for guest disks. Storages of type `rbd` refer to them. For settings, use `[[ceph.pool]]`.",
        "`pveceph pool create`",
        '["guests"]',
        default=(),
    )
    metadata_servers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a CephFS metadata server. Each file system uses one, and the others are on standby.",
        "`pveceph mds create` on each of them",
        '["pve1", "pve2"]',
        default=(),
    )
    pool: tuple[CephPool, ...] = declare_table_array(
        CephPool, "A replicated Ceph pool with its settings. Settings that you do not specify are left unchanged."
    )
    fs: tuple[CephFs, ...] = declare_table_array(CephFs, "A CephFS file system. It needs `metadata_servers`.")
