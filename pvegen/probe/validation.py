"""Validates imported data, so that the importer can tell what scripts built from it would do."""

from typing import Any

from pvegen.describe.load import validate_description
from pvegen.document.source import Source
from pvegen.messages import catalogue
from pvegen.messages.diagnostic import Diagnostic, LineReference
from pvegen.probe.context import Validation
from pvegen.targets import Targets


def validate_imported_data(data: dict[str, Any], targets: Targets) -> Validation:
    """Derive the description from its data and collect its errors, without raising an exception for them."""
    view, diagnostics = validate_description(Source(name="", text=""), data, targets)
    errors = [one for one in diagnostics if not one.is_warning]
    open_choices = [error for error in errors if "unsafe_choice" in error.facts]
    return Validation(view, [error for error in errors if "unsafe_choice" not in error.facts], open_choices)


def format_error_reason(error: Diagnostic) -> str:
    """Format an error on one line. Line numbers are avoided, because imported data has no source text."""
    texts = catalogue.load_catalogue()
    entry = texts.get_diagnostic_texts(error.code)
    if any(isinstance(fact, LineReference) for fact in error.facts.values()):
        return entry.title
    return " ".join(texts.format_diagnostic(entry.what, error).split())
