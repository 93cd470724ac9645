"""Formats a human-readable report: position, source line with a caret, problem and fix."""

import unicodedata

from pvegen.document.source import Place
from pvegen.error_report import Finding, Report
from pvegen.messages.catalogue import Catalogue, escape_unprintable

_TAB = 4
_MAX_FINDINGS = 200
_MAX_LINE_WIDTH = 120
_CONTEXT = 40
_COLOURS = {"error": "31", "warning": "33", "help": "36", "gutter": "34"}


def render(report: Report, texts: Catalogue) -> str:
    """Formats errors and warnings for a terminal: one paragraph for each, followed by a summary."""
    paint = _Colourizer(report.colour)
    shown = [_format_finding(finding, texts, paint) for finding in report.findings[:_MAX_FINDINGS]]
    if len(report.findings) > _MAX_FINDINGS:
        shown.append(texts.format_count("rest", len(report.findings) - _MAX_FINDINGS) + "\n")
    return "\n".join([*shown, _format_summary(report, texts)])


class _Colourizer:
    """Adds terminal colours to text, if colours are enabled."""

    def __init__(self, wanted: bool) -> None:
        self.wanted = wanted

    def __call__(self, name: str, text: str) -> str:
        return f"\x1b[1;{_COLOURS[name]}m{text}\x1b[0m" if self.wanted else text


def _format_finding(finding: Finding, texts: Catalogue, paint: _Colourizer) -> str:
    diagnostic, place = finding.diagnostic, finding.place
    where = escape_unprintable(diagnostic.source.name)
    if place is not None:
        where += f":{place.line}:{place.column}"
    severity = texts.get_message_section("report")[finding.severity]
    lines = [f"{where}: {paint(finding.severity, severity + ' ' + diagnostic.code)}: {finding.what}"]
    if place is not None and diagnostic.source.text is not None:
        lines += _format_source_excerpt(finding.source_line, place, finding.severity, paint)
    label = texts.get_message_section("report")["help"] + ": "
    first, *others = finding.do.splitlines()
    lines.append("  " + paint("help", label) + first)
    lines += [(" " * (2 + len(label)) + line).rstrip() for line in others]
    return "\n".join(lines) + "\n"


def _format_source_excerpt(line: str, place: Place, severity: str, paint: _Colourizer) -> list[str]:
    """Returns the source line of a finding, and a line of carets that underlines its position."""
    start = place.column - 1
    end = place.end_column - 1 if place.end_line == place.line else len(line)
    line, start, end = _crop_long_line(line, start, max(end, start + 1))

    shown, columns = compute_terminal_line_layout(line)
    first_column = columns[min(start, len(line))]
    end_column = columns[min(end, len(line))]
    carets = "^" * max(end_column - first_column, 1)

    number = str(place.line)
    gutter = " " * len(number)
    return [
        paint("gutter", f"  {number} |") + f" {shown}".rstrip(),
        paint("gutter", f"  {gutter} |") + " " * (first_column + 1) + paint(severity, carets),
    ]


def _crop_long_line(line: str, start: int, end: int) -> tuple[str, int, int]:
    """Crops a long line to the text around a range, and returns it with the adjusted range."""
    if len(line) <= _MAX_LINE_WIDTH:
        return line, min(start, len(line)), end
    first = max(0, min(start - _CONTEXT, len(line) - _MAX_LINE_WIDTH))
    before = "..." if first else ""
    after = "..." if first + _MAX_LINE_WIDTH < len(line) else ""
    cut = before + line[first : first + _MAX_LINE_WIDTH] + after
    shift = len(before) - first
    return cut, start + shift, min(end + shift, len(before) + _MAX_LINE_WIDTH)


def compute_terminal_line_layout(line: str) -> tuple[str, list[int]]:
    """Returns a printable version of a line, and the screen column of each character and of the line's end.

    Tabs advance to the next multiple of 4. Unprintable characters are escaped. Wide characters take two columns, and
    combining characters take none.
    """
    shown = []
    columns = []
    column = 0
    for character in line:
        columns.append(column)
        text = " " * (_TAB - column % _TAB) if character == "\t" else escape_unprintable(character)
        shown.append(text)
        column += len(text) if len(text) > 1 or character == "\t" else _measure_character_width(character)
    return "".join(shown), [*columns, column]


def _measure_character_width(character: str) -> int:
    if unicodedata.combining(character) or unicodedata.category(character) in ("Mn", "Me"):
        return 0
    return 2 if unicodedata.east_asian_width(character) in "WF" else 1


def _format_summary(report: Report, texts: Catalogue) -> str:
    counts = [texts.format_count("errors", report.errors)] if report.errors else []
    counts += [texts.format_count("warnings", report.warnings)] if report.warnings else []

    names = [escape_unprintable(source.name) for source in report.sources]
    # An included file that cannot be parsed is known only from its errors.
    names += {escape_unprintable(finding.diagnostic.source.name) for finding in report.findings} - set(names)
    where = names[0] if len(names) == 1 else texts.format_count("files", len(names))
    if not counts:
        return str(texts.get_message_section("report")["fine"].format(where=where)) + "\n"

    lines = [texts.get_message_section("report")["summary"].format(counts=", ".join(counts), where=where)]
    if report.strict and not report.errors:
        lines.append(texts.get_message_section("report")["strict"])
    # The example for `pvegen explain` is the first error, or else the first warning.
    code = min(report.findings, key=lambda finding: finding.diagnostic.is_warning).diagnostic.code
    lines.append(texts.get_message_section("report")["more"].format(code=code))
    return "\n".join(lines) + "\n"
