"""Facts about systemd units that `[[service]]` must not stop or start, on any target.

Names are shell patterns, without the suffix ".service". Node scripts get NEEDED_UNITS too, and also protect the units
that these depend on.
"""

from __future__ import annotations

from collections.abc import Iterable
from fnmatch import fnmatchcase

NEEDED_UNITS = (
    # Logins and the network.
    "ssh", "sshd", "ssh.socket", "sshd.socket", "networking", "ifupdown2.networking", "ifupdown2-pre", "network",
    "openvswitch", "openvswitch-switch", "network.target", "network-online.target",
    # The boot.
    "sysinit.target", "basic.target", "local-fs.target", "multi-user.target", "graphical.target", "default.target",
    "dbus", "dbus.socket", "dbus-broker", "systemd-journald", "systemd-udevd", "systemd-udev-trigger",
    "systemd-remount-fs", "systemd-modules-load", "systemd-sysctl", "systemd-tmpfiles-setup", "systemd-user-sessions",
    # The cluster and its clock.
    "corosync", "corosync-qdevice", "pve-cluster", "rrdcached", "watchdog-mux", "pve-ha-crm", "pve-ha-lrm",
    "chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd",
    # Proxmox VE's daemons and jobs.
    "pvedaemon", "pveproxy", "pvestatd", "pvescheduler", "pvesr.timer", "spiceproxy", "pve-firewall", "pvefw-logger",
    "pvenetcommit", "pve-firewall-commit", "pve-sdn-commit", "pve-daily-update", "pve-daily-update.timer", "cron",
    "crond",
    # Guests.
    "pve-guests", "pve-manager", "qmeventd", "pve-query-machine-capabilities", "pve-container@*", "pve-lxc-syscalld",
    "lxc", "lxcfs", "lxc-monitord", "dnsmasq@*",
    # Storage.
    "pve-storage.target", "etc-pve.mount", "mnt-pve-*.mount", "zfs.target", "zfs-import*", "zfs-mount", "ceph.target",
    "ceph-mon*", "ceph-mgr*", "ceph-osd*", "ceph-mds*", "ceph-volume@*", "var-lib-ceph-*.mount",
)  # fmt: skip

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

# Node scripts start these if they are installed, but Proxmox VE works without them.
OPTIONAL_UNITS = ("ksmtuned",)


def matches_unit(name: str, patterns: Iterable[str]) -> bool:
    """Return whether a unit's name matches one of the patterns."""
    return any(fnmatchcase(name, pattern) for pattern in patterns)
