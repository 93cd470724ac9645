"""Go on after a mistake of TOML's grammar, so that one report tells all of them.

A mistake that is contained in its line is mended as far as that is certain (text
gets its quotes, a list its bracket), else its key gets the value BROKEN, for which no further mistakes are reported.
Line numbers stay, so that later mistakes are at their places in the original.
"""

from __future__ import annotations

import re
from typing import Any, NamedTuple

from pvegen.describe.diagnostics import pasted_text, syntax
from pvegen.describe.diagnostics.headers import find_misnamed_headers, find_missing_headers, find_plural_headers
from pvegen.describe.diagnostics.quotes import ANY_PAIR
from pvegen.describe.document.source import Place, Source
from pvegen.describe.document.toml import is_toml_statement, parse_toml
from pvegen.describe.model.lookup import SEVERAL
from pvegen.describe.model.placeholders import AGAIN, BROKEN
from pvegen.diagnostic import Diagnostic, VerbatimText

# Each mistake costs one more reading of the whole: so many at most, and of so many characters.
_MOST = 150
_MOST_READ = 64 * 1024 * 1024
_PAIR = re.compile(r"""\s*([A-Za-z0-9_-]+|"[\w-]+")\s*[=:]""")
_HEADER = re.compile(r"\s*(\[{1,2})\s*([A-Za-z0-9_.-]+)[\s\]]*(?:#.*)?")
_NO_EQUALS = re.compile(r"\s*([A-Za-z0-9_-]+)\s*:?\s*(\S.*)")
# A key with letters that TOML takes in quotes alone.
_FOREIGN_KEY = re.compile(r"(\s*)(\w[\w-]*)( *)=( *)(?=\S)")
_CONTAINED = frozenset({"PVE022", "PVE023", "PVE025", "PVE026", "PVE027", "PVE031", "PVE034", "PVE035", "PVE132"})


class RecoveryResult(NamedTuple):
    """data: None where there was no going on; source: that of the whole file, knowing what was mended."""

    data: dict[str, Any] | None
    source: Source
    mistakes: list[Diagnostic]


class _Line(NamedTuple):
    """A line that is parsed: the row of the text that it stands for, and if it was mended, where its mistake is."""

    text: str
    row: int
    mended: Place | None = None


def recover_from_syntax_errors(source: Source) -> RecoveryResult:
    """The data of a text that is no TOML, and all that is wrong with its grammar."""
    return _repair_until_parsed(source, [_Line(line, row) for row, line in enumerate(source.lines)], [])


def recover_missing_headers(source: Source) -> RecoveryResult | None:
    """The same of a text whose grammar may be right, with the headers that were forgotten; None if none was."""
    lines = [_Line(line, row) for row, line in enumerate(source.lines)]
    if others := find_plural_headers(source.lines):
        return _repair_until_parsed(source, lines, _fix_misnamed_headers(source, lines, others, "PVE101"))
    if others := find_misnamed_headers(source.lines):
        return _repair_until_parsed(source, lines, _fix_misnamed_headers(source, lines, others))
    if not (missing := find_missing_headers(source.lines)):
        return None
    mistakes = _report_missing_headers(source, missing)
    _replace_lines(lines, _prepend_headers(source.lines, missing), mistakes[0].place)
    return _repair_until_parsed(source, lines, mistakes)


