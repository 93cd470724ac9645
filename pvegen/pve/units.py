"""Facts about systemd units that `[[service]]` must not stop or start, on any target.

Names are shell patterns, without the suffix ".service". Node scripts get NEEDED_UNITS too, and also protect the units
that these depend on.
"""

from collections.abc import Iterable
from fnmatch import fnmatchcase

# Each purpose has its texts in the messages of the table [[service]].
UNITS_BY_PURPOSE = {
    "ssh": ("ssh", "sshd", "ssh.socket", "sshd.socket"),
    "network": (
        "networking", "ifupdown2.networking", "ifupdown2-pre", "network", "openvswitch", "openvswitch-switch",
        "network.target", "network-online.target", "pvenetcommit", "pve-sdn-commit",
    ),
    "boot": (
        "sysinit.target", "basic.target", "local-fs.target", "multi-user.target", "graphical.target", "default.target",
        "dbus", "dbus.socket", "dbus-broker", "systemd-journald", "systemd-udevd", "systemd-udev-trigger",
        "systemd-remount-fs", "systemd-modules-load", "systemd-sysctl", "systemd-tmpfiles-setup",
        "systemd-user-sessions",
    ),
    "quorum": ("corosync", "corosync-qdevice"),
    "configuration": ("pve-cluster", "etc-pve.mount"),
    "ha": ("watchdog-mux", "pve-ha-crm", "pve-ha-lrm"),
    "time": ("chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd"),
    "api": ("pvedaemon", "pveproxy"),
    "status": ("pvestatd", "rrdcached"),
    "jobs": ("pvescheduler", "cron", "crond"),
    "notifications": ("pve-notify-worker",),
    "replication": ("pvesr.timer",),
    "spice": ("spiceproxy",),
    "firewall": ("pve-firewall", "pve-firewall-commit"),
    "firewall_log": ("pvefw-logger",),
    "daily_update": ("pve-daily-update", "pve-daily-update.timer"),
    "guests": ("pve-guests", "pve-manager", "pve-container@*"),
    "vms": ("qmeventd", "pve-query-machine-capabilities"),
    "containers": ("pve-lxc-syscalld", "lxc", "lxcfs", "lxc-monitord"),
    "dhcp": ("dnsmasq@*",),
    "storage": ("pve-storage.target", "mnt-pve-*.mount"),
    "zfs": ("zfs.target", "zfs-import*", "zfs-mount"),
    "ceph": (
        "ceph.target", "ceph-mon*", "ceph-mgr*", "ceph-osd*", "ceph-mds*", "ceph-volume@*", "var-lib-ceph-*.mount",
    ),
}  # fmt: skip
NEEDED_UNITS = tuple(unit for units in UNITS_BY_PURPOSE.values() for unit in units)

# Starting one of these ends or suspends the running system (systemd.special(7)).
_SHUTDOWN_NAMES = (
    "reboot", "soft-reboot", "poweroff", "halt", "kexec", "exit", "shutdown", "final", "umount", "ctrl-alt-del",
    "runlevel[016]", "rescue", "emergency", "sleep", "suspend*", "hibernate", "hybrid-sleep", "factory-reset",
    "system-update*", "storage-target-mode", "initrd*",
)  # fmt: skip
SHUTDOWN_UNITS = (
    *(pattern for name in _SHUTDOWN_NAMES for pattern in (f"{name}.target", f"systemd-{name}")),
    "rescue",
    "emergency",
    "initrd-*",
    "system-update-cleanup",
)

# Only HA needs these. Node scripts skip them if they are masked, but a description cannot know whether HA is in use.
HA_UNITS = ("pve-ha-lrm", "pve-ha-crm")

# Only a node with the option "nftables" needs this. There, pve-firewall removes its own chains (PVE::Firewall::update).
NFTABLES_UNIT = "proxmox-firewall"

# Node scripts start these if they are installed, but Proxmox VE works without them.
OPTIONAL_UNITS = ("ksmtuned",)


def matches_unit(name: str, patterns: Iterable[str]) -> bool:
    """Return whether a unit's name matches one of the patterns."""
    return any(fnmatchcase(name, pattern) for pattern in patterns)
