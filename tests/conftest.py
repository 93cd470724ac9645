"""Hooks and fixtures for all tests: tiers, requirements, reports, and protection of the real home directory."""

from __future__ import annotations

import fcntl
import gc
import os
import sys
from collections.abc import Generator, Iterator
from pathlib import Path

import pytest
import python_only
import tiers
import worker_groups
from faults import sample, table
from lab import real, record
from sandbox import failure_summary, real_etcnet
from sandbox.once import folder_of_this_run
from sandbox.requirements import describe_missing_needs, describe_missing_shells, require, require_sandbox
from sandbox.signals import restore_signals_for_children

__all__ = ["folder_of_this_run"]


GIT_REPOSITORY_VARIABLES = {
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_INDEX_FILE",
    "GIT_COMMON_DIR",
    "GIT_PREFIX",
    "GIT_OBJECT_DIRECTORY",
}


class TouchedTheRealHome(Exception):
    """A test asked for the real home directory. Give it a tmp_path instead."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--renew", action="store_true", help="rewrite the expected files instead of comparing them")
    parser.addoption(
        "--tier",
        action="append",
        choices=tiers.TIERS,
        help="a tier to run (tests/tiers.py); by default quick, or all tests of the given paths",
    )
    real.check_root()  # in the earliest hook, because the lab's modules read the root when they are imported
    real_etcnet.check_directory()


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> None:
    """Runs the quick tier in parallel by default. Workers inherit the tier, and start no workers of their own."""
    if hasattr(config, "workerinput"):
        return
    config.option.tier = tiers.get_requested_tiers(config)
    if config.option.tier == ["quick"] and getattr(config.option, "numprocesses", 0) is None:
        config.option.numprocesses, config.option.dist = tiers.count_processors(), "worksteal"


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int | None:
    """Adds two workers in the tiers whose nodes often wait, for a join or a network change."""
    if "PYTEST_XDIST_AUTO_NUM_WORKERS" in os.environ:
        return None
    return tiers.count_processors() + 2 * bool({"ci", "weekly"} & set(tiers.get_requested_tiers(config)))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, object]:
    """Lets one worker at a time import a module, so that only the first one compiles it."""
    if not isinstance(collector, pytest.Module):
        return (yield)
    with collector.path.open() as module:
        fcntl.flock(module, fcntl.LOCK_EX)
        return (yield)


def pytest_collection_finish() -> None:
    """Exempts the modules and the collected tests from garbage collection, which would scan them again and again."""
    gc.freeze()


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    real.select(config, items)
    tiers.select_tests(config, items)
    worker_groups.assign_groups(items)


def pytest_configure(config: pytest.Config) -> None:
    """Registers the reports that the controller assembles from the results of all workers."""
    gc.set_threshold(100_000)
    restore_signals_for_children()
    sys.addaudithook(python_only.refuse_other_programs)
    # In a hook or a rebase, git passes its repository to child processes. Tests create their own repositories.
    for name in GIT_REPOSITORY_VARIABLES:
        os.environ.pop(name, None)
    os.environ.pop("PVEGEN_USER", None)
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(table.Collector(), "faults")
        config.pluginmanager.register(record.Collector(), "lab-record")
        config.pluginmanager.register(failure_summary.Collector(), "failure-summary")


def pytest_report_header() -> str:
    return sample.format_header()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skips a test whose requirements are missing, with the reason, before any fixture is set up."""
    if item.get_closest_marker("sandbox"):
        require_sandbox()
        require("this test", describe_missing_shells(tiers.get_shells(item)))
    for mark in item.iter_markers("needs"):
        require("this test", describe_missing_needs(*mark.args))
    failure_summary.forget()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Iterator[None]:
    """Turns skips into failures in CI, and summarizes a failure while its nodes still exist."""
    report: pytest.TestReport = yield  # type: ignore[misc]
    if report.skipped and os.environ.get("CI") == "true" and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", f"skipped, though it must run here: {report.longrepr}"
    if report.failed and (why := failure_summary.format_failure(report)):
        report.user_properties.append(("why", why))
    return report  # type: ignore[return-value]


@pytest.fixture(scope="session", autouse=True)
def _own_cache(folder_of_this_run: Path) -> Iterator[None]:
    """Keeps pvegen's build cache in the folder of this test run."""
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
def _ordinary_path(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Removes the sbin directories from the path of quick tests, because an ordinary Debian user lacks them."""
    if tiers.is_quick(request.node):
        folders = [folder for folder in os.get_exec_path() if Path(folder).name != "sbin"]
        monkeypatch.setenv("PATH", os.pathsep.join(folders))


@pytest.fixture(autouse=True)
def _english(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LC_ALL", "C.UTF-8")


@pytest.fixture
def renew(request: pytest.FixtureRequest) -> bool:
    """Returns whether the expected files are to be rewritten. That is refused in CI."""
    wanted = bool(request.config.getoption("--renew"))
    if wanted and os.environ.get("CI"):
        pytest.fail("--renew is not for CI: a developer must read the new expected files")
    return wanted
