"""Formats the failures that node scripts have reported. A failure that several nodes share is shown once.

A transcript is the parsed output of one node's script, and a finding is one failed check in it. `convert_advice` turns
suggested commands for the node's console into commands for the workstation.
"""

from collections.abc import Callable, Iterator, Mapping
from itertools import groupby
from typing import NamedTuple

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.transcript import Finding, Transcript
from pvegen.messages.catalogue import escape_unprintable

_MAX_DETAIL_LINES = 8


class _Item(NamedTuple):
    """The printed form of a finding. `advice` has the lines that say what to do."""

    title: str
    details: tuple[str, ...] = ()
    advice: tuple[str, ...] = ()


def format_findings(transcripts: Mapping[str, Transcript], convert_advice: Callable[[str], str]) -> list[str]:
    """Return the lines for all failures. Advice that consecutive failures share follows only the last of them."""
    nodes_by_item = _group_nodes_by_item(transcripts, convert_advice)
    lines = []
    for advice, items in groupby(nodes_by_item, key=lambda item: item.advice):
        for item in items:
            lines.append(f"  {', '.join(nodes_by_item[item])}: {item.title}")
            lines += [f"      {line}" for line in item.details]
        lines += [f"      {line}" for line in advice]
    return [escape_unprintable(line.expandtabs(4)).rstrip() for line in lines]


def _group_nodes_by_item(
    transcripts: Mapping[str, Transcript], convert_advice: Callable[[str], str]
) -> dict[_Item, list[str]]:
    nodes_by_item: dict[_Item, list[str]] = {}
    for node, transcript in transcripts.items():
        items = [_make_item(finding, convert_advice) for finding in transcript.findings]
        if transcript.stop_reason and not items:
            items.append(_Item(convert_advice(transcript.stop_reason)))
        for item in dict.fromkeys(items):
            nodes_by_item.setdefault(item, []).append(node)
    return nodes_by_item


def _make_item(finding: Finding, convert_advice: Callable[[str], str]) -> _Item:
    # The text of a failed requirement starts with its step.
    title = finding.text if finding.step == "requirements" else f"{finding.step}: {finding.text}"
    advice = [convert_advice(line) for line in finding.details.get("help", ())]
    return _Item(convert_advice(title), tuple(_list_details(finding)), tuple(_add_label("help", advice)))


def _list_details(finding: Finding) -> list[str]:
    """Return what the check has observed, or else the start of its diff."""
    observed = []
    for key, lines in finding.details.items():
        if key not in ("help", "diff"):
            observed += lines
    # The diff of an outdated plan only repeats these lines, with checksums.
    if observed:
        return list(_add_label("found", observed))

    diff = [line for line in finding.details.get("diff", ()) if line.startswith(("-", "+"))]
    if len(diff) > _MAX_DETAIL_LINES:
        diff[_MAX_DETAIL_LINES:] = [workflow_message("more_lines", count=len(diff) - _MAX_DETAIL_LINES)]
    return diff


def _add_label(key: str, lines: list[str]) -> Iterator[str]:
    """Put the label before the first line, and align the others with it."""
    prefix = workflow_message(f"label_{key}")
    for line in lines:
        yield f"{prefix} {line}"
        prefix = " " * len(prefix)
