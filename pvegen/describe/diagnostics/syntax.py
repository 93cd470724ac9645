"""Turns tomllib's exceptions into diagnostics that say how to fix the line.

The end of tomllib's message gives the position, and its first words select the error. For frequent errors, such as
an unquoted string or a duplicate key, the line itself is examined too.

A row is a line's index. A `Place` is (line, column, end line, end column), counted from 1; `place` is that of the
parser's error. In a message's values, `right` is the corrected text, and `said` is tomllib's message.
"""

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
from pvegen.document.toml import find_open_brace, is_toml_statement, quote_text
from pvegen.messages.diagnostic import Diagnostic, VerbatimText
lazy from pvegen.document import positions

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
# The end of tomllib's message, such as " (at line 3, column 7)".
_PLACE = re.compile(r" \(at (?:line (\d+), column (\d+)|end of document)\)\Z")
# Matches `key = text` with no quotes or no opening quote, up to an optional comment.
_UNQUOTED_VALUE = re.compile(r"""\s*"?([\w-]+)"?\s*=\s*([^\s"'\[{#=][^"'#=]*?)["']?\s*(?:\#.*)?\Z""")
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
_OTHER_COMMENT = re.compile(r"(//|--|;)\s*([^\s,;].*)")  # `// text`, `-- text` or `; text`
_HEADER = re.compile(r"\s*\[\s*([A-Za-z0-9_.-]+)\s*\]\s*(?:\#.*)?")
# Matches the start of a key or header, which shows that a list above it was not closed.
_STATEMENT_START = re.compile(r"\s*(?:[A-Za-z0-9_-]+\s*=|\[{1,2}\s*[A-Za-z_][A-Za-z0-9_.-]*\s*\])")
# Match one `key = value`, and a line with an optional header and any number of them.
# An example of such a line is `[[node]] name = "pve1", mtu = 9000`.
_PAIR = r"""[\w-]+\s*=\s*(?:"(?:[^"\\]|\\.)*"|'[^']*'|\[[^\[\]]*\]|[^\s"'\[\]{},;=#]+)"""
_PAIRS = rf"\s*(?P<header>\[+[\w.-]+\]+)?\s*(?P<pairs>{_PAIR}(?:(?:\s+|\s*[,;]\s*){_PAIR})*)\s*(?:\#.*)?"
# Matches `key value`, `key: value` and `key => value`. The groups are the key's quote, the key and the value.
_NO_EQUALS = re.compile(r"""\s*(["']?)([A-Za-z0-9_-]+)\1\s*:?[=-]*>?\s*([^\s:=].*)""")
# Matches a key written as several words.
_KEY_WITH_SPACES = re.compile(r"\s*([A-Za-z]\w*(?: +[A-Za-z0-9]\w*)+)\s*[=:]\s*(\S.*)")
_TWO_EQUALS = re.compile(r"\s*[\w-]+\s*=[=>]")  # `key ==` or `key =>`
_STRINGS_AND_COMMENTS = re.compile(r""""(?:[^"\\]|\\.)*"|'[^']*'|\#.*""")


def diagnose_syntax_error(source: Source, error: Exception) -> Diagnostic:
    """Return the diagnostic for the ValueError or RecursionError that tomllib raised for this text."""
    if isinstance(error, RecursionError) or "nested" in str(error):
        return Diagnostic("nesting_too_deep", source, part="file")
    position = _PLACE.search(str(error))
    if position is None:
        return Diagnostic("number_too_long", source, part="file")

    message = str(error)[: position.start()]
    place = _locate_parser_error(source, position)
    error_name = next((error_name for start, error_name in _ERROR_NAMES if message.startswith(start)), "invalid_toml")
    return (
        _diagnose_copy_paste_artifacts(source, place)
        or pasted_text.diagnose_pasted_line_prefixes(source)
        or pasted_text.diagnose_pasted_interface(source, place)
        or pasted_text.diagnose_pasted_commands(source, place)
        or pasted_text.diagnose_foreign_comment(source, place)
        or _diagnose_underlying_error(source, place, error_name)
        or _refine_parser_error(source, place, error_name, message)
    )


def _diagnose_underlying_error(source: Source, place: Place, error_name: str) -> Diagnostic | None:
    """Return the real error, if the one that the parser reports is only its consequence."""
    line = source.lines[place.line - 1]
    if error_name in ("invalid_toml", "missing_equals_sign", "invalid_toml_value"):
        header = guess_intended_header(line)
        if header:
            whole_line = _locate_text(place.line - 1, line)
            return Diagnostic("header_without_brackets", source, place=whole_line, facts={"header": header})

    brace = _locate_open_brace(source, place)
    if brace:
        is_at_header_or_end = line[place.column - 1 : place.column] in ("[", "]", "")
        if error_name == "unclosed_bracket" or (error_name == "invalid_toml" and is_at_header_or_end):
            return Diagnostic("unclosed_bracket", source, place=brace)
    elif error_name in ("invalid_toml_value", "text_after_value", "unclosed_bracket"):
        opening = _find_unclosed_list(source, place)
        if opening:
            return Diagnostic("unclosed_bracket", source, place=opening, facts={"until": place.line - 1})

    if error_name == "invalid_toml_value" and _TWO_EQUALS.match(line):
        return _diagnose_missing_equals_sign(source, place)
    return None


