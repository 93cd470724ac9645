"""The root file system that all nodes share as their lowest layer: Debian with what nodes need, made once."""

from pathlib import Path

from sandbox import workdir
from sandbox.debian_root import SUITE, build_root_once, remove_files

PACKAGES = (
    "systemd", "systemd-sysv", "dbus", "udev", "kmod", "openssh-server", "openssh-client", "rrdcached", "rpcbind", "cron",
    "corosync", "iproute2", "iputils-ping", "bridge-utils", "ifupdown2", "python3", "rsync", "sqlite3", "openssl",
    "procps", "psmisc", "attr", "acl", "e2fsprogs", "dash", "bash", "busybox", "fuse3", "curl", "less", "nano", "tzdata",
    "diffutils", "strace", "libfaketime",
)  # fmt: skip
# Units that Debian starts by default. A node's system defines which units it has.
MASKED = (
    "systemd-networkd.service", "systemd-networkd.socket", "systemd-networkd-wait-online.service",
    "systemd-firstboot.service", "systemd-resolved.service", "systemd-timesyncd.service", "apt-daily.timer",
    "apt-daily-upgrade.timer", "dpkg-db-backup.timer", "fstrim.timer", "e2scrub_all.timer", "e2scrub_reap.service",
    "getty@.service", "console-getty.service", "systemd-logind.service", "systemd-update-utmp.service",
)  # fmt: skip
# Files that nodes must not share.
EMPTIED = (
    "etc/ssh/ssh_host_*",
    "etc/corosync/*",
    "etc/systemd/system/*.wants/*",
    "etc/systemd/system/*.service",
    "etc/rc?.d/[SK]*",
    "var/lib/corosync/*",
)


def root() -> Path:
    """Returns the folder of the root file system. Building it takes some minutes, once for each list of packages."""
    return build_root_once(_get_path(), PACKAGES, _remove_defaults)


def is_made() -> bool:
    """Returns whether the root file system has been built already."""
    return _get_path().exists()


def _get_path() -> Path:
    return workdir.get_folder() / f"root-{workdir.compute_digest([SUITE, *PACKAGES, *MASKED, *EMPTIED])}"


def _remove_defaults(new: Path) -> None:
    """Removes the identity that all nodes would share, and masks the units that Debian starts by default."""
    remove_files(new, EMPTIED)
    (new / "etc/machine-id").write_text("")
    (new / "var/log/journal").mkdir(exist_ok=True)  # kept over a reboot
    for unit in MASKED:
        link = new / "etc/systemd/system" / unit
        link.unlink(missing_ok=True)
        link.symlink_to("/dev/null")
