"""Formats the summary of plans as text, Markdown or JSON. All text from a plan is escaped for its destination."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from itertools import groupby

from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote.secret_kinds import convert_secret_commands
from pvegen.results.plans import plan_message
from pvegen.results.plans.parser import Change
from pvegen.results.plans.summary import PlanSummary, SharedChange, SharedText, list_plan_mismatch_warnings
from pvegen.support.markdown import escape_markdown, format_code_block, format_code_span
from pvegen.support.wrapping import wrap_for_terminal

_EXPLAINED_MARKS = ("conditional", "unknown", "grants-access")
# The marker of the nodes' output filter.
_HIDDEN = "(hidden)"


def format_plans_as_text(
    summary: PlanSummary, convert_advice: Callable[[str], str] = str, *, has_table: bool = True
) -> str:
    """Return the summary for a terminal. Lines from a plan are indented, so that they cannot pose as headings.

    `convert_advice` replaces the commands in manual actions and notes. The table has each plan's counts and code.
    """
    lines = [_format_title(summary)]
    if has_table:
        rows = [[escape_unprintable(cell) for cell in row] for row in _list_table_rows(summary)]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        lines += ["", *("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)]
    lines += map(wrap_for_terminal, _list_legends(summary, has_table=has_table))
    for warning in list_plan_mismatch_warnings(summary):
        lines += ["", wrap_for_terminal(warning)]
    for heading, changes in _group_by_risk(summary):
        lines += ["", f"{heading}:"]
        for change, _, nodes in changes:
            lines += ["", _format_node_item(nodes, _format_change_title(change))]
            details = [*_explain_warning_labels(change), *_list_change_detail_lines(change)]
            lines += [f"      {escape_unprintable(line)}".rstrip() for line in details]
    for heading, texts in _list_text_sections(summary):
        lines += ["", f"{heading}:", ""]
        lines += [_format_node_item(nodes, convert_advice(text)) for text, nodes in texts]
    return "\n".join(lines)


def format_plans_as_markdown(summary: PlanSummary) -> str:
    """Return the summary for a pull request comment. Text from a plan is shown as code, or else escaped."""
    header, *rows = _list_table_rows(summary)
    lines = [
        f"## {escape_markdown(_format_title(summary))}",
        "",
        f"| {' | '.join(header)} |",
        "|---" * len(header) + "|",
    ]
    lines += [f"| {' | '.join(format_code_span(cell) if cell else '' for cell in row)} |" for row in rows]
    for legend in _list_legends(summary):
        lines += ["", escape_markdown(legend)]
    for warning in list_plan_mismatch_warnings(summary):
        lines += ["", f"> {escape_markdown(warning)}"]
    for heading, changes in _group_by_risk(summary):
        lines += ["", f"### {heading}"]
        for change, _, nodes in changes:
            lines += ["", f"**{escape_markdown(', '.join(nodes))}**: {format_code_span(_format_change_title(change))}"]
            lines += [escape_markdown(explanation) for explanation in _explain_warning_labels(change)]
            if details := _list_change_detail_lines(change):
                lines += ["", format_code_block(details, "diff")]
    for heading, texts in _list_text_sections(summary):
        lines += ["", f"### {heading}", ""]
        lines += [f"- **{escape_markdown(', '.join(nodes))}**: {format_code_span(text)}" for text, nodes in texts]
    return "\n".join(lines)


def format_plans_as_json(summary: PlanSummary) -> str:
    """Return the summary as one JSON object, which docs/reference/plans.md describes."""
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
            "marks": change.marks,
            "details": change.details,
        }
        for change, risk, nodes in summary.changes
    ]
    document = {
        "cluster": summary.cluster,
        "plans": plans,
        "changes": changes,
        "manual": [action._asdict() for action in summary.manual_actions],
        "notes": [note._asdict() for note in summary.notes],
        "outdated": summary.outdated_nodes,
        "missing": summary.missing_nodes,
    }
    return json.dumps(document, indent=2)


FORMATTERS: dict[str, Callable[[PlanSummary], str]] = {
    "text": format_plans_as_text,
    "markdown": format_plans_as_markdown,
    "json": format_plans_as_json,
}


def _format_node_item(nodes: list[str], text: str) -> str:
    return wrap_for_terminal(f"  {', '.join(nodes)}: {escape_unprintable(text)}")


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
        counts = [sum(mark in change.marks for change in plan.changes) for mark in ("conditional", "irreversible")]
        rows.append([plan.node, str(len(plan.changes)), *map(str, counts), plan.code, plan.options])
    return rows if any(plan.options for plan in summary.plans) else [row[:-1] for row in rows]


def _list_legends(summary: PlanSummary, *, has_table: bool = True) -> Iterator[str]:
    """Yield the explanations that these plans need below the table."""
    changes = [shared.change for shared in summary.changes]
    if has_table and any("conditional" in change.marks for change in changes):
        yield plan_message("legend_conditional")
    if any(_HIDDEN in line for change in changes for line in change.details):
        yield plan_message("legend_hidden")


def _group_by_risk(summary: PlanSummary) -> Iterator[tuple[str, Iterator[SharedChange]]]:
    """Group the planned changes by risk level, and yield (heading, changes) for each level."""
    for risk, changes in groupby(summary.changes, key=lambda shared: shared.risk):
        yield plan_message(f"risk_{risk}"), changes


def _list_text_sections(summary: PlanSummary) -> list[tuple[str, list[SharedText]]]:
    sections = {"manual_actions": summary.manual_actions, "notes": summary.notes}
    return [(plan_message(key), _merge_shared_secrets(texts)) for key, texts in sections.items() if texts]


def _merge_shared_secrets(texts: list[SharedText]) -> list[SharedText]:
    """Merge the requests for a cluster-wide secret, which differ only in the script that sets it."""
    merged: dict[str, SharedText] = {}
    for text, nodes in texts:
        key = convert_secret_commands(text, scopes=("cluster",))
        merged.setdefault(key, SharedText(text, [])).nodes.extend(nodes)
    return list(merged.values())


def _format_change_title(change: Change) -> str:
    """Return the heading of a planned change: its step name and title, without any command shown in the details.

    The node does not verify titles. The changed object is therefore added, unless the title or a command shows it.
    """
    title, subject = change.title, f"{change.kind} {change.object}"
    commands = [line for line in change.details if line.startswith("run ")]
    for command in commands:
        title = title.partition(f": {command}")[0]
    shows_object = f"{title}:".startswith((f"{change.object}:", f"{subject}:", f"{change.object} -> "))
    if title and (shows_object or (change.kind == "command" and commands)):
        return f"[{change.step}] {title}"
    return f"[{change.step}] {subject}" + (f": {title}" if title else "")


def _explain_warning_labels(change: Change) -> list[str]:
    """Return an explanation for each warning label (mark) on a planned change.

    The label "irreversible" is skipped, because such changes are listed under their own heading.
    """
    return [
        plan_message(f"mark_{mark}") if mark in _EXPLAINED_MARKS else plan_message("mark_other", mark=mark)
        for mark in change.marks
        if mark != "irreversible"
    ]


def _list_change_detail_lines(change: Change) -> list[str]:
    """Return the commands and diff lines of a planned change for display.

    Tabs are expanded, and a diff header that only repeats the file name is dropped.
    """
    header = (f"--- {change.object}", f"+++ {change.object}")
    lines = list(change.details)
    start = next((index for index in range(len(lines)) if tuple(lines[index : index + 2]) == header), None)
    if start is not None and not any(line.startswith("@@ ") for line in lines[:start]):
        del lines[start : start + 2]
    return [line[:1] + line[1:].expandtabs(4) for line in lines]
