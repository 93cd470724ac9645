"""The nodes of a built cluster: their scripts, in the order of running, and the way to each."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pvegen import catalogue
from pvegen.bundle.contents import read_folder, read_manifest
from pvegen.remote import run_error
from pvegen.remote.ssh import Ssh

# What begins like an option would be one to ssh; it takes nothing else with a blank or a control character.
_DESTINATION = re.compile(r"[^\s\x00-\x1f\x7f-][^\s\x00-\x1f\x7f]*")


@dataclass(frozen=True)
class Node:
    """One node. script: its bytes; source: where they stand on the desk; joins: the member that it joins through."""

    name: str
    script: bytes
    source: Path
    joins: str
    address: str
    way: Ssh

    @property
    def checksum(self) -> str:
        """The SHA-256 of the script, in hexadecimal."""
        return hashlib.sha256(self.script).hexdigest()

    @property
    def script_path(self) -> str:
        """Where the script is put on the node."""
        return f"/root/{self.name}.sh"

    @property
    def receipt_path(self) -> str:
        """Where its runs leave their receipt there."""
        return f"/root/{self.name}.receipt"


@dataclass(frozen=True)
class Cluster:
    """A built folder. join, trust, limits: as described; stated: all that is; nodes: in the order of running."""

    name: str
    folder: Path
    join: str
    trust: str
    limits: Mapping[str, int]
    nodes: Sequence[Node]
    stated: Mapping[str, Any]

    @property
    def join_minutes(self) -> int:
        """How long a join may take, as the scripts themselves have it (lock_join)."""
        return (self.limits.get("join", 600) + self.limits.get("quorum", 120)) // 60 + 1

    @property
    def apply_minutes(self) -> int:
        """What no apply takes longer than, with a switch of the network and every wait to its limit."""
        return 30 + sum(self.limits.values()) // 60


def load_cluster(folder: Path, hosts: Sequence[str], way: Callable[[str, str], Ssh]) -> Cluster:
    """The cluster of a folder that is as it was built; Refused where it is not.

    hosts: NODE=DESTINATION, where ssh knows a node by another name than the address that is
    described; way: makes the way to a destination, with that address.
    """
    _, files = read_folder(folder)
    manifest = read_manifest(str(folder), files)
    scripts = {script.file: script for script in manifest.scripts}
    stated = manifest.stated or {}
    try:
        addresses = {str(node["name"]): _get_host_address(node) for node in stated.get("node", ())}
        limits = {name: int(value) for name, value in stated.get("limits", {}).items()}
    except (AttributeError, KeyError, TypeError, ValueError) as error:  # somebody has changed it
        raise catalogue.make_user_error("bundle", "no_manifest", path=folder) from error
    named = _parse_host_options(hosts, [script.node for script in manifest.scripts])
    nodes = []
    for file in manifest.order:
        name, joins = scripts[file].node, scripts[file].joins
        address = addresses.get(name, "")
        destination = named.get(name) or f"root@{address or name}"
        nodes.append(Node(name, files[file], folder / file, joins, address, way(destination, address)))
    return Cluster(manifest.cluster, folder, manifest.join, manifest.trust, limits, nodes, stated)


def _get_host_address(node: Mapping[str, Any]) -> str:
    """What the others know the node by: `hosts_address`, or the address itself; "" where only DNS knows it."""
    address = str(node.get("hosts_address") or node.get("address", "")).partition("/")[0]
    return address if re.fullmatch(r"[0-9.]+", address) else ""


def _parse_host_options(hosts: Sequence[str], known: Sequence[str]) -> dict[str, str]:
    """{node: destination} of what --host says."""
    found = {}
    for host in hosts:
        name, _, destination = host.partition("=")
        if name not in known:
            raise run_error("no_node", node=name, nodes=", ".join(known))
        if not is_valid_ssh_destination(destination):
            raise run_error("no_destination", host=host, node=name)
        found[name] = default_to_root_user(destination)
    return found


def is_valid_ssh_destination(text: str) -> bool:
    """Whether ssh can be given this as a destination, and as nothing else."""
    return _DESTINATION.fullmatch(text) is not None


def default_to_root_user(destination: str) -> str:
    """The destination, with root as the user where it names none."""
    if "@" in destination:
        return destination
    scheme, slashes, rest = destination.rpartition("://")
    return f"{scheme}{slashes}root@{rest}"
