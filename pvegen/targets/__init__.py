"""Loads the targets: the combinations of OS and Proxmox VE version that nodes can run.

Each target is defined by a TOML file in this folder, such as pve-9.toml. Its keys, called facts or properties, give the
system's paths, service names and features.
"""

import hashlib
import os
import tomllib
from functools import cache
from typing import Any

from pvegen.compat.targets.added_facts import ADDED_FACTS
from pvegen.support import textfile
from pvegen.targets.facts import FILE, list_os_definition_files
lazy from pvegen.targets import sections
lazy from pvegen.targets.validation import validate_os_definition_folder

_FOLDER = os.path.dirname(__file__)


class Target:
    """One supported combination of OS and Proxmox VE version.

    - `name`: the value of `cluster.target` that selects it.
    - `title`: its human-readable name.
    - `data`: its properties, such as file paths and service names, by section of its definition file.
    """

    def __init__(self, name: str, title: str, data: dict[str, Any]) -> None:
        self.name = name
        self.title = title
        self.data = data

        self.pve: sections.Pve = data["pve"]
        self.release: sections.Release = data["release"]
        self.network: sections.Network = data["network"]
        self.packages: sections.Packages = data["packages"]
        self.time: sections.Time = data["time"]
        self.ssh: sections.Ssh = data["ssh"]
        self.rrdcached: sections.Rrdcached = data["rrdcached"]
        self.corosync: sections.Corosync = data["corosync"]
        self.pvecm: sections.Pvecm = data["pvecm"]
        self.services: sections.Services = data["services"]

    @property
    def may_be_classic(self) -> bool:
        """Whether nodes may use classic ifupdown, which has no ifreload, instead of ifupdown2."""
        return self.network["manager"] == "ifupdown2" and "ifreload" not in self.release["commands"]


class Targets:
    """All supported combinations of OS and Proxmox VE version: built in, or defined in the user's own folder.

    A user's definition replaces a built-in one of the same name. All of the user's definitions are validated before any
    is used.
    """

    def __init__(self, site: str | os.PathLike[str] | None = None) -> None:
        """Find the definition files of all supported operating systems.

        `site` is a folder with the user's additional definitions. Raises UserError if any of those is invalid.
        """
        self._paths = _find_os_definition_files(_FOLDER)
        self._loaded: dict[str, Target] = {}
        self._site_paths: dict[str, str] = {}
        if site is not None:
            validate_os_definition_folder(os.fspath(site))
            self._site_paths = _find_os_definition_files(os.fspath(site))
        self._paths |= self._site_paths
        self._names = sorted(self._paths, key=_get_release_sort_key)

    def list_names(self) -> list[str]:
        """Return the names of all supported operating systems, sorted by distribution and release."""
        return self._names

    def load(self, name: str) -> Target:
        """Return the definition of the supported OS with this name. Raises KeyError if the name is unknown."""
        if name not in self._loaded:
            data = tomllib.loads(self.read_text(name))
            # A user's file may have been written before pvegen introduced these keys.
            for (section, key), default in ADDED_FACTS.items():
                data.setdefault(section, {}).setdefault(key, default)
            self._loaded[name] = Target(name, data["title"], data)
        return self._loaded[name]

    def hash_site_files(self) -> str:
        """Return the SHA-256 of the user's own definitions, or "" without any."""
        texts = [f"{name}\0{self.read_text(name)}\0" for name in sorted(self._site_paths)]
        return hashlib.sha256("".join(texts).encode()).hexdigest() if texts else ""

    def read_text(self, name: str) -> str:
        """Return the text of the file that defines a supported OS. Raises KeyError if the name is unknown."""
        return textfile.read_text_file(self._paths[name])


def _find_os_definition_files(folder: str) -> dict[str, str]:
    """Return {OS name: file path} for the OS definition files in a folder."""
    return {name.removesuffix(FILE): os.path.join(folder, name) for name in list_os_definition_files(folder)}


def _get_release_sort_key(name: str) -> tuple[str, int, str]:
    """Sort by number, so that alt-p9 precedes alt-p10."""
    distribution, _, rest = name.partition("-")
    release = rest.partition("-")[0]
    digits = "".join(filter(str.isdigit, release))
    return distribution, int(digits or 0), name


@cache
def get_builtin_targets() -> Targets:
    """Return the combinations of OS and Proxmox VE version that pvegen supports out of the box."""
    return Targets()


def list_builtin_target_names() -> list[str]:
    """Return the names of the combinations of OS and Proxmox VE version that pvegen supports out of the box."""
    return get_builtin_targets().list_names()


def load_builtin_target(name: str) -> Target:
    """Return pvegen's built-in definition of the OS with this name. Raises KeyError if the name is unknown."""
    return get_builtin_targets().load(name)
