"""The report as workflow commands of GitHub Actions, which show it beside the lines of a change.

Form and escaping: actions/toolkit, packages/core, command.ts. Of each step it shows ten
errors and ten warnings: where there are more, a notice says so, and the step's log has the
report for people, too.
"""

from __future__ import annotations

import hashlib
from collections import Counter

from pvegen.catalogue import Catalogue, escape_unprintable
from pvegen.report import Finding, Report, text
from pvegen.report.paths import make_relative_to_repository, use_forward_slashes

_SHOWN = 10


def render(report: Report, texts: Catalogue) -> str:
    """One command a finding; nothing where there is none."""
    commands = "".join(_format_annotation(finding) + "\n" for finding in report.findings)
    if max(Counter(finding.severity for finding in report.findings).values(), default=0) <= _SHOWN:
        return commands
    counts = [texts.format_count("errors", report.errors), texts.format_count("warnings", report.warnings)]
    notice = texts.get_topic("report")["github"].format(counts=", ".join(counts), shown=_SHOWN)
    plain_report = _disable_workflow_commands(text.render(report, texts))
    return f"::notice title=pvegen::{_escape_annotation_message(notice)}\n{commands}{plain_report}"


def _disable_workflow_commands(said: str) -> str:
    """Text for the step's log alone: nothing in it is taken for a command."""
    token = hashlib.sha256(said.encode(errors="surrogateescape")).hexdigest()
    return f"::stop-commands::{token}\n{said}::{token}::\n"


def _format_annotation(finding: Finding) -> str:
    properties = {"file": use_forward_slashes(make_relative_to_repository(finding.mistake.source.name))}
    if finding.place is not None:
        line, column, end_line, end_column = finding.place
        properties |= {"line": str(line), "endLine": str(end_line)}
        if line == end_line:
            properties |= {"col": str(column), "endColumn": str(end_column)}
    properties["title"] = f"{finding.mistake.code}: {finding.title}"
    stated = ",".join(f"{name}={_escape_annotation_property(value)}" for name, value in properties.items())
    return f"::{finding.severity} {stated}::{_escape_annotation_message(f'{finding.what} {finding.do}')}"


def _escape_annotation_message(text: str) -> str:
    return "%0A".join(escape_unprintable(line).replace("%", "%25") for line in text.split("\n"))


def _escape_annotation_property(text: str) -> str:
    return _escape_annotation_message(escape_unprintable(text)).replace(":", "%3A").replace(",", "%2C")
