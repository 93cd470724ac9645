"""Shrinks a node that shows a violation."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .compare import Violation
from .trial_result import TrialResult
from .words import NodeSpec

Kind = tuple[str, str]


def shrink_node(
    found: Sequence[tuple[NodeSpec, Violation]], kind: Kind, attempt: Callable[[NodeSpec], TrialResult]
) -> tuple[NodeSpec, Violation]:
    """Takes the node with the fewest parts that shows this kind of violation, and removes each part that is not
    needed.
    """
    words, violation = min(found, key=lambda one: len(one[0].forms))
    for form in words.forms:
        fewer = words.without(form)
        shown = [one for one in attempt(fewer).violations if one.kind == kind]
        if shown:
            words, violation = fewer, shown[0]
    return words, violation
