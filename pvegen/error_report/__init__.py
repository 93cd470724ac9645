"""Builds reports of errors and warnings. Each output format is a module with `render(report, catalogue) -> str`."""

import os
from collections.abc import Iterable
from importlib import import_module
from typing import TYPE_CHECKING, Any, NamedTuple, TextIO
lazy import ctypes

from pvegen.document.source import Place, Source
lazy from pvegen.error_report.credentials import hide_credentials, locate_passwords
lazy from pvegen.messages import catalogue

if TYPE_CHECKING:
    from pvegen.messages.catalogue import Catalogue
    from pvegen.messages.diagnostic import Diagnostic

FORMATS = ("text", "json", "github", "sarif")


class Finding(NamedTuple):
    """An error or warning that is ready to be printed. `what` states the problem, and `do` the fix."""

    diagnostic: Diagnostic
    place: Place | None
    title: str
    what: str
    do: str
    source_line: str = ""

    @property
    def severity(self) -> str:
        """The severity of the finding: "error" or "warning"."""
        return "warning" if self.diagnostic.is_warning else "error"


class Report(NamedTuple):
    """All findings, sorted by file and position. With `strict`, warnings count as errors."""

    findings: list[Finding]
    sources: list[Source]
    strict: bool = False
    colour: bool = False

    @property
    def errors(self) -> int:
        """The number of errors in the report."""
        return sum(finding.severity == "error" for finding in self.findings)

    @property
    def warnings(self) -> int:
        """The number of warnings in the report."""
        return len(self.findings) - self.errors


def render_report(
    checked: Iterable[tuple[Source, list[Diagnostic]]],
    form: str = "text",
    *,
    strict: bool = False,
    colour: bool = False,
) -> str:
    """Formats the errors and warnings of several files as one report. `form` is the output format, such as "json"."""
    texts = catalogue.load_catalogue()
    sources: list[Source] = []
    by_file: dict[str, list[Diagnostic]] = {}
    for source, diagnostics in checked:
        # Several descriptions can include the same file. It is counted once, and so is each of its errors.
        main, *included = source.list_files()
        sources += [main, *(file for file in included if file.name not in by_file)]
        for file in (main, *included):
            by_file.setdefault(file.name, [])
        for diagnostic in diagnostics:
            by_file.setdefault(diagnostic.source.name, []).append(diagnostic)

    findings = [*collect_findings(texts, diagnostics) for diagnostics in by_file.values()]
    module = import_module(f"pvegen.error_report.{form}")
    rendered: str = module.render(Report(findings, sources, strict, colour), texts)
    return rendered


def collect_findings(texts: Catalogue, diagnostics: list[Diagnostic]) -> list[Finding]:
    """Formats the diagnostics of one file, removes duplicates, and sorts them by position."""
    if not diagnostics:
        return []
    password_starts = locate_passwords(diagnostics)
    findings: dict[tuple[Place, str, str], Finding] = {}
    for original in diagnostics:
        place = _locate_diagnostic(original)
        diagnostic, source_line = hide_credentials(original, place, password_starts) if place else (original, "")
        entry = texts.get_diagnostic_texts(diagnostic.code)
        finding = Finding(
            diagnostic,
            place,
            entry.title,
            texts.format_diagnostic(entry.what, diagnostic),
            texts.format_diagnostic(entry.do, diagnostic),
            source_line,
        )
        sort_place = finding.place or Place(line=0, column=0, end_line=0, end_column=0)
        findings.setdefault((sort_place, diagnostic.code, finding.what), finding)
    return [findings[key] for key in sorted(findings)]


def _locate_diagnostic(diagnostic: Diagnostic) -> Place | None:
    if diagnostic.part == "file":
        return None
    return diagnostic.place or diagnostic.source.locate(diagnostic.path, diagnostic.part, diagnostic.inside)


def supports_colour(stream: TextIO) -> bool:
    """Returns whether a stream is a terminal whose user has not disabled colours (no-color.org)."""
    wanted = stream.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"
    return wanted and (os.name != "nt" or _enable_windows_colours(stream))


def _enable_windows_colours(stream: TextIO) -> bool:
    """Enables ANSI colour codes on a Windows console, and returns whether that succeeded."""
    try:
        system: Any = ctypes.WinDLL("kernel32")  # type: ignore[attr-defined]
        handle = ctypes.c_void_p(import_module("msvcrt").get_osfhandle(stream.fileno()))
        mode = ctypes.c_uint32()
        # ENABLE_VIRTUAL_TERMINAL_PROCESSING
        return bool(system.GetConsoleMode(handle, ctypes.byref(mode)) and system.SetConsoleMode(handle, mode.value | 4))
    except AttributeError, ImportError, OSError:
        return False
