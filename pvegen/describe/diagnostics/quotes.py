"""Diagnoses strings with wrong quotes or backslashes, and suggests the corrected line as the message value `right`.

A `Place` is (line, column, end line, end column), counted from 1; `place` is that of the parser's error.
"""

import re

from pvegen.describe.model.lookup import collect_key_types
from pvegen.document.source import Place, Source
from pvegen.document.toml import ESCAPE, find_rejected_escape, is_toml_statement, quote_text
from pvegen.messages.catalogue import format_message
from pvegen.messages.diagnostic import Diagnostic, VerbatimText

# The characters that word processors and phones substitute for plain quotes.
_TYPOGRAPHIC = "“”„‟‘’‚‛«»‹›"
# A value or a list's item between such quotes. The text may contain some itself, such as an apostrophe.
_TYPOGRAPHIC_STRING = re.compile(
    rf""""(?:[^"\\]|\\.)*"|'[^']*'|#.*|[{_TYPOGRAPHIC}](?P<text>.*?)[{_TYPOGRAPHIC}"](?=\s*(?:[,\]}}#]|$))"""
)
# An address whose prefix length follows a backslash, and a Windows path without doubled backslashes.
_ADDRESS = re.compile(r"(?:\d+(?:\.\d+){3}|[\dA-Fa-f]*:[\dA-Fa-f]*:[\dA-Fa-f:]*)\\\d{1,3}")
_WINDOWS_PATH = re.compile(r'[A-Za-z]:(?:\\[^\\"]+)+(?<!\\n)')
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
    return Diagnostic(
        "unclosed_string", source, place=place, facts={"right": VerbatimText(_close_string(line, column))}
    )


def _close_string(line: str, quote_column: int) -> str:
    """Return the line with a closing quote before its comment, or ANY_PAIR if that does not make it valid."""
    content, comment_mark, comment = line[quote_column:].partition(" #")
    if len(line) > 1000 or not content.strip(_QUOTES + " "):
        return ANY_PAIR

    key = line.split("=")[0].strip()
    text = content.strip()
    if text[-1] in _QUOTES and text.count(text[-1]) % 2 and not text.endswith('\\"'):  # the wrong closing quote
        text = text[:-1]
    value = quote_text(text) if line[quote_column - 1] == "'" else f'"{text}"'
    if collect_key_types(key) == {"array"} and "[" not in line:
        value = f"[{value}]"
    statement = line[: quote_column - 1] + value
    return (statement + comment_mark + comment).strip() if is_toml_statement(statement) else ANY_PAIR


def diagnose_typographic_quotes(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the character at `place` is a typographic quote. It includes the corrected line."""
    line = source.lines[place.line - 1]
    if line[place.column - 1 : place.column] not in tuple(_TYPOGRAPHIC) or len(line) > 1000:
        return None
    right = _TYPOGRAPHIC_STRING.sub(lambda part: part[0] if part["text"] is None else quote_text(part["text"]), line)
    facts = {"character": line[place.column - 1], "right": VerbatimText(right.strip() if right != line else ANY_PAIR)}
    return Diagnostic("typographic_quotes", source, place=place, facts=facts)


def diagnose_invalid_escape(source: Source, place: Place) -> Diagnostic:
    """Return the error for an invalid or ambiguous escape, with a corrected line for each meaning of its string."""
    text = "\n".join(source.lines[: place.line])
    advice = [format_message("escapes", "without_line")]
    if found := find_rejected_escape(text):
        string, escape = found
        number, column = text.count("\n", 0, escape.start()) + 1, escape.start() - text.rfind("\n", 0, escape.start())
        place = Place(number, column, number, column + 1)
        before = text[: string.start()].rpartition("\n")[2].lstrip()
        after = text[string.end() :].partition("\n")[0].rstrip()
        line = before + string[0] + after
        if string[0].startswith('"""'):
            advice = [format_message("escapes", "multiline")]
            if escape["code"] or escape["escape_character"]:
                advice.append(format_message("escapes", "character", right=_spell_as_unicode(escape)))
        elif re.fullmatch(r'"(?:[^\\]|\\.)*"', string[0]) and line.isprintable() and len(line) <= 1000:
            advice = [
                format_message("escapes", meaning, right=before + corrected + after)
                for meaning, corrected in _correct_string(string[0]).items()
            ]
    facts = {"advice": VerbatimText("\n".join(advice))}
    return Diagnostic("invalid_escape_sequence", source, place=place, facts=facts)


def repair_invalid_escapes(lines: list[str]) -> dict[int, str]:
    """Return the replacements, by line index, that make the first string with a rejected escape valid."""
    text = "\n".join(lines)
    found = find_rejected_escape(text)
    if found is None:
        return {}
    string, _ = found
    corrected = _correct_string(string[0])["certain"] if _ADDRESS.fullmatch(string[0][1:-1]) else None
    repaired = text[: string.start()] + (corrected or ESCAPE.sub(_double_backslash, string[0])) + text[string.end() :]
    return {row: line for row, line in enumerate(repaired.split("\n")) if line != lines[row]}


def _correct_string(string: str) -> dict[str, str]:
    """Return a valid string for each possible meaning of a one-line string, by the name of its message."""
    text = string[1:-1]
    if _ADDRESS.fullmatch(text):
        return {"certain": string.replace("\\", "/")}

    escapes = list(ESCAPE.finditer(text))
    if any(escape["accepted"] for escape in escapes) and not _WINDOWS_PATH.fullmatch(text):
        corrections = {"escaped": ESCAPE.sub(_double_backslash, string), "literal": quote_text(text)}
    else:
        corrections = {"certain": quote_text(text)}
    if any(escape["code"] or escape["escape_character"] for escape in escapes):
        corrections["character"] = ESCAPE.sub(_spell_as_unicode, string)
    return corrections


def _double_backslash(escape: re.Match[str]) -> str:
    return escape[0] if escape["accepted"] else "\\" + escape[0]


def _spell_as_unicode(escape: re.Match[str]) -> str:
    code = "1b" if escape["escape_character"] else escape["code"]
    return f"\\u00{code}" if code else _double_backslash(escape)
