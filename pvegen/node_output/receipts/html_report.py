"""Formats the summary of receipts as a self-contained HTML page. All text from nodes is escaped."""

import html
import time
from collections.abc import Iterable, Sequence

from pvegen.node_output.receipts.summary import Build, Summary
from pvegen.node_output.receipts.text_report import (
    LISTS,
    NODES_PER_TABLE,
    format_remarks,
    format_verdict,
    list_table_rows,
    load_receipt_messages,
)

_PAGE = """<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width">
<title>{title}</title>
<style>
:root {{ color-scheme: light dark; font: 16px/1.5 sans-serif; background: Canvas; color: CanvasText }}
body {{ margin: 1em auto; max-width: 75em; padding: 0 1em; overflow-wrap: anywhere }}
h1 {{ font-size: 1.5em }}
.verdict {{ border-left: .5em solid; padding-left: .7em; font-weight: bold }}
.wide {{ overflow-x: auto; margin: 1em 0 }}
table {{ border-collapse: collapse }}
th, td {{ border: 1px solid #888; padding: .2em .6em; text-align: left; white-space: nowrap }}
td.long {{ white-space: normal; min-width: 12em }}
th:first-child {{ position: sticky; left: 0; background: Canvas; color: CanvasText }}
.failed {{ background: #b3261e; color: #fff }}
.waits {{ background: #ffe08a; color: #000 }}
.ok {{ background: #cdebc9; color: #000 }}
@media print {{
:root {{ color-scheme: light; font-size: 11px }}
.wide {{ overflow: visible }}
th, td {{ white-space: normal; print-color-adjust: exact }}
tr, li {{ break-inside: avoid }}
}}
</style></head><body><main>
<h1>{title}</h1>
<p>{date}</p>
<p class="verdict {state}">{verdict}</p>
{tables}
{lists}
</main></body></html>
"""


def format_summary_html(summary: Summary, built: Build | None) -> str:
    """Return the cluster's status as an HTML page: the overall result, the tables of nodes, and the remarks."""
    messages = load_receipt_messages()
    starts = range(0, len(summary.nodes), NODES_PER_TABLE)
    lists = [(messages[title], format_remarks(getattr(summary, name), summary)) for title, name in LISTS]
    return format_page(
        title=messages["title"].format(cluster=summary.cluster),
        is_ok=summary.complete,
        verdict=format_verdict(summary),
        tables="\n".join(
            _format_html_table(summary, built, summary.nodes[start : start + NODES_PER_TABLE]) for start in starts
        ),
        lists=lists,
    )


def format_page(
    *, title: str, is_ok: bool, verdict: str, tables: str, lists: Iterable[tuple[str, Sequence[str]]]
) -> str:
    """Return a complete page, with the present date. `lists` are titles with their items. Only `tables` is HTML."""
    date = load_receipt_messages()["page_date"].format(time=time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime()))
    return _PAGE.format(
        title=html.escape(title),
        date=html.escape(date),
        state="ok" if is_ok else "failed",
        verdict=html.escape(verdict),
        tables=tables,
        lists="".join(_format_html_list(title, items) for title, items in lists if items),
    )


def _format_html_list(title: str, items: Sequence[str]) -> str:
    return f"<h2>{html.escape(title)}</h2>\n<ul>{''.join(f'<li>{html.escape(item)}</li>' for item in items)}</ul>\n"


def _format_html_table(summary: Summary, built: Build | None, nodes: list[str]) -> str:
    """Return the table for these nodes. Each state is shown both by a word and by a colour."""
    messages = load_receipt_messages()
    # The CSS class of a cell, by its text.
    classes = {messages[f"state_{state}"]: state for state in ("ok", "waits", "failed")}
    classes |= {messages["no"]: "failed", messages["state_accepted"]: "waits"}
    classes |= {messages[f"build_{age}"]: "failed" for age in ("older", "newer", "branch", "another")}

    head, *body = list_table_rows(summary, built, nodes)
    columns = "".join(f'<th scope="col">{html.escape(cell)}</th>' for cell in head)
    lines = []
    for label, *cells in body:
        row = "".join(f'<td class="{classes.get(cell, "")}">{html.escape(cell)}</td>' for cell in cells)
        lines.append(f'<tr><th scope="row">{html.escape(label)}</th>{row}</tr>'.replace(' class=""', ""))
    table = "\n".join([f"<thead><tr>{columns}</tr></thead>", "<tbody>", *lines, "</tbody>"])
    return f'<div class="wide" tabindex="0"><table>\n{table}\n</table></div>'
