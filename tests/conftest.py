"""What holds for every test: nobody's real home is touched, and messages are in English."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
import tiers
import worker_groups
from faults import sample, table
from lab import real, record
from sandbox import failure_summary
from sandbox.once import folder_of_this_run
from sandbox.requirements import missing, missing_shells, require, require_sandbox
from sandbox.signals import ignore_for_ourselves_alone

__all__ = ["folder_of_this_run"]


GITS_OWN = {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_PREFIX", "GIT_OBJECT_DIRECTORY"}


class TouchedTheRealHome(Exception):
    """A test asked for the home of whoever runs it; give it a tmp_path instead."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--renew", action="store_true", help="write the expected files anew instead of comparing")
    parser.addoption(
        "--tier", choices=tiers.TIERS, help="which tests to run (tests/tiers.py); of what is named by its path all"
    )
    real.check_root()  # in the earliest hook, because the lab's modules read the root when they are imported


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> None:
    """`pytest` alone keeps all processors busy: while a test waits for something, another runs.

    Workers are told the tier, and have no workers of their own.
    """
    if hasattr(config, "workerinput"):
        return
    config.option.tier = tiers.wanted(config)
    if config.option.tier == "quick" and getattr(config.option, "numprocesses", 0) is None:
        config.option.numprocesses, config.option.dist = tiers.processors() + 1, "worksteal"


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int | None:
    """One more than processors where all is of the third tier: nodes that join or take back a network wait most of the time."""
    if "PYTEST_XDIST_AUTO_NUM_WORKERS" in os.environ:
        return None
    return tiers.processors() + (tiers.wanted(config) == "rest")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    real.select(config, items)
    tiers.select(config, items)
    worker_groups.keep_together(items)


def pytest_configure(config: pytest.Config) -> None:
    """The table of faults and the lab's record are put together by the one process to which all workers report."""
    ignore_for_ourselves_alone()
    # Within a hook, or a rebase that runs the tests, git tells its children of its repository: tests make their own.
    for name in GITS_OWN:
        os.environ.pop(name, None)
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(table.Collector(), "faults")
        config.pluginmanager.register(record.Collector(), "lab-record")
        config.pluginmanager.register(failure_summary.Collector(), "last-words")


def pytest_report_header() -> str:
    return sample.told()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """What needs more than is here says in plain words why it is skipped, before any fixture makes anything."""
    if item.get_closest_marker("sandbox"):
        require_sandbox()
        require("this test", missing_shells(tiers.shells_of(item)))
    for mark in item.iter_markers("needs"):
        require("this test", missing(*mark.args))
    failure_summary.forget()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Iterator[None]:
    """In CI nothing is skipped. A failure says why while its nodes are still there."""
    report: pytest.TestReport = yield  # type: ignore[misc]
    if report.skipped and os.environ.get("CI") == "true" and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", f"skipped, though it must run here: {report.longrepr}"
    if report.failed and (why := failure_summary.told(report)):
        report.user_properties.append(("why", why))
    return report  # type: ignore[return-value]


@pytest.fixture(scope="session", autouse=True)
def _own_cache(folder_of_this_run: Path) -> Iterator[None]:
    """What builds keep is kept for the run of the tests, and nowhere else."""
    with pytest.MonkeyPatch.context() as patched:
        patched.setenv("XDG_CACHE_HOME", str(folder_of_this_run / "cache"))
        yield


@pytest.fixture(autouse=True)
def _no_real_home(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> str:
        raise TouchedTheRealHome

    monkeypatch.setattr(os.path, "expanduser", lambda path: refuse() if str(path).startswith("~") else path)
    monkeypatch.setattr(Path, "home", classmethod(refuse))
    monkeypatch.setenv("HOME", "/nonexistent/touched-the-real-home")


@pytest.fixture(autouse=True)
def _english(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LC_ALL", "C.UTF-8")


@pytest.fixture
def renew(request: pytest.FixtureRequest) -> bool:
    """Whether expected files are to be written anew; never in CI."""
    wanted = bool(request.config.getoption("--renew"))
    if wanted and os.environ.get("CI"):
        pytest.fail("--renew is not for CI: expected files are renewed by people, who read them")
    return wanted
