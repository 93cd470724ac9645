"""Formats the status of several clusters, with one row for each: as text, as JSON, or as an HTML page."""

import html
import json
from collections.abc import Sequence
from typing import Any, Literal, NamedTuple

from pvegen.messages.catalogue import escape_unprintable
from pvegen.node_output.receipts.html_report import format_page
from pvegen.node_output.receipts.remaining_access import RemainingAccess
from pvegen.node_output.receipts.summary import format_age
from pvegen.node_output.receipts.text_report import format_list_item, format_text_table, load_receipt_messages
from pvegen.support.wrapping import wrap_for_terminal

Verdict = Literal["complete", "incomplete", "no_report", "unusable"]
# The number of names in one cell. The JSON format has all.
_MAX_NAMES = 10
_COLUMNS = ("cluster", "verdict", "commit", "build", "age", "version", "access")


class ClusterRow(NamedTuple):
    """The status of one cluster.

    - `builds`: each commit that a node runs, or "" if it is unknown, with its age: "current", "older", "newer",
      "branch" or "another".
    - `age`: the seconds since the oldest of the nodes' latest receipts.
    - `files`: its reports and receipts.
    - `reasons`: why its verdict is "incomplete".
    """

    cluster: str
    verdict: Verdict
    builds: Sequence[tuple[str, str]] = ()
    age: float | None = None
    versions: Sequence[str] = ()
    access: RemainingAccess = RemainingAccess([], is_complete=False)
    files: Sequence[str] = ()
    reasons: Sequence[str] = ()

    @property
    def has_failed(self) -> bool:
        """Whether the row makes the command fail."""
        return self.verdict != "complete"


def format_fleet_text(rows: Sequence[ClusterRow], problems: Sequence[str]) -> str:
    """Returns the table, the inputs that could not be used, and the overall result."""
    lines = [*format_text_table(iter([_list_headings(), *map(_list_cells, rows)])), ""]
    for title, items in _list_remarks(rows, problems):
        lines += [title, *(line for item in items for line in format_list_item(item)), ""]
    if any(row.verdict == "incomplete" for row in rows):
        lines.append(load_receipt_messages()["fleet_details"])
    return "\n".join([*lines, wrap_for_terminal(_format_result(rows, problems))])


def format_fleet_html(rows: Sequence[ClusterRow], problems: Sequence[str]) -> str:
    """Returns the same as a page. Each state is shown both by a word and by a colour."""
    messages = load_receipt_messages()
    headings = "".join(f'<th scope="col">{html.escape(heading)}</th>' for heading in _list_headings())
    table = "\n".join([f"<thead><tr>{headings}</tr></thead>", "<tbody>", *map(_format_html_row, rows), "</tbody>"])
    return format_page(
        title=messages["fleet_title"],
        is_ok=_is_complete(rows, problems),
        verdict=_format_result(rows, problems),
        tables=f'<div class="wide" tabindex="0"><table>\n{table}\n</table></div>',
        lists=_list_remarks(rows, problems),
    )


def format_fleet_json(rows: Sequence[ClusterRow], problems: Sequence[str]) -> str:
    """Returns the same as one JSON object."""
    document = {"complete": _is_complete(rows, problems), "clusters": [*map(_serialize, rows)], "left_out": problems}
    return json.dumps(document, indent=2)


def _list_remarks(rows: Sequence[ClusterRow], problems: Sequence[str]) -> list[tuple[str, Sequence[str]]]:
    """Returns the title and the items of each list below the table. A cluster gets only its first reason."""
    messages = load_receipt_messages()
    reasons = [f"{escape_unprintable(row.cluster)}: {row.reasons[0]}" for row in rows if row.reasons]
    return [(messages[key], items) for key, items in (("fleet_reasons", reasons), ("left_out", problems)) if items]


def _is_complete(rows: Sequence[ClusterRow], problems: Sequence[str]) -> bool:
    return not problems and not any(row.has_failed for row in rows)


def _serialize(row: ClusterRow) -> dict[str, Any]:
    return {
        "cluster": row.cluster,
        "verdict": row.verdict,
        "reasons": list(row.reasons),
        "builds": [{"commit": commit or None, "age": age} for commit, age in row.builds],
        "age": None if row.age is None else round(row.age),
        "pve": list(row.versions),
        "access": row.access.names,
        "is_access_known": row.access.is_complete,
        "files": list(row.files),
    }


def _list_headings() -> list[str]:
    return [load_receipt_messages()[f"fleet_{column}"] for column in _COLUMNS]


def _list_cells(row: ClusterRow) -> list[str]:
    messages = load_receipt_messages()
    ages = dict.fromkeys(messages["fleet_current" if age == "current" else f"build_{age}"] for _, age in row.builds)
    cells = [
        row.cluster,
        messages[f"fleet_{row.verdict}"],
        ", ".join(dict.fromkeys(commit or "?" for commit, _ in row.builds)),
        ", ".join(ages),
        "" if row.age is None else format_age(row.age),
        _join_names(row.versions),
        _format_access(row.access),
    ]
    return [escape_unprintable(cell) or "?" for cell in cells]


def _format_access(access: RemainingAccess) -> str:
    messages = load_receipt_messages()
    if not access.names:
        return messages["fleet_no_access" if access.is_complete else "fleet_unknown_access"]
    names = _join_names(access.names)
    return names if access.is_complete else messages["fleet_further_access"].format(names=names)


def _join_names(names: Sequence[str]) -> str:
    others = f" (+{len(names) - _MAX_NAMES})" if len(names) > _MAX_NAMES else ""
    return ", ".join(names[:_MAX_NAMES]) + others


def _format_html_row(row: ClusterRow) -> str:
    label, *cells = map(html.escape, _list_cells(row))
    is_current = all(age == "current" for _, age in row.builds)
    access_state = "" if row.access.is_complete else "waits"
    classes = {
        "verdict": "failed" if row.has_failed else "ok",
        "build": "" if is_current else "failed",
        "access": "long failed" if row.access.names else f"long {access_state}",
    }
    data = "".join(
        f'<td class="{classes.get(column, "")}">{cell}</td>' for column, cell in zip(_COLUMNS[1:], cells, strict=True)
    )
    return f'<tr><th scope="row">{label}</th>{data}</tr>'


def _format_result(rows: Sequence[ClusterRow], problems: Sequence[str]) -> str:
    """Returns the last line, which is true for all clusters."""
    messages = load_receipt_messages()
    groups = {
        "fleet_result_failed": [row.cluster for row in rows if row.has_failed],
        "fleet_result_access": [row.cluster for row in rows if row.access.names],
    }
    sentences = [messages[key].format(names=_join_names(names)) for key, names in groups.items() if names]
    if problems:
        sentences.append(messages["fleet_result_ignored"])
    if not sentences:
        return messages["fleet_result_complete"].format(total=len(rows))
    count = sum(row.verdict == "complete" for row in rows)
    return escape_unprintable(" ".join([messages["fleet_result"].format(count=count, total=len(rows)), *sentences]))
