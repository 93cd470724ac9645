"""Mounts NFS storages for real if the setting `nfs` is `real`. The kernel needs an NFS client.

The functions are named after those in PVE/Storage/NFSPlugin.pm.
"""

import contextlib
import os
import re
import select
import signal
import socket
import subprocess
from collections.abc import Callable
from pathlib import Path

from . import sections
from .settings import Failure, die, setting

# PVE/Storage/Plugin.pm: $vtype_subdirs.
FOLDERS = {
    "images": "images", "rootdir": "private", "iso": "template/iso", "vztmpl": "template/cache", "backup": "dump",
    "snippets": "snippets",
}  # fmt: skip
PATH_TIMEOUT = 2
"""The seconds that PVE waits for a storage path. A path on a dead server never responds."""


def real() -> bool:
    return setting("nfs") == "real"


def check_connection(section: sections.Section) -> bool:
    """Returns whether the server responds. An NFS 4 server is asked for its RPC program, any other for its exports."""
    server, options = section["server"], section.get("options", "")
    if not re.search("vers=4", options):
        return _succeeds(["/sbin/showmount", "--no-headers", "--exports", server])
    if _succeeds(["/usr/sbin/rpcinfo", "-T", "tcp6" if ":" in server else "tcp", server, "nfs", "4"]):
        return True
    stated = re.search(r"port=(\d+)", options)
    port = int(stated[1]) if stated else 2049
    try:
        # PVE::Network::tcp_ping.
        socket.create_connection((server, port), timeout=2).close()
    except OSError:
        return False
    return port != 0


def activate_storage(name: str, section: sections.Section) -> None:
    """Mounts the storage if necessary, then creates its directories as PVE/Storage/Plugin.pm does."""
    path = section["path"]
    if not nfs_is_mounted(section):
        Path(path).mkdir(parents=True, exist_ok=True)
        nfs_mount(section)
    if not run_fork_with_timeout(PATH_TIMEOUT, lambda: "yes" * os.path.isdir(path)):
        die(f"unable to activate storage '{name}' - directory '{path}' does not exist or is unreachable\n")
    for content in section["content"].split(","):
        if content in FOLDERS:
            Path(path, FOLDERS[content]).mkdir(parents=True, exist_ok=True)


def status(section: sections.Section) -> tuple[int, int, int] | None:
    """Returns (total, used, available) in KiB, as PVE::Tools::df does, or None if the storage is inactive."""
    if not nfs_is_mounted(section):
        return None
    found = run_fork_with_timeout(PATH_TIMEOUT, lambda: " ".join(map(str, _df(section["path"])))).split()
    return (int(found[0]), int(found[1]), int(found[2])) if found else None


def nfs_is_mounted(section: sections.Section) -> bool:
    """Returns whether /proc/mounts lists the storage."""
    lines = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    return any(
        kind.startswith("nfs") and source.rstrip("/") == _source(section) and place == section["path"]
        for source, place, kind, *_ in lines
    )


def nfs_mount(section: sections.Section) -> None:
    """Mounts the storage."""
    words = ["/bin/mount", "-t", "nfs", _source(section), section["path"]]
    if section.get("options"):
        words += ["-o", section["options"]]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failure(f"mount error: {done.stderr.strip()}\n", 32)


def run_fork_with_timeout(seconds: float, function: Callable[[], str]) -> str:
    """Returns the result of FUNCTION from a child that is killed on timeout (PVE::Tools::run_fork_with_timeout)."""
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        with contextlib.suppress(OSError):
            os.write(writing, function().encode())
        os._exit(0)
    os.close(writing)
    answers, _, _ = select.select([reading], [], [], seconds)
    found = os.read(reading, 4096).decode() if answers else ""
    os.close(reading)
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
    return found


def _df(path: str) -> tuple[int, int, int]:
    disk = os.statvfs(path)
    return (
        disk.f_blocks * disk.f_frsize // 1024,
        (disk.f_blocks - disk.f_bfree) * disk.f_frsize // 1024,
        disk.f_bavail * disk.f_frsize // 1024,
    )


def _source(section: sections.Section) -> str:
    server = section["server"]
    return f"{f'[{server}]' if ':' in server else server}:{section['export']}".rstrip("/")


def _succeeds(words: list[str]) -> bool:
    """Returns whether a command succeeds within the timeout of check_connection (PVE::Tools::run_command)."""
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, timeout=10, check=False)
    except subprocess.TimeoutExpired:
        return False
    return done.returncode == 0
