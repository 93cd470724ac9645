"""Diagnoses strings with wrong quotes or backslashes, and suggests the corrected line as the message value `right`.

A `Place` is (line, column, end line, end column), counted from 1; `place` is that of the parser's error.
"""

import re

from pvegen.describe.model.kinds import Kind
from pvegen.describe.model.lookup import collect_key_types, find_tables_with_key
from pvegen.document.source import Place, Source
from pvegen.document.toml import is_toml_statement
from pvegen.messages.diagnostic import Diagnostic

# The characters that word processors and phones substitute for plain quotes.
_TYPOGRAPHIC = "“”„‟‘’‚‛«»‹›"
_TO_PLAIN = str.maketrans(dict.fromkeys(_TYPOGRAPHIC, '"'))
# In this order, the alternatives are: a comment, the two kinds of multi-line strings, a triple quote that is never
# closed (group 1), the two kinds of one-line strings, and a single quote character that is never closed (group 2).
_QUOTED = r"""#[^\n]*|\"{3}.*?\"{3}|'{3}.*?'{3}|(\"{3}|'{3})|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|(["'])"""
_QUOTES = "\"'"
ANY_PAIR = 'key = "text"'
"""The generic hint for a line that cannot be corrected automatically."""


def diagnose_unclosed_string(source: Source, place: Place) -> Diagnostic:
    """Return the error for an unclosed string, with the corrected line if adding one quote fixes it."""
    text = source.text or ""
    unclosed = next((token for token in re.finditer(_QUOTED, text, re.DOTALL) if any(token.groups())), None)
    if unclosed is None:
        return Diagnostic("unclosed_string", source, place=place, facts={"right": ANY_PAIR})

    offset = unclosed.start()
    row = text.count("\n", 0, offset)
    column = offset - text.rfind("\n", 0, offset)
    line = source.lines[row]
    place = Place(row + 1, column, row + 1, len(line.rstrip()) + 1)
    return Diagnostic("unclosed_string", source, place=place, facts={"right": _close_string(line, column)})


def _close_string(line: str, quote_column: int) -> str:
    """Return the line with a closing quote before its comment, or ANY_PAIR if that does not make it valid."""
    content, comment_mark, comment = line[quote_column:].partition(" #")
    if len(line) > 1000 or not content.strip(_QUOTES + " "):
        return ANY_PAIR

    key = line.split("=")[0].strip()
    value = f'"{content.strip().strip(_QUOTES)}"'
    if collect_key_types(key) == {"array"} and "[" not in line:
        value = f"[{value}]"
    statement = line[: quote_column - 1] + value
    return (statement + comment_mark + comment).strip() if is_toml_statement(statement) else ANY_PAIR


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
    if _allows_backslashes(line.split("=")[0].strip(' \t"')):
        corrected = re.sub(r"\\+", r"\\\\", line)
    else:
        # Between digits, it is meant as the slash before a prefix length.
        corrected = re.sub(r"(?<=\d)\\(?=\d+[\"'])", "/", line).replace("\\", "")

    column = line.rfind("\\", 0, place.column) + 1
    place = Place(place.line, column, place.line, column + 1)
    return Diagnostic("invalid_escape_sequence", source, place=place, facts={"right": corrected.strip()})


def _allows_backslashes(key_name: str) -> bool:
    """Return whether a key of this name has a character check of its own, and that accepts a backslash."""
    kinds = [key.kind for _, key in find_tables_with_key(key_name) if isinstance(key.kind, Kind)]
    return any(kind.faults is not None and not kind.faults("a\\b") for kind in kinds)
