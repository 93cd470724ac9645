"""Targets: the systems that nodes can run, each one TOML file of facts."""

from __future__ import annotations

import os
import tomllib
from dataclasses import dataclass
from functools import cache
from typing import Any

from pvegen import textfile
from pvegen.targets.facts import FILE, LATER, list_target_files

_FOLDER = os.path.dirname(__file__)


@dataclass(eq=False, repr=False)
class Target:
    """One system.

    name: as the description states it; title: for people; data: the facts, by
    section, as the file has them.
    """

    name: str
    title: str
    data: dict[str, Any]

    @property
    def may_be_classic(self) -> bool:
        """Whether nodes may have classic ifupdown, which has no ifreload, in ifupdown2's place."""
        return bool(self.network["manager"] == "ifupdown2") and "ifreload" not in self.release["commands"]

    def __getattr__(self, section: str) -> Any:
        try:
            return self.data[section]
        except KeyError:
            raise AttributeError(f"target {self.name} has no section [{section}]") from None


class Targets:
    """All known targets: pvegen's own, and those of a site's folder, which replace ours of the same name.

    All of a site's targets are checked before any is used.
    """

    def __init__(self, site: str | os.PathLike[str] | None = None) -> None:
        """site: a folder of further targets. Raises Refused where one of them cannot be used."""
        self._paths = _find_target_files(_FOLDER)
        self._loaded: dict[str, Target] = {}
        if site is not None:
            from pvegen.targets.validation import validate_target_folder

            validate_target_folder(os.fspath(site))
            self._paths |= _find_target_files(os.fspath(site))
        self._names = sorted(self._paths, key=_get_release_sort_key)

    def list_names(self) -> list[str]:
        """The names of all targets, sorted by system and release."""
        return self._names

    def load(self, name: str) -> Target:
        """A target by its name; raises KeyError for an unknown one."""
        if name not in self._loaded:
            data = tomllib.loads(self.read_text(name))
            for (section, key), unknown in LATER.items():
                data.setdefault(section, {}).setdefault(key, unknown)
            self._loaded[name] = Target(name, data["title"], data)
        return self._loaded[name]

    def read_text(self, name: str) -> str:
        """The text of a target's file; raises KeyError for an unknown one."""
        return textfile.read_text_file(self._paths[name])


def _find_target_files(folder: str) -> dict[str, str]:
    """The files of targets in a folder, by the targets' names."""
    return {name.removesuffix(FILE): os.path.join(folder, name) for name in list_target_files(folder)}


def _get_release_sort_key(name: str) -> tuple[str, int, str]:
    digits = "".join(c for c in name.split("-")[1] if c.isdigit()) if "-" in name else ""
    return (name.split("-")[0], int(digits or 0), name)


@cache
def get_builtin_targets() -> Targets:
    """The targets that come with pvegen."""
    return Targets()


def list_builtin_target_names() -> list[str]:
    """The names of all targets that come with pvegen."""
    return get_builtin_targets().list_names()


def load_builtin_target(name: str) -> Target:
    """One of the targets that come with pvegen; raises KeyError for an unknown one."""
    return get_builtin_targets().load(name)
