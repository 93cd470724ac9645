"""All that `pvegen` says, `messages/<language>/*.toml`, and a mistake's text made from it.

A mistake has a code, which never changes its meaning; codes from PVE900 on are
warnings. Its entry holds, with {facts} that the check gives:

    title    a few words, for lists
    what     what is wrong here
    do       what to do about it, with the line put right where that can be told
    explain  what `pvegen explain CODE` says beyond that

Read only when there is something to say. Another language is one more folder, named by
its two letters; what it lacks is said in English.
"""

from __future__ import annotations

import fnmatch
import os
from collections.abc import Sequence
from functools import cache
from typing import Any, NamedTuple

from pvegen.cache import parse_toml_cached
from pvegen.diagnostic import Diagnostic, GlossaryTerm, LineReference, VerbatimText
from pvegen.errors import UserError

_MESSAGES = os.path.join(os.path.dirname(__file__), "messages")
_LONGEST = 120
FORMER = ("PVE007", "PVE008", "PVE668")
"""Codes that earlier versions gave: explained to whoever has an old report, and given no more."""


class Entry(NamedTuple):
    """One code: its title, what is wrong and what to do (with {facts}), and the long explanation."""

    code: str
    title: str
    what: str
    do: str
    explain: str


class Catalogue:
    """Every text in one language, read when it is asked for.

    folders: of the catalogues, the first one being asked first.
    """

    def __init__(self, folders: list[str]) -> None:
        self._folders = folders

    def get_topic(self, name: str) -> dict[str, Any]:
        """The messages of one table, as [run] in run.toml."""
        return self._merge_table(name, name)

    @property
    def codes(self) -> list[str]:
        """All codes, in ascending order."""
        return sorted(_read_message_tables(self._folders[-1], "errors-*"))

    def get_entry(self, code: str) -> Entry:
        """The texts of a code; KeyError for an unknown one."""
        if found := self._merge_table("errors-*", code):
            return Entry(code, **found)
        raise KeyError(code)

    def _merge_table(self, files: str, name: str) -> dict[str, Any]:
        """A table of these files, with what the first folder has of it and, for the rest, those behind it."""
        found: dict[str, Any] = {}
        for folder in reversed(self._folders):
            found |= _read_message_tables(folder, files).get(name, {})
        return found

    def format_count(self, name: str, number: int) -> str:
        """ "3 errors": a counted word in its right form."""
        import gettext

        report = self.get_topic("report")
        return str(report[name][gettext.c2py(report["plural"])(number)].format(n=number))

    def format_diagnostic(self, template: str, mistake: Diagnostic) -> str:
        """A text with the mistake's facts filled in."""
        facts = {name: self._format_fact(value, mistake) for name, value in mistake.facts.items()}
        return template.format_map(facts)

    def _format_fact(self, value: object, mistake: Diagnostic) -> str:
        if isinstance(value, VerbatimText):
            return _escape_lines(value)
        if isinstance(value, GlossaryTerm):
            return str(self.get_topic("words")[value])
        if isinstance(value, LineReference):
            line = mistake.source.locate(value.path, value.part).line
            return str(self.get_topic("words")["line"].format(n=line))
        if isinstance(value, list | tuple):
            return ", ".join(self._format_fact(item, mistake) for item in value)
        return escape_unprintable(_truncate_value(value))


def _truncate_value(value: object) -> str:
    """A value as text of bearable length."""
    try:
        text = str(value)
    except ValueError:  # an integer of more digits than Python prints
        text = hex(value)[:_LONGEST] if isinstance(value, int) else "?"
    if mapped := getattr(value, "ipv4_mapped", None):  # Pythons before 3.13 write such an address otherwise
        text = f"::ffff:{mapped}{''.join(text.partition('/')[1:])}"
    return text if len(text) <= _LONGEST else text[: _LONGEST - 3] + "..."


def escape_unprintable(text: str) -> str:
    """The text with whatever a terminal would obey or hide made visible: \\x1b, \\u202e."""
    if text.isprintable():
        return text
    return "".join(c if c.isprintable() else c.encode("unicode_escape").decode() for c in text)


def _escape_lines(sample: VerbatimText) -> str:
    """A sample, which may repeat what somebody wrote, with its lines as they are and each of them visible."""
    return "\n".join(map(escape_unprintable, sample.split("\n")))


def format_message(topic: str, text: str, /, **facts: object) -> str:
    """A message of a topic. Whatever a terminal would obey is made visible in its facts; an OSError is told by its
    reason."""
    shown = {
        name: _escape_lines(fact)
        if isinstance(fact, VerbatimText)
        else escape_unprintable(str(getattr(fact, "strerror", None) or fact))
        for name, fact in facts.items()
    }
    return str(load_catalogue().get_topic(topic)[text].format(**shown)).strip("\n")


def format_suggestion(word: str, known: Sequence[str], likeness: float = 0.6) -> str:
    """ " Did you mean ...?", for the end of a message: the known word that is nearest to one that is not known."""
    from pvegen.spelling import find_closest_match

    near = find_closest_match(word, known, likeness)
    return format_message("call", "hint", nearest=near) if near else ""


def make_user_error(topic: str, text: str, /, **facts: object) -> UserError:
    """What to raise where something cannot be done, with such a message."""
    return UserError(format_message(topic, text, **facts))


def list_languages() -> list[str]:
    """All languages with a catalogue."""
    return sorted(os.listdir(_MESSAGES))


@cache
def load_catalogue(language: str | None = None) -> Catalogue:
    """The catalogue of a language, by default the environment's (LC_ALL, LC_MESSAGES, LANG)."""
    language = language or _detect_language()
    wanted = [language] if language != "en" and language in list_languages() else []
    return Catalogue([os.path.join(_MESSAGES, name) for name in [*wanted, "en"]])


def _detect_language() -> str:
    stated = os.environ.get("LC_ALL") or os.environ.get("LC_MESSAGES") or os.environ.get("LANG") or "en"
    return stated[:2].lower()


@cache
def _read_message_tables(folder: str, files: str) -> dict[str, Any]:
    """The tables of a folder's files of this name, which may be a pattern."""
    source = b""
    for file in fnmatch.filter(sorted(os.listdir(folder)), f"{files}.toml"):
        with open(os.path.join(folder, file), "rb") as stream:
            source += stream.read() + b"\n"
    return parse_toml_cached(f"{os.path.basename(folder)}-{files.rstrip('-*')}", source)
