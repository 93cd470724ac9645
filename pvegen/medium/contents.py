"""Finds the packages for a medium: the USB disk or folder from which air-gapped nodes install their updates.

For each node, a Resolver simulates the apt-get commands that the node will run. A state is APT's view of the node's
installed packages and keys. An upgrade has two stages: the last updates of the old release, and then the new release.
An update within one release has only the last stage.
"""

import contextlib
import io
import re
import subprocess
import tarfile
from collections.abc import Sequence
from pathlib import Path

from pvegen.compose.update import get_kernel_package_prefix
from pvegen.describe.derivation.views import NodeView, View
from pvegen.medium import medium_error
from pvegen.medium.apt import Apt, AptFailure
from pvegen.medium.package_data import PackageState
from pvegen.medium.repositories import Repository
from pvegen.medium.resolver import Package, Resolver
from pvegen.openpgp import convert_to_binary
from pvegen.tables.kernel.derivation import derive_kernel_pin
from pvegen.tables.packages.plan import list_described_packages
from pvegen.targets import Target

# The packages that Proxmox's upgrade checker may advise (check_bootloader and check_cpu_microcode_package in
# PVE::CLI::pve8to9). The patterns also match nothing without an error.
_ADVISED_NAMES = ("systemd-boot-efi", "systemd-boot-tools", "grub-efi-amd64", "amd64-microcode", "intel-microcode")
_ADVISED = ["install", *(f"?exact-name({name})?architecture(amd64)?not(?virtual)" for name in _ADVISED_NAMES)]
_REINSTALL_GRUB = ["--reinstall", "install", "grub-efi-amd64"]
# The options of write_apt_options in a node script.
_INSTALL = ["--no-install-recommends", "-oAPT::Get::Upgrade-By-Source-Package=false", "install"]
_KEY_FOLDERS = ("./etc/apt/trusted.gpg.d/", "./usr/share/keyrings/")


