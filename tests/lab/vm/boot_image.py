"""The root file system of the virtual machine that boots from its own disk: Debian with both boot loaders."""

from __future__ import annotations

from pathlib import Path

from sandbox import workdir
from sandbox.debian_root import SUITE, build_root_once, remove_files

PACKAGES = (
    "linux-image-cloud-amd64", "initramfs-tools", "zstd", "kmod", "udev", "systemd-sysv", "dbus",
    "grub-pc-bin", "grub2-common", "systemd-boot", "dosfstools", "fdisk",
    "openssh-server", "openssh-client", "ifupdown2", "bridge-utils", "iproute2", "iputils-ping", "netbase",
    "python3", "perl", "procps", "psmisc", "openssl", "rsync", "curl", "sqlite3", "tzdata",
)  # fmt: skip
# mmdebstrap copies these from the test machine.
_REMOVED_FILES = ("etc/apt/sources.list", "etc/apt/sources.list.d/*", "etc/hostname", "etc/resolv.conf")


def get_boot_root() -> Path:
    """Returns the folder of the root file system. Building it takes a few minutes, once for each list of packages."""
    path = workdir.get_folder() / f"boot-{workdir.compute_digest([SUITE, *PACKAGES, *_REMOVED_FILES])}"
    return build_root_once(path, PACKAGES, lambda root: remove_files(root, _REMOVED_FILES))
