"""Formats the cluster's status for a terminal. Control characters in text from nodes are escaped.

The status comes from the receipts, the result files of the nodes' scripts. A remark is one item below the table: its
`code` is a message key, and its `facts` fill the placeholders. A message can have these variants:

- CODE_shared: for several nodes.
- CODE_by_bundle: if the scripts were run from a bundle, at a node's console.
- CODE_over_ssh: if they were run by `pvegen run`.
- CODE_status: likewise, but for an action that does not print this advice in its own last line.
"""

import time
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from pvegen.messages import catalogue
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.summary import Build, Remark, Summary, format_age, is_check_overdue
from pvegen.node_output.receipts.wording import merge_shared_remarks, refine_advice
from pvegen.support.wrapping import get_terminal_width, wrap_for_terminal, wrap_line

_PIPE_WIDTH = 78
# A larger cluster is split into several tables.
NODES_PER_TABLE = 6
_MAX_CELL_WIDTH = 20
_MAX_VALUE_LENGTH = 2000
LISTS = (("contradictions", "inconsistencies"), ("todo", "next_actions"), ("left_out", "ignored"))
"""The message key of each list's title, and the field of Summary that holds the list."""
# The actions of `pvegen run` whose last line has the command for a remark.
_ADVISED_BY_RUN = {
    **dict.fromkeys(("next_apply", "next_prove", "next_verify", "next_removals"), ("check", "apply")),
    **dict.fromkeys(("next_reboot", "next_upgrade"), ("check", "apply", "verify")),
}


class RemoteRun(NamedTuple):
    """The `pvegen run` that has fetched the receipts.

    - `convert`: replaces the commands for a node with those for the workstation.
    - `unreachable`: the nodes to which it could not log in.
    """

    call: str
    convert: Callable[[str], str]
    unreachable: Collection[str] = ()


def load_receipt_messages() -> dict[str, str]:
    """Return the message templates for the output of `pvegen receipts`."""
    return catalogue.load_catalogue().get_message_section("receipts")


def format_report_message(remark: Remark, run: RemoteRun | None = None, bundle_command: str = "") -> str:
    """Format one line of the cluster status report. Values are truncated, and control characters are escaped.

    With `run`, advice refers to `pvegen run`. The result is "" if that command prints the same advice itself.
    With `bundle_command`, advice refers to that command instead of a node's script.
    """
    facts = {name: catalogue.escape_unprintable(fact[:_MAX_VALUE_LENGTH]) for name, fact in remark.facts.items()}
    messages, code = load_receipt_messages(), remark.code.removesuffix("_shared")
    text = messages[remark.code]
    if bundle_command and f"{code}_by_bundle" in messages:
        return messages[f"{code}_by_bundle"].format(**facts, apply=catalogue.escape_unprintable(bundle_command))
    if run is None:
        return text.format(**facts)
    if code not in _ADVISED_BY_RUN or run.call in _ADVISED_BY_RUN[code]:
        text = messages.get(f"{code}_over_ssh", text)
    else:
        text = messages[f"{code}_status"]
    return run.convert(text.format(**facts))


def format_remarks(remarks: Sequence[Remark], summary: Summary, run: RemoteRun | None = None) -> list[str]:
    """Return the items of one list of the report. The advice fits the cause, and a shared remark appears once."""
    refined = refine_advice(remarks, summary, run.unreachable if run else ())
    merged = merge_shared_remarks(refined, load_receipt_messages())
    texts = [format_report_message(remark, run, summary.bundle_command) for remark in merged]
    return [text for text in texts if text]


def format_summary_text(summary: Summary, built: Build | None, run: RemoteRun | None = None) -> str:
    """Return the cluster's status as text: tables, inconsistencies, next actions, ignored files and overall result.

    After `pvegen run` check and apply, "not complete" is omitted, because only verify can decide that.
    """
    messages = load_receipt_messages()
    lines = format_status_tables(summary, built)
    for title, name in LISTS:
        if remarks := format_remarks(getattr(summary, name), summary, run):
            lines.append(messages[title])
            for remark in remarks:
                lines += format_list_item(remark)
            lines.append("")
    if summary.complete or run is None or run.call in ("verify", "status"):
        lines.append(wrap_for_terminal(format_verdict(summary)))
    return "\n".join(lines)


