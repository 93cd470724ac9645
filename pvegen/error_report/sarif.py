"""Formats a report as SARIF 2.1.0 (OASIS), for code scanning services.

GitHub additionally requires help for each rule, a region for each location, and a fingerprint for each result.
"""

import json
from functools import cache

from pvegen import __version__
from pvegen.document.source import Place
from pvegen.error_report import Finding, Report
from pvegen.error_report.fingerprints import compute_line_fingerprints
from pvegen.error_report.paths import convert_path_to_uri, make_relative_to_repository
from pvegen.messages.catalogue import Catalogue, Entry
from pvegen.messages.diagnostic import is_warning

_SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"
# The position reported for findings about a whole file.
_START = Place(line=1, column=1, end_line=1, end_column=1)


def render(report: Report, texts: Catalogue) -> str:
    """Returns a SARIF log with one run. It has a rule for each diagnostic code that occurs."""
    codes = sorted({finding.diagnostic.code for finding in report.findings})
    rules = [_build_sarif_rule(texts.get_diagnostic_texts(code)) for code in codes]
    run = {
        "tool": {"driver": {"name": "pvegen", "version": __version__, "rules": rules}},
        "columnKind": "unicodeCodePoints",
        "results": _build_sarif_results(report.findings, codes),
    }
    return json.dumps({"$schema": _SCHEMA, "version": "2.1.0", "runs": [run]}, indent=2) + "\n"


def _build_sarif_rule(entry: Entry) -> dict[str, object]:
    explained = entry.explain.strip()
    return {
        "id": entry.code,
        "shortDescription": {"text": entry.title},
        "fullDescription": {"text": explained},
        "help": {"text": explained},
        "defaultConfiguration": {"level": "warning" if is_warning(entry.code) else "error"},
    }


def _build_sarif_results(findings: list[Finding], codes: list[str]) -> list[dict[str, object]]:
    compute_fingerprints = cache(compute_line_fingerprints)
    results = []
    for finding in findings:
        place = finding.place or _START
        file = convert_path_to_uri(make_relative_to_repository(finding.diagnostic.source.name))
        fingerprints = compute_fingerprints(finding.diagnostic.source.text or "")
        region = {
            "startLine": place.line,
            "startColumn": place.column,
            "endLine": place.end_line,
            "endColumn": max(place.end_column, place.column),
        }
        location = {"artifactLocation": {"uri": file}, "region": region}
        result: dict[str, object] = {
            "ruleId": finding.diagnostic.code,
            "ruleIndex": codes.index(finding.diagnostic.code),
            "level": finding.severity,
            "message": {"text": f"{finding.what}\n{finding.do}"},
            "locations": [{"physicalLocation": location}],
            "partialFingerprints": {"primaryLocationLineHash": fingerprints[min(place.line, len(fingerprints)) - 1]},
        }
        results.append(result)
    return results
