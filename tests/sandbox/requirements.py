"""Checks whether this machine can run sandboxes, and explains what is missing."""

import functools
import os
import shutil
import subprocess

import pytest

from .shells import SHELLS
from .systems import load_system

PROGRAMS = {
    "dash": "dash",
    "unshare": "util-linux",
    "nsenter": "util-linux",
    "pivot_root": "util-linux",
    "setsid": "util-linux",
    "setpriv": "util-linux",
    "ip": "iproute2",
    "brctl": "bridge-utils",
    "sshd": "openssh-server",
    "ssh": "openssh-client",
    "openssl": "openssl",
    "strace": "strace",
    "busybox": "busybox",
    "ifreload": "ifupdown2",
    "sqlite3": "sqlite3",
}
SHELL_PACKAGES = {"bash-posix": "bash"}
_TRY = """
mount -t tmpfs try /mnt && mkdir /mnt/up /mnt/work /mnt/root &&
mount -t overlay -o lowerdir=/,upperdir=/mnt/up,workdir=/mnt/work try /mnt/root &&
mount -t proc proc /mnt/root/proc && ip link add try0 type veth peer name try1 &&
ip link add try2 type bridge
"""


@functools.cache
def missing_requirement() -> str | None:
    """Returns a message that says what a sandbox lacks, or None if nothing is missing."""
    if os.geteuid() != 0:
        return "a sandbox needs root"
    path = f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin"
    lacking = {package for program, package in PROGRAMS.items() if shutil.which(program, path=path) is None}
    if lacking:
        return f"a sandbox needs the Debian packages: {', '.join(sorted(lacking))}"
    if not os.path.exists("/usr/bin/python3"):
        return "a sandbox needs /usr/bin/python3"
    if not os.path.exists("/dev/fuse"):
        return "a sandbox needs /dev/fuse"
    words = ["unshare", "-m", "-p", "-n", "-u", "-i", "--fork", "--propagation", "private", "dash", "-c", _TRY]
    tried = subprocess.run(words, capture_output=True, text=True, check=False)
    if tried.returncode != 0:
        return f"this kernel gives no namespaces, overlay, veth or bridge: {tried.stderr.strip()}"
    return None


def require(what: str, reason: str | None) -> None:
    """Skips the test if there is a REASON. If CI is "true", the test fails instead, because WHAT must run there."""
    if reason is None:
        return
    if os.environ.get("CI") == "true":
        pytest.fail(f"{what} must run here: {reason}", pytrace=False)
    pytest.skip(reason)


def describe_missing_shells(names: set[str]) -> str | None:
    """Returns a message with the Debian packages of the missing shells, or None."""
    lacking = {SHELL_PACKAGES.get(name, name) for name in names if shutil.which(SHELLS[name][0]) is None}
    return f"it needs the Debian packages: {', '.join(sorted(lacking))}" if lacking else None


def describe_missing_needs(*needs: str) -> str | None:
    """Returns a message with the missing NEEDS (root, or a program), or None."""
    lacking = [need for need in needs if need == "root" and os.geteuid() != 0]
    lacking += [need for need in needs if need != "root" and shutil.which(need) is None]
    return f"it needs {', '.join(lacking)}" if lacking else None


def require_system(name: str) -> None:
    """Skips the test if the packages for a sandbox of this system are not unpacked. In CI it fails instead."""
    lacking = [str(file) for file in load_system(name).borrowed.values() if not file.exists()]
    reason = f"{name} needs Debian packages unpacked, as .ci/install does: there is no {', '.join(lacking)}"
    require(f"tests of {name}", reason if lacking else None)


def require_sandbox() -> None:
    """Skips the test if this machine cannot run a sandbox. In CI it fails instead."""
    require("sandbox tests", missing_requirement())
