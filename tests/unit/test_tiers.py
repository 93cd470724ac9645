"""Every test function that needs no lab has a variant in CI, unless it is marked `weekly`."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

CONFTEST = """
import tiers

def pytest_collection_modifyitems(items):
    for item, tier in tiers.assign_tiers(items).items():
        print("TIER", item.name, tier or "none")
"""
TESTS = """
from pytest import mark

def test_plain(): ...

@mark.not_quick
@mark.parametrize("shell", ["dash", "bash"])
def test_not_quick(shell): ...

@mark.sandbox
@mark.parametrize("shell", ["busybox", "dash", "bash"])
def test_unmarked(shell): ...

@mark.sandbox
@mark.parametrize("shell", ["busybox", "bash"])
def test_without_dash(shell): ...

@mark.sandbox
@mark.core("b")
@mark.parametrize("case", "ab")
def test_core(case): ...

@mark.sandbox
@mark.ci("b")
@mark.parametrize("case", "ab")
def test_chosen(case): ...

@mark.sandbox
@mark.core("renamed")
@mark.parametrize("case", "ab")
def test_stale_marker(case): ...

@mark.sandbox
@mark.core
@mark.weekly
def test_expensive(): ...

@mark.lab
def test_lab(): ...

@mark.lab
@mark.vm
def test_vm(): ...
"""


@pytest.fixture(scope="module")
def assigned(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Returns the tier of each test in TESTS."""
    folder = tmp_path_factory.mktemp("tiers")
    (folder / "quick").mkdir()
    (folder / "quick" / "test_example.py").write_text(TESTS)
    (folder / "conftest.py").write_text(CONFTEST)
    (folder / "pytest.ini").write_text(f'[pytest]\ntestpaths = quick\npythonpath = "{Path(__file__).parents[1]}"\n')
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-s"]
    output = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout
    return dict(line.split()[1:] for line in output.splitlines() if line.startswith("TIER "))


@pytest.mark.parametrize(
    "expected",
    [
        {"test_plain": "quick"},
        {"test_not_quick[dash]": "core", "test_not_quick[bash]": "core"},
        {"test_unmarked[busybox]": "weekly", "test_unmarked[dash]": "ci", "test_unmarked[bash]": "weekly"},
        {"test_without_dash[busybox]": "ci", "test_without_dash[bash]": "weekly"},
        {"test_core[a]": "weekly", "test_core[b]": "core"},
        {"test_chosen[a]": "weekly", "test_chosen[b]": "ci"},
        {"test_stale_marker[a]": "ci", "test_stale_marker[b]": "weekly"},
        {"test_expensive": "weekly", "test_lab": "weekly", "test_vm": "none"},
    ],
    ids=lambda expected: next(iter(expected)).partition("[")[0],
)
def test_each_variant_is_in_its_tier(assigned: dict[str, str], expected: dict[str, str]) -> None:
    assert {name: assigned[name] for name in expected} == expected
