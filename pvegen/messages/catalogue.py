"""Loads and formats the messages of the `pvegen` command from `messages/<language>/*.toml`.

A table's package can add messages to any topic, in its `messages.toml`.

An error or warning is an entry of `errors-*.toml`, or of the `errors.toml` of its table. The Python code uses the
entry's name. The texts may contain {placeholders}:

- `code`: the number that users see, whose meaning never changes. Codes from PVE900 on are warnings.
- `title`: a few words, for lists.
- `what`: the problem.
- `do`: the fix, with the corrected line if it is known.
- `explain`: the text of `pvegen explain CODE`.
- `build_only`: `true` for an error in a description that an earlier release accepted. A baseline still loads with it.

Files are read on first use. To add a language, add a folder named by its two-letter code. Missing messages fall back to
English.
"""

import fnmatch
import os
from collections.abc import Sequence
from functools import cache
from typing import Any, NamedTuple
lazy import gettext

from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm, LineReference, VerbatimText
from pvegen.messages.errors import UserError
from pvegen.messages.files import (
    ERROR_FILES,
    MESSAGES_FOLDER,
    read_english_errors,
    read_message_files,
    read_table_messages,
)
lazy from pvegen.support.spelling import find_closest_match

_MAX_VALUE_LENGTH = 120


class Entry(NamedTuple):
    """The texts of one diagnostic code: its title, the problem, the fix and the long explanation."""

    code: str
    title: str
    what: str
    do: str
    explain: str
    build_only: bool = False


class Catalogue:
    """All messages of one language, loaded on demand from a list of folders. Earlier folders take precedence."""

    def __init__(self, folders: list[str]) -> None:
        self._folders = folders

    def get_message_section(self, name: str) -> dict[str, Any]:
        """Returns the messages of one topic, such as the [run] table of run.toml."""
        return read_table_messages(name) | self._merge_message_table(name, name)

    @property
    def codes(self) -> list[str]:
        """All diagnostic codes, in ascending order."""
        return sorted(_map_codes_to_names())

    @property
    def retired_codes(self) -> dict[str, str]:
        """The codes that are no longer reported, each with a sentence on what holds instead."""
        return self.get_message_section("retired")

    def get_diagnostic_texts(self, code: str) -> Entry:
        """Returns the texts of a diagnostic code. Raises KeyError for an unknown code."""
        return Entry(**self._merge_message_table(ERROR_FILES, _map_codes_to_names()[code]))

    def _merge_message_table(self, files: str, name: str) -> dict[str, Any]:
        """Returns a message table merged from all folders, so that untranslated messages fall back to English."""
        merged: dict[str, Any] = {}
        for folder in reversed(self._folders):
            merged |= read_message_files(folder, files).get(name, {})
        return merged

    def format_count(self, name: str, number: int) -> str:
        """Formats a number with the correct singular or plural noun, such as "3 errors"."""
        report = self.get_message_section("report")
        choose_plural_form = gettext.c2py(report["plural"])
        template = report[name][choose_plural_form(number)]
        return str(template.format(n=number))

    def format_diagnostic(self, template: str, diagnostic: Diagnostic) -> str:
        """Fills the placeholders of a message template with the values of a diagnostic."""
        facts = {name: self._format_placeholder_value(value, diagnostic) for name, value in diagnostic.facts.items()}
        return template.format_map(facts)

    def _format_placeholder_value(self, value: object, diagnostic: Diagnostic) -> str:
        if isinstance(value, VerbatimText):
            return _escape_multiline_text(value)
        if isinstance(value, GlossaryTerm):
            return str(self.get_message_section("words")[value])
        if isinstance(value, LineReference):
            source = value.source or diagnostic.source
            words = self.get_message_section("words")["line" if source is diagnostic.source else "line_of_file"]
            return str(words.format(n=source.locate(value.path, value.part).line, file=escape_unprintable(source.name)))
        if isinstance(value, list | tuple):
            return ", ".join(self._format_placeholder_value(item, diagnostic) for item in value)
        return escape_unprintable(_truncate_value(value))


@cache
def _map_codes_to_names() -> dict[str, str]:
    return {entry["code"]: name for name, entry in read_english_errors().items()}


def _truncate_value(value: object) -> str:
    """Converts a value to a string that is short enough for a message."""
    try:
        text = str(value)
    except ValueError:  # the integer has more digits than Python converts
        text = hex(value)[:_MAX_VALUE_LENGTH] if isinstance(value, int) else "?"
    return text if len(text) <= _MAX_VALUE_LENGTH else text[: _MAX_VALUE_LENGTH - 3] + "..."


def escape_unprintable(text: str) -> str:
    """Replaces control characters and invisible characters with escapes, such as \\x1b or \\u202e."""
    if text.isprintable():
        return text
    return "".join(c if c.isprintable() else c.encode("unicode_escape").decode() for c in text)


def _escape_multiline_text(sample: VerbatimText) -> str:
    """Escapes the unprintable characters of a text, but keeps its line breaks."""
    return "\n".join(map(escape_unprintable, sample.split("\n")))


def format_message(topic: str, text: str, /, **facts: object) -> str:
    """Looks up the message named `text` in the catalogue section `topic`, and fills in its placeholders.

    Unprintable characters in the values are escaped. An OSError is shown as its `strerror`.
    """
    values = {name: _escape_message_value(fact) for name, fact in facts.items()}
    return str(load_catalogue().get_message_section(topic)[text].format(**values)).strip("\n")


def _escape_message_value(value: object) -> str:
    if isinstance(value, VerbatimText):
        return _escape_multiline_text(value)
    return escape_unprintable(str(getattr(value, "strerror", None) or value))


def format_suggestion(word: str, known: Sequence[str], likeness: float = 0.6) -> str:
    """Returns " Did you mean X?" for the known word that is closest to an unknown one, or "" if none is close."""
    near = find_closest_match(word, known, likeness)
    return format_message("call", "hint", nearest=near) if near else ""


def make_user_error(topic: str, text: str, /, **facts: object) -> UserError:
    """Returns a UserError with a message from the catalogue, for the caller to raise."""
    return UserError(format_message(topic, text, **facts))


def list_languages() -> list[str]:
    """Returns the codes of all languages that have a message catalogue."""
    return sorted(fnmatch.filter(os.listdir(MESSAGES_FOLDER), "[a-z][a-z]"))


@cache
def load_catalogue(language: str | None = None) -> Catalogue:
    """Returns the message catalogue of a language. The default comes from LC_ALL, LC_MESSAGES or LANG."""
    language = language or _detect_language()
    wanted = [language] if language != "en" and language in list_languages() else []
    return Catalogue([os.path.join(MESSAGES_FOLDER, name) for name in [*wanted, "en"]])


def _detect_language() -> str:
    stated = os.environ.get("LC_ALL") or os.environ.get("LC_MESSAGES") or os.environ.get("LANG") or "en"
    return stated[:2].lower()
