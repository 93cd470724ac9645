"""Makes a node smaller that shows a violation."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .compare import Violation
from .told import Told
from .words import Words

Kind = tuple[str, str]


def smallest(
    found: Sequence[tuple[Words, Violation]], kind: Kind, attempt: Callable[[Words], Told]
) -> tuple[Words, Violation]:
    """Of nodes that show a kind of violation the one with the fewest parts, less each part that it shows it without."""
    words, violation = min(found, key=lambda one: len(one[0].forms))
    for form in words.forms:
        fewer = words.without(form)
        shown = [one for one in attempt(fewer).violations if one.kind == kind]
        if shown:
            words, violation = fewer, shown[0]
    return words, violation
