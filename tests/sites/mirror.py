"""A signed APT repository with one package, and nodes whose real APT and dpkg can install it."""

from __future__ import annotations

import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from helpers.apt_repository_support import sign_release
from lab import packages
from sandbox import Sandbox, make_once
from sandbox.base import get_base_root
from sandbox.iso import SUITES

from .description import MEDIUM, PACKAGE


@dataclass(frozen=True)
class Snapshot:
    """The files of a mirror by their paths, and the keys that have signed them."""

    files: dict[str, bytes]
    keys: bytes

    def publish(self, folder: Path) -> None:
        for path, content in self.files.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(content)


def get_snapshot(target: str, *, is_expired: bool = False) -> Snapshot:
    fields = "Valid-Until: Wed, 08 Jan 2025 00:00:00 UTC\n" if is_expired else ""
    return make_once(f"site mirror of {target}: {fields}", lambda: _build_snapshot(SUITES[target], fields))


def _build_snapshot(release: str, fields: str) -> Snapshot:
    with tempfile.TemporaryDirectory() as sources, tempfile.TemporaryDirectory() as top:
        package = packages.build(Path(sources), PACKAGE, "1", {f"/usr/bin/{PACKAGE}": "#!/bin/sh\n"})
        archive = packages.mirror({f"{release}{suffix}": [package] for suffix in ("", "-updates", "-security")})
        subprocess.run(["tar", "-x", "-C", top], input=archive, check=True)
        keys = b""
        for index in Path(top).glob("dists/*/Release"):
            signed, key = sign_release(fields + index.read_text())
            index.with_name("InRelease").write_bytes(signed)
            keys += key
        files = {}
        for file in filter(Path.is_file, Path(top).rglob("*")):
            for repository in ("debian", "security"):
                files[f"{repository}/{file.relative_to(top)}"] = file.read_bytes()
        return Snapshot(files, keys)


def prepare_apt(node: Sandbox, target: str) -> None:
    """Makes the node trust the mirror, and mounts a copy of it. The packages of its system move to the real dpkg."""
    snapshot = get_snapshot(target)
    keys = snapshot.keys + get_snapshot(target, is_expired=True).keys
    node.put("/usr/share/keyrings/debian-archive-keyring.gpg", keys)
    node.put("/etc/apt/trusted.gpg.d/mirror.gpg", keys)
    for path, content in snapshot.files.items():
        node.put(f"{MEDIUM}/{path}", content)
    node.put("/usr/bin/dpkg-query", (get_base_root() / "usr/bin/dpkg-query").read_bytes(), 0o755)
    status = node.read("/var/lib/dpkg/status")
    for name, version in map(str.split, node.system.packages.splitlines()):
        if f"Package: {name}\n" not in status:
            status += f"Package: {name}\nStatus: install ok installed\nVersion: {version}\n"
            status += "Architecture: all\nMaintainer: none\nDescription: mock\n\n"
            node.put(f"/var/lib/dpkg/info/{name}.list", "")
    node.put("/var/lib/dpkg/status", status)
