"""`pvegen plan`, `apply` and `verify` with a mock ssh and mock node scripts. tests/pages runs them with real ones."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.run_plan_support import FOLDER
from helpers.run_support import NODES
from helpers.saved_plan_support import build_plan
from helpers.workflow_support import REMOVAL, User, make_user

from pvegen.commands.workflow import application
from pvegen.remote import secret_transfer
from pvegen.remote.secret_transfer import SecretTask

pytestmark = pytest.mark.not_quick

PENDING_REMOVAL = "point not ok - user/eve@pve # TODO by plan: remove"
COMPLETE = "Cluster complete: every node of mypve ran the current build and is as described, and no fault was found."


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    return make_user(tmp_path, monkeypatch, capsys)


def test_apply_asks_once_applies_the_shown_plans_and_verifies(user: User) -> None:
    result = user.type("apply", "yes", "unused")
    assert (result.status, result.questions, result.lines[-1]) == (0, 1, COMPLETE)
    joins = [line for line in result.lines if "pvecm add" in line]
    assert ["Irreversible" in line for line in joins] == [False, True], "once in its step, and once before the question"
    for calls in user.host.list_calls().values():
        assert [call.split()[0] for call in calls] == ["plan", "check", "apply", "verify"]
        assert "--plan" in calls[2]


def test_saved_empty_plans_are_checked_before_any_node_records_its_script(user: User) -> None:
    for node in NODES:
        (user.host.get_node_folder(node) / "pending").write_bytes(build_plan(node))
    user.type("plan")
    (user.host.get_node_folder("pve3") / "pending").write_bytes(build_plan("pve3", REMOVAL))
    assert user.type(f"apply --plan {FOLDER}").lines[-1].startswith("The plans no longer fit: pve3. ")
    assert not any(map(user.list_applies, NODES))


def test_only_the_answer_yes_changes_the_nodes(user: User) -> None:
    result = user.type("apply", "y", "no")
    assert result.status == 4 and result.lines[-1].startswith("Nothing was changed")
    assert not any(map(user.list_applies, NODES))


def test_a_node_that_changes_during_the_question_stops_all_nodes(user: User) -> None:
    def edit_and_agree() -> Iterator[str]:
        (user.host.get_node_folder("pve3") / "pending").write_bytes(build_plan("pve3"))
        yield "yes"

    result = user.type("apply", edit_and_agree())
    assert result.status == 1 and result.lines[-1].startswith("The plans no longer fit: pve3. ")
    assert not any(map(user.list_applies, NODES))


@pytest.mark.parametrize("options", ["", "--node pve1"])
def test_a_description_that_is_edited_during_the_question_is_not_called_complete(user: User, options: str) -> None:
    description, included = user.host.folder / "cluster.toml", user.host.folder / "shared.toml"
    included.write_text('[[group]]\nname = "typo"\n')
    description.write_text('include = ["shared.toml"]\n' + description.read_text())

    def edit_and_agree(text: str) -> Iterator[str]:
        included.write_text(text)
        yield "yes"

    result = user.type(f"apply {options}", edit_and_agree('[[group]]\nname = "admins"\n'))
    assert result.status == 4 and result.lines[-1].startswith("The description cluster.toml was edited")
    assert user.type(f"apply {options}", edit_and_agree('# A comment.\n[[group]]\nname = "admins"\n')).status == 0


@pytest.mark.parametrize("nodes", ["", "--node pve1"])
def test_the_last_line_names_the_changes_and_the_fault(user: User, nodes: str) -> None:
    user.set_result("pve1", "verify", 1, "id backup.last_run\npoint not ok - the job nightly has failed")
    result = user.type(f"apply --yes {nodes}")
    assert result.status == 4
    assert result.lines[-1].startswith("Apply has finished, but verify has failed on pve1: the job nightly has ")


def test_verify_does_not_advise_apply_for_a_fault_of_a_disk(user: User) -> None:
    user.set_result("pve1", "verify", 1, "id health.array\npoint not ok - the RAID array /dev/md0 is degraded")
    result = user.type("verify")
    assert result.status == 4 and result.lines[-1].endswith("then run: pvegen verify")


def test_a_failed_check_does_not_hide_the_manual_tasks(user: User) -> None:
    points = "point not ok - wrong zone\npoint not ok - guest 100 has no node # TODO by hand: move it"
    user.set_result("pve2", "verify", 1, f"{points}\nstep time failed")
    result = user.type("verify")
    assert result.status == 4 and result.lines[-1].startswith("Manual tasks are left on: pve2. Cluster ")
    assert sum("move it" in line for line in result.lines) == 1


def test_verify_shows_a_warning_once_and_no_other_notes(user: User) -> None:
    output = "# Subtest: backup\n    # warning\n    # also: job nightly is disabled\n    # also: not described: job/old"
    for node in NODES:
        user.set_result(node, "verify", 0, "point ok - job/nightly", output)
    assert user.type("verify")[:2] == (0, ["Warning: pve1, pve2, pve3: backup: job nightly is disabled", COMPLETE])


@pytest.mark.parametrize("options", ["", "--allow-removals", "--yes --plan plans", "--plan plans --allow-removals"])
def test_apply_without_a_terminal_needs_one_clear_approval(user: User, options: str) -> None:
    assert user.type(f"apply {options}").status == 2
    assert not (user.host.folder / "log").exists()


def test_yes_leaves_removals_pending(user: User) -> None:
    user.plan_removal()
    user.set_result("pve1", "apply", 0, f"{PENDING_REMOVAL}\nstep exclusive waits")
    user.set_result("pve1", "verify", 1, "id exclusive.undescribed\npoint not ok - user/eve@pve\nstep exclusive failed")
    result = user.type("apply --yes")
    assert result.status == 4 and "may still log in" in result.lines[-1] and result.lines[-1].endswith(": pvegen apply")
    assert [user.list_applies(node) for node in NODES] == [["unplanned"], ["planned"], ["planned"]]


def test_a_second_option_allows_the_removals(user: User) -> None:
    user.plan_removal()
    assert user.type("apply --yes --allow-removals --node pve1").status == 0
    assert user.list_applies("pve1") == ["planned"]


def test_a_removal_that_was_not_shown_needs_its_own_answer(user: User) -> None:
    """A joining node can bring a root key, which only the next plan removes."""
    node = user.host.get_node_folder("pve1")
    (node / "next").write_bytes(build_plan("pve1", REMOVAL))
    user.set_result("pve1", "apply", 0, PENDING_REMOVAL)
    with (node / "behave").open("a") as behaviour:
        behaviour.write('[ "$call" != apply ] || cp "$box/next" "$box/pending"\n')
    result = user.type("apply --node pve1", "yes", "no")
    assert (result.status, result.questions, user.list_applies("pve1")) == (4, 2, ["planned"])
    assert any("pveum user delete eve@pve" in line for line in result.lines)


def test_a_missing_secret_is_asked_for_once_and_can_be_skipped(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    asked = []

    def skip(tasks: list[SecretTask], *_: object, **__: object) -> tuple[list[SecretTask], list[SecretTask]]:
        asked.extend((task.name, [node.name for node in task.nodes]) for task in tasks)
        return tasks, []

    monkeypatch.setattr(application, "ask_for_secrets", skip)
    monkeypatch.setattr(secret_transfer, "list_secret_names", lambda _: ["storage/pbs"])
    for node in NODES:
        user.set_result(node, "apply", 0, "secret storage/pbs\nstep storage waits")
        user.set_result(node, "verify", 1, "point not ok - no password\nstep storage failed")
    result = user.type("apply", "yes")
    assert (result.status, asked) == (4, [("storage/pbs", ["pve1"])])
    assert "secrets are missing" in result.lines[-1]


def test_a_new_secret_leads_to_no_second_apply_if_nothing_waited_for_it(
    user: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The result still names the nodes that lack the first apply's change of accounts."""

    def set_secret(*_: object, **__: object) -> tuple[list[SecretTask], list[SecretTask]]:
        (user.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1"))
        return [], []

    monkeypatch.setattr(application, "ask_for_secrets", set_secret)
    monkeypatch.setattr(secret_transfer, "list_secret_names", lambda _: ["account/anna"])
    user.set_result("pve1", "apply", 0, "secret account/anna\npoint ok - changed: anna\nstep accounts waits")
    result = user.type("apply --node pve1", "yes")
    assert (result.status, user.list_applies("pve1")) == (4, ["planned"])
    assert result.lines[-2].startswith("Not applied: pve2, pve3. ")


def test_plan_saves_the_plans_that_its_next_command_applies(user: User) -> None:
    planned = user.type("plan")
    command = planned.lines[-1].rpartition(": ")[2]
    assert (planned.status, command) == (4, f"pvegen apply --plan {FOLDER}")
    assert not any(map(user.list_applies, NODES))
    applied = user.type(command)
    assert (applied.status, applied.lines[-1]) == (0, COMPLETE)
    assert [user.list_applies(node) for node in NODES] == [["planned"]] * 3


def test_apply_refuses_a_folder_that_lacks_a_plan(user: User) -> None:
    assert user.type("plan --node pve1").status == 4
    result = user.type(f"apply --plan {FOLDER}")
    assert result.status == 1 and result.lines[-1].endswith(f"pvegen plan --plan {FOLDER}")
    assert not any(map(user.list_applies, NODES))


def test_a_failed_node_shows_its_finding_and_stops_the_others(user: User) -> None:
    user.set_result("pve2", "apply", 1, "point not ok - no quorum", "# Subtest: join\n    not ok 1 - no quorum")
    result = user.type("apply --yes")
    assert (result.status, result.lines[-2]) == (1, "  pve2: join: no quorum")
    assert result.lines[-1].startswith("Apply has failed on: pve2. Not applied: pve3. ")
    assert not user.list_applies("pve3")


def test_an_unreachable_node_stops_apply_before_the_question(user: User) -> None:
    user.host.get_node_folder("pve3").rename(user.host.folder / "off")
    result = user.type("apply", "yes")
    assert (result.status, result.questions) == (1, 0)
    assert result.lines[-1].endswith(": pvegen apply --node pve1 --node pve2")
    assert not any(user.host.list_calls().values())


def test_verify_has_one_status_each_for_done_left_and_failed(user: User) -> None:
    assert user.type("verify")[:2] == (0, [COMPLETE])
    for node in ("pve1", "pve2"):
        user.set_result(node, "verify", 1, "point not ok - wrong zone", "# Subtest: time\n    not ok 1 - wrong zone")
    left = user.type("verify")
    assert (left.status, left.lines[:-1]) == (4, ["  pve1, pve2: time: wrong zone"])
    assert left.lines[-1].endswith(": pvegen apply")
    user.host.get_node_folder("pve3").rename(user.host.folder / "off")
    failed = user.type("verify")
    assert failed.status == 1 and failed.lines[-1].startswith("Not verified, so the state is unknown: pve3. ")


def test_verify_of_some_nodes_never_calls_the_cluster_complete(user: User) -> None:
    assert user.type("verify --node pve2")[:2] == (
        0,
        ["As described, and no fault was found: pve2. Not verified: pve1, pve3."],
    )


def test_a_description_with_errors_reaches_no_node(user: User) -> None:
    (user.host.folder / "cluster.toml").write_text("format = 3\n")
    commands = ("plan", "apply --yes", "verify", "status", "update", "secret")
    assert [user.type(command).status for command in commands] == [1] * len(commands)
    assert not (user.host.folder / "log").exists()


def test_only_limits_every_run_to_one_step_and_never_calls_the_cluster_complete(user: User) -> None:
    command = user.type("plan --only time").lines[-1].rpartition(": ")[2]
    assert command == f"pvegen apply --only time --plan {FOLDER}"
    result = user.type(command)
    assert result.status == 0 and COMPLETE not in result.lines
    assert result.lines[-1].startswith("The step time is as described on: pve1, pve2, pve3. The other steps were not")
    assert result.lines[-1].endswith(": pvegen verify")
    for calls in user.host.list_calls().values():
        assert [call.split()[0] for call in calls if "--only time" in call] == ["plan", "check", "apply", "verify"]


def test_only_names_the_node_on_which_the_step_fails_verify(user: User) -> None:
    for node in NODES:
        user.set_result(node, "verify", 0, "part --only time")
    user.set_result("pve2", "verify", 1, "point not ok - wrong zone\nstep time failed")
    result = user.type("apply --yes --only time")
    assert result.status == 4 and "verify has failed on pve2: " in result.lines[-1]


@pytest.mark.parametrize("options", ["", "-v"])
def test_an_apply_that_stops_names_the_steps_that_have_made_changes(user: User, options: str) -> None:
    changed = "point ok - changed: zone\nstep time ok"
    user.set_result("pve1", "apply", 0, changed)
    user.set_result(
        "pve2", "apply", 1, f"{changed}\npoint ok - changed: hosts\nstep names ok\npoint not ok - no quorum"
    )
    assert user.type(f"apply --yes {options}").lines[-3:-1] == [
        "Steps that have already made changes on pve1: time",
        "Steps that have already made changes on pve2: names, time",
    ]


def test_a_step_that_was_put_back_is_not_listed_as_changed(user: User) -> None:
    change = "point ok - changed: x"
    user.set_result("pve1", "apply", 1, f"{change}\nstep time ok\n{change}\nguard reverted\nstep files failed")
    with (user.host.get_node_folder("pve1") / "behave").open("a") as behaviour:
        behaviour.write("printf '# Subtest: files\\n    ok 1 - changed: x\\n    # guard: reverted\\n'\n")
    assert user.type("apply --yes").lines[-2].endswith(" on pve1: time")


def test_a_killed_script_is_reported_with_the_changes_that_it_has_printed(user: User) -> None:
    with (user.host.get_node_folder("pve1") / "behave").open("a") as behaviour:
        behaviour.write("[ $call != apply ] || { printf '# Subtest: time\\n    ok 1 - changed: zone\\n'; exit 137; }\n")
    cause, changes, last = user.type("apply --yes").lines[-3:]
    assert cause.startswith("pve1: the script has ended with exit status 137") and "/var/log/pvegen" in cause
    assert changes.endswith(" on pve1: time") and last.startswith("Apply has failed on: pve1. ")


def test_verify_reports_a_missing_receipt(user: User) -> None:
    (user.host.get_node_folder("pve2") / "behave").write_text("exit 0\n")
    result = user.type("verify")
    assert result.status == 1 and result.lines[-2].startswith("pve2: the script has ended with exit status 0, and has")


def test_a_login_that_fails_after_apply_is_shown_with_its_reason(user: User) -> None:
    with (user.host.get_node_folder("pve1") / "behave").open("a") as behaviour:
        behaviour.write('[ $call != apply ] || : >"$box/applied"\n')
    ssh = user.host.folder / "bin/ssh"
    # Only the login test of the next run fails, so that this run can still fetch its receipt.
    refusal = 'case $2 in *pvegen-node*) [ ! -e "$box/applied" ] || box=$here/off ;; esac\n'
    ssh.write_text(ssh.read_text().replace('if [ ! -d "$box" ]', f'{refusal}if [ ! -d "$box" ]'))
    result = user.type("apply --yes --node pve1")
    assert result.status == 1 and "port 22" in result.lines[-2] and "Nothing was changed." not in result.lines
    assert result.lines[-1].startswith("After the apply, ssh can no longer log in to: pve1. ")


def test_verify_shows_a_task_that_has_failed_no_check(user: User) -> None:
    user.set_result("pve2", "verify", 0, "point not ok - disk # TODO by hand: wipe it\nstep all waits")
    result = user.type("verify")
    assert result.status == 4 and any("wipe it" in line for line in result.lines[:-1]), result
