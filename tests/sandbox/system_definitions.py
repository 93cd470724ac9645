"""Reads the folder that defines a system, including what it inherits from a base system.

``like = "NAME"`` in system.toml names the base system. A key of system.toml replaces the inherited one, tables are
merged, and `opaque` and `absent` are appended. Files below root/, packages and owned files override the inherited
ones. A unit replaces the inherited unit of the same name in place, and new units come first. ``units_like = "NAME"``
inherits the units from that system instead. ``[without]`` lists the `units`, `packages` and `files` that are not
inherited.
"""

import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

SYSTEMS = Path(__file__).parent / "systems"
Units = dict[str, dict[str, object]]


@dataclass
class SystemDefinition:
    """The definition of a system. data is its system.toml, and files is {path: the file with its content}."""

    data: dict[str, Any] = field(default_factory=dict)
    files: dict[str, Path] = field(default_factory=dict)
    units: Units = field(default_factory=dict)
    packages: dict[str, str] = field(default_factory=dict)
    owned: dict[str, str] = field(default_factory=dict)


def read_definition(name: str) -> SystemDefinition:
    """Reads the folder of the system NAME. Raises FileNotFoundError if there is none."""
    folder = SYSTEMS / name
    data = tomllib.loads((folder / "system.toml").read_text())
    like = data.pop("like", None)
    base = read_definition(like) if like else SystemDefinition()
    units = read_definition(data.pop("units_like")).units if "units_like" in data else base.units
    without = data.pop("without", {})
    return SystemDefinition(
        data=_merge(base.data, data),
        files=_exclude(base.files, without.get("files", ())) | _list_files(folder / "root"),
        units=_merge_units(_exclude(units, without.get("units", ())), folder),
        packages=_exclude(base.packages, without.get("packages", ())) | _read_pairs(folder / "packages"),
        owned={path: n for path, n in base.owned.items() if path not in without.get("files", ())}
        | _read_pairs(folder / "owned"),
    )


def _merge(base: dict[str, Any], own: dict[str, Any]) -> dict[str, Any]:
    found = dict(base)
    for key, value in own.items():
        if isinstance(value, dict):
            value = {**base.get(key, {}), **value}
        elif key in ("opaque", "absent"):
            value = [*base.get(key, ()), *value]
        found[key] = value
    return found


def _exclude(base: dict[str, Any], names: list[str] | tuple[str, ...]) -> dict[str, Any]:
    """Returns BASE without NAMES, and asserts that it has all of them."""
    missing = [name for name in names if name not in base]
    assert not missing, f"the neighbour has none of these: {missing}"
    return {name: value for name, value in base.items() if name not in names}


def _list_files(top: Path) -> dict[str, Path]:
    return {"/" + str(path.relative_to(top)): path for path in sorted(top.rglob("*")) if path.is_file()}


def _merge_units(base: Units, folder: Path) -> Units:
    path = folder / "units.toml"
    own: Units = tomllib.loads(path.read_text()) if path.exists() else {}
    first = {name: keys for name, keys in own.items() if name not in base}
    return first | {name: own.get(name, keys) for name, keys in base.items()}


def _read_pairs(path: Path) -> dict[str, str]:
    """Returns the two-word lines of a file as a dictionary, which is empty if the file does not exist."""
    return dict(line.split() for line in path.read_text().splitlines()) if path.exists() else {}
