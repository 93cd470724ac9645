#!/usr/bin/env python3
"""Ansible's inventory of all clusters that are built: DIST/<cluster>/manifest.toml; DIST is ./dist by default.

A cluster is a host in the group "clusters", and knows its nodes in the order of running. Where ssh calls
a node otherwise than by its described address, say so in host_vars/<node>.<cluster>.yml: ansible_host.
"""

import hashlib
import json
import os
import tomllib
from pathlib import Path
from typing import Any

SSH = {
    "ansible_user": "root",
    # A login may drop during a network change, so Ansible must reconnect.
    "ansible_ssh_retries": 20,
    "ansible_ssh_extra_args": "-o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3",
    "ansible_python_interpreter": "auto_silent",
}


def has_checksum(path: Path, checksum: str) -> bool:
    """Return whether a file exists and has this SHA-256."""
    return path.is_file() and hashlib.sha256(path.read_bytes()).hexdigest() == checksum


def list_current_checksums(path: Path, manifest: dict[str, Any]) -> dict[str, str]:
    """Return the SHA-256 of each script, or nothing if the local build does not belong to the committed files."""
    # With commit_scripts = false, only the local build has checksums. It can be left from another branch.
    local_path = path.parent / "parts/manifest.toml"
    if "description" not in manifest and local_path.is_file():
        local = tomllib.loads(local_path.read_text("utf-8"))
        if all(has_checksum(path.parent / name, checksum) for name, checksum in local["committed"].items()):
            manifest = local
    return {script["file"]: script["sha256"] for script in manifest["script"] if "sha256" in script}


def main() -> None:
    """Print it, as `ansible-inventory --list` wants it."""
    found: dict[str, dict[str, object]] = {}
    clusters = []
    for path in sorted(Path(os.environ.get("DIST", "dist")).glob("*/manifest.toml")):
        manifest = tomllib.loads(path.read_text("utf-8"))
        cluster = manifest["cluster"]
        clusters.append(cluster)
        scripts = {script["file"]: script for script in manifest["script"]}
        checksums = list_current_checksums(path, manifest)
        stated = {node["name"]: node for node in manifest["stated"]["node"]}
        lets_in = manifest["join"] == "ssh" and manifest["trust"] == "password"
        found[cluster] = {"nodes": [f"{scripts[file]['node']}.{cluster}" for file in manifest["order"]]}
        for file, script in scripts.items():
            name, member = script["node"], script.get("joins")
            address = stated[name].get("hosts_address") or stated[name]["address"].partition("/")[0]
            address = name if address == "keep" else address
            found[f"{name}.{cluster}"] = {
                **SSH,
                "ansible_host": address,
                "address": address,
                "node_name": name,
                "script": str(path.with_name(file).resolve()),
                # Git does not update a script that is not committed.
                "script_is_current": has_checksum(path.with_name(file), checksums.get(file, "")),
                # The member that must authorize this node for the join, unless the description has the keys.
                "member": f"{member}.{cluster}" if member and lets_in else "",
                # Ansible would leave the required password in a file on the node.
                "joins_by_password": bool(member) and manifest["join"] == "api",
            }
    nodes = [name for name in found if name not in clusters]
    groups = {"clusters": {"hosts": clusters}, "nodes": {"hosts": nodes}}
    print(json.dumps({**groups, "_meta": {"hostvars": found}}, indent=2))


if __name__ == "__main__":
    main()
