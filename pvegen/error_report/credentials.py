"""Keeps the credentials that were written into a description out of its error reports, which end up in CI logs.

For example, the line `password = "abc"` is shown as `password = "***"`. The same text is masked in the diagnostic's
`facts`, the values for the placeholders of its message. In each pattern here, group 1 is the credential.
"""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cache, lru_cache

from pvegen.describe.diagnostics.unknown_keys import SECRET_KEYS
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Place
from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm
from pvegen.pve.harmless import load_declaration

# The user and password in a URL, which may contain "/"; the query of a URL; a password among mount options.
# Examples, with the masked text in capitals: https://USER:PASSWORD@host, https://host/?TOKEN=X, password=SECRET.
_INSIDE_VALUE = (r"://([^\s\"]{1,1000})@", r"://[^\s\"'?]{0,1000}\?([^\s\"']+)", r"\bpass(?:word)?2?=([^\"']+)")
# The rest of a line, without the brackets and quotes around it.
_REST = r"[\s\[\"']*([^\s\[\"'](?:.*[^\]\"',\s])?)"


def _list_webhook_keys() -> list[str]:
    """Return the options of notification targets that never leave a node, such as a webhook's headers."""
    return list(load_declaration()["files"]["notifications.cfg"]["never"])


@cache
def _build_secret_key_pattern() -> str:
    """Return the regular expression for a key whose whole value may be a credential, with that value."""
    keys = {*SECRET_KEYS, *_list_webhook_keys()}
    keys.update(key for _, kind, _ in list_tables() for key in getattr(kind, "SECRETS", ()))
    names = "|".join(spell_key(key).replace("_", "[-_]") for key in sorted(keys))
    return rf"(?i)(?:^|[\s{{,.])[\"']?(?:{names})[\"']?\s*[=:]{_REST}"


def hide_credentials(diagnostic: Diagnostic, place: Place) -> tuple[Diagnostic, str]:
    """Return a diagnostic and its source line, both with asterisks in place of credentials. Columns stay the same."""
    lines = diagnostic.source.lines
    is_webhook_value = "webhook" in diagnostic.path and not set(diagnostic.path).isdisjoint(_list_webhook_keys())
    source_line = lines[place.line - 1] if place.line <= len(lines) else ""
    line, credentials = _mask_line(source_line, is_webhook_value)
    if diagnostic.error_name == "private_key_in_file" and diagnostic.path[-1] == "content":
        line = line[: place.column] + "*" * len(line[place.column :])

    facts = {name: _mask_message_value(value, credentials) for name, value in diagnostic.facts.items()}
    # These differ from the source text if the value has escape sequences, or was split into words.
    if is_webhook_value and "value" in facts:
        facts["value"] = "***"
    if is_webhook_value and "items" in facts:
        facts["items"] = '"***"'
    return replace(diagnostic, facts=facts), line


# A long line may have thousands of errors.
@lru_cache(maxsize=8)
def _mask_line(line: str, is_webhook_value: bool) -> tuple[str, list[str]]:
    """Return a source line with asterisks in place of its credentials, and those credentials, the longest first."""
    patterns = [*_INSIDE_VALUE, _build_secret_key_pattern()]
    if is_webhook_value:
        # An item of a list may be on a line of its own, without its key.
        patterns.append(rf"^\s*[\"']{_REST}")
    matches = [match for pattern in patterns for match in re.finditer(pattern, line)]
    for match in matches:
        line = line[: match.start(1)] + "*" * len(match[1]) + line[match.end(1) :]
    return line, sorted({match[1] for match in matches}, key=len, reverse=True)


def _mask_message_value(value: object, credentials: list[str]) -> object:
    """Replace the credentials in a value for a message, unless they are only a part of a word."""
    if type(value) is list:
        return [_mask_message_value(item, credentials) for item in value]
    if not isinstance(value, str) or isinstance(value, GlossaryTerm):
        return value
    text = str(value)
    for credential in credentials:
        text = re.sub(rf"(?<![A-Za-z0-9]){re.escape(credential)}(?![A-Za-z0-9])", "***", text)
    # A subclass of str decides how the value is printed.
    return type(value)(text)
