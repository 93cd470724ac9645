"""Finds the warnings that a change brings: those of the new description that the old one does not have.

An edit moves the lines and the entries below it. A warning is therefore identified by its code, the values in its
message, and the name of the entry that it concerns, such as "user/anna@pve".
"""

from collections.abc import Sequence
from typing import Any

from pvegen.comparison.names import name_path
from pvegen.describe.derivation.views import View
from pvegen.describe.load import validate_description
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path, Source
from pvegen.error_report import Finding, collect_findings
from pvegen.messages.catalogue import load_catalogue
from pvegen.messages.diagnostic import Diagnostic, LineReference
from pvegen.output.manifest import convert_to_plain_data
from pvegen.targets import Targets

_Identity = tuple[str, str, str]


def find_new_warnings(
    old: View | None, old_diagnostics: Sequence[Diagnostic], new: View, new_diagnostics: Sequence[Diagnostic]
) -> list[Finding]:
    """Returns the warnings that only the new description has. Without an old one, those are all its warnings."""
    known = {_identify(diagnostic, old.description) for diagnostic in old_diagnostics} if old else set()
    added = [diagnostic for diagnostic in new_diagnostics if _identify(diagnostic, new.description) not in known]
    return collect_findings(load_catalogue(), added)


def list_recorded_warnings(view: View, targets: Targets) -> list[Diagnostic]:
    """Returns the warnings of a description that was loaded from a manifest, and therefore has no text."""
    _, diagnostics = validate_description(Source(name="", text=""), convert_to_plain_data(view.description), targets)
    accepted = view.description.cluster.accepted_warnings
    return [diagnostic for diagnostic in diagnostics if diagnostic.is_warning and diagnostic.code not in accepted]


def _identify(diagnostic: Diagnostic, description: Description) -> _Identity:
    facts = {name: str(fact) for name, fact in diagnostic.facts.items() if not isinstance(fact, LineReference)}
    entry = _find_enclosing_table(diagnostic.merged_path or diagnostic.path, description)
    return diagnostic.code, name_path(entry, description), str(facts)


def _find_enclosing_table(path: Path, description: Description) -> Path:
    """Returns the longest start of a path that leads to a table."""
    value: Any = description
    length = 0
    for depth, part in enumerate(path, start=1):
        if isinstance(part, str):
            value = getattr(value, part, None)
        else:
            value = value[part] if isinstance(value, tuple) and part < len(value) else None
        if isinstance(value, Table):
            length = depth
    return path[:length]
