"""Real nodes: the root file systems that PVEGEN_ROOT and PVEGEN_DEBIAN name, and the tests that run with them."""

import functools
import os
import re
from dataclasses import dataclass
from pathlib import Path

import pytest
from sandbox import workdir

VARIABLE = "PVEGEN_ROOT"
DEBIAN_VARIABLE = "PVEGEN_DEBIAN"
TARGETS = ("pve-7", "pve-8", "pve-9")
"""The targets whose installer uses ifupdown2, which the lab's network configuration is written for."""
MOCK_TARGET = "pve-9"
PACKAGES = ("pve-manager", "pve-cluster", "systemd", "dbus", "ifupdown2", "openssh-server", "python3")


class BadRoot(Exception):
    """PVEGEN_ROOT or PVEGEN_DEBIAN does not name a usable root file system."""


@dataclass(frozen=True)
class RealRoot:
    """A root file system with Proxmox VE installed. The lab never writes to it."""

    path: Path
    version: str
    """The version of pve-manager."""

    @property
    def target(self) -> str:
        return f"pve-{self.version.partition('.')[0]}"

    @functools.cached_property
    def fingerprint(self) -> str:
        """A digest that changes when a program or a configuration file in the root changes."""
        parts = [str(self.path)]
        for top in ("etc", "usr"):
            for folder, _, names in os.walk(self.path / top):
                parts += [f"{folder}/{name} {os.lstat(f'{folder}/{name}').st_mtime_ns}" for name in names]
        return workdir.compute_digest(sorted(parts))


def is_real() -> bool:
    """Returns whether lab nodes run real Proxmox VE instead of the mocks."""
    return bool(os.environ.get(VARIABLE))


def find_root() -> RealRoot | None:
    """Returns the root that PVEGEN_ROOT names, or None if it is not set. Raises BadRoot if it is unusable."""
    return _read_root(Path(os.environ[VARIABLE]).resolve()) if is_real() else None


def get_debian_folder() -> Path:
    """Returns the folder that PVEGEN_DEBIAN names: a plain Debian root, and packages. Raises BadRoot if it lacks one."""
    folder = Path(os.environ[DEBIAN_VARIABLE]).resolve()
    for pattern in ("root/etc/debian_version", "debian/*.deb", "proxmox/*.deb"):
        if not any(folder.glob(pattern)):
            raise BadRoot(
                f'{DEBIAN_VARIABLE}={folder} has no {pattern}. See "Plain Debian" in docs/development/lab.md.'
            )
    return folder


def get_target() -> str:
    """Returns the target for a test that suits any Proxmox VE version: that of the root, or pve-9 on mocks."""
    root = find_root()
    return root.target if root else MOCK_TARGET


@functools.cache
def _read_root(path: Path) -> RealRoot:
    def refuse(fault: str) -> BadRoot:
        return BadRoot(f'ROOT={path} {fault}. See "Real Proxmox VE" in docs/development/lab.md.')

    if not path.is_dir():
        raise refuse("is not a directory")
    if path == Path("/"):
        raise refuse("is this machine's own root file system, but the lab needs a separate one")
    if re.search(r"[:,\\]", str(path)):
        raise refuse("has a colon, comma or backslash in its path, which overlayfs does not accept")
    try:
        versions = _read_versions(path)
    except OSError as error:
        raise refuse(f"is not a Debian root file system (var/lib/dpkg/status: {error.strerror})") from None
    if missing := [name for name in PACKAGES if name not in versions]:
        raise refuse(f"lacks these packages, or they are not configured: {', '.join(missing)}")
    root = RealRoot(path, versions["pve-manager"])
    if root.target not in TARGETS:
        raise refuse(f"has Proxmox VE {root.version}, but the lab boots only {', '.join(TARGETS)}")
    return root


def _read_versions(root: Path) -> dict[str, str]:
    """Returns {package: version} of the installed packages."""
    versions = {}
    for stanza in (root / "var/lib/dpkg/status").read_text(errors="replace").split("\n\n"):
        fields = dict(re.findall(r"(?m)^(Package|Status|Version): (.*)", stanza))
        if fields.get("Status", "").endswith(" installed"):
            versions[fields["Package"]] = fields["Version"]
    return versions


def check_root() -> None:
    """Ends pytest with a usage error if the root is unusable. Makes its path absolute, because tests change directory."""
    try:
        if root := find_root():
            os.environ[VARIABLE] = str(root.path)
        if os.environ.get(DEBIAN_VARIABLE):
            os.environ[DEBIAN_VARIABLE] = str(get_debian_folder())
    except BadRoot as error:
        raise pytest.UsageError(str(error)) from None


def get_scenario_target(item: pytest.Item) -> str:
    """Returns a test's parameter `target`, or else the argument of its marker `target`; "" if it has neither."""
    parameters = getattr(getattr(item, "callspec", None), "params", {})
    marker = item.get_closest_marker("target")
    return str(parameters.get("target") or (marker.args[0] if marker else ""))


def can_run(item: pytest.Item) -> bool:
    """Returns whether a test suits the kind of nodes, mocked or real, that this run has."""
    if item.get_closest_marker("debian"):
        return bool(os.environ.get(DEBIAN_VARIABLE))
    if not is_real():
        return item.get_closest_marker("real") is None
    if item.get_closest_marker("mock_only"):
        return False
    return item.get_closest_marker("lab") is None or get_scenario_target(item) in ("", get_target())


def select(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselects the tests that cannot run. They are not skipped, because a skipped test fails CI."""
    if deselected := [item for item in items if not can_run(item)]:
        items[:] = [item for item in items if can_run(item)]
        config.hook.pytest_deselected(items=deselected)
