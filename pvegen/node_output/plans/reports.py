"""Formats the summary of plans as text, Markdown or JSON. All text from a plan is escaped for its destination.

A plan lists the changes that one node's script would make, and its `code` is its checksum. The marks of a change are
labels such as "irreversible". The effects, or decisions, are the risks that the user should weigh, such as reboots.
"""

import json
import sys
from collections.abc import Callable, Iterator, Sequence

from pvegen.error_report import supports_colour
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.markdown import escape_markdown, format_code_block, format_code_span
from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.change_lines import COMMAND, COMMENT, Line
from pvegen.node_output.plans.diffs import HIDDEN
from pvegen.node_output.plans.effects import CATEGORIES
from pvegen.node_output.plans.sections import (
    StepSection,
    list_change_counts,
    list_decisions,
    list_step_sections,
    list_text_sections,
)
from pvegen.node_output.plans.summary import PlanSummary, SharedText, group_nodes_by_text, list_plan_mismatch_warnings
from pvegen.support.wrapping import get_terminal_width, wrap_for_terminal, wrap_line

# ANSI codes, by the kind of a line or the category of an effect.
_COLOURS = {"heading": "1", "+": "32", "-": "31", COMMENT: "36"}
_COLOURS |= {category: "1;31" if category in ("irreversible", "removes") else "1;33" for category in CATEGORIES}


def format_plans_as_text(
    summary: PlanSummary,
    convert_advice: Callable[[str], str] = str,
    *,
    has_table: bool = True,
    verbose: bool = False,
    remarks: Sequence[str] = (),
) -> str:
    """Return the summary for standard output. Lines from a plan are indented, so that they cannot pose as headings.

    `convert_advice` replaces the commands in manual actions and notes. The table has each plan's counts and code.
    `remarks` follow the effects.
    """
    lines = [_format_title(summary)]
    if has_table:
        lines += ["", *_format_text_table(summary)]

    steps = list(list_step_sections(summary, verbose=verbose))
    for step in steps:
        lines += ["", _paint("heading", wrap_for_terminal(_format_for_nodes(SharedText(step.heading, step.nodes))))]
        lines += map(_format_text_line, step.lines)
    for legend in _list_legends(steps):
        lines += ["", wrap_for_terminal(legend)]

    for heading, texts in list_text_sections(summary, verbose=verbose):
        lines += ["", _paint("heading", f"{heading}:")]
        lines += [wrap_for_terminal(f"  {_format_for_nodes(text, convert_advice)}") for text in texts]
    for warning in list_plan_mismatch_warnings(summary):
        lines += ["", wrap_for_terminal(warning)]

    if conclusion := _list_conclusion_lines(summary, convert_advice):
        lines += ["", *conclusion]
    lines += [wrap_for_terminal(f"  {remark}") for remark in remarks]
    if advice := _list_keep_advice(summary):
        lines += ["", *(wrap_for_terminal(f"  {escape_unprintable(line)}") for line in advice)]
    return "\n".join(lines)


def _format_text_table(summary: PlanSummary) -> Iterator[str]:
    rows = [list(map(escape_unprintable, row)) for row in _list_table_rows(summary)]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        cells = [cell.ljust(width) for cell, width in zip(row, widths, strict=True)]
        yield "  ".join(cells).rstrip()


def _list_keep_advice(summary: PlanSummary) -> list[str]:
    """Return the lines that say how to keep the objects that the plans would remove."""
    return [*plan.keep_advice for plan in summary.plans]


def _list_conclusion_lines(summary: PlanSummary, convert_advice: Callable[[str], str]) -> list[str]:
    """Return the numbers of changes, followed by the effects that need a decision."""
    lines = [_paint("heading", wrap_for_terminal(_format_for_nodes(count))) for count in list_change_counts(summary)]
    label_width = max(len(plan_message(f"effect_{category}")) for category in CATEGORIES)
    margin = " " * (label_width + 4)
    for category, texts in list_decisions(summary):
        label = plan_message(f"effect_{category}")
        padding = " " * (label_width - len(label))
        prefix = f"  {_paint(category, label)}{padding}  "
        for text in texts:
            lines += wrap_line(_format_for_nodes(text, convert_advice), get_terminal_width(), prefix, f"{margin}  ")
            prefix = margin  # only the first text has the label
    return lines


def _format_text_line(line: Line) -> str:
    """Return a line of a step. Only a comment is wrapped, so that commands and diffs can be copied."""
    text = escape_unprintable(line.text)
    if line.kind == COMMENT:
        return _paint(COMMENT, "\n".join(wrap_line(text, get_terminal_width(), first="    # ", rest="    # ")))
    shown = f"  {text}" if line.kind == COMMAND else _paint(line.kind, f"    {line.kind} {text}".rstrip())
    return shown + _paint(COMMENT, escape_unprintable(_format_remarks(line)))


