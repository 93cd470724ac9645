"""A failed program's own message is shown, and its failure permits nothing. sweep.toml lists the exceptions.

Each scenario runs once undisturbed, and then once for each distinct command line, which fails at its first call.
In the scenario of a guard, each later call fails in turn too.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

import pytest

from . import sample
from .sweep import MARK, SECRET, Outcome, Subject, find_violation, install_interceptors, list_fault_points, run_subject
from .sweep_scenarios import SCENARIOS, Scenario

pytestmark = [pytest.mark.sandbox, pytest.mark.faults, pytest.mark.ci]

REFUSAL = Outcome(78, "REFUSED\n", ["ceph osd tree"], was_disturbed=True)


@contextmanager
def start_subject(scenario: Scenario, folders: pytest.TempPathFactory) -> Iterator[Subject]:
    with scenario.start(folders.mktemp("sweep")) as subject:
        install_interceptors(subject, scenario.destructive)
        yield subject


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_failed_command_shows_its_message_and_permits_nothing(
    name: str, tmp_path_factory: pytest.TempPathFactory
) -> None:
    scenario, violations, disturbed_count = SCENARIOS[name], [], 0
    with start_subject(scenario, tmp_path_factory) as subject:
        undisturbed = run_subject(subject)
        assert undisturbed.status == scenario.status and scenario.text in undisturbed.output, undisturbed.output
        points = list_fault_points(undisturbed.calls, repeats=bool(scenario.destructive))
        for pattern, earlier_calls in sample.pick(points, scenario.sample, name):
            if scenario.changes_node:
                with start_subject(scenario, tmp_path_factory) as fresh:
                    disturbed = run_subject(fresh, pattern, earlier_calls)
            else:
                disturbed = run_subject(subject, pattern, earlier_calls)
            disturbed_count += disturbed.was_disturbed
            violation = find_violation(pattern, undisturbed, disturbed, scenario.destructive)
            verdict = violation or ("passed" if disturbed.was_disturbed else "not reached")
            shortened = pattern if len(pattern) < 200 else f"{pattern[:80]} ... {pattern[-120:]}"
            point = f"call {earlier_calls + 1} of `{shortened}`"
            print(f"{name}: {point}: {verdict}", flush=True)
            if violation:
                difference = difflib.unified_diff(undisturbed.output.splitlines(), disturbed.output.splitlines(), n=0)
                violations.append("\n".join([f"After a failure of {point}, {violation}:", *difference]))
    assert disturbed_count > 0
    assert not violations, "\n\n".join(violations)


@pytest.mark.parametrize(
    ("failing", "disturbed", "violation"),
    [
        ("ceph osd tree", REFUSAL, ""),
        ("ceph osd tree", replace(REFUSAL, output=f"{MARK}\nother"), ""),
        ("ceph osd tree", replace(REFUSAL, output="a guess"), "its result"),
        ("ceph osd tree", replace(REFUSAL, status=0, output=MARK), "it has succ"),
        ("ceph osd tree", replace(REFUSAL, calls=["ceph osd purge 1"]), "it has run"),
        ("ceph osd tree", replace(REFUSAL, output=f"{MARK} {SECRET}"), "it shows the secret"),
        ("openssl pkey -pubout", replace(REFUSAL, output=MARK), "it shows"),
    ],
)
def test_each_kind_of_violation_is_found(failing: str, disturbed: Outcome, violation: str) -> None:
    found = find_violation(failing, REFUSAL, disturbed, ["ceph osd purge *"])
    assert found.startswith(violation) and bool(found) == bool(violation)