def format_status_tables(summary: Summary, built: Build | None) -> list[str]:
    """Return the lines of the title and of the tables, each followed by a blank line."""
    lines = [load_receipt_messages()["title"].format(cluster=summary.cluster), ""]
    for start in range(0, len(summary.nodes), NODES_PER_TABLE):
        rows = list_table_rows(summary, built, summary.nodes[start : start + NODES_PER_TABLE])
        lines += [*format_text_table(rows), ""]
    return lines


def format_verdict(summary: Summary) -> str:
    """Return the last line of the status report, which says whether the cluster is completely set up."""
    return load_receipt_messages()["complete" if summary.complete else "not_complete"].format(cluster=summary.cluster)


def format_list_item(line: str) -> list[str]:
    """Return the lines of one item of a list below a table."""
    return wrap_line(line, get_terminal_width() or _PIPE_WIDTH, first="  - ", rest="    ")


def list_table_rows(summary: Summary, built: Build | None, nodes: Sequence[str]) -> Iterator[list[str]]:
    """Yield the header and the rows of the cluster status table. Each row has a label and one cell per node."""

    def make_row(label: str, format_value: Callable[[Receipt], str]) -> list[str]:
        return [label, *(_format_cell(summary, node, format_value) for node in nodes)]

    messages = load_receipt_messages()
    yield [messages["node"], *nodes]
    yield make_row(messages["run"], lambda receipt: receipt.call)
    yield make_row(messages["ended"], lambda receipt: _format_timestamp(receipt.ended))
    if summary.ages:
        yield make_row(messages["age"], partial(_format_time_since_last_check, summary))
    yield [messages["script"], *(_format_build_status(summary, built, node) for node in nodes)]
    yield make_row("Proxmox VE", lambda receipt: receipt.pve or "-")
    for step in summary.steps:
        yield make_row(step, partial(_format_step_state, step))
    yield make_row(messages["quorum"], _format_quorum)
    yield make_row(messages["digest"], lambda receipt: receipt.digest[:11] + "...")


def _format_cell(summary: Summary, node: str, format_value: Callable[[Receipt], str]) -> str:
    receipt = summary.latest.get(node)
    return catalogue.escape_unprintable(format_value(receipt))[:_MAX_CELL_WIDTH] if receipt else "?"


def _format_time_since_last_check(summary: Summary, receipt: Receipt) -> str:
    """Return the time since the node's latest scheduled check, or "-" if it has none."""
    age = summary.ages.get(receipt.node)
    if age is None:
        return "-"
    return (
        load_receipt_messages()["late"].format(age=format_age(age))
        if is_check_overdue(receipt, age)
        else format_age(age)
    )


def _format_step_state(step: str, receipt: Receipt) -> str:
    return load_receipt_messages()[f"state_{receipt.steps[step]}"] if step in receipt.steps else "-"


def _format_quorum(receipt: Receipt) -> str:
    if receipt.members is None:
        return "-"
    return load_receipt_messages()["yes" if receipt.quorate else "no"]


def _format_build_status(summary: Summary, built: Build | None, node: str) -> str:
    receipt = summary.latest.get(node)
    if receipt is None or built is None or node not in built.digests:
        return "?"
    if receipt.script == built.digests[node]:
        return load_receipt_messages()["current"]
    return load_receipt_messages()[
        f"build_{summary.past_builds[node].age}" if node in summary.past_builds else "build_another"
    ]


def _format_timestamp(seconds: int) -> str:
    try:
        return time.strftime("%Y-%m-%d %H:%MZ", time.gmtime(seconds))
    except ValueError, OverflowError, OSError:
        return "?"


def format_text_table(cells: Iterator[list[str]]) -> list[str]:
    """Return the lines of a table, whose first row is its header."""
    header, *rows = cells
    widths = [max(map(len, column)) for column in zip(header, *rows, strict=True)]
    rule = ["-" * width for width in widths]
    lines = []
    for row in (header, rule, *rows):
        padded = [cell.ljust(width) for cell, width in zip(row, widths, strict=True)]
        lines.append("  ".join(padded).rstrip())
    return lines
