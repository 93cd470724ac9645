"""Recovers from TOML syntax errors, so that one report can show all of them.

An error within one line is repaired if the fix is certain, such as missing quotes or a missing bracket. Otherwise the
key gets the value BROKEN, for which no further errors are reported. Line numbers are preserved, so later errors point
to the original text.

A row is a line's index. A `Place` is (line, column, end line, end column), counted from 1. Repairs can add lines, so
each `_Line` remembers its original row. In a diagnostic's values, `right` and `header` are the corrected text.
"""

import re
from typing import Any, NamedTuple

from pvegen.describe.diagnostics import pasted_text, syntax
from pvegen.describe.diagnostics.headers import find_misnamed_headers, find_missing_headers, find_plural_headers
from pvegen.describe.diagnostics.quotes import ANY_PAIR, repair_invalid_escapes
from pvegen.describe.model.lookup import SEVERAL
from pvegen.describe.model.placeholders import AGAIN, BROKEN
from pvegen.document.source import Place, Source
from pvegen.document.toml import find_open_brace, is_toml_statement, parse_toml
from pvegen.messages.diagnostic import Diagnostic, VerbatimText

# Each repair parses the whole text again, so limit the number of repairs and the total characters parsed.
_MAX_REPAIRS = 150
_MAX_CHARACTERS_PARSED = 64 * 1024 * 1024
# The start of `key = ...`, `"key" = ...` or `key: ...`.
_PAIR = re.compile(r"""\s*([A-Za-z0-9_-]+|"[\w-]+")\s*[=:]""")
# A header whose closing brackets may be missing, such as `[[node]]` or `[network`.
_HEADER = re.compile(r"\s*(?P<brackets>\[{1,2})\s*(?P<name>[A-Za-z0-9_.-]+)[\s\]]*(?:#.*)?")
_NO_EQUALS = re.compile(r"\s*([A-Za-z0-9_-]+)\s*:?\s*(\S.*)")  # `key value` or `key: value`
# A key with non-ASCII letters, which TOML accepts only in quotes.
_FOREIGN_KEY = re.compile(r"(\s*)(\w[\w-]*)( *)=( *)(?=\S)")
_LAST_COMMA = re.compile(r",\s*(?:#.*)?\Z")
_SINGLE_LINE_ERRORS = frozenset(
    {
        "unclosed_string",
        "invalid_toml_value",
        "missing_equals_sign",
        "unclosed_bracket",
        "text_after_value",
        "invalid_integer",
        "typographic_quotes",
        "empty_string",
    }
)


class RecoveryResult(NamedTuple):
    """The recovered data (None if recovery failed), the source with its repairs, and the syntax errors."""

    data: dict[str, Any] | None
    source: Source
    diagnostics: list[Diagnostic]


class _Line(NamedTuple):
    """A line to parse, with its row in the original text and, if it was repaired, the position of its error."""

    text: str
    row: int
    repaired: Place | None = None


def recover_from_syntax_errors(source: Source) -> RecoveryResult:
    """Repair invalid TOML, and return its data together with all syntax errors."""
    return _repair_toml_until_it_parses(source, [_Line(line, row) for row, line in enumerate(source.lines)], [])


def recover_missing_headers(source: Source) -> RecoveryResult | None:
    """Parse a text again with missing or misnamed table headers corrected. Return None if there are none."""
    lines = [_Line(line, row) for row, line in enumerate(source.lines)]
    diagnostics = _fix_header_names(source, lines) or _add_missing_headers(source, lines)
    if not diagnostics:
        return None
    return _repair_toml_until_it_parses(source, lines, diagnostics)


