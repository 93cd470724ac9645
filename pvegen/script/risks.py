"""The possible effects of a description change on a running node, which `pvegen diff` reports."""

from enum import StrEnum


class Risk(StrEnum):
    """All risks, from the lowest to the highest. The message risk_VALUE of [review] explains each to the user.

    The values are released: the JSON report and the key `risk` of NAME.step.toml have them.
    """

    NONE = "none"  # no script changes
    HARMLESS = "harmless"  # a script changes, but only in what it checks, or in a comment
    DISPLAYED_FILE = "file"
    LEFT_UNCHANGED = "left"  # a setting is no longer described, and no script removes it
    PACKAGES_STAY = "packages_stay"  # a package is no longer described, and stays as it is
    ZFS_TUNING = "zfs_tuning"
    DATASET = "dataset"
    COPIES_BEGIN = "copies_begin"  # scheduled backups of /etc/pve ("copies") start, and need their secret
    NEEDS_PASSWORD = "password"
    SUBSCRIPTION = "subscription"
    CERTIFICATE = "certificate"
    DOWNLOAD = "download"
    ACME_ORDER = "acme_order"
    REMOVES_KERNELS = "removes_kernels"
    OTHER_FILE = "other_file"  # pvegen does not know what reads the file
    SERVICE = "service"
    UNIT_STATE = "unit_state"
    PACKAGES = "packages"
    MIRROR = "mirror"
    SECRET_FILE = "secret_file"
    SECRET_VALUE = "secret_value"
    SECRET_VERSION = "secret_version"
    NAME_LOOKUPS = "name_lookups"
    CLUSTER_WIDE = "shared"  # the usual risk of users, storages and other cluster-wide objects
    BACKUPS_BEGIN = "backups_begin"  # a job prunes the backups of guests that no job has covered on its storage
    WIDENS_BACKUP = "widens"  # a backup job now covers all guests, and prunes their backups
    NOTIFICATIONS = "notifications"
    REPLICATION_TARGET = "replication_target"
    REPLICATION_ENDS = "replication_ends"
    QUOTA = "quota"
    COPIES_END = "copies_end"
    COPIES_PRUNED = "copies_pruned"
    CEPH_MDS = "ceph_mds"
    CEPH_MANUAL = "ceph_manual"  # the setting applies only to new Ceph objects
    CEPH_DAEMON = "ceph_daemon"
    RUNNING_KERNEL = "running_kernel"
    AFFECTS_GUESTS = "guests"
    QUORUM = "quorum"
    NETWORK_RELOAD = "reload"
    UNENCRYPTED = "unencrypted"  # guests' memory and disks cross the network unencrypted
    ACCESS = "access"
    FIREWALL = "firewall"
    FIREWALL_ON = "firewall_on"
    FIREWALL_OFF = "firewall_off"
    PROGRAM = "program"  # an executable file, which a job or a unit may run as root
    FILE_COMMAND = "file_command"  # a command runs as root when a file changes
    ROOT_FILE = "root_file"  # root runs the file, or the commands in it
    BACKUP_HOOK = "backup_hook"
    TRUSTED_CA = "trusted_ca"
    REPOSITORY = "repository"
    ACCOUNTS = "accounts"
    SIGNER_RETIRED = "signer_retired"  # a key may no longer sign the scripts for air-gapped nodes
    ROOT_LOGIN = "login"
    SIGNER_ADDED = "signer_added"
    REMOVES = "removes"  # a confirmed plan removes objects; each also has the risk of its own table
    REBOOT = "reboot"
    ONLY_BEFORE_JOIN = "joining"
    ONLY_COMPARED = "compared"  # on a running cluster, a different value is only reported
    CEPH_MINIMUM = "ceph_minimum"  # with a higher min_size, guests hang after fewer OSD failures
    CEPH_MOVES = "ceph_moves"  # Ceph moves or copies a pool's data
    UNSYNCED_WRITES = "unsynced_writes"
    CEPH_COPIES = "ceph_copies"  # a pool loses redundancy
    ACME_REMAINS = "acme_remains"  # remaining ACME domains would replace a custom certificate
    ACME_API = "acme_api"
    ACME_DIRECTORY = "acme_directory"
    CEPH_NETWORK = "ceph_network"
    POOL_DIFFERS = "pool_differs"  # an existing disk pool is never recreated, so verify fails
    OWN_CODE = "own_code"  # the user's own shell code changes, and runs as root
    SYNC_REMOVES = "sync_removes"  # a realm sync deletes users, groups or permissions
    JOINS = "joins"
    FEWER_BACKUPS = "fewer_backups"
    PRUNES_BACKUPS = "prunes_backups"
    LINK_DROPS = "link"
    FORMATS = "formats"  # the new disks of a pool are formatted
    CEPH_OSD_DEVICE = "ceph_osd_device"
    ERASES = "erases"  # disks are erased, and become OSDs
    VOLUMES = "volumes"  # guests' volumes on a storage may become unreachable
    MEMBER_ADDRESS = "member"
    LEAVES = "leaves"  # a node leaves the cluster
    RENAMED = "renamed"
    IMMUTABLE = "remade"  # Proxmox VE cannot change this setting of an existing object
    NEEDS_UPGRADE = "upgraded"
    REFUSED = "refused"  # impossible on a running cluster


UPDATE_RISKS = (Risk.REMOVES_KERNELS,)
"""The risks that arise when update.sh runs. They also apply to a node whose own script is unchanged."""

_RANKS = {risk: rank for rank, risk in enumerate(Risk)}
# Red is for a change that fails, can lose data or may need console access.
_RISKS_BY_COLOUR = {
    "grey": [Risk.NONE],
    "green": [Risk.HARMLESS, Risk.DISPLAYED_FILE],
    "bold yellow": [
        Risk.UNENCRYPTED,
        Risk.ACCESS,
        Risk.FIREWALL,
        Risk.FIREWALL_ON,
        Risk.FIREWALL_OFF,
        Risk.PROGRAM,
        Risk.FILE_COMMAND,
        Risk.ROOT_FILE,
        Risk.BACKUP_HOOK,
        Risk.ACCOUNTS,
        Risk.ROOT_LOGIN,
        Risk.SIGNER_ADDED,
        Risk.REMOVES,
        Risk.REBOOT,
        Risk.CEPH_MINIMUM,
        Risk.CEPH_MOVES,
        Risk.UNSYNCED_WRITES,
        Risk.CEPH_NETWORK,
    ],
    "red": [
        Risk.NETWORK_RELOAD,
        Risk.CEPH_COPIES,
        Risk.OWN_CODE,
        Risk.SYNC_REMOVES,
        Risk.JOINS,
        Risk.FEWER_BACKUPS,
        Risk.PRUNES_BACKUPS,
        Risk.LINK_DROPS,
        Risk.CEPH_OSD_DEVICE,
        Risk.ERASES,
        Risk.VOLUMES,
        Risk.MEMBER_ADDRESS,
        Risk.LEAVES,
        Risk.RENAMED,
        Risk.IMMUTABLE,
        Risk.REFUSED,
    ],
}


def get_rank(risk: Risk) -> int:
    """Returns a number that is greater for a higher risk."""
    return _RANKS[risk]


def get_colour(risk: Risk) -> str:
    """Returns the colour of a risk on a terminal."""
    for colour, risks in _RISKS_BY_COLOUR.items():
        if risk in risks:
            return colour
    return "yellow"
