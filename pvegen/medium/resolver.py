"""Simulates apt-get for an air-gapped node, to find the packages that its update medium must have.

A PackageState has the node's installed packages, pins and keys. APT reads the indexes from the local folder `copy`, as
the node will from the medium. Reading them from the mirror could give another result, because a pin can match a host.
"""

import re
from collections.abc import Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple
from urllib.parse import quote

from pvegen.medium import medium_error
from pvegen.medium.apt import Apt, Download
from pvegen.medium.indexes import get_download_url
from pvegen.medium.package_data import PackageState, get_field
from pvegen.medium.repositories import Repository


class Package(NamedTuple):
    """A package file. `path` is relative to the medium, and `checksum` is SHA256:HEX."""

    path: str
    url: str
    size: int
    checksum: str


class Resolver:
    """APT with the repositories, architectures and keys of a node. Raises AptFailure if it rejects a signature."""

    def __init__(self, folder: Path, copy: Path, repositories: Sequence[Repository], state: PackageState) -> None:
        self._apt, self._copy, self._repositories = Apt(folder, state.architectures), copy, repositories
        keys = dict(state.keys)
        self._apt.trust(keyring for path, keyring in state.keys if path.startswith("/etc/apt/trusted.gpg"))

        entries = ""
        for number, repository in enumerate(repositories):
            options = ["check-valid-until=false", "check-date=false", "target=Packages"]
            if repository.keyring or repository.mirror_key:
                keyring = self._apt.write(f"{number}.gpg", repository.mirror_key + keys.get(repository.keyring, b""))
                options.append(f"signed-by={keyring}")
            entries += repository.format_entries(f"file:{quote(str(copy / repository.folder))}", *options)
        self._apt.write("etc/apt/sources.list", entries.encode())
        self._apt.run("apt-get", "-qq", "update")

    def list_packages(self, state: PackageState, arguments: Sequence[str]) -> list[Package]:
        """Returns the files that an apt-get command needs on a node in this state."""
        return [self._locate(download) for download in self._apt.list_downloads(*self._load(state), *arguments)]

    def predict_state(self, state: PackageState, arguments: Sequence[str]) -> PackageState:
        """Returns the state after an apt-get command, apart from the keys."""
        simulation = self._apt.run("apt-get", "-qq", "-s", *self._load(state), *arguments)
        native = state.architectures[0]
        stanzas = _index_stanzas(state.status, native)
        for name in re.findall(r"(?m)^Remv (\S+)", simulation):
            stanzas.pop(name, None)

        # "Inst NAME [OLD_VERSION] (NEW_VERSION ..."
        installed = re.findall(r"(?m)^Inst (\S+) (?:\[\S+\] )?\((\S+)", simulation)
        if installed:
            shown = self._apt.run("apt-cache", "show", "--", *(f"{name}={version}" for name, version in installed))
            for name, stanza in _index_stanzas(shown, native).items():
                stanzas[name] = f"{stanza}\nStatus: install ok installed"
        return state._replace(status="".join(f"{stanza}\n\n" for stanza in stanzas.values()))

    def _load(self, state: PackageState) -> list[str]:
        """Writes the node's files, and returns its options. As arguments, they cannot add another option."""
        self._apt.write("status", state.status.encode())
        self._apt.write("var/lib/apt/extended_states", state.automatic.encode())
        self._apt.write("etc/apt/preferences", state.pins.encode())
        recommends = f"APT::Install-Recommends={int(state.installs_recommends)}"
        return ["-o", recommends, "-o", f"APT::Default-Release={state.default_release}"]

    def _locate(self, download: Download) -> Package:
        """Returns the package of a simulated download: its place on the medium, and its URL at the mirror."""
        for repository in self._repositories:
            _, folder, name = download.uri.partition(f"file:{self._copy / repository.folder}/")
            path = PurePosixPath(name)
            if folder and not path.is_absolute() and ".." not in path.parts and path.suffix == ".deb":
                url = f"{get_download_url(repository)}/{quote(str(path))}"
                return Package(f"{repository.folder}/{path}", url, download.size, download.checksum)
        raise medium_error("unsafe_path", uri=download.uri)


def _index_stanzas(text: str, native: str) -> dict[str, str]:
    """Returns the stanzas by the names that APT's simulation prints."""
    stanzas = {}
    for stanza in filter(None, re.split(r"\n\n+", text.strip("\n"))):
        name, architecture = get_field(stanza, "Package"), get_field(stanza, "Architecture")
        stanzas[name if architecture in (native, "all") else f"{name}:{architecture}"] = stanza
    return stanzas
