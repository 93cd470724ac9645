"""The [[storage]] table. Its keys are named after Proxmox VE's options.

A new option belongs in pvegen/pve/options.toml, from which its key, checks and import follow. Declare a key here only
if it needs code of its own.
"""

from pvegen.describe.model import downloads, kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_optional_key, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.options import declare_options, declare_unset
from pvegen.pve import storage as pve_storage
from pvegen.tables.storage.kinds import NVME_PORTAL, SUBSYSTEM_NQN


class Download(Table):
    """An ISO image, a container template or a disk image on the storage above.

    Only `apply` downloads or reads the file: on each node, or on the first one if the storage is shared. It records
    the checksum with the size and the modification time, which `check` and `verify` compare. A file with another
    checksum is never replaced. Deleting the entry leaves the file, and `pvegen import` finds no downloads.
    """

    ID_KEY = "filename"

    url: str = declare_toml_key(
        downloads.URL,
        "The address of the file. Proxmox VE downloads it through the datacenter's `http_proxy`, from version 7.0 on. "
        "The script copies a `file:///PATH` itself, and tests only its checksum. Before 7.0, that works only for "
        "`.iso`, `.tar.gz` and `.tar.xz`.",
        applied_to="`pvesh create /nodes/<node>/storage/<id>/download-url`",
        example='"https://images.example.org/debian-13.iso"',
    )
    sha256: str = declare_toml_key(
        downloads.SHA256, "The checksum of the file.", applied_to="`--checksum`", example=f'"{"0123456789abcdef" * 4}"'
    )
    filename: str | None = declare_toml_key(
        kinds_cluster.WORD,
        "The name on the storage. Its extension decides the content type, which the storage must have: `iso` for "
        "`.iso` and `.img`; `vztmpl` for `.tar.gz`, `.tar.xz` and `.tar.zst`; `import` for `.ova`, `.qcow2`, `.raw` "
        "and `.vmdk`.",
        applied_to="`--filename`",
        example='"debian.iso"',
        default=None,
        derived="the last part of `url`",
    )

    def identify(self) -> str:
        """Return the name of the file on the storage."""
        return self.filename or (self.url or "").rpartition("/")[2]


