"""Checks that a secret's placeholder is only where a node fills it in. Elsewhere it would become the password."""

import re

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.checks.passwords import list_texts

_PLACEHOLDER = re.compile(r"\{\{\s*(secret\.[\w.-]{0,60})")


def check_secret_placeholders(context: CheckContext) -> None:
    """Report each text with a placeholder, except the content of a template, which [[file]] checks."""
    for text in list_texts(context.description):
        found = _PLACEHOLDER.search(text.text)
        if not found:
            continue
        match text.path:
            case ("file", int(number), "content" | "source"):
                if context.description.file[number].template or not context.is_valid(("file", number, "template")):
                    continue
        context.report("secret_placeholder_never_filled", text.path, underline="key", value=found[1])
