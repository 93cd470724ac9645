"""Sorts the tests into tiers. The Makefile has the command for each.

quick   Needs only Python, git and /bin/sh. `pytest` without arguments runs it.
core    The variants that are marked `core`, all variants of the quick tier's tests that are marked `not_quick`, and
        unmarked tests outside the quick tier's folders.
ci      One variant of every other test function, unless it needs a booted lab or is marked `weekly`.
weekly  All remaining tests.

`make check` runs the quick tier, and the core and ci tests of the changed subjects (check.py).
Tests with the marker `vm` (docs/development/lab-vm.md) are in no tier: they run only when their path is given.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

import pytest
from sandbox.shells import SHELLS

TIERS = ("quick", "core", "ci", "weekly")
REQUIREMENT_MARKERS = ("sandbox", "lab", "faults", "browser", "shells", "needs", "package_index", "slow")
"""The markers that keep a test out of the quick tier."""
DEFAULT_SHELL = "dash"


def get_requested_tiers(config: pytest.Config) -> list[str]:
    """Returns the tiers to run: quick by default, or no tier for all tests of the paths on the command line."""
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    return list(config.option.tier or ([] if has_paths else ["quick"]))


def assign_tiers(items: Sequence[pytest.Item]) -> dict[pytest.Item, str]:
    """Returns the tier of each test, or "" if it is in none."""
    tiers = {item: _get_declared_tier(item) for item in items}
    functions: dict[tuple[object, str], list[pytest.Item]] = defaultdict(list)
    for item in items:
        functions[item.parent, getattr(item, "originalname", item.name)].append(item)
    for variants in functions.values():
        if any(tiers[item] in ("quick", "core", "ci") for item in variants):
            continue
        candidates = [item for item in variants if tiers[item] and not _is_weekly_only(item)]
        if candidates:
            tiers[min(candidates, key=_uses_other_shell)] = "ci"
    return tiers


def is_quick(item: pytest.Item) -> bool:
    """Returns whether the test is in the quick tier."""
    return _get_declared_tier(item) == "quick"


def _get_declared_tier(item: pytest.Item) -> str:
    markers = {marker.name for marker in item.iter_markers()}
    if "vm" in markers:
        return ""
    if markers.isdisjoint(REQUIREMENT_MARKERS):
        quick_folders = tuple(f"{path}/" for path in item.config.getini("testpaths"))
        is_fast = item.nodeid.startswith(quick_folders) and "not_quick" not in markers
        return "quick" if is_fast else "core"
    if "weekly" in markers:  # also if its module is marked `core`
        return "weekly"
    for tier in ("core", "ci"):
        if any(_selects_variant(marker, item) for marker in item.iter_markers(tier)):
            return tier
    return "weekly"


def _is_weekly_only(item: pytest.Item) -> bool:
    return any(item.get_closest_marker(name) for name in ("lab", "weekly"))


def _selects_variant(marker: pytest.Mark, item: pytest.Item) -> bool:
    """Returns whether the variant runs in the default shell, and its ID contains all arguments of the marker."""
    variant = getattr(item, "callspec", None)
    return variant is None or (not _uses_other_shell(item) and all(word in variant.id for word in marker.args))


def _uses_other_shell(item: pytest.Item) -> bool:
    return not get_shells(item) <= {DEFAULT_SHELL}


def get_shells(item: pytest.Item) -> set[str]:
    """Returns the shells that the parameters of this variant name."""
    variant = getattr(item, "callspec", None)
    return {value for value in variant.params.values() if isinstance(value, str)} & SHELLS.keys() if variant else set()


def select_tests(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselects the tests outside the requested tiers."""
    if requested := get_requested_tiers(config):
        tiers = assign_tiers(items)
        config.hook.pytest_deselected(items=[item for item in items if tiers[item] not in requested])
        items[:] = [item for item in items if tiers[item] in requested]
    # The longest tests start first, so that all workers finish at about the same time.
    items.sort(key=lambda item: item.get_closest_marker("lab") is None)


def count_processors() -> int:
    """Returns how many processors this run may use. A container may have fewer than the machine."""
    count = len(os.sched_getaffinity(0))
    for files in (
        ("/sys/fs/cgroup/cpu.max",),
        ("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "/sys/fs/cgroup/cpu/cpu.cfs_period_us"),
    ):
        try:
            quota, period = " ".join(Path(file).read_text() for file in files).split()
        except (OSError, ValueError):
            continue
        if quota.isdigit():
            count = min(count, max(1, round(int(quota) / int(period))))
    return count
