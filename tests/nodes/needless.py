"""Whoever refuses everything loses nothing: a node that is refused gets the script of the last release, too."""

from __future__ import annotations

import functools
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from . import described
from .told import Told
from .trial import trial
from .words import Words

RULE = "no node is refused that the last release sets up without loss"
NO_LOSS = ("rollback", "an imported node", "a second apply", "after a reboot there is")
"""How rules begin that the last release may break, and still have set a node up."""
TO_SWITCH = 20
"""Seconds; many switches of the last release fail, and each of those takes them all."""


def judged(told: Told, earlier: Callable[[Words], Told]) -> Told:
    """TOLD, with a violation if it is a refusal, and EARLIER sets up the same node and loses nothing."""
    if not told.end.startswith("refused: "):
        return told
    # What a first try has lost could not be lost again.
    then = earlier(replace(told.words, forms=tuple(form for form in told.words.forms if form.confirms)))
    told.log.append("\n".join([f"--- the last release: {then.end}", *map(str, then.violations)]))
    if then.end == "went through" and all(one.rule.startswith(NO_LOSS) for one in then.violations):
        told.add(RULE, told.end.removeprefix("refused: "))
    return told


def trial_beside(release: Path, words: Words, *, with_plan: bool = False) -> Told:
    """The trial of a node, whose refusal is judged by the pvegen in the folder RELEASE."""
    build = functools.partial(described.script, source=release)
    return judged(trial(words, with_plan=with_plan), functools.partial(trial, build=build, seconds=TO_SWITCH))
