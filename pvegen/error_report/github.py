"""Formats a report as GitHub Actions workflow commands, which appear as annotations in a pull request.

The format and escaping follow actions/toolkit, packages/core, command.ts. GitHub shows only ten errors and ten warnings
per step. If there are more, a notice and the full text report are added to the log.
"""

import hashlib
from collections import Counter

from pvegen.error_report import Finding, Report, text
from pvegen.error_report.paths import make_relative_to_repository, use_forward_slashes
from pvegen.messages.catalogue import Catalogue, escape_unprintable

_MAX_ANNOTATIONS = 10


def render(report: Report, texts: Catalogue) -> str:
    """Formats each error or warning as a GitHub Actions annotation command."""
    commands = "".join(_format_annotation(finding) + "\n" for finding in report.findings)
    if max(Counter(finding.severity for finding in report.findings).values(), default=0) <= _MAX_ANNOTATIONS:
        return commands
    counts = [texts.format_count("errors", report.errors), texts.format_count("warnings", report.warnings)]
    notice = texts.get_message_section("report")["github"].format(counts=", ".join(counts), shown=_MAX_ANNOTATIONS)
    plain_report = _disable_workflow_commands(text.render(report, texts))
    return f"::notice title=pvegen::{_escape_annotation_message(notice)}\n{commands}{plain_report}"


def _disable_workflow_commands(log_text: str) -> str:
    """Wraps log text so that GitHub Actions interprets none of its lines as a command."""
    token = hashlib.sha256(log_text.encode(errors="surrogateescape")).hexdigest()
    return f"::stop-commands::{token}\n{log_text}::{token}::\n"


def _format_annotation(finding: Finding) -> str:
    properties = {"file": use_forward_slashes(make_relative_to_repository(finding.diagnostic.source.name))}
    if finding.place is not None:
        line, column, end_line, end_column = finding.place
        properties |= {"line": str(line), "endLine": str(end_line)}
        if line == end_line:
            properties |= {"col": str(column), "endColumn": str(end_column)}
    properties["title"] = f"{finding.diagnostic.code}: {finding.title}"
    stated = ",".join(f"{name}={_escape_annotation_property(value)}" for name, value in properties.items())
    return f"::{finding.severity} {stated}::{_escape_annotation_message(f'{finding.what} {finding.do}')}"


def _escape_annotation_message(text: str) -> str:
    return "%0A".join(escape_unprintable(line).replace("%", "%25") for line in text.split("\n"))


def _escape_annotation_property(text: str) -> str:
    return _escape_annotation_message(escape_unprintable(text)).replace(":", "%3A").replace(",", "%2C")
