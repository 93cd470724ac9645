"""The stages of `pvegen plan`, `apply` and `verify`, and their last lines, with nodes that answer from memory."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from helpers.pull_support import HEAD
from helpers.saved_plan_support import JOIN, build_plan
from helpers.scripted_ssh_support import (
    NAMES,
    NO_ROUTE,
    REMOVAL,
    ScriptResult,
    fail,
    format_members,
    greet,
    join_lines,
    make_node,
    raises_message,
    report_failure,
    report_task,
    succeed,
    type_answers,
)
from helpers.scripted_workflow_support import Site

from pvegen.commands.workflow import application
from pvegen.commands.workflow import workflow_message as message
from pvegen.commands.workflow.application import Application, Approval
from pvegen.commands.workflow.deployment import UnreachableNodes
from pvegen.commands.workflow.planning import save_new_plans
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.text_report import load_receipt_messages
from pvegen.remote import run_message, session_logins
from pvegen.remote.change import ManualChange
from pvegen.remote.outcome import Outcome
from pvegen.tables.dropped_object import DroppedObject

Capture = pytest.CaptureFixture[str]
REMOVE = "change exclusive removal pool/old\ntitle pool/old: remove"
PLANS, YES, BOTH = Path("plans"), Approval(yes=True), "pve1, pve2"
COMPLETE = (load_receipt_messages()["complete"].format(cluster="mypve"), 0)
REPEAT = message("next_repeat")
UNREACHABLE = run_message("unreachable", node="pve3", destination="root@10.0.0.3", why=NO_ROUTE)
CHANGED = ["point ok - changed: a", "step time ok", "point ok - changed: b", "step names ok"]


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    return Site(tmp_path, monkeypatch)


def apply(site: Site, approval: Approval = YES, **options: Any) -> tuple[Outcome, bool]:
    """Returns the outcome, and whether the nodes may have the new build."""
    command = Application(site.deploy(**options), approval)
    return command.run(), command.has_started


def need_manual_change(monkeypatch: pytest.MonkeyPatch, **fields: Any) -> None:
    change = ManualChange(b"script", (), True, {}, ())._replace(**fields)
    monkeypatch.setattr(session_logins, "find_manual_change", lambda *_: change)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("approval", "answers", "runs"),
    [
        (YES, [], ["plan pve1.plan --tap", "apply --tap --verify-follows --plan pve1.plan"]),
        (Approval(), [" Yes "], ["plan pve1.plan --tap", "check --tap --verify-follows --plan pve1.plan", "apply --tap --verify-follows --plan pve1.plan"]),
        (Approval(PLANS), [], ["check --tap --verify-follows --plan pve1.plan", "apply --tap --verify-follows --plan pve1.plan"]),
    ],
)  # fmt: skip
def test_plans_are_checked_again_only_after_a_review(
    site: Site,
    monkeypatch: pytest.MonkeyPatch,
    capsys: Capture,
    approval: Approval,
    answers: list[str],
    runs: list[str],
) -> None:
    site.set_plans(JOIN)
    PLANS.mkdir()
    for name in NAMES:
        (PLANS / f"{name}.plan").write_bytes(build_plan(name, JOIN))
    type_answers(monkeypatch, *answers)
    assert apply(site, approval) == (COMPLETE, True)
    assert site.pve1.list_script_runs() == [*runs, "verify --tap"]
    assert capsys.readouterr().out.endswith(f"\n\n{message('question')}\n") == bool(answers)
    assert sorted(path.name for path in Path("receipts/mypve").iterdir()) == [f"{name}.receipt" for name in NAMES]


@pytest.mark.parametrize(
    ("answer", "outcome"), [("no", (message("declined"), 4)), (EOFError(), (message("interrupted_early"), 130))]
)
def test_nothing_is_applied_without_a_yes(
    site: Site, monkeypatch: pytest.MonkeyPatch, answer: Any, outcome: Any
) -> None:
    site.set_plans(JOIN)
    type_answers(monkeypatch, "y", answer)
    assert apply(site, Approval()) == (outcome, False) and site.list_actions() == "plan"


def test_an_interrupted_apply_names_its_changes_and_the_same_command(site: Site, capsys: Capture) -> None:
    site.set_results("apply", ScriptResult(0, CHANGED))
    site.pve3.answer("close", KeyboardInterrupt())
    command = "pvegen apply --yes --allow-removals"
    assert apply(site, Approval(None, True, True)) == ((message("interrupted", command=command), 130), True)
    assert capsys.readouterr().out.endswith(join_lines(message("already_changed", nodes=BOTH, steps="names, time")))


@pytest.mark.parametrize(
    ("options", "change", "actions"),
    [({}, "", "plan verify"), ({"overwrite": True}, "", "plan apply verify"), ({}, JOIN, "plan apply verify")],
)
def test_only_an_apply_that_can_change_nothing_is_skipped(site: Site, options: Any, change: str, actions: str) -> None:
    site.set_plans(change)
    for ssh in site.nodes:
        ssh.answer("applied_state", succeed())
    assert apply(site, **options) == (COMPLETE, True) and site.list_actions() == actions
    assert site.pve1.list_calls("applied_state")[0].variables["cluster"] == "mypve"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("status", "receipt", "advice", "has_started"),
    [
        (1, report_failure(), REPEAT, True),
        (78, report_failure(tasks.OTHER_RELEASE), message("next_upgrade").replace("run update", "update"), False),
        (78, report_failure(tasks.OLDER_SCRIPT), message("next_take_back"), False),
    ],
)
def test_a_failure_names_the_skipped_nodes_and_the_advice_for_its_cause(
    site: Site, status: int, receipt: list[str], advice: str, has_started: bool
) -> None:
    site.set_results("apply", ScriptResult(status, receipt))
    text = message("failed_apply_skipped", nodes="pve1", skipped="pve2, pve3")
    assert apply(site) == ((f"{text} {advice}", 1), has_started)
    site.set_results("plan", ScriptResult(status, receipt))
    expected = (f"{message('failed_plan', nodes=BOTH)} {advice}", 1)
    assert apply(site) == (expected, False) and save_new_plans(site.deploy(), PLANS) == expected


def test_a_refusal_names_the_step_that_still_revokes_access(site: Site) -> None:
    revocation = [f"id {tasks.PENDING_REVOCATION}", "point not ok - all: eve # TODO by hand", "access account/eve"]
    site.pve3.set_results("apply", ScriptResult(1, revocation))
    last = f"{run_message('access_remains', nodes='pve3')} {message('failed_apply', nodes='pve3')} {REPEAT}"
    assert apply(site)[0] == (f"{message('next_revoke', command='pvegen apply --only all')}\n{last}", 1)


def test_an_unreachable_node_gets_the_command_for_the_others_until_something_is_applied(site: Site) -> None:
    site.pve3.answer("greet", fail(NO_ROUTE))
    lines = [UNREACHABLE, *map(run_message, ("nothing_done", "other_name", "replace_node"))]
    command = "pvegen apply --node pve1 --node pve2 --yes"
    lines += [message("absent", nodes="pve3"), message("next_others", nodes="pve3", command=command)]
    for answers in ([fail(NO_ROUTE)], [greet(), fail(NO_ROUTE)]):
        site.pve3.answer("greet", *answers)
        with raises_message("\n".join(lines)):
            apply(site)
    with raises_message("\n".join(lines[:3]), UnreachableNodes):
        apply(site, only=["pve3"])


def test_nodes_that_are_lost_after_the_apply_are_named(site: Site, capsys: Capture) -> None:
    site.pve1.set_results("apply", ScriptResult(0, REMOVAL))
    for ssh in site.nodes[1:]:
        ssh.answer("greet", greet(), greet(), fail(NO_ROUTE))
    assert apply(site, Approval())[0] == (f"{message('failed_login', nodes='pve2, pve3')} {REPEAT}", 1)
    assert capsys.readouterr().out.endswith(f"{UNREACHABLE}\n")


def test_saved_plans_must_be_complete_and_current(site: Site) -> None:
    save_new_plans(site.deploy(), PLANS)
    site.set_results("check", ScriptResult(78))
    assert apply(site, Approval(PLANS)) == ((message("plans_refused", nodes=BOTH, command="pvegen plan"), 1), False)
    (PLANS / "pve2.plan").write_bytes(build_plan("pve3"))
    problem = run_message("plan_of_other_node", path="plans/pve2.plan", found="mypve/pve3", expected="mypve/pve2")
    with raises_message(f"{problem}\n{message('plans_unusable', command='pvegen plan --plan plans')}"):
        apply(site, Approval(PLANS))


@pytest.mark.not_quick
def test_yes_alone_applies_a_node_with_removals_without_its_plan(site: Site, capsys: Capture) -> None:
    site.set_plans(REMOVE)
    site.pve1.set_results("apply", ScriptResult(0, REMOVAL))
    apply(site)
    assert [ssh.list_script_runs()[1] for ssh in site.nodes[:2]] == [
        "apply --tap --verify-follows",
        "apply --tap --verify-follows --plan pve2.plan",
    ]
    assert site.list_actions() == "plan apply verify"
    assert message("removals_withheld", names="pool/old") in capsys.readouterr().out


def test_yes_alone_applies_nothing_if_the_change_of_format_needs_consent(site: Site) -> None:
    site.set_plans("change backup removal old-format\ntitle old-format: remove")
    assert apply(site) == ((message("old_format", command="pvegen apply"), 1), False)
    assert site.list_actions() == "plan"


def test_the_question_counts_the_removals(site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    site.set_plans(f"{REMOVE}\n\n{REMOVE.replace('old', 'older')}")
    type_answers(monkeypatch, "no")
    apply(site, Approval())
    assert message("question_removals", count=2) in capsys.readouterr().out


def test_the_last_line_counts_the_objects_in_use_and_advises_no_apply(site: Site) -> None:
    lines = [f"blocked storage/s{number}" for number in range(12)] + report_failure("exclusive.undescribed") * 12
    site.set_results("verify", ScriptResult(1, [*lines, "stays storage/local-lvm"]))
    assert verify_nodes(site.deploy()) == (f"{message('leftovers', count=13)} {message('left_blocked', count=12)}", 4)


@pytest.mark.parametrize(
    ("first", "second", "actions"),
    [
        (["unjoined replication.cfg/100-0"], ["point ok - changed: joined"], "plan apply plan apply verify"),
        (["unjoined replication.cfg/100-0"], [], "plan apply verify"),
        ([], ["point ok - changed: joined"], "plan apply verify"),
    ],
)
@pytest.mark.not_quick
def test_an_object_that_has_waited_for_a_join_is_applied_in_the_same_command(
    site: Site, first: list[str], second: list[str], actions: str
) -> None:
    site.set_plans(JOIN)
    site.pve1.set_results("apply", ScriptResult(0, first), ScriptResult())
    site.pve2.set_results("apply", ScriptResult(0, [*second, "step join ok"]), ScriptResult())
    assert apply(site)[0] == COMPLETE
    assert site.list_actions() == actions


@pytest.mark.parametrize(
    ("plans", "answers", "actions"),
    [
        ([JOIN, ""], ["yes"], "plan check apply plan verify"),
        ([f"{REMOVE}\nmark conditional", REMOVE], ["yes"], "plan check apply " * 3 + "verify"),
        ([JOIN, REMOVE, ""], ["yes", "yes"], "plan check apply " * 2 + "plan verify"),
        ([JOIN, REMOVE], ["yes", "no"], "plan check apply plan"),
    ],
)
@pytest.mark.not_quick
def test_further_changes_need_a_further_approval(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture, plans: list[str], answers: list[str], actions: str
) -> None:
    site.set_plans(*plans)
    site.pve1.set_results("apply", ScriptResult(0, REMOVAL))
    type_answers(monkeypatch, *answers)
    outcome, _ = apply(site, Approval())
    assert outcome == ((message("declined_further", cluster="mypve"), 4) if "no" in answers else COMPLETE)
    assert site.list_actions() == actions
    assert capsys.readouterr().out.count(f"\n\n{message('further_changes')}\n") == len(answers) - 1


@pytest.mark.not_quick
def test_a_failure_of_the_second_plan_says_that_something_was_applied(site: Site) -> None:
    site.pve1.set_results("plan", ScriptResult(), ScriptResult(1))
    site.pve1.set_results("apply", ScriptResult(0, REMOVAL))
    assert apply(site, Approval()) == ((f"{message('failed_replan', nodes='pve1')} {REPEAT}", 1), True)


@pytest.mark.parametrize(("skipped", "failed", "is_set"), [([], [], True), (["a"], [], False), ([], ["a"], False)])
def test_a_missing_secret_is_offered_once_and_a_new_one_is_followed_by_a_plan(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture, skipped: list[str], failed: list[str], is_set: bool
) -> None:
    offers = []

    def ask_for_secrets(found: Any, output: Any) -> tuple[list[str], list[str]]:
        offers.append(([task.name for task in found], output.options))
        output.show(found[0].nodes[0], "# Subtest: access\n    not ok 1 - weak")
        return skipped, failed

    site.cluster.nodes[0] = make_node(script=b"secret_names=user/a\n")
    site.pve1 = site.cluster.nodes[0].ssh
    plan = build_plan("pve1", JOIN, header="manual user/a: by hand: sh pve1.sh secret user/a\n")
    site.pve1.set_results("plan", ScriptResult(2, plan=plan))
    site.pve1.set_results("apply", ScriptResult(0, ["secret user/a"]))
    monkeypatch.setattr(application, "can_ask", lambda: True)
    monkeypatch.setattr(application, "ask_for_secrets", ask_for_secrets)
    apply(site)
    assert offers == [(["user/a"], ["--tap"])] and site.list_actions() == "plan apply " * (1 + is_set) + "verify"
    summary, offer, _ = capsys.readouterr().out.partition(
        join_lines(message("secrets_missing"), "  pve1: access: weak")
    )
    assert offer and "user/a" in summary and "pvegen secret" not in summary


@pytest.mark.parametrize(
    ("name", "is_skipped", "next_plan", "actions", "last_line"),
    [
        ("subscription", False, ScriptResult(2, plan=build_plan("pve1", JOIN)), "plan plan apply verify", None),
        ("subscription", False, ScriptResult(78), "plan plan", "failed_plan_with_secrets"),
        ("subscription", True, ScriptResult(78), "plan", "failed_plan"),
        ("user/a", False, ScriptResult(78), "plan", "failed_plan"),
    ],
)
def test_only_a_secret_that_a_refused_plan_needs_is_offered_first(
    site: Site,
    monkeypatch: pytest.MonkeyPatch,
    name: str,
    is_skipped: bool,
    next_plan: ScriptResult,
    actions: str,
    last_line: str | None,
) -> None:
    site.cluster.nodes[0] = make_node(script=f"secret_names={name}\n".encode())
    site.pve1 = site.cluster.nodes[0].ssh
    site.pve1.set_results("plan", ScriptResult(78, [f"secret {name}"]), next_plan)
    monkeypatch.setattr(application, "can_ask", lambda: True)
    monkeypatch.setattr(application, "ask_for_secrets", lambda found, _: (found * is_skipped, []))
    outcome, _ = apply(site)
    assert site.list_actions() == actions
    assert outcome == ((f"{message(last_line, nodes='pve1')} {REPEAT}", 1) if last_line else COMPLETE)


@pytest.mark.parametrize(("network_steps", "actions"), [({}, "plan"), (dict.fromkeys(NAMES, "bridge"), "plan apply")])
def test_apply_ends_with_the_manual_steps_that_must_come_first(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture, network_steps: dict[str, str], actions: str
) -> None:
    need_manual_change(monkeypatch, network_steps=network_steps)
    site.pve1.answer("change", fail("", 2, "pvegen-change\nsteps"))
    assert apply(site)[0] == (message("after_manual_steps", command="pvegen apply"), 4)
    output = capsys.readouterr().out
    assert site.list_actions() == actions and output.endswith(
        join_lines(run_message("manual_steps_needed"), "steps", "")
    )
    assert output.startswith(join_lines(message("addresses_first"), "")) == bool(network_steps)


def test_a_cleanup_does_not_block_the_apply(site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    need_manual_change(monkeypatch, blocks_apply=False)
    site.pve1.answer("change", fail("", 2, "pvegen-change\nsteps"))
    assert apply(site)[0] == COMPLETE
    assert capsys.readouterr().out.endswith(join_lines(run_message("left_behind"), "steps", ""))


@pytest.mark.parametrize(
    ("receipt", "removed", "is_blamed"),
    [
        (report_failure(), (), True),
        (report_failure(), ("pve4",), False),
        (report_failure(tasks.MORE_MEMBERS), ("pve4",), True),
        (report_failure(tasks.OLDER_SCRIPT), (), False),
        (report_failure(tasks.OLD_HOSTS_ADDRESS), (), False),
        ([], (), False),
        (None, (), False),
    ],
)
def test_a_refused_plan_is_blamed_on_manual_steps_only_if_that_is_certain(
    site: Site, monkeypatch: pytest.MonkeyPatch, receipt: list[str] | None, removed: tuple[str, ...], is_blamed: bool
) -> None:
    need_manual_change(monkeypatch, removed_nodes=removed)
    site.pve1.set_results("plan", ScriptResult(78, receipt))
    outcome = save_new_plans(site.deploy(), PLANS)
    assert outcome == (message("plan_manual_steps", command="pvegen apply"), 4) if is_blamed else outcome.status == 1


@pytest.mark.not_quick
def test_the_last_line_of_plan_says_what_is_pending(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    def plan(**options: Any) -> Outcome:
        return save_new_plans(site.deploy(**options), PLANS)

    command = "pvegen apply --plan plans"
    assert plan() == (message("plan_empty", nodes="pve1, pve2, pve3"), 0)
    assert plan(step="time", only=["pve2"]) == (message("plan_empty_step", step="time", nodes="pve2"), 0)
    site.pve1.set_results("plan", ScriptResult(2))
    (PLANS / "pve1.install").touch()
    assert plan() == (message("plan_tasks"), 4) and not (PLANS / "pve1.install").exists()
    site.set_plans(JOIN)
    assert plan() == (message("plan_saved", command=command), 4)
    assert (PLANS / "pve1.plan").read_bytes() == build_plan("pve1", JOIN) and not Path("receipts").exists()
    need_manual_change(monkeypatch)
    assert plan() == (message("plan_manual_steps", command=command), 4)


def test_plan_names_the_old_plans_of_unreachable_nodes(site: Site, capsys: Capture) -> None:
    save_new_plans(site.deploy(), PLANS)
    for ssh in site.nodes[:2]:
        ssh.answer("greet", fail(NO_ROUTE))
    lines = [
        run_message("replace_node"),
        message("absent_first", first="pve1", other="pve3"),
        message("next_others", nodes=BOTH, command="pvegen apply --node pve3 --plan plans"),
    ]
    assert save_new_plans(site.deploy(), PLANS) == ("\n".join(lines), 1)
    files = "plans/pve1.plan, plans/pve2.plan"
    assert capsys.readouterr().out.endswith(join_lines("", run_message("plans_not_updated", files=files)))


def test_only_the_scripts_that_can_refuse_get_the_overrides(site: Site) -> None:
    apply(site, step="time", take_back=True, verbose=True)
    assert site.pve1.list_script_runs() == [
        "plan pve1.plan --text --only time --take-back",
        "apply --text --only time --take-back --verify-follows --plan pve1.plan",
        "verify --text --only time",
    ]


def test_a_warning_is_shown_once_for_all_nodes_and_not_again_after_the_plan(site: Site, capsys: Capture) -> None:
    output = "# Subtest: disks\n    # warning\n    # also: worn\n"
    site.set_results("verify", ScriptResult(output=output))
    verify_nodes(site.deploy())
    assert capsys.readouterr().out == join_lines(message("warning", nodes=BOTH, text="disks: worn"))
    site.pve1.set_results("plan", ScriptResult(plan=build_plan("pve1", header="warning disks: worn\n")))
    apply(site)
    assert capsys.readouterr().out.endswith(join_lines(message("warning", nodes="pve2", text="disks: worn")))


@pytest.mark.parametrize(
    ("applied", "verified", "key", "command", "status"),
    [
        (None, report_failure(), "left_differences", "apply", 4),
        (None, report_failure(tasks.OTHER_RELEASE), "left_upgrade", "", 4),
        (None, report_failure(tasks.PENDING_REBOOT), "left_reboot", "", 4),
        (None, report_failure("disks.healthy"), "left_repairs", "verify", 4),
        ([], report_failure(), "left_faults", "apply", 4),
        ([], report_failure("disks.healthy"), "left_faults", "verify", 4),
        (REMOVAL, report_failure(), "left_removals", "apply", 4),
        ([*report_task(), "secret user/a"], report_failure(), "left_secrets", "apply", 4),
        (report_task(), report_failure(), "left_tasks", "apply", 4),
    ],
)
def test_the_last_line_names_the_cause_of_an_incomplete_cluster(
    site: Site, applied: list[str] | None, verified: list[str], key: str, command: str, status: int
) -> None:
    site.set_results("apply", ScriptResult(0, applied))
    site.set_results("verify", ScriptResult(1, verified))
    outcome = verify_nodes(site.deploy()) if applied is None else apply(site)[0]
    text = message(
        key,
        cluster="mypve",
        nodes=BOTH,
        command=f"pvegen {command}",
        faults=verified[1].removeprefix("point not ok - "),
    )
    assert outcome == (site.deploy().advice.convert(text), status)


def test_tasks_are_shown_and_named_beside_the_failures(site: Site, capsys: Capture) -> None:
    site.set_results("verify", ScriptResult(1, [*report_task(), *report_failure()]))
    text = message("left_differences", cluster="mypve", command="pvegen apply")
    assert verify_nodes(site.deploy()) == (f"{message('also_tasks', nodes=BOTH)} {text}", 4)
    output = capsys.readouterr().out
    assert "task other" in output and "fault other" not in output


def test_an_offline_member_needs_an_apply_of_all_nodes_and_may_keep_old_access(site: Site, capsys: Capture) -> None:
    for action in ("apply", "verify"):
        site.set_results(action, ScriptResult(0, [format_members("pve3")]))
    text = message("left_offline", cluster="mypve", nodes="pve3", command="pvegen apply")
    assert verify_nodes(site.deploy(only=NAMES[:2])) == (text, 4) and "pve3" in capsys.readouterr().out
    assert apply(site, only=NAMES[:2])[0] == (f"{run_message('absent', nodes='pve3')}\n{text}", 4)


@pytest.mark.not_quick
def test_a_changed_login_counts_against_other_nodes_unless_they_have_the_build(site: Site) -> None:
    site.set_results("apply", ScriptResult(0, ["point ok - changed: eve", "step accounts ok"]))
    passed = message("passed_part", nodes=BOTH, others="pve3")
    assert apply(site, only=NAMES[:2])[0] == (f"{run_message('absent', nodes='pve3')}\n{passed}", 4)
    apply(site)
    assert apply(site, only=NAMES[:2])[0] == (passed, 0)


def test_nodes_without_a_complete_receipt_are_not_verified(site: Site) -> None:
    site.pve1.set_results("verify", ScriptResult(1, None))
    site.pve2.set_results("verify", ScriptResult(1, ["bail killed"]))
    advice = message("next_verify", command="pvegen verify")
    assert verify_nodes(site.deploy()) == (f"{message('failed_verify', nodes=BOTH)} {advice}", 1)
    assert verify_nodes(site.deploy(only=["pve1"])).status == 1


def test_a_part_of_the_cluster_or_of_the_steps_is_never_called_complete(site: Site) -> None:
    assert verify_nodes(site.deploy(only=["pve1"])) == (message("passed_part", nodes="pve1", others="pve2, pve3"), 0)
    text = message("passed_step", step="time", nodes=BOTH, command="pvegen verify")
    assert verify_nodes(site.deploy(step="time", only=NAMES[:2])) == (text, 0)
    site.set_results("verify", ScriptResult(1, report_failure(step="time")))
    assert verify_nodes(site.deploy(step="time")).status == 4


def test_an_edit_during_the_run_is_not_called_applied(site: Site) -> None:
    for text in (f"{HEAD}[datacenter]\nmax_workers = 2\n", "broken"):
        Path("cluster.toml").write_text(text)
        assert verify_nodes(site.deploy()) == (message("left_edit", file="cluster.toml", command="pvegen apply"), 4)


def test_the_last_line_names_remaining_access_and_counts_other_leftovers(site: Site, capsys: Capture) -> None:
    site.set_results("verify", ScriptResult(0, ["access account/eve"]))
    assert verify_nodes(site.deploy()) == (f"{run_message('access_remains', nodes=BOTH)} {COMPLETE[0]}", 4)
    site.set_results("verify", ScriptResult(0, ["stays pool/a"]))
    deployment = site.deploy()
    fates: Any = ("keeps-value", "installed", "not-undone", "stays")
    deployment.dropped = [DroppedObject("option", "", fate, fate, ()) for fate in fates]
    assert verify_nodes(deployment) == (f"{message('leftovers', count=4)} {COMPLETE[0]}", 0)
    site.set_results("verify", ScriptResult(0, ["access user/eve@pve"]))
    outcome = verify_nodes(site.deploy())
    assert outcome.status == 4 and outcome.text.startswith(run_message("deleted_access", names="user/eve@pve"))
    assert capsys.readouterr().out.count("pveum userdel eve@pve") == 1
