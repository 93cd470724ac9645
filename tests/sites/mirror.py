"""A signed APT repository with one package, and nodes whose real APT and dpkg can install it."""

from __future__ import annotations

import re
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from helpers import workstation
from helpers.medium_support import DATE, DEBIAN_COMPONENTS, DEBIAN_KEYRING, create_key, publish_snapshot
from sandbox import Sandbox
from sandbox.base import get_base_root
from sandbox.iso import SUITES

from .description import MEDIUM, PACKAGE, PROXY
from .spec import SiteSpec

_STATUS = "/var/lib/dpkg/status"
# Root's own command, except that it leaves the node's lists unchanged and gives up early.
_UPDATE = """
set -a; [ ! -f /etc/environment ] || . /etc/environment; RES_OPTIONS='timeout:2 attempts:1'; set +a
mkdir -p /run/lists/partial
apt-get -q -o Dir::State::lists=/run/lists -o pkgCacheFile::Generate=false -o Acquire::Retries=0 \\
    -o Acquire::http::Timeout=10 {options} update 2>&1
rm -r /run/lists"""


@dataclass(frozen=True)
class Snapshot:
    """The files of a mirror by their paths."""

    files: dict[str, bytes]

    def publish(self, folder: Path) -> None:
        for path, content in self.files.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(content)


def get_snapshot(spec: SiteSpec, *, is_expired: bool = False) -> Snapshot:
    heading = f"{DATE}\nValid-Until: Wed, 08 Jan 2025 00:00:00 UTC" if is_expired else DATE
    return _build_snapshot(SUITES[spec["target"]], heading, is_complete=spec["mirror"] == "complete")


@cache
def _build_snapshot(release: str, heading: str, *, is_complete: bool) -> Snapshot:
    suites = [("debian", release), ("security", f"{release}-security")]
    if is_complete:
        suites.append(("debian", f"{release}-updates"))
    components = DEBIAN_COMPONENTS if is_complete else ("main", "contrib")
    with tempfile.TemporaryDirectory() as top:
        for folder, suite in suites:
            publish_snapshot(Path(top, folder), suite, components, [f"{PACKAGE} 1; Maintainer: none"], heading)
        return Snapshot({str(path): data for path, data in workstation.read_tree(Path(top)).items()})


def prepare_apt(node: Sandbox, spec: SiteSpec) -> None:
    """Makes the node trust the mirror, and mounts a copy of it. The packages of its system move to the real dpkg."""
    for path in (f"/{DEBIAN_KEYRING}", "/etc/apt/trusted.gpg.d/mirror.gpg"):
        node.put(path, create_key("debian")[0])
    for path, content in get_snapshot(spec).files.items():
        node.put(f"{MEDIUM}/{path}", content)
    if spec.has("packages.environment-proxy"):
        node.put("/etc/environment", f"http_proxy={PROXY}\n")
    node.put("/usr/bin/dpkg-query", (get_base_root() / "usr/bin/dpkg-query").read_bytes(), 0o755)
    for name, version in map(str.split, node.system.packages.splitlines()):
        add_package(node, name, version, "installed")


def add_package(node: Sandbox, name: str, version: str, state: str) -> None:
    """Adds a package without files to dpkg's status, unless it is there."""
    status = node.read(_STATUS)
    if f"Package: {name}\n" in status:
        return
    status += f"Package: {name}\nStatus: install ok {state}\nVersion: {version}\n"
    node.put(_STATUS, f"{status}Architecture: all\nMaintainer: none\nDescription: mock\n\n")
    node.put(f"/var/lib/dpkg/info/{name}.list", "")


def list_update_faults(node: Sandbox, spec: SiteSpec) -> set[str]:
    """Returns the addresses for which `apt-get update` fails, with the described proxy, or else its other errors."""
    options = f"-o Acquire::http::Proxy={PROXY}" if spec.has("packages.proxy") else ""
    output = node.run(_UPDATE.format(options=options), timeout=300).check().stdout
    addresses = re.findall(r"(?m)^Err:\d+ (\S+)", output)
    return set(addresses or re.findall(r"(?m)^E: .*", output))
