"""Runs tests against mutants, each time in a new isolated copy."""

from __future__ import annotations

import re
import sys
import time
from collections.abc import Sequence
from enum import StrEnum
from typing import NamedTuple

import pytest

from mutants.isolation import Isolation, Result
from mutants.mutant import Mutant
from mutants.selection import GOLDEN_TESTS, SANDBOX_TESTS

UNMUTATED_SECONDS = 3600
_FAILED_TEST = re.compile(r"^(?:FAILED|ERROR) (\S+?)(?:\[| |$)", re.MULTILINE)
_WRITE_FILE_AND_RUN = 'cat >"$1" && shift && exec "$@"'


class Verdict(StrEnum):
    CAUGHT = "caught"
    TIMED_OUT = "timed out"
    SURVIVED = "survived"
    UNTESTED = "not tested"


class Outcome(NamedTuple):
    """`reason` names the test that has decided the verdict."""

    verdict: Verdict
    reason: str = ""


class Runner:
    """Judges mutants. `pytest_command` runs the tests whose path is appended, and `jobs` sandbox tests run at once."""

    def __init__(self, isolation: Isolation, pytest_command: Sequence[str], jobs: int = 1) -> None:
        self._isolation, self._pytest_command, self._jobs = isolation, pytest_command, jobs
        self._unmutated: dict[str, tuple[Result, float]] = {}

    def judge(self, mutant: Mutant, tests: Sequence[str]) -> Outcome:
        """Runs these test paths in order, until one notices the mutant."""
        outcome = Outcome(Verdict.SURVIVED, "" if tests else "it has no nearest tests")
        for path in tests:
            unmutated, seconds = self._run_unmutated(path)
            if unmutated.status == pytest.ExitCode.NO_TESTS_COLLECTED:
                continue
            if unmutated.status != pytest.ExitCode.OK:
                outcome = Outcome(Verdict.UNTESTED, f"{path} fails without a mutant")
                continue

            command = ["sh", "-c", _WRITE_FILE_AND_RUN, "sh", mutant.file, *self._build_command(path)]
            result = self._isolation.run(command, 5 * seconds + 60, stdin=mutant.edit.apply(mutant.source))
            if result.status is None:
                return Outcome(Verdict.TIMED_OUT, path)
            if result.status != pytest.ExitCode.OK:
                return _explain_failure(result)
        return outcome

    def _run_unmutated(self, path: str) -> tuple[Result, float]:
        """Returns the result of the tests without a mutant, and their seconds. Each path runs only once."""
        if path not in self._unmutated:
            start = time.monotonic()
            result = self._isolation.run(self._build_command(path), UNMUTATED_SECONDS)
            self._unmutated[path] = result, time.monotonic() - start
            if result.status not in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED):
                print(f"{path} fails without a mutant:\n{result.output}", file=sys.stderr, flush=True)
        return self._unmutated[path]

    def _build_command(self, path: str) -> list[str]:
        options = ["-q", "--exitfirst", "--tb=short", "-rfE", *(f"--deselect={test}" for test in GOLDEN_TESTS)]
        if path.startswith(SANDBOX_TESTS) and self._jobs > 1:
            options += ["-n", str(self._jobs), "--dist", "loadgroup"]
        return [*self._pytest_command, *options, path]


def _explain_failure(result: Result) -> Outcome:
    """Counts a catch only if a test has failed, and not if the isolation or pytest itself has."""
    failed_test = _FAILED_TEST.search(result.output)
    if failed_test:
        return Outcome(Verdict.CAUGHT, failed_test[1])
    last_line = result.output.strip().rpartition("\n")[2]
    return Outcome(Verdict.UNTESTED, f"pytest has ended with status {result.status}: {last_line}")