class Contents:
    """Collects the needed package files of all nodes in `packages`.

    - `folder`: a folder for temporary files.
    - `copy`: the folder with the downloaded indexes of the repositories.
    - `online`: the APT configuration that downloads from the mirrors.
    """

    def __init__(self, folder: Path, copy: Path, online: Apt) -> None:
        self.packages: set[Package] = set()
        self._folder, self._copy, self._online = folder, copy, online
        # Caches, because nodes in the same state ask the same questions.
        self._resolvers: dict[object, Resolver] = {}
        self._results: dict[object, list[Package]] = {}
        self._states: dict[object, PackageState] = {}

    def add_first_stage(self, node: str, state: PackageState, repositories: Sequence[Repository]) -> PackageState:
        """Adds the last updates of the release before an upgrade, and returns the node's state after them."""
        resolver = self._get_resolver(node, state, repositories)
        updates = self._add(resolver, state, ["dist-upgrade"])
        updated = self._predict(resolver, state, ["dist-upgrade"])
        self._add_advised_packages(resolver, state, updated, is_upgrade=True)

        keys = dict(state.keys)
        for package in updates:
            if "-archive-keyring_" in package.path:
                keys |= self._extract_keys(package)
        return updated._replace(keys=tuple(keys.items()))

    def add_last_stage(
        self,
        view: View,
        target: Target,
        node: NodeView,
        state: PackageState,
        repositories: Sequence[Repository],
        *,
        is_upgrade: bool,
    ) -> None:
        """Adds a node's update or upgrade to the described release, and the described packages that it lacks."""
        update = ["dist-upgrade"]
        pin = derive_kernel_pin(view.description, node.node)
        if pin and not pin.endswith("-pve"):  # a kernel series such as "6.14", not an exact version
            series_package = get_kernel_package_prefix(target) + pin
            if not state.get_version(series_package):
                update.append(series_package)
        resolver = self._get_resolver(node.name, state, select_usable_repositories(repositories, state))
        self._add(resolver, state, update)

        if not (is_upgrade or state.get_version("dkms") or _format_installation(view, node, state)):
            return
        updated = self._predict(resolver, state, update)
        self._add_advised_packages(resolver, state, updated, is_upgrade=is_upgrade, pin=pin or "")

        # The node script may run before or after the update.
        self.add_installation(view, node, updated, repositories)
        if not is_upgrade:
            with contextlib.suppress(AptFailure):
                self.add_installation(view, node, state, repositories)

    def add_installation(
        self, view: View, node: NodeView, state: PackageState, repositories: Sequence[Repository]
    ) -> None:
        """Adds the described packages that a node in this state lacks, and the dependencies that it lacks."""
        # The node script writes the described keys before it installs.
        keys = dict(state.keys) | {repository.keyring: repository.key for repository in repositories if repository.key}
        resolver = self._get_resolver(node.name, state._replace(keys=tuple(keys.items())), repositories)
        if installation := _format_installation(view, node, state):
            self._add(resolver, state, installation)

    def _add_advised_packages(
        self, resolver: Resolver, state: PackageState, updated: PackageState, *, is_upgrade: bool, pin: str = ""
    ) -> None:
        """Adds the packages that update.sh may ask the administrator to install before the reboot."""
        commands = [_ADVISED, _REINSTALL_GRUB] if is_upgrade else []
        if state.get_version("dkms"):
            commands += [["install", name] for name in _list_header_packages(state, updated, pin)]
        for arguments in commands:
            with contextlib.suppress(AptFailure):
                self._add(resolver, updated, arguments)

    def _get_resolver(self, node: str, state: PackageState, repositories: Sequence[Repository]) -> Resolver:
        identity = (tuple(repositories), state.architectures, state.keys)
        if identity not in self._resolvers:
            folder = self._folder / f"resolver-{len(self._resolvers)}"
            try:
                self._resolvers[identity] = Resolver(folder, self._copy, repositories, state)
            except AptFailure as failure:
                raise medium_error("rejected", node=node, output=failure.output) from None
        return self._resolvers[identity]

    def _add(self, resolver: Resolver, state: PackageState, arguments: Sequence[str]) -> list[Package]:
        question = (resolver, state, *arguments)
        if question not in self._results:
            self._results[question] = resolver.list_packages(state, arguments)
            self.packages.update(self._results[question])
        return self._results[question]

    def _predict(self, resolver: Resolver, state: PackageState, arguments: Sequence[str]) -> PackageState:
        question = (resolver, state, *arguments)
        if question not in self._states:
            self._states[question] = resolver.predict_state(state, arguments)
        return self._states[question]

    def _extract_keys(self, package: Package) -> dict[str, bytes]:
        """Returns the keyrings that a package installs. No file of it is written or run."""
        path = self._online.folder / "var/cache/apt/archives/partial" / Path(package.path).name
        if not path.exists():
            self._online.download([(package.url, path, package.checksum)])
        files = subprocess.run(["dpkg-deb", "--fsys-tarfile", str(path)], capture_output=True, check=True).stdout
        keys = {}
        with tarfile.open(fileobj=io.BytesIO(files)) as archive:
            for name in archive.getnames():
                if name.startswith(_KEY_FOLDERS) and name.endswith((".gpg", ".asc")):
                    with contextlib.suppress(KeyError):  # a link whose target is outside the archive
                        stream = archive.extractfile(name)
                        keys[name.removeprefix(".")] = convert_to_binary(stream.read() if stream else b"")
        return keys


def select_usable_repositories(repositories: Sequence[Repository], state: PackageState) -> list[Repository]:
    """Returns the repositories that a node can verify now. A [[packages.repository]] gets its key only by an apply."""
    return [repository for repository in repositories if not repository.key or repository.keyring in dict(state.keys)]


def _list_header_packages(state: PackageState, updated: PackageState, pin: str) -> list[str]:
    """Returns the headers of the new, the newest and the pinned kernel, and those of their series."""
    kernels = _list_kernels(updated)
    pinned = [name for name in kernels if re.search(rf"-kernel-{re.escape(pin)}([.]|$)", name)]
    new = set(kernels) - set(_list_kernels(state))
    bootable = new | {*kernels[-1:], *pinned[-1:]}
    headers = {name.replace("-kernel-", "-headers-") for name in bootable}
    series_headers = {name.rpartition(".")[0] for name in headers}
    return sorted(headers | series_headers)


def _list_kernels(state: PackageState) -> list[str]:
    """Returns the installed kernel images, the oldest first, with names such as proxmox-kernel-6.14.8-2-pve."""
    names = re.findall(r"(?m)^Package: ((?:proxmox|pve)-kernel-\d[\w.-]{1,40}-pve(?:-signed)?)$", state.status)
    installed = [name.removesuffix("-signed") for name in names if state.get_version(name)]
    return sorted(installed, key=lambda name: [int(number) for number in re.findall(r"\d+", name)])


def _format_installation(view: View, node: NodeView, state: PackageState) -> list[str] | None:
    """Returns the arguments with which the node script would run apt-get, or None if no package is missing."""
    install, remove = list_described_packages(view.description, node.node)
    missing = [name for name in install if not state.get_version(name)]
    unwanted = [f"{name}-" for name in remove if state.get_version(name)]
    return [*_INSTALL, *missing, *unwanted] if missing else None
