"""The possible effects of a description change on a running node, which `pvegen diff` reports."""

from __future__ import annotations

from enum import StrEnum


class Risk(StrEnum):
    """All risks, from the lowest to the highest. The message risk_VALUE of [review] explains each to the user.

    The values are released: the JSON report and the key `risk` of NAME.step.toml have them.
    """

    NONE = "none"  # no script changes
    HARMLESS = "harmless"  # a script changes, but only in what it checks
    LEFT_UNCHANGED = "left"  # a setting is no longer described, and no script removes it
    PACKAGES_STAY = "packages_stay"
    ZFS_TUNING = "zfs_tuning"
    DATASET = "dataset"
    COPIES_BEGIN = "copies_begin"
    NEEDS_PASSWORD = "password"
    SUBSCRIPTION = "subscription"
    CERTIFICATE = "certificate"
    DOWNLOAD = "download"
    FILE = "file"
    ACME_ORDER = "acme_order"
    REMOVES_KERNELS = "removes_kernels"
    SERVICE = "service"
    UNIT_STATE = "unit_state"
    PACKAGES = "packages"
    FILE_COMMAND = "file_command"
    SECRET_FILE = "secret_file"
    NAME_LOOKUPS = "name_lookups"
    CLUSTER_WIDE = "shared"  # the usual risk of users, storages and other cluster-wide objects
    REPLICATION_TARGET = "replication_target"
    COPIES_END = "copies_end"
    COPIES_PRUNED = "copies_pruned"
    CEPH_MDS = "ceph_mds"
    CEPH_MANUAL = "ceph_manual"
    CEPH_DAEMON = "ceph_daemon"
    RUNNING_KERNEL = "running_kernel"
    AFFECTS_GUESTS = "guests"
    NETWORK_RELOAD = "reload"
    UNENCRYPTED = "unencrypted"
    ACCESS = "access"
    FIREWALL = "firewall"
    FIREWALL_ON = "firewall_on"
    FIREWALL_OFF = "firewall_off"
    BACKUP_HOOK = "backup_hook"
    TRUSTED_CA = "trusted_ca"
    REPOSITORY = "repository"
    ACCOUNTS = "accounts"
    SIGNER_RETIRED = "signer_retired"
    ROOT_LOGIN = "login"
    SIGNER_ADDED = "signer_added"
    REBOOT = "reboot"
    ONLY_BEFORE_JOIN = "joining"
    ONLY_COMPARED = "compared"
    CEPH_MINIMUM = "ceph_minimum"
    CEPH_MOVES = "ceph_moves"
    UNSYNCED_WRITES = "unsynced_writes"
    CEPH_COPIES = "ceph_copies"
    ACME_REMAINS = "acme_remains"
    ACME_API = "acme_api"
    ACME_DIRECTORY = "acme_directory"
    CEPH_NETWORK = "ceph_network"
    POOL_DIFFERS = "pool_differs"
    OWN_CODE = "own_code"
    SYNC_REMOVES = "sync_removes"
    JOINS = "joins"
    PRUNES_BACKUPS = "prunes_backups"
    LINK_DROPS = "link"
    WIDENS_BACKUP = "widens"
    REMOVES = "removes"  # a confirmed plan removes objects
    FORMATS = "formats"
    CEPH_OSD_DEVICE = "ceph_osd_device"
    ERASES = "erases"
    VOLUMES = "volumes"
    MEMBER_ADDRESS = "member"
    LEAVES = "leaves"
    RENAMED = "renamed"
    IMMUTABLE = "remade"  # Proxmox VE cannot change this setting of an existing object
    NEEDS_UPGRADE = "upgraded"
    REFUSED = "refused"  # impossible on a running cluster


UPDATE_RISKS = (Risk.REMOVES_KERNELS,)
"""These lie in update.sh, so they also apply to a node whose own script is unchanged."""

_RANKS = {risk: rank for rank, risk in enumerate(Risk)}
# Red is for a change that fails, erases data or may need console access.
_RISKS_BY_COLOUR = {
    "grey": [Risk.NONE],
    "green": [Risk.HARMLESS],
    "bold yellow": [
        Risk.UNENCRYPTED,
        Risk.ACCESS,
        Risk.FIREWALL,
        Risk.FIREWALL_ON,
        Risk.FIREWALL_OFF,
        Risk.BACKUP_HOOK,
        Risk.ACCOUNTS,
        Risk.ROOT_LOGIN,
        Risk.SIGNER_ADDED,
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
        Risk.PRUNES_BACKUPS,
        Risk.LINK_DROPS,
        Risk.WIDENS_BACKUP,
        Risk.REMOVES,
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
