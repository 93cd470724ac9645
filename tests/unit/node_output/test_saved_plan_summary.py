"""`pvegen plan`: merging and ordering of changes, the three formats, and errors."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
from helpers.saved_plan_support import HOSTS, JOIN, build_plan

from pvegen.main import run
from pvegen.messages.errors import run_with_error_handling
from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.parser import Change, parse_plan
from pvegen.node_output.plans.reports import format_plans_as_json, format_plans_as_markdown, format_plans_as_text
from pvegen.node_output.plans.summary import PlanSummary, assess_risk, separate_prompted_secrets, summarize_plans
from pvegen.node_output.receipts.summary import Build
from pvegen.shell.steps import load_step_metadata

UNIT = "change time unit chrony\ntitle chrony: enable\nrun systemctl enable chrony"
USER = "change access object user/a@pve\ntitle user/a@pve: create\nmark unknown\n+enable=1"
NETWORK = "change bridge network vmbr0\ntitle network: reload\nmark conditional\nrun ifreload -a"
PRIVATE = "change ssh file /etc/private\ntitle /etc/private: change\nbefore none\nafter {}\ninfo not shown"
TITLE = "step names host names of all nodes\n"
PLANS = {
    "pve1": build_plan("pve1", HOSTS.format(before="1111"), UNIT, USER, header="manual access: set a password\n"),
    "pve2": build_plan(
        "pve2", HOSTS.format(before="2222"), NETWORK, JOIN, header=f"{TITLE}note join: keeps a backup\n"
    ),
}
TEXT = """\
Planned changes for cluster mypve

node  changes  conditional  irreversible  code
pve1  3        0            0             {pve1}
pve2  3        1            1             {pve2}

pve1, pve2: names (host names of all nodes)
  edit /etc/hosts
      127.0.0.1   localhost
    + 10.0.0.1 pve1.example.org pve1

pve1: time
  systemctl enable chrony

pve1: access
  edit user/a@pve  # the old values cannot be read yet
    + enable=1

pve2: bridge
  ifreload -a  # if needed

pve2: join
  pvecm add 10.0.0.1  # irreversible

Notes:
  pve2: join: keeps a backup

Manual actions:
  pve1: access: set a password

pve1: 3 changes
pve2: 2 changes, and 1 more if needed
  Irreversible  pve2: pvecm add 10.0.0.1
  Interrupts    pve2: the network, which is restored if it fails its test (if needed)
