"""`pvegen pull`, the record, and the attribution in plans, with a mock ssh, mock node scripts and given facts."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from helpers.account_support import format_table as table
from helpers.import_facts_support import extend_facts
from helpers.messages import has_command_message
from helpers.pull_support import HEAD, list_facts, make_view
from helpers.run_support import NODES
from helpers.saved_plan_support import build_plan
from helpers.workflow_support import User, make_user

from pvegen.commands.workflow import records
from pvegen.support.git import run_git

pytestmark = pytest.mark.not_quick

EVE = table("[[user]]", name="eve@pam")
FILE = Path("cluster.toml")


def group(comment: str) -> str:
    return table("[[group]]", name="ops", comment=comment)


def get_store(user: User, node: str = "pve1") -> Path:
    return user.host.get_node_folder(node) / "var/lib/pvegen/mypve"


def set_cluster(tables: str, *lines: str) -> None:
    Path("facts").write_text(extend_facts(*list_facts(make_view(tables)), *lines))


def apply(user: User, tables: str) -> None:
    FILE.write_text(HEAD + tables)
    set_cluster(tables)
    assert user.type("apply --yes --node pve1").status == 0


def plan(user: User, changed: str, step: str = "access") -> str:
    (user.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1", f"change {step} object {changed}"))
    result = user.type("plan --node pve1")
    assert result.status == 4
    return "\n".join(result.lines)


def git(*words: str) -> None:
    assert run_git(Path(), "-c", "user.email=a@example.org", *words).returncode == 0


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    user = make_user(tmp_path, monkeypatch, capsys)
    monkeypatch.setattr(records, "build_probe_script", lambda: f"cat {tmp_path}/facts")
    for node in NODES:
        get_store(user, node).mkdir(parents=True)
        (get_store(user, node) / "builds").write_text("first\n")
    return user


def test_the_plan_names_an_outside_change_and_pull_asks_once(user: User) -> None:
    apply(user, group("old") + EVE)
    set_cluster(group("new") + EVE + 'comment = "undescribed"')
    assert "outside pvegen: group/ops (comment). To keep them: pvegen pull\n" in plan(user, "group/ops")
    assert "outside pvegen" not in plan(user, "user/eve@pam")
    assert (user.type("pull").status, user.type("pull", "no").status) == (4, 4) and "old" in FILE.read_text()
    shutil.rmtree(user.host.get_node_folder("pve3"))
    result = user.type("pull", "yes", "unused")
    assert (result.status, result.questions) == (0, 1) and group("new") in FILE.read_text()
    assert "pve1: access" in result.lines, "the pending change is named"
    FILE.write_text(HEAD + group("mine") + EVE)
    assert user.type("pull --yes").status == 4 and group("mine") in FILE.read_text()


def test_the_user_can_keep_one_change_and_leave_another(user: User) -> None:
    apply(user, group("old") + EVE)
    set_cluster(group("new"))
    result = user.type("pull --no-lint", "each", "y", "n", "yes")
    assert (result.status, result.questions) == (4, 4) and FILE.read_text() == HEAD + group("new") + EVE
    assert "  cluster:      (no such entry)" in result.lines and "--no-lint" not in result.lines[-1]


def test_after_another_script_the_values_are_offered_one_by_one(user: User) -> None:
    apply(user, group("old") + EVE + 'comment = "old"\n' + table("[[pool]]", name="gone"))
    set_cluster(group("new") + EVE + 'comment = "new"')
    (get_store(user) / "builds").write_text("first\nsecond\n")
    before = FILE.read_text()
    assert user.type("pull --yes", "unused").status == 1
    result = user.type("pull --facts facts", "y", "n", "yes")
    assert result.status == 4 and "  pool/gone" in result.lines
    assert FILE.read_text() == before.replace("old", "new", 1)


def test_a_record_that_cannot_be_stored_is_only_a_warning(user: User) -> None:
    set_cluster("", "unreliable no-quorum")
    first, newer, blocked = (get_store(user, node) / "applies.json" for node in NODES)
    newer.write_text('{"format": 2}\n')
    blocked.mkdir()
    result = user.type("apply --yes")
    assert result.status == 0 and any("not fully recorded" in line for line in result.lines)
    record = json.loads(first.read_text())
    assert (len(record["history"]), record["baseline"], first.stat().st_mode & 0o777) == (1, None, 0o600)
    assert newer.read_text() == '{"format": 2}\n' and user.type("pull", "unused").status == 1


def test_only_a_clone_that_lacks_an_offboarding_must_pull(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    git("init")
    git("config", "user.name", "Anna")
    git("add", "cluster.toml")
    git("commit", "-m", "before Eve")
    apply(user, EVE)
    git("commit", "-am", "add Eve")
    apply(user, "")
    git("checkout", "cluster.toml")
    own = plan(user, "user/eve@pam")
    assert "Undoes what Anna applied on 2" in own and "user/eve@pam (deleted then)" in own and "git pull" not in own

    monkeypatch.setattr("socket.gethostname", lambda: "other-workstation")
    assert "git pull" in plan(user, "user/eve@pam")
    refused = user.type("pull --yes")
    assert refused.status == 1 and "git pull" in refused.lines[-1]

    Path(".git/shallow").write_bytes(run_git(Path(), "rev-parse", "HEAD").stdout)
    assert "git pull" not in plan(user, "user/eve@pam")
    Path(".git/shallow").unlink()

    FILE.write_text(HEAD + group("squashed"))
    git("commit", "-am", "offboard Eve, and more")
    FILE.write_text(HEAD + EVE)
    assert plan(user, "user/eve@pam") == own


def commit_and_apply_elsewhere(user: User, monkeypatch: pytest.MonkeyPatch, committed: str, applied: str) -> None:
    """Leaves a clone with only the first of two applied descriptions."""
    git("init")
    git("config", "user.name", "Anna")
    apply(user, committed)
    git("add", "cluster.toml")
    git("commit", "-m", "first")
    apply(user, applied)
    git("checkout", "cluster.toml")
    monkeypatch.setattr("socket.gethostname", lambda: "other-workstation")


def test_a_stale_clone_needs_take_back_or_an_answer(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    commit_and_apply_elsewhere(user, monkeypatch, "", EVE)
    (user.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1"))
    applies = user.list_applies("pve1")
    refused = user.type("apply --yes --allow-removals --node pve1")
    assert refused.status == 1 and "--take-back" in refused.lines[-1]
    assert not any("Undoes" in line for line in refused.lines), "the empty plan leaves Eve"
    declined = user.type("apply --node pve1", "no")
    assert (declined.status, declined.questions) == (4, 1) and "git pull" in declined.lines[-2]
    assert user.list_applies("pve1") == applies
    assert user.type("apply --yes --take-back --node pve1").status == 0


def test_a_clone_that_cannot_load_its_commits_is_not_called_stale(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    commit_and_apply_elsewhere(user, monkeypatch, "", EVE)
    Path("elsewhere.toml").write_text(group("not in this repository"))
    FILE.write_text(f'include = ["elsewhere.toml"]\n{HEAD}')
    assert "git pull" in plan(user, "group/ops")
    git("commit", "-am", "include a file")
    assert "git pull" not in plan(user, "group/ops")


def test_an_included_file_in_a_submodule_has_a_history(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    def commit_users(tables: str) -> None:
        Path("shared/users.toml").write_text(tables)
        for folder, path in (("shared", "users.toml"), (".", "shared")):
            git("-C", folder, "add", path)
            git("-C", folder, "-c", "user.name=Anna", "commit", "-m", "edit")

    commit_and_apply_elsewhere(user, monkeypatch, "", EVE)
    git("init", "shared")
    FILE.write_text(f'include = ["shared/users.toml"]\n{HEAD}')
    git("add", "cluster.toml")
    commit_users(group("shared"))
    assert "git pull" in plan(user, "group/ops")

    commit_users(group("shared") + EVE)
    commit_users(group("shared"))
    assert "git pull" not in plan(user, "group/ops")

    Path("shared/.git/shallow").write_bytes(run_git(Path("shared"), "rev-parse", "HEAD").stdout)
    git("-C", "shared", "reflog", "expire", "--expire=now", "--all")
    git("-C", "shared", "prune")
    assert "git pull" not in plan(user, "group/ops")


def test_one_step_starts_no_history_and_a_later_node_no_baseline(user: User) -> None:
    set_cluster("")
    assert user.type("apply --yes --node pve1 --only time").status == 0
    assert not (get_store(user) / "applies.json").exists()
    assert user.type("apply --yes --node pve2").status == 0
    record = json.loads((get_store(user, "pve2") / "applies.json").read_text())
    assert (len(record["history"]), record["baseline"]) == (1, None)


def test_an_object_from_before_the_searched_commits_needs_no_pull(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("pvegen.pull.history._MAX_COMMITS", 1)
    git("init")
    git("config", "user.name", "Anna")
    git("add", "cluster.toml")
    apply(user, "")
    apply(user, EVE)
    git("commit", "-am", "add Eve")
    FILE.write_text(f"{HEAD}{EVE}# a comment\n")
    git("commit", "-am", "add a comment")
    FILE.write_text(HEAD)
    monkeypatch.setattr("socket.gethostname", lambda: "other-workstation")
    summary = plan(user, "user/eve@pam")
    assert "Undoes what Anna" in summary and "git pull" not in summary


def test_the_plan_does_not_claim_to_restore_a_deleted_guest(user: User) -> None:
    job = table("[[backup]]", id="nightly", storage="local", time="21:00")
    apply(user, job + "guests = [100, 101]")
    set_cluster(job + "guests = [101]")
    assert "outside pvegen: job/nightly (guests)" in plan(user, "job/nightly", "backup")
    set_cluster(job + "guests = [101]", "lost-guest job/nightly 100")
    assert "outside pvegen" not in plan(user, "job/nightly", "backup")


def test_an_exception_about_the_facts_is_only_a_warning(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*arguments: object) -> None:
        raise KeyError("odd")

    apply(user, EVE)
    for function in ("attribution.find_differences", "records.parse_complete_facts"):
        monkeypatch.setattr(f"pvegen.commands.workflow.{function}", fail)
        assert "KeyError: 'odd'" in plan(user, "user/eve@pam")
    result = user.type("apply --yes --node pve1")
    assert result.status == 0 and any("not fully recorded" in line for line in result.lines)


def test_a_reverted_key_that_keeps_its_value_is_named_without_the_previous_build(user: User) -> None:
    head = HEAD
    applied = EVE + 'enable = false\ncomment = "away"\n'
    FILE.write_text(head + applied)
    set_cluster(applied)
    assert user.type("apply --yes --node pve1").status == 0
    FILE.write_text(head + EVE)
    output = plan(user, "user/eve@pam")
    assert output.count("would undo it") == 1 and 'unset = ["enable"] would undo it' in output
    set_cluster(EVE)
    assert not has_command_message(plan(user, "user/eve@pam"), "dropped", "option_undone_by")
