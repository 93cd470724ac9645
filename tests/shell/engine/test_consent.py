"""A removal needs a confirmed plan, and one file of the engine decides that."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

from pvegen.shell import layout

REQUEST = """
step=files phase=want line_break='\n'
failed() { echo "failed $*"; }
report_task() { echo "task $*"; }
detail() { echo "detail $*"; }
if request_consent file/a remove --fault a.stays 'a stays' found here help plan; then echo granted; fi
"""
WAITS = "task --fault a.stays file/a TODO by plan: remove\ndetail help plan"


def follow_plan(change: str) -> str:
    return f"call=apply plan_from=plan approved_plan='pvegen-plan 1\n{change}\ncode A'"


@pytest.mark.parametrize(
    ("mode", "expected"),
    [
        ("call=check", WAITS),
        ("call=apply", WAITS),
        ("call=rollback", WAITS),
        ("call=verify", "failed --fault a.stays a stays found here help plan"),
        ("call=check is_planning=yes", "granted"),
        (follow_plan("change files removal file/a"), "granted"),
        (follow_plan("change files removal file/ab"), WAITS),
        (follow_plan("change other removal file/a"), WAITS),
        (follow_plan("change files file file/a"), WAITS),
        (follow_plan("info change files removal file/a"), WAITS),
    ],
)
def test_only_a_plan_with_this_removal_gives_consent(mode: str, expected: str) -> None:
    assert run_runtime(mode + REQUEST).strip() == expected


def test_no_other_snippet_reports_a_waiting_removal_or_looks_one_up() -> None:
    folder = Path(layout.find_snippets_folder())
    own_rule = re.compile(r"""["']TODO by (plan|\$)|change [^ ]+ removal \$""")
    code_lines = [
        (path.name, line)
        for path in folder.rglob("*.sh")
        for line in path.read_text("utf-8").splitlines()
        if not line.lstrip().startswith("#")
    ]
    assert {name for name, line in code_lines if own_rule.search(line)} == {"consent.runtime.sh"}
