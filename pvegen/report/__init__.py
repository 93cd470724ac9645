"""Reports of mistakes: what every format is made from, and the formats by name.

A format is a module with `render(report, catalogue) -> str`.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from importlib import import_module
from typing import TYPE_CHECKING, Any, NamedTuple, TextIO

from pvegen.describe.document.source import Place, Source

if TYPE_CHECKING:
    from pvegen.catalogue import Catalogue
    from pvegen.diagnostic import Diagnostic

FORMATS = ("text", "json", "github", "sarif")


class Finding(NamedTuple):
    """A mistake with its texts: what every format shows."""

    mistake: Diagnostic
    place: Place | None
    title: str
    what: str
    do: str

    @property
    def severity(self) -> str:
        """ "error" or "warning"."""
        return "warning" if self.mistake.is_warning else "error"


class Report(NamedTuple):
    """All findings, file by file and in the order of the text; strict: warnings count as errors."""

    findings: list[Finding]
    sources: list[Source]
    strict: bool = False
    colour: bool = False

    @property
    def errors(self) -> int:
        """How many findings are errors."""
        return sum(finding.severity == "error" for finding in self.findings)

    @property
    def warnings(self) -> int:
        """How many findings are warnings."""
        return len(self.findings) - self.errors


def render_report(
    checked: Iterable[tuple[Source, list[Diagnostic]]],
    form: str = "text",
    *,
    strict: bool = False,
    colour: bool = False,
) -> str:
    """The report of several files' mistakes in one of FORMATS."""
    from pvegen import catalogue

    texts = catalogue.load_catalogue()
    findings: list[Finding] = []
    sources = []
    for source, mistakes in checked:
        sources.append(source)
        findings += _collect_findings(texts, mistakes)
    module = import_module(f"pvegen.report.{form}")
    rendered: str = module.render(Report(findings, sources, strict, colour), texts)
    return rendered


def _collect_findings(texts: Catalogue, mistakes: list[Diagnostic]) -> list[Finding]:
    """One file's findings in the order of its text, none twice."""
    found: dict[tuple[Place, str, str], Finding] = {}
    for mistake in mistakes:
        entry = texts.get_entry(mistake.code)
        finding = Finding(
            mistake,
            _locate_diagnostic(mistake),
            entry.title,
            texts.format_diagnostic(entry.what, mistake),
            texts.format_diagnostic(entry.do, mistake),
        )
        found.setdefault((finding.place or Place(0, 0, 0, 0), mistake.code, finding.what), finding)
    return [found[key] for key in sorted(found)]


def _locate_diagnostic(mistake: Diagnostic) -> Place | None:
    if mistake.part == "file":
        return None
    return mistake.place or mistake.source.locate(mistake.path, mistake.part, mistake.inside)


def supports_colour(stream: TextIO) -> bool:
    """Whether a stream is a terminal whose user has not asked for plain text (no-color.org)."""
    wanted = stream.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"
    return wanted and (os.name != "nt" or _enable_windows_colours(stream))


def _enable_windows_colours(stream: TextIO) -> bool:
    """Have the console obey colours, which it prints as signs until it is told to; whether it does."""
    import ctypes

    try:
        system: Any = ctypes.WinDLL("kernel32")  # type: ignore[attr-defined]
        handle = ctypes.c_void_p(import_module("msvcrt").get_osfhandle(stream.fileno()))
        mode = ctypes.c_uint32()
        # ENABLE_VIRTUAL_TERMINAL_PROCESSING
        return bool(system.GetConsoleMode(handle, ctypes.byref(mode)) and system.SetConsoleMode(handle, mode.value | 4))
    except (AttributeError, ImportError, OSError):
        return False
