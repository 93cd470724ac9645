"""The node and its cluster as the mocks see them: members, quorum, version, and files in /etc/pve."""

import json
import os
import re
import shlex
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

HERE = os.uname().nodename
PVE = Path("/etc/pve")
NODES = PVE / "nodes"
SETTINGS = Path("/var/lib/standin/settings")


class Failure(Exception):
    """The message and exit status of a command that dies. Proxmox VE's tools exit with errno, or else with 255."""

    def __init__(self, message: str, status: int = 255) -> None:
        super().__init__(message)
        self.status = status


def read_text(path: Path) -> str:
    """Return the content of a file, or an empty string. One read gets it all: a second could be of a newer version."""
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read(1 << 16).decode()
    except OSError:
        return ""


def read_json(path: Path) -> dict[str, Any]:
    return json.loads(read_text(path) or "{}")


def format_json(data: object) -> str:
    return json.dumps(data, separators=(",", ":"))


def write_text(path: Path, text: str) -> None:
    """Replace a file atomically (PVE::Tools::file_set_contents)."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f"{path.name}.tmp.{os.getpid()}")
    temporary.write_text(text)
    temporary.rename(path)


def read_sections(name: str) -> list[tuple[str, str, dict[str, str]]]:
    """Return the type, ID and properties of each section of a file in /etc/pve (PVE::SectionConfig)."""
    found: list[tuple[str, str, dict[str, str]]] = []
    for line in read_text(PVE / name).splitlines():
        if head := re.fullmatch(r"([a-z-]+): *(\S+)\s*", line):
            found.append((head[1], head[2], {}))
        elif found and (body := re.fullmatch(r"\s+(\S+)(?:\s+(.*))?", line)):
            found[-1][2][body[1]] = body[2] or "1"
    return found


def write_sections(name: str, sections: list[tuple[str, str, dict[str, str]]]) -> None:
    blocks = [
        f"{kind}: {key}\n" + "".join(f"\t{option} {value}\n" for option, value in sorted(values.items()))
        for kind, key, values in sections
    ]
    write_text(PVE / name, "".join(f"{block}\n" for block in blocks))


def read_members() -> dict[str, dict[str, Any]]:
    """Return the node list. A node outside a cluster is its only member (PVE::Cluster::get_nodelist)."""
    return read_json(PVE / ".members").get("nodelist", {HERE: {"online": 1}})


def is_quorate() -> bool:
    """Return whether /etc/pve is writable (PVE::Cluster::check_cfs_quorum)."""
    try:
        return bool(os.lstat(PVE / "local").st_mode & 0o200)
    except OSError:
        return False


def require_quorum() -> None:
    if not is_quorate():
        raise Failure("cluster not ready - no quorum?")


def require_node(name: str) -> None:
    """PVE::Cluster::check_node_exists."""
    if name not in read_members():
        raise Failure(f"no such cluster node '{name}'")


def is_at_least(*wanted: int) -> bool:
    """Return whether the node's pve-manager has at least this version."""
    version = read_text(SETTINGS / "pve-version").partition("/")[0]
    return tuple(int(part) for part in re.findall(r"\d+", version)) >= wanted


def read_seconds(name: str, default: float) -> float:
    """Return a duration that a test can set in /var/lib/standin/settings."""
    return float(read_text(SETTINGS / name) or default)


def run_on(node: str, *command: str) -> subprocess.CompletedProcess[str]:
    """Run a command on another member (PVE::SSHInfo::ssh_info_to_command)."""
    options = ["BatchMode=yes", f"HostKeyAlias={node}", f"UserKnownHostsFile={NODES / node / 'ssh_known_hosts'}"]
    words = ["ssh", *(f"-o{option}" for option in options), f"root@{read_members()[node].get('ip', node)}"]
    return subprocess.run([*words, shlex.join(command)], stdin=subprocess.DEVNULL, capture_output=True, text=True)


@contextmanager
def lock_domain(name: str) -> Iterator[None]:
    """Hold a cluster-wide lock (PVE::Cluster::cfs_lock_domain). The lock of a dead process expires after 10 s."""
    path = PVE / "priv/lock" / f"domain-{name}"
    while True:
        if not is_quorate():
            raise Failure(f"cfs-lock 'domain-{name}' error: no quorum!", 13)
        with suppress(OSError):
            path.mkdir(parents=True)
            break
        with suppress(OSError):
            if time.time() - path.stat().st_mtime > 10:
                path.rmdir()
        time.sleep(0.05)
    try:
        yield
    finally:
        with suppress(OSError):
            path.rmdir()


def parse_options(words: list[str], known: set[str], flags: set[str]) -> tuple[list[str], dict[str, str]]:
    """Split a command line into arguments and options (PVE::JSONSchema::get_options). FLAGS need no value."""
    arguments: list[str] = []
    options: dict[str, str] = {}
    rest = list(words)
    while rest:
        word = rest.pop(0)
        if not word.startswith("-"):
            arguments.append(word)
            continue
        name, has_value, value = word.lstrip("-").partition("=")
        if name not in known | flags:
            raise Failure(f"Unknown option: {name}\n400 unable to parse option")
        if not has_value:
            value = "1" if name in flags and rest[:1] not in (["0"], ["1"]) else rest.pop(0)
        if name not in flags or value != "0":
            options[name] = value
    return arguments, options
