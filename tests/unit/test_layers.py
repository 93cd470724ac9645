"""Packages depend in one direction, and reach tables through their declarations. layers.toml has the rules."""

from __future__ import annotations

import tomllib
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
from helpers.python_imports import find_direct_imports, find_modules

import pvegen
from pvegen.tables import TABLES

RULES = tomllib.loads(Path(__file__).with_name("layers.toml").read_text("utf-8"))
LAYERS = {package: number for number, packages in enumerate(RULES["layers"]) for package in packages}
EXCEPTIONS = [
    (importer, imported)
    for one in RULES["exception"]
    for importer, patterns in one["allows"].items()
    for imported in patterns
]
MODULES = find_modules(Path(pvegen.__file__).parent)
ROOT_PACKAGES = {"pvegen", "pvegen.compat"}

Import = tuple[str, str]


def shorten_name(module: str) -> str:
    """Returns a module's name as layers.toml writes it."""
    return module.removeprefix("pvegen.").removeprefix("compat.")


def needs_exception(importer: str, imported: str) -> bool:
    """Both names are relative to pvegen."""
    own, other = importer.partition(".")[0], imported.partition(".")[0]
    is_table = any(f"pvegen.{imported}.".startswith(f"{table.__module__}.") for table in TABLES)
    return own != other and (is_table or LAYERS[other] >= LAYERS[own])


def is_allowed_by(names: Import, patterns: Import) -> bool:
    return all(map(fnmatchcase, names, patterns))


def test_every_package_has_a_layer() -> None:
    assert {shorten_name(name).partition(".")[0] for name in MODULES.keys() - ROOT_PACKAGES} == LAYERS.keys()


def test_every_exception_has_a_reason() -> None:
    assert [one["allows"] for one in RULES["exception"] if not one.get("reason")] == []


@pytest.mark.not_quick
def test_exactly_the_listed_imports_break_the_layers() -> None:
    imports = [
        (shorten_name(name), shorten_name(imported))
        for name, path in MODULES.items()
        for imported in find_direct_imports(path, MODULES) - ROOT_PACKAGES
    ]
    found = [names for names in imports if needs_exception(*names)]
    assert [names for names in found if not any(is_allowed_by(names, one) for one in EXCEPTIONS)] == []
    assert [one for one in EXCEPTIONS if not any(is_allowed_by(names, one) for names in found)] == [], "unused"


@pytest.mark.parametrize(
    ("importer", "imported", "expected"),
    [
        ("support.cache", "messages.catalogue", True),
        ("pve.storage", "messages.catalogue", True),
        ("probe.cluster", "tables.storage.probe", True),
        ("probe.cluster", "tables.declaration", False),
        ("tables.jobs.probe", "tables.access.probe", False),
    ],
)
def test_an_upward_import_or_a_named_table_needs_an_exception(importer: str, imported: str, expected: bool) -> None:
    assert needs_exception(importer, imported) == expected