class Storage(Table):
    """A storage, which is defined once for the cluster and used by all nodes or by the listed ones."""

    ID_KEY = "id"
    DUPLICATE_ERROR = "duplicate_storage"
    FILE = "`/etc/pve/storage.cfg`: "
    OPTIONS = declare_options("storage")

    id: str = declare_toml_key(
        kinds_cluster.STORAGE_ID,
        "The storage ID. It cannot be changed later.",
        applied_to="`<type>: <id>`",
        example='"backup"',
    )
    type: str = declare_toml_key(
        kinds.make_enum_value_type(*pve_storage.TYPES),
        "The storage type. `dir`, `btrfs`, `lvm`, `lvmthin` and `zfspool` are local to each node; "
        "the others are network storage. `zfs` is ZFS over iSCSI, `nvmeof` is NVMe over TCP, and `esxi` offers "
        "VMware guests for import.",
        applied_to="`<type>: <id>`",
        example='"nfs"',
    )
    content: tuple[str, ...] = declare_optional_key(
        ListOf(kinds.make_enum_value_type(*pve_storage.TYPES["dir"].can)),
        "The content types: VM disks (`images`), container volumes (`rootdir`), container templates (`vztmpl`), "
        "ISO images (`iso`), backups (`backup`), hook scripts (`snippets`) and images to import (`import`). Since "
        "9.2.29, `vm-vol` (VM disks), `vm-state` (saved VM states) and `ct-vol` can replace the first two.",
        example='["backup", "iso"]',
        default=(),
        derived="a new storage gets the Proxmox VE default for its type",
    )
    nodes: tuple[str, ...] | None = declare_optional_key(
        ListOf(kinds.NODE_NAME),
        "The nodes on which the storage is available; `[]` means all nodes.",
        example='["pve1", "pve2"]',
        derived="a new storage is available on all nodes",
    )
    disable: bool | None = declare_optional_key(kinds.BOOLEAN, "Whether the storage is disabled.", example="true")
    path: str | None = declare_optional_key(
        kinds_cluster.STORAGE_LOCATION, "`dir`, `btrfs`: the directory.", example='"/srv/data"', unmanaged=False
    )
    is_mountpoint: bool | str | None = declare_optional_key(
        kinds_cluster.MOUNTPOINT,
        "`dir`, `btrfs`: whether `path` must be a mount point, or the parent directory that must be "
        "one. Without it, a node whose disk is not mounted fills up its system disk, so a cluster must state it for a "
        "path in `/mnt` or `/media`. A new storage in a described dataset gets that dataset.",
        example="true",
    )
    shared: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`dir`, `btrfs`, `lvm`, `esxi`: whether every node sees the same data there (a cluster file system, "
        "a SAN disk). Do not set it "
        "for local disks: migrating a guest would then copy nothing.",
        example="true",
    )
    nocow: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`btrfs`: whether disk images are written without copy-on-write, and so without checksums.",
        example="true",
    )
    vgname: str | None = declare_optional_key(
        kinds_cluster.LVM_NAME, "`lvm`, `lvmthin`: the volume group.", example='"data"', unmanaged=False
    )
    thinpool: str | None = declare_optional_key(
        kinds_cluster.LVM_NAME, "`lvmthin`: the thin pool in it.", example='"thin"', unmanaged=False
    )
    saferemove: bool | None = declare_optional_key(
        kinds.BOOLEAN, "`lvm`: whether removed disks are overwritten with zeros.", example="true"
    )
    pool: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`zfspool`, `zfs`: the pool or file system; `rbd`: Ceph's pool.",
        example='"rpool/data"',
        unmanaged=False,
    )
    sparse: bool | None = declare_optional_key(
        kinds.BOOLEAN, "`zfspool`, `zfs`: whether disks are thin-provisioned.", example="true"
    )
    blocksize: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`zfspool`, `zfs`: block size of disks. `zfs` needs it, and cannot change it later.",
        example='"16k"',
    )
    server: str | None = declare_optional_key(
        kinds.SERVER,
        "`nfs`, `cifs`, `pbs`, `esxi`: the server. It cannot be changed later, except for `esxi` before 9.3.",
        example='"10.0.0.9"',
        unmanaged=False,
    )
    export: str | None = declare_optional_key(
        kinds_cluster.STORAGE_LOCATION,
        "`nfs`: path of the export on the server.",
        example='"/srv/pve"',
        unmanaged=False,
    )
    share: str | None = declare_optional_key(
        kinds_cluster.SHARE, "`cifs`: the share.", example='"pve"', unmanaged=False
    )
    options: str | None = declare_optional_key(
        kinds_cluster.MOUNT_OPTIONS,
        "`nfs`, `cifs`, `cephfs`: mount options. A server with NFS 4 only needs `vers=4.2`, and Proxmox VE 6.4 or "
        "later.",
        example='"vers=4.2"',
    )
    portal: str | None = declare_optional_key(
        kinds_cluster.PORTAL, "`iscsi`, `iscsidirect`, `zfs`: the server.", example='"10.0.0.9"', unmanaged=False
    )
    target: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`iscsi`, `iscsidirect`, `zfs`: the target's name.",
        example='"iqn.2004-05.org.example:disks"',
        unmanaged=False,
    )
    portals: tuple[str, ...] | None = declare_optional_key(
        ListOf(NVME_PORTAL, at_least=1),
        "`nvmeof`: the addresses of the subsystem, one for each path. The default port is 4420.",
        example='["10.0.0.9", "10.0.1.9:4421"]',
        unmanaged=False,
    )
    subsysnqn: str | None = declare_optional_key(
        SUBSYSTEM_NQN,
        "`nvmeof`: the subsystem's name. The array must admit each node's own name, which is in `/etc/nvme/hostnqn`. "
        "A reinstalled node gets a new one.",
        example='"nqn.2014-08.org.example:disks"',
        unmanaged=False,
    )
    iscsiprovider: str | None = declare_optional_key(
        kinds.make_enum_value_type("LIO", "comstar", "istgt", "iet"),
        "`zfs`: the iSCSI software on the server. `LIO` needs `lio_tpg`.",
        example='"comstar"',
        unmanaged=False,
    )
    datastore: str | None = declare_optional_key(
        kinds_cluster.WORD, "`pbs`: the datastore of the Proxmox Backup Server.", example='"main"', unmanaged=False
    )
    port: int | None = declare_optional_key(
        kinds.make_integer_value_type(1, 65535),
        "`pbs`, `esxi`: the server's port.",
        example="8007",
        derived="a new storage uses 8007, or 443 for `esxi`",
    )
    fingerprint: str | None = declare_optional_key(
        kinds.FINGERPRINT,
        "`pbs`: SHA-256 fingerprint of the server's certificate, if it is self-signed.",
        example='"' + ":".join(f"{n:02X}" for n in range(0x40, 0x60)) + '"',
    )
    username: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`cifs`, `pbs`, `rbd`, `cephfs`, `esxi`: the account on the server. For `pbs`, include the realm and, for an "
        "API token, the token name. The password is not part of the description.",
        example='"pve@pbs"',
    )
    encrypt: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`pbs`: whether the storage needs an encryption key. `sh <node>.sh secret storage-key/<id> --data-file FILE` "
        "sets it once. **Keep a copy: no backup can be restored without it.** If false, an existing key stays in use.",
        example="true",
        applied_to="`/etc/pve/priv/storage/<id>.enc`",
        derived="false",
        unmanaged=False,
    )
    domain: str | None = declare_optional_key(kinds_cluster.WORD, "`cifs`: the account's domain.", example='"EXAMPLE"')
    smbversion: str | None = declare_optional_key(
        kinds.make_enum_value_type("2.0", "2.1", "3", "3.0", "3.11", "default"),
        "`cifs`: version of the protocol.",
        example='"3"',
    )
    subdir: str | None = declare_optional_key(
        kinds_cluster.STORAGE_PATH, "`cifs`, `cephfs`: the directory that is mounted.", example='"/pve"'
    )
    monhost: tuple[str, ...] = declare_optional_key(
        ListOf(kinds_cluster.PORTAL),
        "`rbd`, `cephfs`: the monitors of an external Ceph cluster.",
        example='["10.0.0.21", "10.0.0.22"]',
        default=(),
        derived="a new storage uses the cluster's own Ceph",
    )
    keyring: bool | None = declare_optional_key(
        kinds.BOOLEAN,
        "`rbd`, `cephfs`: whether the Ceph cluster requires a key; `false` for one without authentication "
        "(`auth_client_required = none`).",
        example="false",
        applied_to="`/etc/pve/priv/ceph/<id>.keyring` or `.secret`",
        derived="true",
        unmanaged=False,
    )
    krbd: bool | None = declare_optional_key(
        kinds.BOOLEAN, "`rbd`: whether the kernel maps the disks; containers need it.", example="true"
    )
    fuse: bool | None = declare_optional_key(
        kinds.BOOLEAN, "`cephfs`: whether it is mounted through FUSE.", example="true"
    )
    fs_name: str | None = declare_optional_key(
        kinds_cluster.CONFIG_ID,
        "`cephfs`: the file system name, if Ceph has several.",
        example='"cephfs"',
        applied_to="`fs-name`",
    )
    namespace: str | None = declare_optional_key(kinds_cluster.WORD, "`pbs`, `rbd`: the namespace.", example='"mypve"')
    data_pool: str | None = declare_optional_key(
        kinds_cluster.WORD,
        "`rbd`: pool for the data, if `pool` is only for the metadata. A new storage on a described erasure-coded pool "
        "gets it by default.",
        example='"data"',
        applied_to="`data-pool`",
    )
    keep_last: int | None = kinds_cluster.declare_backup_retention_setting("most recent")
    keep_hourly: int | None = kinds_cluster.declare_backup_retention_setting("hourly")
    keep_daily: int | None = kinds_cluster.declare_backup_retention_setting("daily")
    keep_weekly: int | None = kinds_cluster.declare_backup_retention_setting("weekly")
    keep_monthly: int | None = kinds_cluster.declare_backup_retention_setting("monthly")
    keep_yearly: int | None = kinds_cluster.declare_backup_retention_setting("yearly")
    unset: tuple[str, ...] = declare_unset("nodes")
    download: tuple[Download, ...] = declare_table_array(
        Download, "`dir`, `btrfs`, `nfs`, `cifs`, `cephfs`: the files to download to the storage."
    )

    def is_enabled_on(self, node: str) -> bool:
        """Return whether a node uses the storage."""
        return not self.disable and node in (self.nodes or [node])