def _format_remarks(line: Line) -> str:
    return f"  # {', '.join(line.remarks)}" if line.remarks else ""


def _format_for_nodes(shared: SharedText, convert_advice: Callable[[str], str] = str) -> str:
    return f"{', '.join(shared.nodes)}: {escape_unprintable(convert_advice(shared.text))}"


def _paint(kind: str, text: str) -> str:
    if text and kind in _COLOURS and supports_colour(sys.stdout):
        return f"\x1b[{_COLOURS[kind]}m{text}\x1b[0m"
    return text


def format_plans_as_markdown(summary: PlanSummary, *, verbose: bool = False) -> str:
    """Return the summary for a pull request comment. Text from a plan is shown as code, or else escaped."""
    header, *rows = _list_table_rows(summary)
    lines = [
        f"## {escape_markdown(_format_title(summary))}",
        "",
        f"| {' | '.join(header)} |",
        "|---" * len(header) + "|",
    ]
    for row in rows:
        cells = [format_code_span(cell) if cell else "" for cell in row]
        lines.append(f"| {' | '.join(cells)} |")
    for warning in list_plan_mismatch_warnings(summary):
        lines += ["", f"> {escape_markdown(warning)}"]

    steps = list(list_step_sections(summary, verbose=verbose))
    for step in steps:
        lines += ["", _format_markdown_item(SharedText(step.heading, step.nodes))]
        lines += ["", format_code_block([_format_markdown_line(line) for line in step.lines], "diff")]
    for legend in _list_legends(steps):
        lines += ["", escape_markdown(legend)]

    decisions = [(plan_message(f"effect_{category}"), texts) for category, texts in list_decisions(summary)]
    for heading, texts in [*list_text_sections(summary, verbose=verbose), *decisions]:
        lines += ["", f"### {heading}", "", *(f"- {_format_markdown_item(text)}" for text in texts)]
    if advice := _list_keep_advice(summary):
        lines += ["", format_code_block(advice, "text")]
    return "\n".join(lines)


def _format_markdown_item(shared: SharedText) -> str:
    return f"**{escape_markdown(', '.join(shared.nodes))}**: {format_code_span(shared.text)}"


def _format_markdown_line(line: Line) -> str:
    """Return a line of a step for a diff block, which is coloured by the first character of each line."""
    start = "  " if line.kind == COMMAND else f"{line.kind}   "
    return f"{start}{line.text}{_format_remarks(line)}".rstrip()


def format_plans_as_json(summary: PlanSummary) -> str:
    """Return the summary as one JSON object, which docs/reference/formats.md describes."""
    plans = [
        {
            "node": plan.node,
            "file": plan.source,
            "code": plan.code,
            "script": plan.script,
            "pvegen": plan.pvegen,
            "options": plan.options,
            "changes": len(plan.changes),
        }
        for plan in summary.plans
    ]
    changes = [
        {
            "risk": risk,
            "nodes": nodes,
            "step": change.step,
            "kind": change.kind,
            "object": change.object,
            "title": change.title,
            "marks": change.mark_names,
            "details": change.details,
        }
        for change, risk, nodes in summary.changes
    ]
    warnings = group_nodes_by_text((plan.node, text) for plan in summary.plans for text in plan.warnings)
    document = {
        "cluster": summary.cluster,
        "plans": plans,
        "changes": changes,
        "manual": [action._asdict() for action in summary.manual_actions],
        "notes": [note._asdict() for note in (*warnings, *summary.notes)],
        "outdated": summary.outdated_nodes,
        "missing": summary.missing_nodes,
    }
    return json.dumps(document, indent=2)


def _format_title(summary: PlanSummary) -> str:
    if not summary.changes and (summary.missing_nodes or summary.outdated_nodes):
        return plan_message("title_incomplete", cluster=summary.cluster)
    return plan_message("title" if summary.changes else "title_no_changes", cluster=summary.cluster)


def _list_table_rows(summary: PlanSummary) -> list[list[str]]:
    """Return the overview table of the nodes' plans: a header and one row per plan.

    The options column appears only if a plan has options.
    """
    columns = ("node", "changes", "conditional", "irreversible", "code", "options")
    rows = [[plan_message(f"column_{name}") for name in columns]]
    for plan in summary.plans:
        conditional = sum("conditional" in change.marks for change in plan.changes)
        irreversible = sum("irreversible" in change.marks for change in plan.changes)
        rows.append([plan.node, str(len(plan.changes)), str(conditional), str(irreversible), plan.code, plan.options])
    return rows if any(plan.options for plan in summary.plans) else [row[:-1] for row in rows]


def _list_legends(steps: Sequence[StepSection]) -> Iterator[str]:
    """Yield the explanations that these steps need."""
    if any(HIDDEN in line.text for step in steps for line in step.lines):
        yield plan_message("legend_hidden")
