"""Keeps the credentials that were written into a description out of its error reports, which end up in CI logs.

For example, the line `password = "abc"` is shown as `password = "***"`. The same text is masked in the diagnostic's
`facts`, the values for the placeholders of its message.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import cache, lru_cache

from pvegen.describe.diagnostics.unknown_keys import SECRET_KEYS
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path, Place
from pvegen.messages.catalogue import format_message
from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm
from pvegen.pve.harmless import load_declaration
from pvegen.support.passwords import find_passwords, mask_passwords

# https://USER:PASSWORD@host. The password may contain "/".
_URL_LOGIN = r'://(?P<credential>[^\s"]{1,1000})@'
_URL_BEFORE_QUERY = r"://[^\s\"'?]{0,1000}"
_URL_QUERY = rf"{_URL_BEFORE_QUERY}\?(?P<credential>[^\s\"']+)"
_MOUNT_PASSWORD = r"\bpass(?:word)?2?=(?P<credential>[^\"']+)"

_QUOTE = "[\"']"
_OPENING_PUNCTUATION = r"\s\[\"'"
_CLOSING_PUNCTUATION = r"\]\"',\s"
_TRIMMED_TEXT = f"[^{_OPENING_PUNCTUATION}](?:.*[^{_CLOSING_PUNCTUATION}])?"
_REST_OF_LINE = f"[{_OPENING_PUNCTUATION}]*(?P<credential>{_TRIMMED_TEXT})"
_LIST_ITEM_ON_OWN_LINE = rf"^\s*{_QUOTE}{_REST_OF_LINE}"


def _list_webhook_keys() -> list[str]:
    """Return the options of notification targets that never leave a node, such as a webhook's headers."""
    return list(load_declaration()["files"]["notifications.cfg"]["never"])


@cache
def _build_secret_key_pattern() -> str:
    """Return the regular expression for a key whose whole value may be a credential, with that value."""
    keys = {*SECRET_KEYS, *_list_webhook_keys()}
    for _header, table_class, _documentation in list_tables():
        keys.update(getattr(table_class, "SECRETS", ()))
    names = "|".join(spell_key(key).replace("_", "[-_]") for key in sorted(keys))
    before_key = r"(?:^|[\s{,.])"
    return rf"(?i){before_key}{_QUOTE}?(?:{names}){_QUOTE}?\s*[=:]{_REST_OF_LINE}"


def locate_passwords(diagnostics: Iterable[Diagnostic]) -> dict[int, int]:
    """Return, for each line of a value that is reported for a password, the number of characters before that value."""
    starts: dict[int, int] = {}
    for diagnostic in diagnostics:
        path = _find_secret_value(diagnostic)
        if path is None:
            continue
        value = diagnostic.source.locate(path)
        starts |= dict.fromkeys(range(value.line + 1, value.end_line + 1), 0)
        starts[value.line] = min(value.column - 1, starts.get(value.line, value.column))
    return starts


def _find_secret_value(diagnostic: Diagnostic) -> Path | None:
    """Return the position of the value that the diagnostic keeps from being published, if the description has it."""
    if diagnostic.error_name == "literal_password" and not diagnostic.facts["is_in_source"]:
        return diagnostic.path
    if diagnostic.error_name == "private_file_is_published" and diagnostic.facts["name"] == "content":
        return (*diagnostic.path[:-1], "content")
    return None


def hide_credentials(
    diagnostic: Diagnostic, place: Place, password_starts: Mapping[int, int]
) -> tuple[Diagnostic, str]:
    """Return a diagnostic and its source line, both with asterisks in place of credentials. Columns stay the same.

    `password_starts` is the result of `locate_passwords` for the diagnostic's file.
    """
    lines = diagnostic.source.lines
    is_webhook_value = "webhook" in diagnostic.path and any(key in diagnostic.path for key in _list_webhook_keys())
    source_line = lines[place.line - 1] if place.line <= len(lines) else ""
    line, credentials = _mask_line(source_line, is_webhook_value)
    if diagnostic.error_name == "private_key_in_file" and diagnostic.path[-1] == "content":
        line = _mask_from(line, place.column)
    if place.line in password_starts:
        line = _mask_from(line, password_starts[place.line])

    facts = {name: _mask_message_value(value, credentials) for name, value in diagnostic.facts.items()}
    # These differ from the source text if the value has escape sequences, or was split into words.
    if diagnostic.error_name == "invalid_escape_sequence" and line != source_line:
        facts["advice"] = format_message("escapes", "without_line")
    if is_webhook_value and "value" in facts:
        facts["value"] = "***"
    if is_webhook_value and "items" in facts:
        facts["items"] = '"***"'
    # The key of a line in [[file]] is a part of that line.
    path = tuple(mask_passwords(part) if isinstance(part, str) else part for part in diagnostic.path)
    return replace(diagnostic, path=path, facts=facts), line


# A long line may have thousands of errors.
@lru_cache(maxsize=8)
def _mask_line(line: str, is_webhook_value: bool) -> tuple[str, list[str]]:
    """Return a source line with asterisks in place of its credentials, and those credentials, the longest first."""
    patterns = [_URL_LOGIN, _URL_QUERY, _MOUNT_PASSWORD, _build_secret_key_pattern()]
    if is_webhook_value:
        patterns.append(_LIST_ITEM_ON_OWN_LINE)
    matches = [*re.finditer(pattern, line) for pattern in patterns]
    for match in matches:
        start, end = match.span("credential")
        line = line[:start] + "*" * (end - start) + line[end:]
    # An invalid value is not checked for passwords. Its escapes are replaced by text of the same length.
    if passwords := find_passwords(line.replace("\\n", " \n").replace('\\"', ' "')):
        line = _mask_from(line, passwords[0].start)
    return line, sorted({match["credential"] for match in matches}, key=len, reverse=True)


def _mask_from(line: str, start: int) -> str:
    return line[:start] + "*" * len(line[start:])


def _mask_message_value(value: object, credentials: list[str]) -> object:
    """Replace the credentials in a value for a message, unless they are only a part of a word."""
    if type(value) is list:
        return [_mask_message_value(item, credentials) for item in value]
    if not isinstance(value, str) or isinstance(value, GlossaryTerm):
        return value
    text = str(value)
    for credential in credentials:
        whole_word = rf"(?<![A-Za-z0-9]){re.escape(credential)}(?![A-Za-z0-9])"
        text = re.sub(whole_word, "***", text)
    # A subclass of str decides how the value is printed.
    return type(value)(mask_passwords(text))
