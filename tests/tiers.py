"""The tiers of the tests. What runs in each is chosen here; the commands stand in the Makefile.

quick: `pytest` alone. What Python and /bin/sh are enough for.
ci: what each submission has to pass beside it. Of what needs more, the tests that are marked `ci`, in dash.
rest: each promise that is left: further shells and targets, every kind of fault, the browser, the lab.

In none are the tests of the emulated machine (docs/lab-vm.md), which run by their path.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest

TIERS = ("quick", "ci", "rest")
MORE = ("sandbox", "lab", "faults", "browser", "shells", "needs", "slow")
"""The marks of tests that need more than Python: root, programs, Debian packages, the network, or more time."""
FIRST_SHELL = "dash"


def wanted(config: pytest.Config) -> str:
    """The tier that is asked for: of `pytest` alone the quick one, of what is named by its path all ("")."""
    alone = config.args_source is not pytest.Config.ArgsSource.ARGS
    return str(config.option.tier or ("quick" if alone else ""))


def tier(item: pytest.Item) -> str:
    """The tier that a test is in; "" of one that is in none."""
    if item.get_closest_marker("vm"):
        return ""
    if not any(item.get_closest_marker(name) for name in MORE):
        everybodys = [item.config.rootpath / path for path in item.config.getini("testpaths")]
        return "quick" if {item.path, *item.path.parents} & set(everybodys) else "ci"
    return "ci" if any(_picks(mark, item) for mark in item.iter_markers("ci")) else "rest"


def _picks(mark: pytest.Mark, item: pytest.Item) -> bool:
    """Whether a mark `ci` is for this variant of a test: in dash, and with all that the mark names in its id."""

    variant = getattr(item, "callspec", None)
    return variant is None or (shells_of(item) <= {FIRST_SHELL} and all(word in variant.id for word in mark.args))


def shells_of(item: pytest.Item) -> set[str]:
    """The shells that this variant of a test runs scripts in, beside the first one."""
    from sandbox.shells import SHELLS

    variant = getattr(item, "callspec", None)
    return {value for value in variant.params.values() if isinstance(value, str)} & SHELLS.keys() if variant else set()


def select(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Leaves the tests that are in the tier that is asked for."""
    left = [item for item in items if tier(item) != wanted(config)] if wanted(config) else []
    if left:
        gone = set(left)
        items[:] = [item for item in items if item not in gone]
        config.hook.pytest_deselected(items=left)
    # What takes longest begins first, or the others would have ended long before it.
    items.sort(key=lambda item: item.get_closest_marker("lab") is None)


def processors() -> int:
    """How many processors this run may use: a container may have fewer than the machine."""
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