def _repair_toml_until_it_parses(source: Source, lines: list[_Line], diagnostics: list[Diagnostic]) -> RecoveryResult:
    """Repair the first TOML syntax error in `lines` and parse them again, until they parse.

    `diagnostics` has the errors found so far.
    """
    max_errors = min(_MAX_REPAIRS, _MAX_CHARACTERS_PARSED // max(len(source.text or ""), 1))
    may_add_headers = not diagnostics
    while True:
        texts = [line.text for line in lines]
        text = "\n".join(texts)
        try:
            data = parse_toml(text)
        except (ValueError, RecursionError) as error:
            diagnostic = syntax.diagnose_syntax_error(Source(source.name, text), error)
        else:
            repaired = {number: line.repaired for number, line in enumerate(lines, 1) if line.repaired}
            rows = [line.row for line in lines]
            return RecoveryResult(data, Source(source.name, source.text, text, repaired, rows), diagnostics)

        if diagnostic.place is None:  # the error concerns the whole file
            _map_to_original_position(diagnostic, source, lines)
            return RecoveryResult(None, source, [*diagnostics, diagnostic])
        row = diagnostic.place.line - 1

        # A wrong header causes errors in later lines. It is reported in their place.
        header_errors = _fix_headers(source, lines, diagnostic.error_name, row, may_add_headers)
        if header_errors:
            diagnostics += header_errors
            if header_errors[0].error_name == "missing_header":
                may_add_headers = False
            continue

        if _closes_foreign_table(texts[row], diagnostics):
            diagnostic = Diagnostic("closing_brace_after_table", source, place=diagnostic.place)
        if diagnostic.error_name in ("invalid_toml", "missing_equals_sign"):
            quoted = _quote_non_ascii_key(texts[row])
            if quoted:
                lines[row] = lines[row]._replace(text=quoted)
                continue
        if lines[row].repaired:  # the last repair has not helped
            break

        replacements = _repair_lines(texts, diagnostic)
        _map_to_original_position(diagnostic, source, lines)
        diagnostics.append(diagnostic)
        if not replacements:
            break
        if len(diagnostics) >= max_errors:
            facts = {"count": len(diagnostics)}
            diagnostics.append(Diagnostic("too_many_syntax_errors", source, place=diagnostic.place, facts=facts))
            break
        _replace_lines(lines, replacements, diagnostic.place)
    return RecoveryResult(None, source, diagnostics)


def _closes_foreign_table(line: str, diagnostics: list[Diagnostic]) -> bool:
    """Return whether a line is the brace that ends a table such as `network {`."""
    is_brace = line.strip(" \t,;") == "}"
    return is_brace and any(diagnostic.error_name == "header_without_brackets" for diagnostic in diagnostics)


def _fix_headers(source: Source, lines: list[_Line], error_name: str, row: int, may_add: bool) -> list[Diagnostic]:
    """Make the first kind of header correction that can explain the error in `row`, and return its errors."""
    errors = []
    if error_name in ("invalid_toml", "duplicate_key", "duplicate_header"):
        errors = _fix_header_names(source, lines)
    if not errors and may_add and error_name in ("duplicate_key", "duplicate_header"):
        errors = _add_missing_headers(source, lines)
    if not errors and error_name == "duplicate_header" and not lines[row].repaired:
        errors = _fix_single_bracket_headers(source, lines, lines[row].text)
    return errors


def _fix_header_names(source: Source, lines: list[_Line]) -> list[Diagnostic]:
    """Correct headers such as [[nodes]], or else those such as [storage.nas], and return one error for each."""
    texts = [line.text for line in lines]
    if singular_headers := find_plural_headers(texts):
        return _fix_misnamed_headers(source, lines, singular_headers, "misspelled_key")
    return _fix_misnamed_headers(source, lines, find_misnamed_headers(texts))


def _add_missing_headers(source: Source, lines: list[_Line]) -> list[Diagnostic]:
    """Insert forgotten headers, and return their errors."""
    texts = [line.text for line in lines]
    missing = find_missing_headers(texts)
    if not missing:
        return []

    diagnostics = _report_missing_headers(Source(source.name, "\n".join(texts)), missing)
    for diagnostic in diagnostics:
        _map_to_original_position(diagnostic, source, lines)
    replacements = {row: f"{header}\n{texts[row]}" for row, header in missing.items()}
    _replace_lines(lines, replacements, diagnostics[0].place)
    return diagnostics


def _fix_single_bracket_headers(source: Source, lines: list[_Line], repeated_line: str) -> list[Diagnostic]:
    """Change [name] to [[name]] for a repeatable table, and return one error for each header."""
    repeated = _HEADER.fullmatch(repeated_line)
    if repeated is None or repeated["name"] not in SEVERAL:
        return []

    name = repeated["name"]
    diagnostics = []
    for row, line in enumerate(lines):
        header = _HEADER.fullmatch(line.text)
        if header and header["name"] == name and header["brackets"] == "[":
            place = Place(line.row + 1, 1, line.row + 1, len(line.text.partition("#")[0].rstrip()) + 1)
            facts = {"key": name, "header": f"[[{name}]]"}
            diagnostics.append(Diagnostic("header_needs_double_brackets", source, place=place, facts=facts))
            lines[row] = line._replace(text=f"[[{name}]]", repaired=place)
    return diagnostics


def _fix_misnamed_headers(
    source: Source, lines: list[_Line], right: dict[int, str], error_name: str = "object_name_in_header"
) -> list[Diagnostic]:
    """Correct misnamed TOML headers, and return one error for each. `right` maps line indexes to the corrected text."""
    diagnostics = []
    for row, text in right.items():
        place = Place(lines[row].row + 1, 1, lines[row].row + 1, len(lines[row].text.rstrip()) + 1)
        name = lines[row].text.partition("#")[0].strip(" \t[]")
        diagnostics.append(
            Diagnostic(error_name, source, place=place, facts={"key": name, "right": VerbatimText(text)})
        )
    _replace_lines(lines, right, None)
    return diagnostics


def _report_missing_headers(source: Source, missing: dict[int, str]) -> list[Diagnostic]:
    """Return one error for each distinct missing header. `missing` maps rows to the header needed above them."""
    diagnostics = []
    for header in dict.fromkeys(missing.values()):
        rows = [row for row, other in missing.items() if other == header]
        line = source.lines[rows[0]]
        key = line.split("=")[0].strip()
        start = line.index(key) + 1
        place = Place(rows[0] + 1, start, rows[0] + 1, start + len(key))
        facts = {"header": header, "key": key, "rows": [row + 1 for row in rows]}
        diagnostics.append(Diagnostic("missing_header", source, place=place, facts=facts))
    return diagnostics


def _map_to_original_position(diagnostic: Diagnostic, source: Source, lines: list[_Line]) -> None:
    """Translate a diagnostic's line numbers from the repaired text to the original text."""
    diagnostic.source = source
    if place := diagnostic.place:
        row, end_row = lines[place.line - 1].row, lines[place.end_line - 1].row
        diagnostic.place = place._replace(line=row + 1, end_line=end_row + 1)
    for fact in {"first", "last"} & diagnostic.facts.keys():
        diagnostic.facts[fact] = lines[diagnostic.facts[fact] - 1].row + 1
    if "rows" in diagnostic.facts:
        diagnostic.facts["rows"] = [lines[row - 1].row + 1 for row in diagnostic.facts["rows"]]


def _replace_lines(lines: list[_Line], replacements: dict[int, str], place: Place | None) -> None:
    """Replace rows with repaired text, which may have several lines. `place` is the position of the error."""
    for number, text in sorted(replacements.items(), reverse=True):
        old = lines[number]
        error_place = Place(old.row + 1, 1, old.row + 1, len(old.text) + 1)
        if place and old.row + 1 == place.line:
            error_place = place
        lines[number : number + 1] = [
            old if line == old.text else _Line(line, old.row, error_place) for line in text.split("\n")
        ]


def _quote_non_ascii_key(line: str) -> str | None:
    """Return a TOML line with its non-ASCII key in quotes so that it parses, or None if it has no such key.

    The value keeps its column if possible. The key's invalid letters are reported later, by the converter.
    """
    match = _FOREIGN_KEY.match(line)
    if match is None:
        return None
    indent, key, spaces_before, spaces_after = match.groups()
    if key.isascii():
        return None
    padding = " " * (len(spaces_before + spaces_after) - len('""'))
    return f'{indent}"{key}"={padding}{line[match.end() :]}'


def _repair_lines(lines: list[str], diagnostic: Diagnostic) -> dict[int, str]:
    """Return replacements for the lines that a TOML syntax error affects, or nothing if those lines are unknown."""
    place = diagnostic.place
    assert place is not None
    row = place.line - 1
    if diagnostic.error_name == "non_ascii_space":
        return {number: syntax.BLANK.sub(" ", line) for number, line in enumerate(lines) if syntax.BLANK.search(line)}
    if diagnostic.error_name == "markdown_code_fence":
        return {number: "" for number, line in enumerate(lines) if syntax.FRAME.match(line)}
    if diagnostic.error_name == "pasted_line_prefixes":
        return pasted_text.strip_line_prefixes(lines)
    if diagnostic.error_name == "git_conflict_markers":
        return _remove_conflict_markers(lines)
    if diagnostic.error_name == "pasted_shell_command":
        return dict.fromkeys(range(row, pasted_text.find_end_of_pasted_commands(lines, row) + 1), "")
    if diagnostic.error_name in ("foreign_comment_syntax", "redundant_list_of_tables"):
        return {row: ""}
    if diagnostic.error_name == "pasted_network_configuration":
        rows, keys = pasted_text.translate_pasted_interface_config(lines, row)
        placeholders = "\n".join(f"{key} = {BROKEN.isoformat()}" for key in keys)
        return {number: placeholders if number == row else "" for number in rows}
    if diagnostic.error_name in ("header_needs_double_brackets", "header_without_brackets", "malformed_header"):
        return {row: str(diagnostic.facts["header"])}
    if diagnostic.error_name == "several_keys_on_one_line":
        return {row: str(diagnostic.facts["right"])}
    if diagnostic.error_name == "unclosed_bracket" and "until" in diagnostic.facts:
        return _close_open_list(lines, row, int(diagnostic.facts["until"]))
    if diagnostic.error_name == "duplicate_header" and (header := _HEADER.fullmatch(lines[row])):
        return _disambiguate_repeated_tables(lines, row, header["name"])
    if diagnostic.error_name == "invalid_escape_sequence":
        return repair_invalid_escapes(lines)
    line = _repair_line(lines[row], diagnostic)
    has_lost_comma = line and _LAST_COMMA.search(lines[row]) and not _LAST_COMMA.search(line)
    if has_lost_comma and find_open_brace("\n".join(lines[:row])) is not None:
        line = f"{line},"
    return {} if line is None else {row: line}


def _remove_conflict_markers(lines: list[str]) -> dict[int, str]:
    """Return line replacements that blank out git conflict markers and the second side of the conflict."""
    replacements = {}
    is_second_side = False
    for row, line in enumerate(lines):
        if line.startswith("======="):
            is_second_side = True
        if is_second_side or syntax.CONFLICT.match(line):
            replacements[row] = ""
        if line.startswith(">>>>>>>"):
            is_second_side = False
    return replacements


def _close_open_list(lines: list[str], row: int, until: int) -> dict[int, str]:
    """Add the missing `]` to the TOML list that opens on line index `row`, after its last item before line `until`."""
    last = max(number for number in range(row, until) if lines[number].split("#")[0].strip())
    return {last: lines[last].split("#")[0] + "]"}


def _disambiguate_repeated_tables(lines: list[str], row: int, name: str) -> dict[int, str]:
    """Repair a duplicate TOML table header: change it to [[name]] if the table may repeat, or else rename it."""
    headers = [_HEADER.fullmatch(line) for line in lines]
    same_rows = [number for number, header in enumerate(headers) if header and header["name"] == name]
    if name in SEVERAL:
        return dict.fromkeys(same_rows, f"[[{name}]]")

    # The name gets a prefix of private-use characters, by which the converter recognizes a repeated table.
    marks = AGAIN * (same_rows.index(row) + 1)
    parents, dot, last_part = name.rpartition(".")
    return {row: f'[{parents}{dot}"{marks}{last_part}"]'}


def _repair_line(line: str, diagnostic: Diagnostic) -> str | None:
    """Return a valid replacement for an invalid line, or None if the error may extend beyond the line."""
    place = diagnostic.place
    assert place is not None
    before, after = line[: place.column - 1], line[place.end_column - 1 :]
    if diagnostic.error_name in ("unquoted_string", "invalid_boolean"):
        return before + str(diagnostic.facts["right"]) + after
    if diagnostic.error_name in ("punctuation_after_value", "closing_brace_after_table"):
        return before
    if diagnostic.error_name in ("unclosed_string", "missing_equals_sign") and diagnostic.facts["right"] != ANY_PAIR:
        return str(diagnostic.facts["right"])
    if diagnostic.error_name not in (*_SINGLE_LINE_ERRORS, "duplicate_key") or not _is_self_contained_toml_line(line):
        return None
    if diagnostic.error_name == "typographic_quotes" and diagnostic.facts["right"] != ANY_PAIR:
        corrected = str(diagnostic.facts["right"])
        if is_toml_statement(corrected):
            return corrected

    # The value is lost. Its key stays, so that it is not also reported as missing.
    pair = _PAIR.match(line)
    if diagnostic.error_name == "missing_equals_sign":
        pair = pair or _NO_EQUALS.match(line)
        if pair is None:
            return ""
    if pair is None:
        return None
    return "" if diagnostic.error_name == "duplicate_key" else f"{pair[1]} = {BROKEN.isoformat()}"


def _is_self_contained_toml_line(line: str) -> bool:
    """Return whether a line has balanced brackets and braces and no multi-line string delimiter."""
    is_balanced = line.count("[") == line.count("]") and line.count("{") == line.count("}")
    return is_balanced and '"""' not in line and "'''" not in line
