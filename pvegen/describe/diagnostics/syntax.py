"""Turns tomllib's exceptions into diagnostics that say how to fix the line.

The end of tomllib's message gives the position, and its first words select the error. For frequent errors, such as
an unquoted string or a duplicate key, the line itself is examined too.
"""

from __future__ import annotations

import re

from pvegen.describe.diagnostics import pasted_text
from pvegen.describe.diagnostics.headers import guess_intended_header
from pvegen.describe.diagnostics.quotes import (
    ANY_PAIR,
    diagnose_invalid_escape,
    diagnose_typographic_quotes,
    diagnose_unclosed_string,
)
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.describe.model.lookup import SEVERAL, collect_key_types, find_tables_with_key
from pvegen.document.source import Place, Source
from pvegen.document.toml import is_toml_statement
from pvegen.messages.diagnostic import Diagnostic, VerbatimText

# The first words of tomllib's messages (CPython, Lib/tomllib/_parser.py) -> error name.
_ERROR_NAMES = (
    ("Cannot overwrite a value", "duplicate_key"),
    ("Cannot declare", "duplicate_key"),
    ("Cannot mutate immutable namespace", "duplicate_key"),
    ("Cannot redefine namespace", "duplicate_key"),
    ("Duplicate inline table key", "duplicate_key"),
    ("Illegal character '\\n'", "unclosed_string"),
    ("Found invalid character '\\n'", "unclosed_string"),
    ("Unterminated string", "unclosed_string"),
    ('Expected "\'"', "unclosed_string"),
    ("Expected \"'''\"", "unclosed_string"),
    ("Illegal character", "illegal_toml_character"),
    ("Found invalid character", "illegal_toml_character"),
    ("Unescaped '\\'", "invalid_escape_sequence"),
    ("Invalid hex value", "invalid_escape_sequence"),
    ("Escaped character", "invalid_escape_sequence"),
    ("Expected '=' after a key", "missing_equals_sign"),
    ("Unclosed array", "unclosed_bracket"),
    ("Unclosed inline table", "unclosed_bracket"),
    ("Expected ']' at the end", "malformed_header"),
    ("Expected ']]' at the end", "malformed_header"),
    ("Invalid date or datetime", "invalid_toml_value"),
    ("Invalid value", "invalid_toml_value"),
    ("Expected newline", "text_after_value"),
)
_PLACE = re.compile(r" \(at (?:line (\d+), column (\d+)|end of document)\)\Z")
# Matches `key = text` with no quotes or no opening quote, up to an optional comment.
_BARE = re.compile(r"""\s*"?([\w-]+)"?\s*=\s*([^\s"'\[{#=][^"'#=]*?)["']?\s*(?:\#.*)?\Z""")
_BOOLEANS = {"true": "true", "yes": "true", "on": "true", "false": "false", "no": "false", "off": "false"}
# The null values of other languages.
_NULL_WORDS = ("none", "null", "nil", "undefined", "~")
BLANK = re.compile("[\u00a0\u2000-\u200b\u202f\u205f\u2060\u3000\ufeff]")
"""Matches characters that look like a space or are invisible."""
FRAME = re.compile(r"\s*(?:```|~~~)")
"""Matches a Markdown code fence."""
CONFLICT = re.compile(r"(?:<{7}|={7}|>{7})(?: |$)")
"""Matches a git conflict marker."""
_ENDS_IN_COMMA = re.compile(r"([,;])[\s,;]*(?:#.*)?\Z")
_OTHER_COMMENT = re.compile(r"(//|--|;)\s*([^\s,;].*)")
_HEADER = re.compile(r"\s*\[\s*([A-Za-z0-9_.-]+)\s*\]\s*(?:\#.*)?")
# Matches the start of a key or header, which shows that a list above it was not closed.
_BEGINS = re.compile(r"\s*(?:[A-Za-z0-9_-]+\s*=|\[{1,2}\s*[A-Za-z_][A-Za-z0-9_.-]*\s*\])")
_PAIR = r"""[\w-]+\s*=\s*(?:"(?:[^"\\]|\\.)*"|'[^']*'|\[[^\[\]]*\]|[^\s"'\[\]{},;=#]+)"""
_PAIRS = rf"\s*(?P<header>\[+[\w.-]+\]+)?\s*(?P<pairs>{_PAIR}(?:(?:\s+|\s*[,;]\s*){_PAIR})*)\s*(?:\#.*)?"
_NO_EQUALS = re.compile(r"""\s*(["']?)([A-Za-z0-9_-]+)\1\s*:?[=-]*>?\s*([^\s:=].*)""")
# Matches a key written as several words.
_WORDS = re.compile(r"\s*([A-Za-z]\w*(?: +[A-Za-z0-9]\w*)+)\s*[=:]\s*(\S.*)")
_TWO_EQUALS = re.compile(r"\s*[\w-]+\s*=[=>]")
_STRINGS_AND_COMMENTS = re.compile(r""""(?:[^"\\]|\\.)*"|'[^']*'|\#.*""")


