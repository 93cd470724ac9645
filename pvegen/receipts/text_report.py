"""The picture as text for a terminal. Whatever came from a node is data in it."""

from __future__ import annotations

import textwrap
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from pvegen import catalogue
from pvegen.receipts.parser import Receipt
from pvegen.receipts.summary import Build, Remark, Summary, format_age, is_check_overdue

_WIDTH = 78
# Nodes beside one another; more are more tables.
NODES_PER_TABLE = 6
_WIDEST = 20
_LONGEST = 2000
LISTS = (("contradictions", "wrong"), ("todo", "next"), ("left_out", "left_out"))


def load_receipt_messages() -> dict[str, str]:
    """The receipts' own messages."""
    return catalogue.load_catalogue().get_topic("receipts")


def format_remark(remark: Remark, *, over_ssh: bool = False) -> str:
    """A remark in words, with whatever a terminal would obey in its facts made visible, and no fact endless.

    over_ssh: advice names `pvegen run`, and none is given ("") where that says itself what comes next.
    """
    facts = {name: catalogue.escape_unprintable(fact[:_LONGEST]) for name, fact in remark.facts.items()}
    name = f"{remark.text}_over_ssh"
    return load_receipt_messages()[name if over_ssh and name in load_receipt_messages() else remark.text].format(
        **facts
    )


def format_summary_text(picture: Summary, built: Build | None, call: str = "") -> str:
    """The tables, the contradictions, what to do next, what was left out, and the verdict.

    call: that of `pvegen run`, if it was one; only verify can say that a cluster is not complete.
    """
    words = load_receipt_messages()
    lines = [words["title"].format(cluster=picture.cluster), ""]
    for start in range(0, len(picture.nodes), NODES_PER_TABLE):
        lines += [
            *_format_text_table(list_table_rows(picture, built, picture.nodes[start : start + NODES_PER_TABLE])),
            "",
        ]
    # What comes after a call that ran scripts, it says itself.
    has_run = call not in ("", "status")
    for title, name in LISTS:
        if remarks := [
            found for remark in getattr(picture, name) if (found := format_remark(remark, over_ssh=has_run))
        ]:
            lines += [words[title], *(line for remark in remarks for line in _format_list_item(remark)), ""]
    if picture.complete or call in ("", "verify", "status"):
        lines.append(format_verdict(picture))
    return "\n".join(lines)


def format_verdict(picture: Summary) -> str:
    """The last word: whether the cluster is complete."""
    return load_receipt_messages()["complete" if picture.complete else "not_complete"].format(cluster=picture.cluster)


def _format_list_item(line: str) -> list[str]:
    return textwrap.wrap(line, _WIDTH, initial_indent="  - ", subsequent_indent="    ", break_on_hyphens=False)


def list_table_rows(picture: Summary, built: Build | None, nodes: Sequence[str]) -> Iterator[list[str]]:
    """The table's rows, the head first: a label, then a cell for each node."""
    words = load_receipt_messages()
    yield [words["node"], *nodes]
    yield [words["run"], *(_format_cell(picture, node, lambda r: r.call) for node in nodes)]
    yield [words["ended"], *(_format_cell(picture, node, lambda r: _format_timestamp(r.ended)) for node in nodes)]
    if picture.ages:
        yield [words["age"], *(_format_cell(picture, node, partial(_format_check_age, picture)) for node in nodes)]
    yield [words["script"], *(_format_build_status(picture, built, node) for node in nodes)]
    yield ["Proxmox VE", *(_format_cell(picture, node, lambda r: r.pve or "-") for node in nodes)]
    for step in picture.steps:
        yield [step, *(_format_cell(picture, node, partial(_format_step_state, step)) for node in nodes)]
    yield [words["quorum"], *(_format_cell(picture, node, _format_quorum) for node in nodes)]
    yield [words["digest"], *(_format_cell(picture, node, lambda r: r.digest[:11] + "...") for node in nodes)]


def _format_cell(picture: Summary, node: str, tell: Callable[[Receipt], str]) -> str:
    receipt = picture.last.get(node)
    return catalogue.escape_unprintable(tell(receipt))[:_WIDEST] if receipt else "?"


def _format_check_age(picture: Summary, receipt: Receipt) -> str:
    """How long ago a node that looks by itself has done so."""
    age = picture.ages.get(receipt.node)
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


def _format_build_status(picture: Summary, built: Build | None, node: str) -> str:
    receipt = picture.last.get(node)
    if receipt is None or built is None or node not in built.digests:
        return "?"
    if receipt.script == built.digests[node]:
        return load_receipt_messages()["current"]
    return load_receipt_messages()[f"build_{picture.dated[node].age}" if node in picture.dated else "build_another"]


def _format_timestamp(seconds: int) -> str:
    try:
        return time.strftime("%Y-%m-%d %H:%MZ", time.gmtime(seconds))
    except (ValueError, OverflowError, OSError):
        return "?"


def _format_text_table(cells: Iterator[list[str]]) -> list[str]:
    all_rows = list(cells)
    widths = [max(len(row[column]) for row in all_rows) for column in range(len(all_rows[0]))]
    padded = [[f"{cell:<{width}}" for cell, width in zip(row, widths, strict=True)] for row in all_rows]
    lines = ["  ".join(row).rstrip() for row in padded]
    return [lines[0], "  ".join("-" * width for width in widths), *lines[1:]]
