"""The lab's fixtures, the record of a test run, and the node logs of failed scenarios."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from . import leftovers, record, rootfs, states
from .cluster import Lab
from .command_support import run_lab_command
from .requirements import find_missing_programs, require_lab

MakeLab = Callable[..., Lab]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skips a lab test with a clear reason if the lab cannot run, before any fixture creates one."""
    if item.get_closest_marker("lab"):
        require_lab()


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Removes the leftovers of killed labs before any worker starts a scenario, because one scenario kills labs."""
    if find_missing_programs() is None and not session.config.option.collectonly:
        leftovers.clean()


@pytest.fixture
def lab(request: pytest.FixtureRequest) -> Iterator[MakeLab]:
    """Provides lab(text, form=states.fresh, names=(), only=(), **options), which returns a Lab that lasts for the
    test.

    FORM is the initial state of the nodes (states.fresh, prepared, formed, formed_by_pvecm). A saved state is
    reused. ONLY selects the nodes of the state that are started, all by default.
    """
    with ExitStack() as stack:

        def make(text: str, form: states.Form = states.fresh, names: Any = (), only: Any = (), **options: Any) -> Lab:
            kept = states.state(text, form, names) if form is not states.fresh else {}
            return stack.enter_context(Lab(text, only or names, state=kept, **options))

        yield make


@pytest.fixture
def lab_folder(tmp_path: Path) -> Iterator[Path]:
    """A separate lab folder that reuses the existing root file system."""
    (tmp_path / rootfs.root().name).symlink_to(rootfs.root())
    yield tmp_path
    run_lab_command("down", lab=tmp_path)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Iterator[None]:
    """Saves the node logs of a failed scenario while its nodes still exist."""
    outcome = yield
    report = outcome.get_result()  # type: ignore[attr-defined]
    if item.get_closest_marker("lab") is None:
        return
    if report.when == "call":
        report.user_properties += record.build_properties(item)
    if report.when == "call" and report.failed and Lab.active:
        report.sections.append(("lab", f"the logs of the nodes are in {record.keep_logs(item.name, Lab.active)}"))
