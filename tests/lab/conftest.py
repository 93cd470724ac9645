"""The `lab` fixture, the record of a test run, and the node logs of failed scenarios."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

import pytest
from faults import sample

from . import leftovers, real, record, states
from .cluster import Lab
from .descriptions import TARGETS
from .requirements import find_missing_programs, require_lab

MakeLab = Callable[..., Lab]


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Runs each fault scenario on one target, chosen by the seed, unless all cases or specific tests are requested."""
    if sample.EVERY or real.is_real() or config.option.keyword or any("::" in word for word in config.args):
        return
    left = [item for item in items if _is_deselected(item)]
    if left:
        items[:] = [item for item in items if item not in left]
        config.hook.pytest_deselected(items=left)


def _is_deselected(item: pytest.Item) -> bool:
    """Returns whether the scenario runs only on another target."""
    target = getattr(item, "callspec", None) and item.callspec.params.get("target")  # type: ignore[attr-defined]
    if target is None or not item.path.name.startswith("test_wrong_") or item.get_closest_marker("both_targets"):
        return False
    return bool(target != sample.make_rng("target", item.originalname).choice(TARGETS))  # type: ignore[attr-defined]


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