def _refine_parser_error(source: Source, place: Place, error_name: str, message: str) -> Diagnostic:
    """Return the parser's error, with a more precise position or a correction if possible."""
    if error_name == "malformed_header":
        return _diagnose_unclosed_header(source, place)
    if error_name in ("invalid_toml_value", "text_after_value"):
        return (
            _diagnose_trailing_text(source, place)
            or diagnose_typographic_quotes(source, place)
            or _diagnose_several_keys_on_one_line(source, place)
            or _diagnose_unquoted_string(source, place)
            or Diagnostic(error_name, source, place=place)
        )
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
    return Diagnostic(error_name, source, place=place, facts={"said": message})


def _locate_text(row: int, line_start: str) -> Place:
    """Return the position of a line or of its first part, without the spaces around it."""
    indent = len(line_start) - len(line_start.lstrip())
    return Place(row + 1, indent + 1, row + 1, len(line_start.rstrip()) + 1)


def _locate_parser_error(source: Source, position: re.Match[str]) -> Place:
    """Return the position in tomllib's message. The end of the document becomes the end of the last non-blank line."""
    if position[1]:
        line, column = map(int, position.groups())
        return Place(line, column, line, column + 1)
    lines = (source.text or "").rstrip().split("\n")
    return Place(len(lines), len(lines[-1]) + 1, len(lines), len(lines[-1]) + 2)


def _find_opening_bracket(source: Source, place: Place) -> Place:
    """Return the position of the bracket that opens the list around `place`."""
    for row in range(place.line - 1, -1, -1):
        line = source.lines[row] if row < place.line - 1 else source.lines[row][: place.column - 1]
        if bracket := re.search(r"=\s*([\[{])", line):
            return Place(row + 1, bracket.start(1) + 1, row + 1, bracket.end(1) + 1)
    return place


