"""Classifies the paths on a node that [[file]] may name: who manages them, and which program reads them."""

import os
import re
from fnmatch import fnmatchcase
from functools import cache
from typing import NamedTuple

from pvegen.support.cache import parse_toml_cached
from pvegen.support.table_files import list_table_files

# Finds "ssh.service" in /etc/systemd/system/ssh.service and in /etc/systemd/system/ssh.service.d/override.conf.
_UNIT_PATH = re.compile(r"(?:/etc|/usr/local/lib)/systemd/system(?:\.control)?/(?P<unit>[^/]+?)(?:\.d)?(?:/.*)?")
# The messages at a login. snippets/secrets/lines.awk has the same list.
_DISPLAYED_PATH = re.compile(r"/etc/(motd|issue|issue\.net|(motd|issue)\.d/[^/]+)")
# The files that root executes, or whose commands or modules it runs, whatever their mode.
_ROOT_RUN_PATHS = (
    "/etc/cron*", "/etc/anacrontab", "/var/spool/cron/*", "/etc/rc.local", "/etc/init.d/*", "/etc/profile*",
    "/etc/bash.bashrc", "/etc/bashrc*", "/etc/bash_completion.d/*", "/etc/environment", "/etc/ld.so.*", "/root/.*shrc",
    "/root/.*profile", "/root/.bash_*", "/etc/update-motd.d/*", "/etc/logrotate*", "/etc/udev/rules.d/*",
    "/usr/lib/udev/*", "/etc/apt/apt.conf*", "/etc/kernel/*.d/*", "/etc/initramfs*", "/etc/network/if-*.d/*",
    "/etc/dhcp/*hooks*", "/etc/smartmontools/run.d/*", "/etc/zfs/zed.d/*", "*/systemd/system*/*", "*/snippets/*",
)  # fmt: skip


class Reservation(NamedTuple):
    """A group of paths that [[file]] refuses. It has either what to `use` instead, or the `owner` that manages them."""

    paths: list[str]
    use: str = ""
    owner: str = ""


@cache
def _load_reservations() -> list[Reservation]:
    name, source = "reserved_paths.toml", b""
    for path in (*list_table_files(name), os.path.join(os.path.dirname(__file__), name)):
        with open(path, "rb") as stream:
            source += stream.read() + b"\n"
    return [Reservation(**entry) for entry in parse_toml_cached("reserved-paths", source)["reserved"]]


def normalize_path(path: str) -> str:
    """Return the one spelling of a path that has several, because of the merged /usr or ALT's SSH directory."""
    return re.sub("^/etc/openssh(?=/|$)", "/etc/ssh", re.sub("^/lib(?=/|$)", "/usr/lib", path))


def find_reservation(path: str) -> Reservation | None:
    """Return the reservation that covers a path, or None if it is free."""
    with_slash = normalize_path(path) + "/"
    for reservation in _load_reservations():
        if any(fnmatchcase(with_slash, f"{reserved}/*") for reserved in reservation.paths):
            return reservation
    return None


def is_system_directory(path: str) -> bool:
    """Return whether a path is a parent of a reserved one. Another mode or owner there could break the system."""
    prefix = normalize_path(path) + "/"
    return any(reserved.startswith(prefix) for reservation in _load_reservations() for reserved in reservation.paths)


def get_configured_unit(path: str) -> str:
    """Return the name of the systemd unit for a unit file or a drop-in, such as "ssh.service", or else ""."""
    found = _UNIT_PATH.fullmatch(path)
    return found["unit"] if found else ""


def is_only_displayed(path: str) -> bool:
    """Return whether the node is known to do nothing with a file but display it."""
    return _DISPLAYED_PATH.fullmatch(path) is not None


def is_run_by_root(path: str) -> bool:
    """Return whether root is known to run a file, or the commands in it."""
    return any(fnmatchcase(normalize_path(path), pattern) for pattern in _ROOT_RUN_PATHS)


def get_validating_program(path: str) -> str:
    """Return "sshd" or "sudo" if that program may read the path as configuration, or else ""."""
    path = normalize_path(path)
    if path.startswith("/etc/ssh/") and not path.startswith("/etc/ssh/ssh_config.d"):
        return "sshd"
    return "sudo" if path.startswith("/etc/sudoers") else ""


def get_boot_follow_up(path: str) -> str:
    """Return "initramfs" or "boot-entries" if these are generated from the path, or else ""."""
    if re.fullmatch(r"(/etc|/usr/lib)/modprobe\.d/[^/]+\.conf", normalize_path(path)):
        return "initramfs"
    return "boot-entries" if re.fullmatch(r"/etc/default/grub\.d/[^/]+\.cfg", path) else ""


def is_apt_path(path: str) -> bool:
    """Return whether a path is written before packages are installed. call_secret in the scripts has the same rule."""
    return path.startswith("/etc/apt/")