def diagnose_syntax_error(source: Source, error: Exception) -> Diagnostic:
    """Return the diagnostic for the ValueError or RecursionError that tomllib raised for this text."""
    if isinstance(error, RecursionError) or "nested" in str(error):
        return Diagnostic("nesting_too_deep", source, part="file")
    words = str(error)
    found = _PLACE.search(words)
    if found is None:
        return Diagnostic("number_too_long", source, part="file")
    words = words[: found.start()]
    place = _locate_parser_error(source, found)
    copied = (
        _diagnose_copy_paste_artifacts(source, place)
        or pasted_text.diagnose_pasted_line_prefixes(source)
        or pasted_text.diagnose_pasted_interface(source, place)
    )
    if (
        copied := copied
        or pasted_text.diagnose_pasted_commands(source, place)
        or pasted_text.diagnose_foreign_comment(source, place)
    ):
        return copied
    error_name = next((error_name for start, error_name in _ERROR_NAMES if words.startswith(start)), "invalid_toml")
    if error_name in ("invalid_toml", "missing_equals_sign", "invalid_toml_value") and (
        header := guess_intended_header(source.lines[place.line - 1])
    ):
        line = source.lines[place.line - 1]
        place = Place(place.line, len(line) - len(line.lstrip()) + 1, place.line, len(line.rstrip()) + 1)
        return Diagnostic("header_without_brackets", source, place=place, facts={"header": header})
    if error_name in ("invalid_toml_value", "text_after_value", "unclosed_bracket") and (
        opening := _find_unclosed_list(source, place)
    ):
        return Diagnostic("unclosed_bracket", source, place=opening, facts={"until": place.line - 1})
    if error_name == "invalid_toml_value" and _TWO_EQUALS.match(source.lines[place.line - 1]):
        return _diagnose_missing_equals_sign(source, place)
    if error_name == "invalid_toml" and (brace := _diagnose_inline_table(source, place)):
        return brace
    if error_name == "malformed_header":
        return _diagnose_unclosed_header(source, place)
    if error_name in ("invalid_toml_value", "text_after_value"):
        found_there = (
            _diagnose_trailing_text(source, place)
            or diagnose_typographic_quotes(source, place)
            or _diagnose_several_keys_on_one_line(source, place)
            or _diagnose_unquoted_string(source, place)
        )
        return found_there or Diagnostic(error_name, source, place=place)
    if error_name == "duplicate_key":
        return _diagnose_mixed_header_brackets(source, place) or _diagnose_repeated_key(source, place)
    if error_name == "unclosed_string":
        return diagnose_unclosed_string(source, place)
    if error_name == "invalid_escape_sequence":
        return diagnose_invalid_escape(source, place)
    if error_name == "missing_equals_sign":
        return _diagnose_missing_equals_sign(source, place)
    if error_name == "unclosed_bracket":
        place = _find_opening_bracket(source, place)
    return Diagnostic(error_name, source, place=place, facts={"said": words})


def _locate_parser_error(source: Source, found: re.Match[str]) -> Place:
    """Return the position in tomllib's message. The end of the document becomes the end of the last non-blank line."""
    if found[1]:
        return Place(int(found[1]), int(found[2]), int(found[1]), int(found[2]) + 1)
    lines = (source.text or "").rstrip().split("\n")
    return Place(len(lines), len(lines[-1]) + 1, len(lines), len(lines[-1]) + 2)


def _find_opening_bracket(source: Source, place: Place) -> Place:
    """Return the position of the bracket that opens the list or inline table around `place`."""
    for row in range(place.line - 1, -1, -1):
        line = source.lines[row] if row < place.line - 1 else source.lines[row][: place.column - 1]
        if found := re.search(r"=\s*([\[{])", line):
            return Place(row + 1, found.start(1) + 1, row + 1, found.end(1) + 1)
    return place


