"""The lowest layer of every sandbox: Debian with a fixed list of packages, and no file of the test machine."""

import functools
from pathlib import Path

from . import workdir
from .debian_root import SUITE, build_root_once, remove_files
from .patience import IN_VIRTUAL_MACHINE

PACKAGES = (
    # Programs that every target has, unless its system.toml lists them as absent.
    "systemd", "iproute2", "iputils-ping", "bridge-utils", "ifupdown2", "kmod", "netbase", "net-tools",
    "openssh-server", "openssh-client", "openssl", "rsync", "sqlite3", "curl", "perl", "procps", "psmisc", "tzdata",
    "attr", "acl", "ca-certificates", "gpg", "gpg-agent", "xz-utils", "less",
    # Programs and libraries for the mocks, the tests, and the packages that .ci/install unpacks.
    "python3", "busybox", "strace", "libip4tc2", "libip6tc2", "libnetfilter-conntrack3", "libedit2", "sudo",
)  # fmt: skip
REMOVED_FILES = (
    # mmdebstrap copies these from the test machine.
    "etc/apt/sources.list", "etc/apt/sources.list.d/*", "etc/hostname", "etc/resolv.conf",
    # Each node gets its own.
    "etc/ssh/ssh_host_*", "etc/machine-id",
)  # fmt: skip


@functools.cache
def get_base_root() -> Path:
    """Returns the folder of the layer. Building it takes about a minute, once for each list of packages."""
    if IN_VIRTUAL_MACHINE:
        return Path("/")  # its image is built from a fixed list of packages too
    path = workdir.get_folder() / f"sandbox-{workdir.compute_digest([SUITE, *PACKAGES, *REMOVED_FILES])}"
    return build_root_once(path, PACKAGES, lambda root: remove_files(root, REMOVED_FILES))