def _diagnose_unquoted_string(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if the line's value is an unquoted word, such as a string, a boolean or a number with a unit."""
    line = source.lines[place.line - 1]
    bare = _UNQUOTED_VALUE.match(line)
    if bare is None or len(line) > 1000:
        return None
    key, value = bare[1], bare[2]
    if _locate_open_brace(source, place):
        value = value.rstrip(",}] ") or value
    if value.lower() in _NULL_WORDS and not _is_allowed_value_for_key(key, value.lower()):
        return Diagnostic("empty_string", source, place=place, facts={"key": key})

    start = bare.start(2)
    end = start + len(value)
    if line[end : end + 1] in ('"', "'"):
        end += 1
    place = Place(place.line, start + 1, place.line, end + 1)

    types = collect_key_types(key)
    boolean = _BOOLEANS.get(value.lower())
    if boolean and (value.lower() in ("true", "false") or "boolean" in types):
        return Diagnostic("invalid_boolean", source, place=place, facts={"key": key, "value": value, "right": boolean})
    if types == {"integer"}:
        return Diagnostic("invalid_integer", source, place=place, facts={"key": key, "value": value})
    right = VerbatimText(f"[{quote_text(value)}]" if types == {"array"} else quote_text(value))
    return Diagnostic("unquoted_string", source, place=place, facts={"key": key, "value": value, "right": right})


def _is_allowed_value_for_key(key: str, word: str) -> bool:
    """Return whether `word` is among the allowed values of any description key with this name."""
    for _, declaration in find_tables_with_key(key):
        kind = declaration.kind.item if isinstance(declaration.kind, ListOf) else declaration.kind
        if isinstance(kind, Kind) and word in kind.schema.get("enum", ()):
            return True
    return False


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
    line = source.lines[place.line - 1]
    if len(line) > 1000:
        return None

    statement = line[: place.column - 1].strip()
    if punctuation := _ENDS_IN_COMMA.match(line, place.column - 1):
        facts = {"mark": punctuation[1], "right": statement}
    elif comment := _OTHER_COMMENT.match(line, place.column - 1):
        facts = {"mark": comment[1], "right": f"{statement}  # {comment[2]}"}
    else:
        return None
    facts["right"] = VerbatimText(facts["right"])
    return Diagnostic("punctuation_after_value", source, place=place, facts=facts)


def _diagnose_several_keys_on_one_line(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if a line sets several keys, with a suggestion that has one line for each."""
    line = source.lines[place.line - 1]
    if len(line) > 1000 or not line.isprintable():
        return None
    match = re.fullmatch(_PAIRS, line)
    if match is None:
        return None

    lines = [part for part in (match["header"], *re.findall(_PAIR, match["pairs"])) if part]
    if len(lines) < 2:
        return None
    return Diagnostic("several_keys_on_one_line", source, place=place, facts={"right": VerbatimText("\n".join(lines))})


def _diagnose_missing_equals_sign(source: Source, place: Place) -> Diagnostic:
    """Return the error for a key without an equals sign, with the corrected line if it can be inferred."""
    right = ANY_PAIR
    line = source.lines[place.line - 1]
    if len(line) > 1000:
        line = ""
    if words := _KEY_WITH_SPACES.match(line):
        joined_key = "_".join(words[1].lower().split())
        if find_tables_with_key(joined_key):
            line = f"{joined_key} = {words[2]}"

    if pair := _NO_EQUALS.match(line):
        key, value = pair[2], pair[3].strip()
        if not is_toml_statement(f"{key} = {value}"):
            value = value.rstrip(",; ")
        guesses = [f"{key} = {value}"]
        if "string" in collect_key_types(key) and '"' not in value:
            text, mark, comment = value.partition(" #")
            guesses.append(f"{key} = {quote_text(text.rstrip())}{mark}{comment}")
        right = next((guess for guess in guesses if is_toml_statement(guess)), right)
    return Diagnostic("missing_equals_sign", source, place=place, facts={"right": VerbatimText(right)})


def _diagnose_unclosed_header(source: Source, place: Place) -> Diagnostic:
    """Return the error for a header without its closing bracket, with the corrected header."""
    line = source.lines[place.line - 1]
    name = re.sub(r"[^\w.-]", "", line.partition("#")[0])
    brackets = 2 if name in SEVERAL else min(2, line.count("["))
    right = guess_intended_header(name) or "[" * brackets + name + "]" * brackets
    return Diagnostic("malformed_header", source, place=place, facts={"header": right})


def _locate_open_brace(source: Source, place: Place) -> Place | None:
    """Return the position of the brace that opens the inline table directly around `place`, or None."""
    text = "\n".join([*source.lines[: place.line - 1], source.lines[place.line - 1][: place.column - 1]])
    offset = find_open_brace(text)
    if offset is None:
        return None
    line, column = text.count("\n", 0, offset) + 1, offset - text.rfind("\n", 0, offset)
    return Place(line, column, line, column + 1)


def _find_unclosed_list(source: Source, place: Place) -> Place | None:
    """Return the opening bracket of a list that is still open where a new key or header starts, or None."""
    if not _STATEMENT_START.match(source.lines[place.line - 1]):
        return None
    depth = 0
    for row in range(place.line - 2, -1, -1):
        line = source.lines[row]
        code = _STRINGS_AND_COMMENTS.sub(lambda match: " " * len(match[0]), line)
        depth += code.count("[") - code.count("]")
        if depth > 0 and (match := re.search(r"=\s*(\[)", code)):
            return Place(row + 1, match.start(1) + 1, row + 1, match.end(1) + 1)
        if _STATEMENT_START.match(line):
            return None
    return None


def _diagnose_mixed_header_brackets(source: Source, place: Place) -> Diagnostic | None:
    """Return an error if a table appears both as [name] and as [[name]]."""
    row = place.line - 1
    above = [line.split("#")[0].strip() for line in source.lines[:row]]
    current = source.lines[row].split("#")[0].strip()
    if current.startswith("[[") and current[1:-1] in above:
        row = above.index(current[1:-1])
    elif f"[{current}]" not in above:
        return None
    header = _HEADER.fullmatch(source.lines[row])
    if header is None:
        return None
    place = Place(row + 1, header[0].index("[") + 1, row + 1, header[0].index("]") + 2)
    return Diagnostic(
        "header_needs_double_brackets", source, place=place, facts={"key": header[1], "header": f"[[{header[1]}]]"}
    )


def _diagnose_repeated_key(source: Source, place: Place) -> Diagnostic:
    """Return the error for a duplicate key or table, with the line of its first occurrence."""
    repetition = positions.find_repeated_key(source.text or "")
    if repetition is None:
        return Diagnostic("invalid_toml", source, place=place, facts={"said": ""})
    path, (row, _, _, _), (first_row, _, _, _) = repetition
    line, first_line = source.lines[row], source.lines[first_row]
    key = ".".join(part for part in path if isinstance(part, str))

    is_header_after_key = line.lstrip().startswith("[") and "=" in first_line
    if is_header_after_key:
        place = _locate_text(first_row, first_line.partition("=")[0])
        header = line.partition("#")[0].strip()
        return Diagnostic("redundant_list_of_tables", source, place=place, facts={"key": key, "header": header})

    facts = {"key": key, "first": first_row + 1}
    if _HEADER.fullmatch(line):
        return Diagnostic("duplicate_header", source, place=_locate_text(row, line), facts=facts)
    written_key = line.partition("=")[0].partition("#")[0]
    return Diagnostic("duplicate_key", source, place=_locate_text(row, written_key), facts=facts)
