"""Checks that each entry of [secret_versions] names a secret of the description."""

from pvegen.describe.checks.context import CheckContext
from pvegen.messages.catalogue import format_suggestion
from pvegen.tables.secret_names import collect_secret_names


def check_secret_versions(context: CheckContext) -> None:
    """Reports each name that no node takes. A misspelt one would leave the old value in use unnoticed."""
    # The names come from all other tables, whose invalid values are placeholders.
    if not context.description.secret_versions or context.has_invalid_entry(()):
        return
    groups = [*collect_secret_names(context.view, node).values() for node in context.view.nodes]
    known = sorted({*names for names in groups})
    for name in context.description.secret_versions:
        if name not in known:
            path, hint = ("secret_versions", name), format_suggestion(name, known)
            context.report("version_of_unknown_secret", path, underline="key", value=name, hint=hint)
