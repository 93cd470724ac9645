"""Detects needless refusals by running the last release on each refused node. Refusing everything would lose
nothing.
"""

from __future__ import annotations

import functools
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from helpers.formats import remove_commit_scripts

from . import descriptions
from .trial import run_trial
from .trial_result import TrialResult
from .words import NodeSpec

RULE = "no node is refused that the last release sets up without loss"
NO_LOSS = ("rollback", "an imported node", "a second apply", "after a reboot there is")
"""The prefixes of the rules that the last release may violate and still count as having set up the node."""
CONFIRM_SECONDS = 20
"""The confirmation timeout. Many network changes of the last release fail, and each of them takes this long."""


def check_refusal(result: TrialResult, earlier: Callable[[NodeSpec], TrialResult]) -> TrialResult:
    """Returns RESULT, with an added violation if it is a refusal and EARLIER sets up the same node without loss."""
    if not result.end.startswith("refused: "):
        return result
    # Omits the unconfirmed first attempt, because anything that it loses could not be lost again.
    then = earlier(replace(result.words, forms=tuple(form for form in result.words.forms if form.confirms)))
    result.log.append("\n".join([f"--- the last release: {then.end}", *map(str, then.violations)]))
    if then.end == "went through" and all(one.rule.startswith(NO_LOSS) for one in then.violations):
        result.add(RULE, result.end.removeprefix("refused: "))
    return result


def run_trial_against_release(release: Path, words: NodeSpec, *, with_plan: bool = False) -> TrialResult:
    """Runs the trial of a node, and checks a refusal against the pvegen in the folder RELEASE."""

    def build(description: str) -> str:
        return descriptions.build_script(remove_commit_scripts(description), release)

    return check_refusal(
        run_trial(words, with_plan=with_plan), functools.partial(run_trial, build=build, seconds=CONFIRM_SECONDS)
    )