"""


def summarize(*plans: bytes, build: Build | None = None) -> PlanSummary:
    return summarize_plans([parse_plan("plan", plan) for plan in plans], build)


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    for node, plan in PLANS.items():
        (tmp_path / f"{node}.plan").write_bytes(plan)
    return tmp_path


@pytest.mark.parametrize("paths", [["."], ["pve2.plan", "pve1.plan"], ["pve1.plan", "."]])
def test_identical_changes_appear_once_in_the_order_of_the_steps(
    folder: Path, capsys: pytest.CaptureFixture[str], paths: list[str]
) -> None:
    assert run(["plan", *paths]) == 0
    assert capsys.readouterr().out == TEXT.format(**{node: plan.split()[-1].decode() for node, plan in PLANS.items()})


def test_json_has_the_same_changes(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["plan", ".", "--format", "json"]) == 0
    document: dict[str, Any] = json.loads(capsys.readouterr().out)
    assert [(plan["node"], plan["file"], plan["changes"]) for plan in document["plans"]] == [
        ("pve1", "pve1.plan", 3),
        ("pve2", "pve2.plan", 3),
    ]
    assert [change["risk"] for change in document["changes"]] == [
        "irreversible",
        "network",
        "cluster",
        "service",
        "low",
    ]
    assert document["changes"][0] == {
        "risk": "irreversible", "nodes": ["pve2"], "step": "join", "kind": "cluster", "object": "mypve",
        "title": "cluster mypve: run pvecm add 10.0.0.1", "marks": ["irreversible"], "details": ["run pvecm add 10.0.0.1"],
    }  # fmt: skip
    assert document["manual"] == [{"text": "access: set a password", "nodes": ["pve1"]}]


def test_changes_are_merged_unless_they_look_different() -> None:
    """Checksums are salted, so they differ between nodes even if the files do not."""
    other_hosts = HOSTS.format(before="1111").replace("+10.0.0.1", "+10.0.0.9")
    first = build_plan("pve1", HOSTS.format(before="1111"), PRIVATE.format("aaaa"), UNIT, UNIT)
    summary = summarize(first, build_plan("pve2", other_hosts, PRIVATE.format("bbbb"), UNIT))
    assert sorted((shared.change.object, *shared.nodes) for shared in summary.changes) == [
        ("/etc/hosts", "pve1"), ("/etc/hosts", "pve2"), ("/etc/private", "pve1", "pve2"),
        ("chrony", "pve1"), ("chrony", "pve1", "pve2"),
    ]  # fmt: skip


def test_every_built_in_step_has_a_risk_level() -> None:
    def assess(step: str) -> str:
        return assess_risk(Change(step, "file", "/etc/x", "", (), (), ()))

    assert [step for step in load_step_metadata() if assess(step) == "unknown"] == ["site"]
    assert assess("site-step") == "unknown"


def test_plans_are_compared_with_the_build() -> None:
    digests = {"pve3": "3" * 64, "pve2": parse_plan("plan", PLANS["pve2"]).script, "pve1": "1" * 64}
    summary = summarize(*PLANS.values(), build=Build("mypve", list(digests), digests, {}))
    assert [plan.node for plan in summary.plans] == ["pve2", "pve1"]
    for text in (format_plans_as_text(summary), format_plans_as_markdown(summary)):
        assert "apply will refuse them: pve1\n" in text and "have no plan: pve3\n" in text
    document = json.loads(format_plans_as_json(summary))
    assert (document["outdated"], document["missing"]) == (["pve1"], ["pve3"])


def test_a_title_cannot_hide_the_object() -> None:
    text = format_plans_as_text(summarize(build_plan("pve1", "change names file /etc/shadow\ntitle /etc/motd: change")))
    assert "\n  edit /etc/shadow\n" in text and "motd" not in text


@pytest.mark.parametrize(
    "text", ["```", "<img src=x>", "[a](https://example.org) @team", "` | **x** <b>", "# Low risk"]
)
def test_text_from_a_plan_is_not_rendered_as_markup(text: str) -> None:
    def list_markup(value: str) -> list[str]:
        change = f"change {value} {value} {value}\ntitle {value}\nmark {value}\n{value}\n+{value}"
        plan = build_plan("pve1", change, header=f"options {value}\nnote {value}\nmanual {value}\n")
        markdown = format_plans_as_markdown(summarize(plan))
        markdown = re.sub(r"^(`{3,})diff\n.*?^\1$", "", markdown, flags=re.MULTILINE | re.DOTALL)
        return re.findall(r"[][<>|*#`\n]|://", re.sub(r"\\.|`[^`\n]*`", "", markdown))

    assert list_markup(text) == list_markup("harmless")


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (PLANS["pve1"][:-30], "extra.plan does not end with its code line"),
        (build_plan("pve1"), "extra.plan and pve1.plan are different plans for pve1"),
        (build_plan("pve3", cluster="other"), "pve1.plan is for cluster mypve, not other"),
    ],
    ids=["truncated", "two-plans", "two-clusters"],
)
def test_no_partial_summary_is_shown(
    folder: Path, capsys: pytest.CaptureFixture[str], content: bytes, message: str
) -> None:
    (folder / "extra.plan").write_bytes(content)
    assert run_with_error_handling(run, ["plan", "."]) == 1
    output = capsys.readouterr()
    assert output.out == "" and message in output.err


def test_all_unusable_paths_are_named(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (folder / "empty").mkdir()
    assert run_with_error_handling(run, ["plan", "empty", "missing.plan", "pve1.plan"]) == 1
    error = capsys.readouterr().err
    assert "empty contains no .plan files" in error and "cannot read missing.plan: No such file" in error


def test_the_legend_appears_only_if_a_line_is_hidden() -> None:
    for format_plans in (format_plans_as_text, format_plans_as_markdown):
        changes = (f"{USER}\n-a=(hidden)", UNIT)
        needed, plain = (format_plans(summarize(build_plan("pve1", one))).replace("\\", "") for one in changes)
        assert plan_message("legend_hidden") in needed and plan_message("legend_hidden") not in plain


def test_a_secret_that_apply_will_ask_for_is_no_manual_action() -> None:
    tasks = [
        "access: run sh pve1.sh secret 'token/a@pve!ci'",
        "access: run sh pve1.sh secret realm/corp",
        "kernel: reboot",
    ]
    plan = parse_plan("pve1.plan", build_plan("pve1", header="".join(f"manual {task}\n" for task in tasks)))
    summary = separate_prompted_secrets(summarize_plans([plan], None), offered={"realm/corp"})
    assert [action.text for action in summary.manual_actions] == tasks[1:]
    assert f"{plan_message('prompted_secrets')}:\n  pve1: token/a@pve!ci\n" in format_plans_as_text(summary)


def test_removals_have_the_order_of_the_heading_which_cannot_hide_one() -> None:
    changes = [f"change exclusive removal {name}" for name in ("acl//:a@pve:Ops", "job/nightly", "pool/unlisted")]
    header = 'removal job/nightly: the only job\nremoval acl//:a@pve:Ops\nkeep To keep it:\nexcept = ["job/nightly"]\n'
    summary = summarize_plans([parse_plan("plan", build_plan("pve1", *changes, header=header))], None)
    assert format_plans_as_text(summary, remarks=["A remark"]).splitlines()[-7:] == [
        "  Irreversible  pve1: remove pool/unlisted",
        "                pve1: remove job/nightly: the only job",
        "                pve1: remove acl//:a@pve:Ops",
        "  A remark",
        "",
        "  To keep it:",
        '  except = ["job/nightly"]',
    ]
    assert '\nexcept = ["job/nightly"]\n' in format_plans_as_markdown(summary)