def _diagnose_unquoted_string(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the line's value is an unquoted word, such as a string, a boolean or a number with a unit."""
    line = source.lines[place.line - 1]
    bare = _BARE.match(line)
    if bare is None or len(line) > 1000:
        return None
    key, value = bare[1], bare[2]
    if value.lower() in _NULL_WORDS and not _is_allowed_value_for_key(key, value.lower()):
        return Diagnostic("empty_string", source, place=place, facts={"key": key})
    start, end = bare.span(2)
    end += line[end : end + 1] in ('"', "'")
    place = Place(place.line, start + 1, place.line, end + 1)
    types = collect_key_types(key)
    boolean = _BOOLEANS.get(value.lower())
    if boolean and (value.lower() in ("true", "false") or "boolean" in types):
        return Diagnostic("invalid_boolean", source, place=place, facts={"key": key, "value": value, "right": boolean})
    if types == {"integer"}:
        return Diagnostic("invalid_integer", source, place=place, facts={"key": key, "value": value})
    right = f'["{value}"]' if types == {"array"} else f'"{value}"'
    return Diagnostic("unquoted_string", source, place=place, facts={"key": key, "value": value, "right": right})


def _is_allowed_value_for_key(key: str, word: str) -> bool:
    """Return whether `word` is among the allowed values of any description key with this name."""
    kinds = (
        known.kind.item if isinstance(known.kind, ListOf) else known.kind for _, known in find_tables_with_key(key)
    )
    return any(word in kind.schema.get("enum", ()) for kind in kinds if isinstance(kind, Kind))


def _diagnose_copy_paste_artifacts(source: Source, place: Place) -> Diagnostic | None:
    """Return an error for a non-ASCII space, a git conflict marker or a Markdown code fence."""
    line = source.lines[place.line - 1]
    if BLANK.match(line, place.column - 1):
        return Diagnostic(
            "non_ascii_space", source, place=place, facts={"count": len(BLANK.findall(source.text or ""))}
        )
    if CONFLICT.match(line):
        return Diagnostic("git_conflict_markers", source, place=place)
    return Diagnostic("markdown_code_fence", source, place=place) if FRAME.match(line) else None


def _diagnose_trailing_text(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if a TOML value is followed by a comma, a semicolon or a comment in another language's syntax."""
    line, right = source.lines[place.line - 1], source.lines[place.line - 1][: place.column - 1].strip()
    found = _ENDS_IN_COMMA.match(line, place.column - 1)
    if found is None and (found := _OTHER_COMMENT.match(line, place.column - 1)):
        right = f"{right}  # {found[2]}"
    if found is None or len(line) > 1000:
        return None
    return Diagnostic("punctuation_after_value", source, place=place, facts={"mark": found[1], "right": right})


def _diagnose_several_keys_on_one_line(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if a line sets several keys, with a suggestion that has one line for each."""
    line = source.lines[place.line - 1]
    if len(line) > 1000 or not line.isprintable() or not (found := re.fullmatch(_PAIRS, line)):
        return None
    parts = [found["header"], *re.findall(_PAIR, found["pairs"])]
    right = "\n".join(part for part in parts if part)
    return (
        Diagnostic("several_keys_on_one_line", source, place=place, facts={"right": VerbatimText(right)})
        if "\n" in right
        else None
    )


def _diagnose_missing_equals_sign(source: Source, place: Place) -> Diagnostic:
    """Return the error for a key without an equals sign, with the corrected line if it can be inferred."""
    right = ANY_PAIR
    line = source.lines[place.line - 1][:1000]
    if (words := _WORDS.match(line)) and find_tables_with_key("_".join(words[1].lower().split())):
        line = f"{'_'.join(words[1].lower().split())} = {words[2]}"
    if found := _NO_EQUALS.match(line):
        key, value = found[2], found[3].strip()
        value = value if is_toml_statement(f"{key} = {value}") else value.rstrip(",; ")
        guesses = [f"{key} = {value}", f'{key} = "{value}"' if "string" in collect_key_types(key) else ""]
        right = next((guess for guess in guesses if is_toml_statement(guess)), right)
    return Diagnostic("missing_equals_sign", source, place=place, facts={"right": right})


def _diagnose_unclosed_header(source: Source, place: Place) -> Diagnostic:
    """Return the error for a header without its closing bracket, with the corrected header."""
    line = source.lines[place.line - 1]
    name = re.sub(r"[^\w.-]", "", line.partition("#")[0])
    brackets = 2 if name.partition(".")[0] in SEVERAL and "." not in name else min(2, line.count("["))
    right = guess_intended_header(name) or "[" * brackets + name + "]" * brackets
    return Diagnostic("malformed_header", source, place=place, facts={"header": right})


def _diagnose_inline_table(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if an inline table spans several lines or has a trailing comma."""
    for row in range(place.line - 1, -1, -1):
        bare = _STRINGS_AND_COMMENTS.sub("", source.lines[row])
        if bare.count("{") > bare.count("}") or (row == place.line - 1 and re.search(r"\{.*,\s*\}", bare)):
            keys = (re.match(r"\s*([\w-]+)\s*=", line) for line in source.lines[row::-1])
            key = next((found[1] for found in keys if found), "")
            column = source.lines[row].index("{") + 1
            there = Place(row + 1, column, row + 1, column + 1)
            return Diagnostic(
                "multiline_inline_table",
                source,
                place=there,
                facts={"header": guess_intended_header(key) or "[[node]]"},
            )
        if row < place.line - 1 and bare.strip() and not bare.rstrip().endswith((",", "{", "[")):
            return None
    return None


def _find_unclosed_list(source: Source, place: Place) -> Place | None:
    """Return the opening bracket of a list that is still open where a new key or header starts, or None."""
    if not _BEGINS.match(source.lines[place.line - 1]):
        return None
    depth = 0
    for row in range(place.line - 2, -1, -1):
        line = source.lines[row]
        bare = _STRINGS_AND_COMMENTS.sub(lambda found: " " * len(found[0]), line)
        depth += bare.count("[") - bare.count("]")
        if depth > 0 and (found := re.search(r"=\s*(\[)", bare)):
            return Place(row + 1, found.start(1) + 1, row + 1, found.end(1) + 1)
        if _BEGINS.match(line):
            return None
    return None


def _diagnose_mixed_header_brackets(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if a table appears both as [name] and as [[name]]."""
    row = place.line - 1
    above = [line.split("#")[0].strip() for line in source.lines[:row]]
    here = source.lines[row].split("#")[0].strip()
    if here.startswith("[[") and here[1:-1] in above:
        row = above.index(here[1:-1])
    elif f"[{here}]" not in above:
        return None
    found = _HEADER.fullmatch(source.lines[row])
    if found is None:
        return None
    place = Place(row + 1, found[0].index("[") + 1, row + 1, found[0].index("]") + 2)
    return Diagnostic(
        "header_needs_double_brackets", source, place=place, facts={"key": found[1], "header": f"[[{found[1]}]]"}
    )


def _diagnose_repeated_key(source: Source, place: Place) -> Diagnostic:
    """Return the error for a duplicate key or table, with the line of its first occurrence."""
    from pvegen.document import positions

    again = positions.find_repeated_key(source.text or "")
    if again is None:
        return Diagnostic("invalid_toml", source, place=place, facts={"said": ""})
    path, (row, _, _, _), (first, _, _, _) = again
    line = source.lines[row]
    start = len(line) - len(line.lstrip())
    key = ".".join(str(part) for part in path if isinstance(part, str))
    if line.lstrip().startswith("[") and "=" in source.lines[first]:
        stated = source.lines[first]
        start = len(stated) - len(stated.lstrip()) + 1
        place = Place(first + 1, start, first + 1, len(stated.partition("=")[0].rstrip()) + 1)
        return Diagnostic(
            "redundant_list_of_tables",
            source,
            place=place,
            facts={"key": key, "header": line.partition("#")[0].strip()},
        )
    if _HEADER.fullmatch(line):
        place = Place(row + 1, start + 1, row + 1, len(line.rstrip()) + 1)
        return Diagnostic("duplicate_header", source, place=place, facts={"key": key, "first": first + 1})
    place = Place(row + 1, start + 1, row + 1, len(line[start:].split("=")[0].split("#")[0].rstrip()) + start + 1)
    return Diagnostic("duplicate_key", source, place=place, facts={"key": key, "first": first + 1})
