"""Diagnoses strings with wrong quotes or backslashes, and suggests the corrected line."""

from __future__ import annotations

import re

from pvegen.describe.model.kinds import Kind
from pvegen.describe.model.lookup import collect_key_types, find_tables_with_key
from pvegen.document.source import Place, Source
from pvegen.document.toml import is_toml_statement
from pvegen.messages.diagnostic import Diagnostic

# The characters that word processors and phones substitute for plain quotes.
_TYPOGRAPHIC = "“”„‟‘’‚‛«»‹›"
_TO_PLAIN = str.maketrans(dict.fromkeys(_TYPOGRAPHIC, '"'))
# Matches strings and comments. The groups "open" and "one" match quotes that are never closed.
_QUOTED = r"""#[^\n]*|\"{3}.*?\"{3}|'{3}.*?'{3}|(?P<open>\"{3}|'{3})|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|(?P<one>["'])"""
_QUOTES = "\"'"
ANY_PAIR = 'key = "text"'
"""The generic hint for a line that cannot be corrected automatically."""


def diagnose_unclosed_string(source: Source, place: Place) -> Diagnostic:
    """Return the error for an unclosed string, with the corrected line if adding one quote fixes it."""
    text = source.text or ""
    found = (quoted for quoted in re.finditer(_QUOTED, text, re.DOTALL) if quoted["open"] or quoted["one"])
    opening = next((quoted.start() for quoted in found), None)
    right = ANY_PAIR
    if opening is not None:
        row, start = text.count("\n", 0, opening), opening - text.rfind("\n", 0, opening)
        line = source.lines[row]
        place = Place(row + 1, start, row + 1, len(line.rstrip()) + 1)
        inside, blank, comment = line[start:].partition(" #")
        closed = f'"{inside.strip().strip(_QUOTES)}"'
        if collect_key_types(line.split("=")[0].strip()) == {"array"} and "[" not in line:
            closed = f"[{closed}]"
        closed = line[: start - 1] + closed
        if len(line) <= 1000 and inside.strip(_QUOTES + " ") and is_toml_statement(closed):
            right = (closed + blank + comment).strip()
    return Diagnostic("unclosed_string", source, place=place, facts={"right": right})


def diagnose_typographic_quotes(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the character at `place` is a typographic quote. It includes the corrected line."""
    line = source.lines[place.line - 1]
    if line[place.column - 1 : place.column] not in tuple(_TYPOGRAPHIC) or len(line) > 1000:
        return None
    facts = {"character": line[place.column - 1], "right": line.split("#")[0].translate(_TO_PLAIN).strip()}
    return Diagnostic("typographic_quotes", source, place=place, facts=facts)


def diagnose_invalid_escape(source: Source, place: Place) -> Diagnostic:
    """Return the error for an invalid escape in a TOML string, with a suggested fix.

    The fix removes the backslash, doubles it or changes it to a slash.
    """
    line = source.lines[place.line - 1]
    at = line.rfind("\\", 0, place.column)
    right = re.sub(r"\\", "", re.sub(r"(?<=\d)\\(?=\d+[\"'])", "/", line)).strip()
    kinds = [
        key.kind for _, key in find_tables_with_key(line.split("=")[0].strip(' \t"')) if isinstance(key.kind, Kind)
    ]
    if any(kind.faults is not None and not kind.faults("a\\b") for kind in kinds):
        right = re.sub(r"\\+", lambda found: "\\\\", line).strip()
    place = Place(place.line, at + 1, place.line, at + 2)
    return Diagnostic("invalid_escape_sequence", source, place=place, facts={"right": right})
