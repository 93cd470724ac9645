"""The parser of plan files: what it reads, which copies it accepts, and that no input makes it crash."""

from __future__ import annotations

import codecs
from collections.abc import Callable

import pytest
from helpers.saved_plan_support import HOSTS, JOIN, build_plan, sign_plan
from hypothesis import given, settings
from hypothesis import strategies as st

from pvegen.messages.errors import UserError
from pvegen.node_output.plans.parser import MAX_SIZE, Change, parse_plan
from pvegen.node_output.plans.reports import format_plans_as_json, format_plans_as_markdown, format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans

SEEDED = settings(max_examples=100, deadline=None, database=None, derandomize=True)
HEADER = "options --only names\nnote join: keeps a backup\nmanual access: set a password\n"
PLAN = build_plan("pve2", HOSTS.format(before="9a1e"), JOIN, header=HEADER)
LATIN_1_PLAN = build_plan("pve2", HOSTS.format(before="9a1e") + "+# caf\udce9")
WORDS = st.text("abcdefghijklmnopqrstuvwxyz-/.", min_size=1, max_size=8)
TEXTS = st.text(st.characters(exclude_characters="\n\r", exclude_categories=["Cs"]), max_size=20).map(lambda t: t + ".")
DETAILS = st.builds("{}{}".format, st.sampled_from(["-", "+", " ", "@@ ", "run ", "title ", "code "]), TEXTS) | st.just(
    ""
)
CHANGES = st.builds(
    Change,
    step=WORDS,
    kind=WORDS,
    object=TEXTS,
    title=TEXTS,
    marks=st.lists(WORDS, max_size=2, unique=True).map(tuple),
    checksums=st.sampled_from([(), ("before none", "after 03bd")]),
    details=st.lists(DETAILS, max_size=5).map(tuple),
)
COPIES: dict[str, Callable[[bytes], bytes]] = {
    "crlf": lambda data: data.replace(b"\n", b"\r\n"),
    "cr-crlf": lambda data: data.replace(b"\n", b"\r\r\n"),
    "bom": lambda data: codecs.BOM_UTF8 + data,
    "bom-crlf": lambda data: codecs.BOM_UTF8 + data.replace(b"\n", b"\r\n"),
    "trailing-spaces": lambda data: data.replace(b"\n", b" \t\n"),
    "no-final-newline": lambda data: data[:-1],
    "blank-lines-around": lambda data: b"\n" + data + b"\n\n",
}


def format_change(change: Change) -> str:
    head = [f"change {change.step} {change.kind} {change.object}", f"title {change.title}"]
    return "\n".join([*head, *(f"mark {mark}" for mark in change.marks), *change.checksums, *change.details])


def test_all_fields_are_read() -> None:
    plan = parse_plan("pve2.plan", PLAN)
    assert (plan.cluster, plan.node, plan.pvegen, plan.options) == ("mypve", "pve2", "0.4.0", "--only names")
    assert (plan.notes, plan.manual_actions) == (("join: keeps a backup",), ("access: set a password",))
    assert plan.content == PLAN and PLAN.endswith(f"code {plan.code}\n".encode())
    hosts, join = plan.changes
    assert hosts[:6] == ("names", "file", "/etc/hosts", "/etc/hosts: change", (), ("before 9a1e", "after 03bd"))
    assert hosts.details[-2:] == ("+10.0.0.1 pve1.example.org pve1", ""), "an empty context line ends the diff"
    assert (join.marks, join.details) == (("irreversible",), ("run pvecm add 10.0.0.1",))


@pytest.mark.parametrize("original", [PLAN, LATIN_1_PLAN], ids=["utf-8", "latin-1"])
@pytest.mark.parametrize("copy", COPIES)
def test_a_copy_from_an_editor_is_the_same_plan(copy: str, original: bytes) -> None:
    assert parse_plan("plan", COPIES[copy](original)) == parse_plan("plan", original)


def test_a_copy_from_powershell_is_the_same_plan() -> None:
    assert parse_plan("plan", PLAN.decode().replace("\n", "\r\n").encode("utf-16")) == parse_plan("plan", PLAN)


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "is not a plan"),
        (b"pvegen-receipt 1\n", "is not a plan"),
        (PLAN.replace(b"plan 1", b"plan 2"), "newer version of pvegen"),
        (b"pvegen-plan 1\n", "it is truncated"),
        (PLAN + PLAN, "does not match its code"),
        (PLAN + b"Approved.\n", "text was appended"),
        (PLAN.replace(b"mark irreversible\n", b""), "does not match its code"),
        (build_plan("../pve1"), "no valid node line"),
        (build_plan("pve1", cluster="/etc"), "no valid cluster line"),
        (build_plan("pve1", script="abc"), "no valid script line"),
        (PLAN + b" " * MAX_SIZE, "too large"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_an_invalid_file_is_named_with_its_fault(data: bytes, message: str) -> None:
    with pytest.raises(UserError, match=f"^some.plan .*{message}"):
        parse_plan("some.plan", data)


@pytest.mark.not_quick
@SEEDED
@given(changes=st.lists(CHANGES, max_size=4), copy=st.sampled_from(list(COPIES)))
def test_any_changes_are_read_back_as_written(changes: list[Change], copy: str) -> None:
    data = COPIES[copy](build_plan("pve1", *map(format_change, changes)))
    assert list(parse_plan("plan", data).changes) == changes


@pytest.mark.not_quick
@SEEDED
@given(start=st.integers(0, len(PLAN)), length=st.integers(0, 40), replacement=st.binary(max_size=5))
def test_an_edited_plan_is_refused_unless_only_whitespace_changed(start: int, length: int, replacement: bytes) -> None:
    try:
        plan = parse_plan("plan", PLAN[:start] + replacement + PLAN[start + length :])
    except UserError:
        return
    assert plan == parse_plan("plan", PLAN)


@pytest.mark.not_quick
@SEEDED
@given(
    lines=st.lists(
        st.builds(
            bytes.__add__,
            st.sampled_from([b"", b"change ", b"change a b ", b"title ", b"mark ", b"note ", b"options ", b"+"]),
            st.binary(max_size=12),
        ),
        max_size=10,
    )
)
def test_any_bytes_with_a_valid_code_are_shown_without_control_characters(lines: list[bytes]) -> None:
    body = build_plan("pve1").rpartition(b"\ncode ")[0] + b"\n".join(lines) + b"\n"
    body = b"\n".join(line.rstrip() for line in body.split(b"\n"))
    summary = summarize_plans([parse_plan("plan", sign_plan(body))], None)
    for format_summary in (format_plans_as_text, format_plans_as_markdown, format_plans_as_json):
        assert format_summary(summary).replace("\n", "").isprintable()