def _repair_until_parsed(source: Source, lines: list[_Line], mistakes: list[Diagnostic]) -> RecoveryResult:
    """The same, of what is parsed at first; mistakes: those that it mends."""
    left = min(_MOST, _MOST_READ // max(len(source.text or ""), 1))
    headed = bool(mistakes)
    while True:
        texts = [line.text for line in lines]
        text = "\n".join(texts)
        try:
            data = parse_toml(text)
        except (ValueError, RecursionError) as error:
            mistake = syntax.diagnose_syntax_error(Source(source.name, text), error)
        else:
            mended = {number: line.mended for number, line in enumerate(lines, 1) if line.mended}
            rows = [line.row for line in lines]
            return RecoveryResult(data, Source(source.name, source.text, text, mended, rows), mistakes)
        if mistake.code in ("PVE020", "PVE021", "PVE045") and (others := find_plural_headers(texts)):
            mistakes += _fix_misnamed_headers(source, lines, others, "PVE101")
            continue
        if mistake.code in ("PVE020", "PVE021", "PVE045") and (others := find_misnamed_headers(texts)):
            mistakes += _fix_misnamed_headers(source, lines, others)
            continue
        place = mistake.place
        if place and texts[place.line - 1].strip(" \t,;") == "}" and any(one.code == "PVE042" for one in mistakes):
            mistake = Diagnostic("PVE044", source, place=place)
        if mistake.code in ("PVE021", "PVE045") and not headed and (missing := find_missing_headers(texts)):
            headed = True
            found = _report_missing_headers(mistake.source, missing)
            for one in found:
                _map_to_original_position(one, source, lines)
            mistakes += found
            _replace_lines(lines, _prepend_headers(texts, missing), found[0].place)
            continue
        if mistake.code in ("PVE020", "PVE026") and place and (quoted := _quote_key(texts[place.line - 1])):
            lines[place.line - 1] = lines[place.line - 1]._replace(text=quoted)
            continue
        if place is not None and lines[place.line - 1].mended:
            break
        if mistake.code == "PVE045" and (
            same := _fix_single_bracket_headers(source, lines, texts[place.line - 1] if place else "")
        ):
            mistakes += same
            continue
        better = {} if place is None else _repair_lines(texts, mistake)
        _map_to_original_position(mistake, source, lines)
        mistakes.append(mistake)
        if not better or mistake.place is None:
            break
        if len(mistakes) >= left:
            mistakes.append(Diagnostic("PVE036", source, place=mistake.place, facts={"count": len(mistakes)}))
            break
        _replace_lines(lines, better, mistake.place)
    return RecoveryResult(None, source, mistakes)


def _fix_single_bracket_headers(source: Source, lines: list[_Line], line: str) -> list[Diagnostic]:
    """Put the headers in single brackets right of tables that may stand several times; the mistakes of these."""
    header = _HEADER.fullmatch(line)
    if header is None or header[2] not in SEVERAL:
        return []
    right, mistakes = f"[[{header[2]}]]", []
    for row, one in enumerate(lines):
        if (found := _HEADER.fullmatch(one.text)) and found[2] == header[2] and found[1] == "[":
            place = Place(one.row + 1, 1, one.row + 1, len(one.text.partition("#")[0].rstrip()) + 1)
            mistakes.append(Diagnostic("PVE109", source, place=place, facts={"key": header[2], "header": right}))
            lines[row] = one._replace(text=right, mended=place)
    return mistakes


def _fix_misnamed_headers(
    source: Source, lines: list[_Line], right: dict[int, str], code: str = "PVE043"
) -> list[Diagnostic]:
    """Put headers right that have a node's name, or a wrong one; the mistakes of these."""
    mistakes = []
    for row, text in right.items():
        place = Place(lines[row].row + 1, 1, lines[row].row + 1, len(lines[row].text.rstrip()) + 1)
        name = lines[row].text.partition("#")[0].strip(" \t[]")
        mistakes.append(Diagnostic(code, source, place=place, facts={"key": name, "right": VerbatimText(text)}))
    _replace_lines(lines, right, None)
    return mistakes


def _prepend_headers(lines: list[str], missing: dict[int, str]) -> dict[int, str]:
    """Rows, and their lines below the headers that are missing there."""
    return {row: f"{header}\n{lines[row]}" for row, header in missing.items()}


def _report_missing_headers(source: Source, missing: dict[int, str]) -> list[Diagnostic]:
    """The mistakes of tables without their headers, one for each header; missing: above which rows which ones are."""
    mistakes = []
    for header in dict.fromkeys(missing.values()):
        rows = [row for row, other in missing.items() if other == header]
        line = source.lines[rows[0]]
        key = line.split("=")[0].strip()
        start = line.index(key) + 1
        place = Place(rows[0] + 1, start, rows[0] + 1, start + len(key))
        facts = {"header": header, "key": key, "rows": [row + 1 for row in rows]}
        mistakes.append(Diagnostic("PVE041", source, place=place, facts=facts))
    return mistakes


def _map_to_original_position(mistake: Diagnostic, source: Source, lines: list[_Line]) -> None:
    """Let a mistake of what was parsed be one of the text, at its place there."""
    mistake.source = source
    if place := mistake.place:
        row, end_row = lines[place.line - 1].row, lines[place.end_line - 1].row
        mistake.place = place._replace(line=row + 1, end_line=end_row + 1)
    for fact in {"first", "last"} & mistake.facts.keys():
        mistake.facts[fact] = lines[mistake.facts[fact] - 1].row + 1
    if "rows" in mistake.facts:
        mistake.facts["rows"] = [lines[row - 1].row + 1 for row in mistake.facts["rows"]]


def _replace_lines(lines: list[_Line], better: dict[int, str], place: Place | None) -> None:
    """Put texts, each of one line or several, into the places of lines; place: where the mistake is that they mend."""
    for number, text in sorted(better.items(), reverse=True):
        old = lines[number]
        there = Place(old.row + 1, 1, old.row + 1, len(old.text) + 1)
        if place and old.row + 1 == place.line:
            there = place
        lines[number : number + 1] = [
            old if line == old.text else _Line(line, old.row, there) for line in text.split("\n")
        ]


def _quote_key(line: str) -> str | None:
    """A line with its key in quotes, the value where it was if there are blanks to spare; None where there is no key.

    What is wrong with the letters of a key is told with those of all names, one by one.
    """
    found = _FOREIGN_KEY.match(line)
    if found is None or found[2].isascii():
        return None
    return f'{found[1]}"{found[2]}"=' + " " * (len(found[3] + found[4]) - 2) + line[found.end() :]


def _repair_lines(lines: list[str], mistake: Diagnostic) -> dict[int, str]:
    """Rows and the lines that parse in their places; none where the mistake may reach further."""
    place = mistake.place
    assert place is not None
    row = place.line - 1
    if mistake.code == "PVE038":
        return {number: syntax.BLANK.sub(" ", line) for number, line in enumerate(lines) if syntax.BLANK.search(line)}
    if mistake.code == "PVE039":
        return {number: "" for number, line in enumerate(lines) if syntax.FRAME.match(line)}
    if mistake.code == "PVE048":
        return pasted_text.strip_line_prefixes(lines)
    if mistake.code == "PVE049":
        return _remove_conflict_markers(lines)
    if mistake.code == "PVE051":
        return dict.fromkeys(range(row, pasted_text.find_last_command_row(lines, row) + 1), "")
    if mistake.code in ("PVE052", "PVE148"):
        return {row: ""}
    if mistake.code == "PVE047":
        rows, keys = pasted_text.translate_pasted_interface(lines, row)
        unsaid = "\n".join(f"{key} = {BROKEN.isoformat()}" for key in keys)
        return {number: unsaid if number == row else "" for number in rows}
    if mistake.code in ("PVE109", "PVE042", "PVE028"):
        return {row: str(mistake.facts["header"])}
    if mistake.code == "PVE040":
        return {row: str(mistake.facts["right"])}
    if mistake.code == "PVE027" and "until" in mistake.facts:
        return _close_open_list(lines, row, int(mistake.facts["until"]))
    if mistake.code == "PVE045" and (header := _HEADER.fullmatch(lines[row])):
        return _disambiguate_repeated_tables(lines, row, header[2])
    line = _repair_line(lines[row], mistake)
    return {} if line is None else {row: line}


def _remove_conflict_markers(lines: list[str]) -> dict[int, str]:
    """The rows of git's marks and of each second version between them, emptied."""
    better, second = {}, False
    for row, line in enumerate(lines):
        mark = syntax.CONFLICT.match(line)
        second = second or line.startswith("=======")
        if mark or second:
            better[row] = ""
        second = second and not line.startswith(">>>>>>>")
    return better


def _close_open_list(lines: list[str], row: int, until: int) -> dict[int, str]:
    """Close the list that opens in a row after the last item before another one."""
    last = max(number for number in range(row, until) if lines[number].split("#")[0].strip())
    return {last: lines[last].split("#")[0] + "]"}


def _disambiguate_repeated_tables(lines: list[str], row: int, name: str) -> dict[int, str]:
    """Tell apart tables of one name: those that may stand several times get double brackets, others another name."""
    headers = [_HEADER.fullmatch(line) for line in lines]
    same = [number for number, header in enumerate(headers) if header and header[2] == name]
    if name in SEVERAL:
        return {number: f"[[{name}]]" for number in same}
    *table, last = name.split(".")
    return {row: "[" + ".".join([*table, f'"{AGAIN * (same.index(row) + 1)}{last}"']) + "]"}


def _repair_line(line: str, mistake: Diagnostic) -> str | None:
    """A line that parses in the place of one that does not; None where the mistake may reach beyond the line."""
    place = mistake.place
    assert place is not None
    before, after = line[: place.column - 1], line[place.end_column - 1 :]
    if mistake.code in ("PVE032", "PVE033") and "\\" not in mistake.facts["right"]:
        return before + str(mistake.facts["right"]) + after
    if mistake.code in ("PVE037", "PVE044"):
        return before
    if mistake.code in ("PVE022", "PVE026") and mistake.facts["right"] != ANY_PAIR:
        return str(mistake.facts["right"])
    if mistake.code not in (*_CONTAINED, "PVE021") or not _is_self_contained(line):
        return None
    if mistake.code in ("PVE025", "PVE035") and is_toml_statement(right := str(mistake.facts["right"])):
        return right
    if pair := _PAIR.match(line) or (_NO_EQUALS.match(line) if mistake.code == "PVE026" else None):
        return "" if mistake.code == "PVE021" else f"{pair[1]} = {BROKEN.isoformat()}"
    return "" if mistake.code == "PVE026" else None


def _is_self_contained(line: str) -> bool:
    """Whether a line opens nothing that a later one would close."""
    return not any(line.count(a) != line.count(b) for a, b in ("[]", "{}")) and '"""' not in line and "'''" not in line
