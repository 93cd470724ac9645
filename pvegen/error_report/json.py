"""The JSON report format, for editors and scripts.

    {"format": 1, "pvegen": "0.5.0", "errors": 1, "warnings": 0, "files": ["cluster.toml"],
     "mistakes": [{"code": "PVE106", "severity": "error", "file": "cluster.toml",
                   "line": 14, "column": 7, "end_line": 14, "end_column": 13,
                   "path": ["node", 0, "mtu"], "title": "...", "what": "...", "do": "..."}]}

Lines and columns start at 1, columns count characters, and the end is exclusive.
All four position fields are null if the file could not be read.
"""

import json

from pvegen import __version__
from pvegen.error_report import Finding, Report
from pvegen.messages.catalogue import Catalogue


def render(report: Report, texts: Catalogue) -> str:
    """Returns the report as an indented JSON object."""
    data = {
        "format": 1,
        "pvegen": __version__,
        "errors": report.errors,
        "warnings": report.warnings,
        "files": [_escape_filename(source.name) for source in report.sources],
        "mistakes": [_convert_finding_to_json(finding) for finding in report.findings],
    }
    return json.dumps(data, indent=2) + "\n"


def _escape_filename(file: str) -> str:
    """Escapes the bytes of a file name that are not valid UTF-8, because JSON cannot represent them."""
    return file.encode(errors="surrogateescape").decode(errors="backslashreplace")


def _convert_finding_to_json(finding: Finding) -> dict[str, object]:
    diagnostic = finding.diagnostic
    line, column, end_line, end_column = finding.place or (None, None, None, None)
    return {
        "code": diagnostic.code,
        "severity": finding.severity,
        "file": _escape_filename(diagnostic.source.name),
        "line": line,
        "column": column,
        "end_line": end_line,
        "end_column": end_column,
        "path": list(diagnostic.path),
        "title": finding.title,
        "what": finding.what,
        "do": finding.do,
    }
