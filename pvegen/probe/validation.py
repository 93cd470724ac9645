"""What scripts built from imported facts would want of the cluster's files: no more is described than is there."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen import catalogue
from pvegen.describe.derivation.views import View
from pvegen.describe.document.source import Path, Source
from pvegen.describe.load import validate_description
from pvegen.diagnostic import Diagnostic, LineReference
from pvegen.targets import Targets


class Validation(NamedTuple):
    """view: a description with all that is derived; mistakes: what no build would let pass."""

    view: View
    mistakes: list[Diagnostic]

    @property
    def invalid_tables(self) -> set[Path]:
        """The tables that have mistakes, each as ("backup", 0)."""
        return {mistake.path[:2] for mistake in self.mistakes}


def validate_imported_data(data: dict[str, Any], targets: Targets) -> Validation:
    """What a description's data comes to, whatever mistakes it has."""
    view, mistakes = validate_description(Source("", ""), data, targets)
    return Validation(view, [mistake for mistake in mistakes if not mistake.is_warning])


def format_error_reason(mistake: Diagnostic) -> str:
    """What is wrong, in one line; without the numbers of lines, for those are of a text that nobody sees."""
    texts = catalogue.load_catalogue()
    entry = texts.get_entry(mistake.code)
    if any(isinstance(fact, LineReference) for fact in mistake.facts.values()):
        return entry.title
    return " ".join(texts.format_diagnostic(entry.what, mistake).split())
