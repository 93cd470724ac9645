"""Formats the failures that node scripts have reported. A failure that several nodes share is shown once."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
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
    nodes_by_item: dict[_Item, list[str]] = {}
    for node, transcript in transcripts.items():
        items = [_make_item(finding, convert_advice) for finding in transcript.findings]
        if transcript.stop_reason and not items:
            items.append(_Item(convert_advice(transcript.stop_reason)))
        for item in dict.fromkeys(items):
            nodes_by_item.setdefault(item, []).append(node)
    lines = []
    next_advice = [item.advice for item in nodes_by_item][1:]
    for (item, nodes), following in zip(nodes_by_item.items(), [*next_advice, ()], strict=False):
        lines.append(f"  {', '.join(nodes)}: {item.title}")
        lines += [f"      {line}" for line in (*item.details, *(item.advice if item.advice != following else ()))]
    return [escape_unprintable(line.expandtabs(4)).rstrip() for line in lines]


def _make_item(finding: Finding, convert_advice: Callable[[str], str]) -> _Item:
    # The text of a failed requirement starts with its step.
    title = finding.text if finding.step == "requirements" else f"{finding.step}: {finding.text}"
    found = [line for key, lines in finding.details.items() if key not in ("help", "diff") for line in lines]
    advice = [convert_advice(line) for line in finding.details.get("help", ())]
    # The diff of an outdated plan repeats what was found, with checksums.
    diff = [] if found else [line for line in finding.details.get("diff", ()) if line.startswith(("-", "+"))]
    if len(diff) > _MAX_DETAIL_LINES:
        diff[_MAX_DETAIL_LINES:] = [workflow_message("more_lines", count=len(diff) - _MAX_DETAIL_LINES)]
    return _Item(convert_advice(title), (*_add_label("found", found), *diff), tuple(_add_label("help", advice)))


def _add_label(key: str, lines: list[str]) -> Iterator[str]:
    label = workflow_message(f"label_{key}")
    for number, line in enumerate(lines):
        yield f"{' ' * len(label) if number else label} {line}"
