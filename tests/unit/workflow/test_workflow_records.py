"""The records on the nodes, the changes that they attribute, and `pvegen pull`, with nodes that answer from memory."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from helpers.account_support import format_table as table
from helpers.pull_support import HEAD
from helpers.scripted_ssh_support import (
    NAMES,
    NO_ROUTE,
    ScriptResult,
    fail,
    greet,
    join_lines,
    make_plan,
    raises_message,
    report_failure,
    succeed,
    type_answers,
)
from helpers.scripted_workflow_support import (
    NOW,
    PROBE,
    Site,
    format_facts,
    list_written_records,
    make_apply,
    make_cached_view,
    make_record,
    store_record,
)

from pvegen.commands.workflow import attribution, deployment, pulling, records
from pvegen.commands.workflow.application import Application, Approval
from pvegen.commands.workflow.records import ClusterRecords, identify_folder, warn_on_failure
from pvegen.commands.workflow.request import Request
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.pull import pull_message as message
from pvegen.pull.record import Record
from pvegen.remote import run_message
from pvegen.remote.outcome import Outcome
from pvegen.support.git import run_git

Capture = pytest.CaptureFixture[str]
OLD, NEW = (table("[[group]]", name="ops", comment=comment) for comment in ("old", "new"))
EVE = table("[[user]]", name="eve@pam")
FILE, THEN = Path("cluster.toml"), "1970-01-01 00:01 UTC"
COMMANDS = {"apply": "pvegen apply", "plan": "pvegen plan"}


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    monkeypatch.setattr(records.getpass, "getuser", lambda: "ben")
    monkeypatch.setattr(records.socket, "gethostname", lambda: "laptop")
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    monkeypatch.delenv("XDG_CONFIG_HOME", raising=False)
    return Site(tmp_path, monkeypatch)


def read_records(site: Site, tables: str = "", names: Any = NAMES) -> ClusterRecords:
    return ClusterRecords(make_cached_view(tables), site.cluster.select_nodes(names))


def test_a_complete_apply_renews_the_baseline_with_the_earliest_clock(site: Site) -> None:
    old = make_record(OLD)
    site.set_cluster(old, NEW)
    store_record(site.pve2, Record(), "other", NOW - 5)
    read_records(site, NEW).add_apply(Path(), None)
    apply = make_apply(NEW, "ben@laptop", NOW - 5, identify_folder(Path()))
    for ssh, script in ((site.pve1, "script"), (site.pve2, "other")):
        baseline = (apply.who, apply.time, script, apply.settings, format_facts(NEW))
        assert list_written_records(ssh) == [Record([*old.history, apply], baseline)]
        assert {call.variables.get("cluster") for call in ssh.calls if call.variables} == {"mypve"}
    assert not list_written_records(site.pve3) and site.pve1.list_calls(PROBE)[0].stdin == b"probe"


@pytest.mark.parametrize(("names", "step"), [(NAMES[1:], None), (NAMES, "access")])
def test_a_run_without_the_first_node_or_of_one_step_keeps_the_baseline(site: Site, names: Any, step: str) -> None:
    old = make_record(OLD)
    for ssh in site.nodes:
        store_record(ssh, old)
        ssh.answer(PROBE, succeed(format_facts(NEW)))
    options = table("[datacenter]", max_workers=2)
    read_records(site, NEW + options, names).add_apply(Path(), step)
    (written,) = list_written_records(site.pve2)
    assert written.baseline == old.baseline
    assert written.history[-1].settings == make_apply(NEW if step else NEW + options).settings


def test_one_step_starts_no_history(site: Site) -> None:
    store_record(site.pve1, Record())
    read_records(site, NEW).add_apply(Path(), "access")
    assert not list_written_records(site.pve1)


@pytest.mark.parametrize(("applied", "probed"), [(NOW + 7, 0), (0, NOW + 7)])
def test_an_apply_is_later_than_all_recorded_ones_and_has_the_name_from_git(
    site: Site, applied: int, probed: int
) -> None:
    site.set_cluster(Record(make_record(OLD, time=applied).history, make_record(OLD, time=probed).baseline), NEW)
    run_git(Path(), "init")
    run_git(Path(), "config", "user.name", "Ben B")
    read_records(site, NEW).add_apply(Path(), None)
    assert list_written_records(site.pve1)[0].history[-1][:2] == ("Ben B", NOW + 8)


def test_the_latest_baseline_counts_unless_its_node_has_applied_another_script(site: Site) -> None:
    assert read_records(site).find_baseline() is None
    later = make_record(NEW, time=120)
    store_record(site.pve1, make_record(OLD))
    store_record(site.pve2, later)
    found = read_records(site).find_baseline()
    assert found and (found[0], found[1].source) == (later.baseline, "pve2")
    store_record(site.pve2, later, "another")
    assert read_records(site).find_baseline() is None


@pytest.mark.not_quick
def test_each_problem_with_a_record_is_only_a_warning(site: Site, capsys: Capture) -> None:
    store_record(site.pve1, make_record(OLD))
    site.pve2.answer("read_record", succeed('pvegen-record 1 script\n{"format": 2}'))
    site.pve3.answer("read_record", fail("gone"))
    for ssh in site.nodes:
        ssh.answer(PROBE, fail("no probe"))
    assert Application(site.deploy(NEW), Approval(yes=True)).run().status == 0
    problems = [run_message("command_failed", node=name, why="no probe") for name in NAMES]
    problems += [message("newer_record", node="pve2"), run_message("command_failed", node="pve3", why="gone")]
    assert capsys.readouterr().out.endswith(
        join_lines(*(message("not_recorded", problem=one) for one in sorted(problems)))
    )
    assert [len(list_written_records(ssh)) for ssh in site.nodes] == [2, 0, 0]
    with warn_on_failure("not_compared"):
        raise ValueError("odd")
    assert capsys.readouterr().out == join_lines(message("not_compared", problem="ValueError: odd"))


def test_folders_have_different_ids_of_16_digits(tmp_path: Path) -> None:
    assert identify_folder(tmp_path / "a/..") == identify_folder(tmp_path) != identify_folder(tmp_path / "a")
    assert len(identify_folder(tmp_path)) == 16


@pytest.mark.parametrize(
    ("described", "now", "step", "names"),
    [
        (OLD, NEW, "access", "group/ops (comment)"),
        (OLD, NEW, "storage", ""),
        (OLD + EVE, OLD, "access", "user/eve@pam"),
        (EVE, EVE + 'comment = "undescribed"', "access", ""),
        ("", EVE, "exclusive", ""),
        (table("[exclusive]", tables=["user"]), EVE, "exclusive", "user/eve@pam"),
        (table("[exclusive]", tables=["group"]), EVE, "exclusive", ""),
    ],
)
def test_only_an_outside_change_that_the_failed_step_reverts_is_named(
    site: Site, capsys: Capture, described: str, now: str, step: str, names: str
) -> None:
    site.set_cluster(make_record(described), now)
    site.pve1.set_results("verify", ScriptResult(1, report_failure(step=step)))
    verify_nodes(site.deploy(described, only=["pve1"]))
    lines = [line for line in capsys.readouterr().out.splitlines() if "pvegen pull" in line]
    assert lines == [f"  {message('drifted', names=names, command='pvegen pull')}"] * bool(names)


def test_a_plan_names_only_the_outside_changes_that_it_reverts(site: Site) -> None:
    site.set_cluster(make_record(OLD + EVE), NEW)
    lines = (
        site.deploy(OLD + EVE)
        .get_attribution(NAMES)
        .explain_plans([make_plan("pve1", "change access object group/ops")])
    )
    assert lines == [message("reverts", names="group/ops (comment)", command="pvegen pull")]


def test_an_object_that_was_deleted_in_the_cluster_is_no_leftover(site: Site) -> None:
    assert not site.deploy().get_attribution(NAMES).is_no_leftover("user/eve@pam")
    site.set_cluster(make_record(OLD + EVE), OLD)
    found = site.deploy().get_attribution(NAMES)
    assert list(filter(found.is_no_leftover, ("user/eve@pam", "group/ops", "pool/unknown"))) == ["user/eve@pam"]


@pytest.mark.not_quick
def test_a_deleted_key_is_kept_only_while_the_cluster_has_its_value(site: Site) -> None:
    job = table("[[storage]]", id="tank", type="dir", path="/a")
    limited = job + "is_mountpoint = true\n"

    def list_kept(described: str) -> list[str]:
        return [one.name for one in site.deploy(described).get_attribution(NAMES).list_kept_keys()]

    assert list_kept(job) == []
    site.set_cluster(make_record(limited), limited)
    (kept,) = list_kept(job)
    assert "is_mountpoint" in kept and list_kept(limited) == []
    site.set_cluster(make_record(limited), job)
    assert list_kept(job) == []
    site.set_cluster(Record(make_record(limited).history), job)
    assert list_kept(job) == [kept]


def make_clone_stale(site: Site, monkeypatch: pytest.MonkeyPatch, folder: str = "elsewhere") -> str:
    """Lets a colleague change a group and then add a user, which no commit has. Returns the warning."""
    history = [make_apply(OLD, time=0), make_apply(NEW, "carl", 1, folder), make_apply(NEW + EVE, "anna", 60, folder)]
    site.set_cluster(Record(history), NEW + EVE)
    monkeypatch.setattr(attribution, "filter_uncommitted", lambda undos, *_: undos)
    return message("stale_clone", who="anna", time=THEN)


@pytest.mark.not_quick
def test_a_plan_names_the_applies_that_it_undoes(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    warning = make_clone_stale(site, monkeypatch)
    plans = [make_plan("pve1", "change access object group/ops\n+comment=old", "change exclusive removal user/eve@pam")]
    found = site.deploy(OLD).get_attribution(NAMES)
    assert found.explain_plans(plans) == [
        message("undoes", who="carl", time="1970-01-01 00:00 UTC"),
        "  group/ops (comment)",
        message("undoes", who="anna", time=THEN),
        f"  user/eve@pam ({message('was_added')})",
        warning,
    ]
    assert list(filter(found.is_no_leftover, ("user/eve@pam", "group/ops"))) == ["user/eve@pam"]
    make_clone_stale(site, monkeypatch, identify_folder(Path()))
    assert site.deploy(OLD).get_attribution(NAMES).explain_stale_clone() == []


@pytest.mark.not_quick
@pytest.mark.parametrize("is_same_folder", [True, False])
def test_a_plan_names_the_users_own_apply_only_if_it_came_from_another_folder(
    site: Site, monkeypatch: pytest.MonkeyPatch, is_same_folder: bool
) -> None:
    make_clone_stale(site, monkeypatch, identify_folder(Path()) if is_same_folder else "elsewhere")
    monkeypatch.setattr(attribution, "name_user", lambda folder: "carl")
    plans = [make_plan("pve1", "change access object group/ops\n+comment=old")]
    lines = site.deploy(OLD).get_attribution(NAMES).explain_plans(plans)
    assert ("  group/ops (comment)" in lines) != is_same_folder


@pytest.mark.not_quick
def test_a_failed_apply_is_recorded_apart_from_the_history_until_one_succeeds(site: Site) -> None:
    old = make_record(OLD)
    site.set_cluster(old, OLD)
    site.pve1.set_results("apply", ScriptResult(1, report_failure()))
    assert Application(site.deploy(OLD + EVE), Approval(yes=True)).run().status == 1
    (written,) = list_written_records(site.pve1)
    assert written == old._replace(unfinished=make_apply(OLD + EVE, "ben@laptop", NOW, identify_folder(Path())))
    store_record(site.pve1, written)
    for step, unfinished in (("storage", written.unfinished), (None, None)):
        read_records(site, OLD).add_apply(Path(), step)
        assert list_written_records(site.pve1)[-1].unfinished == unfinished


def test_a_refused_apply_is_withdrawn_unless_a_colleague_has_written_since(site: Site) -> None:
    old = make_record(OLD)
    for ssh in site.nodes:
        store_record(ssh, old)
    found = read_records(site, NEW)
    found.begin_apply(Path(), None)
    (begun,) = list_written_records(site.pve1)
    store_record(site.pve1, begun)
    store_record(site.pve2, make_record(EVE))
    found.withdraw_apply()
    assert (list_written_records(site.pve1), list_written_records(site.pve2)) == ([begun, old], [begun])


@pytest.mark.not_quick
def test_a_failed_apply_makes_only_other_clones_stale(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(attribution, "filter_uncommitted", lambda undos, *_: undos)

    def explain(folder: str) -> list[str]:
        store_record(site.pve1, make_record(OLD, time=0)._replace(unfinished=make_apply(OLD + EVE, "anna", 60, folder)))
        return site.deploy(OLD).get_attribution(NAMES).explain_stale_clone()

    assert explain("elsewhere") == [message("stale_clone_unfinished", who="anna", time=THEN)]
    assert explain(identify_folder(Path())) == []
    store_record(site.pve2, make_record(OLD, time=120))
    assert explain("elsewhere") == []


@pytest.mark.not_quick
def test_a_stale_clone_needs_an_answer_even_for_an_empty_plan(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    warning = make_clone_stale(site, monkeypatch)
    assert Application(site.deploy(OLD), Approval(yes=True)).run() == (message("stale_apply"), 1)
    type_answers(monkeypatch, "no")
    assert Application(site.deploy(OLD), Approval()).run().status == 4
    assert f"\n\n{warning}\n" in capsys.readouterr().out and site.list_actions() == "plan plan"
    assert Application(site.deploy(OLD, take_back=True), Approval(yes=True)).run().status == 0
    with raises_message(f"{message('stale_refusal')}\n{warning}"):
        pull(monkeypatch, OLD)


def pull(
    monkeypatch: pytest.MonkeyPatch,
    tables: str,
    *answers: Any,
    add: Any = (),
    facts: str = "",
    yes: bool = False,
    start: str = "",
) -> Outcome:
    def build_clusters(*_: object, lint: bool, **__: object) -> None:
        assert lint is False

    FILE.write_text(start + HEAD + tables)
    Path("facts").write_text(facts)
    type_answers(monkeypatch, *answers)
    monkeypatch.setattr(pulling, "can_ask", lambda: bool(answers))
    monkeypatch.setattr(deployment, "build_clusters", build_clusters)
    return pulling.Pull(Request(no_lint=True), add, yes=yes).run(Path("facts") if facts else None)


@pytest.mark.not_quick
def test_pull_shows_the_diff_and_writes_it_after_a_yes(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    site.set_cluster(make_record(OLD), NEW)
    assert pull(monkeypatch, OLD, " YES ") == (message("next_apply", **COMMANDS), 0) and FILE.read_text() == HEAD + NEW
    output = capsys.readouterr().out
    assert output.startswith(
        join_lines(message("since", who="anna", time=THEN), message("scope"), "", "--- cluster.toml")
    )
    question, written = message("question"), message("written", files="cluster.toml")
    assert output.endswith(join_lines('-comment = "old"', '+comment = "new"', "", question, "", written))


@pytest.mark.parametrize(("answers", "key"), [([], "no_terminal"), (["y", "no"], "declined")])
def test_pull_writes_nothing_without_a_yes(site: Site, monkeypatch: pytest.MonkeyPatch, answers: Any, key: str) -> None:
    site.set_cluster(make_record(OLD), NEW)
    assert pull(monkeypatch, OLD, *answers) == (f"\n{message(key)}", 4) and FILE.read_text() == HEAD + OLD


@pytest.mark.not_quick
def test_pull_counts_conflicts_and_skipped_changes(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    site.set_cluster(make_record(OLD + EVE), NEW + table("[[pool]]", name="a"))
    edited = OLD.replace("old", "mine")
    outcome = pull(monkeypatch, edited + EVE, "each", "yes", "n", "yes")
    assert outcome == (f"{message('not_taken', count=2)} {message('next_apply', **COMMANDS)}", 4)
    assert FILE.read_text() == HEAD + edited
    absent, question = message("absent"), message("offer_question")
    offers = [
        *("", "user/eve@pam", message("side_described", values='name = "eve@pam"')),
        *(message("side_cluster", values=absent), question),
        *("", "pool/a", message("side_described", values=absent)),
        *(message("side_cluster", values='name = "a"'), question),
    ]
    assert join_lines(*offers) in capsys.readouterr().out


@pytest.mark.not_quick
def test_the_last_line_of_pull_says_what_apply_would_do(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    site.set_cluster(make_record(OLD), OLD)
    assert pull(monkeypatch, OLD) == (message("next_nothing"), 0)
    assert capsys.readouterr().out.endswith(join_lines("", message("unchanged")))
    site.set_plans("change time file /etc/timezone\ntitle /etc/timezone: change")
    assert pull(monkeypatch, OLD) == (message("next_pending", **COMMANDS), 0) and "time" in capsys.readouterr().out
    site.pve3.answer("greet", fail(NO_ROUTE))
    assert pull(monkeypatch, OLD) == (message("next_unplanned", **COMMANDS), 0)
    error = run_message("unreachable", node="pve3", destination="root@10.0.0.3", why=NO_ROUTE)
    output = capsys.readouterr()
    assert output.err == f"pvegen: {error}\n" and NO_ROUTE not in output.out


@pytest.mark.not_quick
def test_without_a_record_pull_needs_a_terminal(site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    facts = format_facts(NEW + EVE)
    site.pve1.answer(PROBE, succeed(facts))
    for answers, yes in (([], False), (["y"], True)):
        with raises_message(f"{message('no_record')} {message('needs_terminal')}"):
            pull(monkeypatch, OLD, *answers, yes=yes)
    assert pull(monkeypatch, OLD, "y", "y", "yes", facts=facts, add=["user/e*"]) == (message("next_offline"), 0)
    assert "eve@pam" in FILE.read_text() and NEW in FILE.read_text()
    output = capsys.readouterr().out
    assert output.startswith(join_lines(f"{message('no_record')} {message('offers')}", message("scope")))
    sides = [message("side_described", values='comment = "old"'), message("side_cluster", values='comment = "new"')]
    assert join_lines("group/ops", *sides) in output


@pytest.mark.parametrize(
    ("old", "new", "key", "node"),
    [
        ("node pve1", "node pve4", "other_cluster", "pve4"),
        ("node pve1", "node pve2", "other_cluster", "pve2"),
        ("\nend", "\ncorosync totem {\ncorosync cluster_name: other\ncorosync }\nend", "other_cluster", "pve1"),
        ("node pve1", "node pve2\ncorosync totem {\ncorosync cluster_name: mypve\ncorosync }", "no_match", ""),
        ("user 0", "user 1000", "not_root", ""),
        ("\nend", "\nunreliable quorum\nend", "no_quorum", ""),
    ],
)
def test_pull_refuses_facts_that_are_incomplete_or_of_another_cluster(
    site: Site, monkeypatch: pytest.MonkeyPatch, old: str, new: str, key: str, node: str
) -> None:
    with raises_message(message(key, source="facts", node=node, cluster="mypve", pattern="pool/*")):
        pull(monkeypatch, OLD, facts=format_facts(OLD).replace(old, new), add=["group/*", "pool/*"])


def test_a_failed_comparison_is_only_a_warning(site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    def fail_to_compare(*_: object) -> None:
        raise ValueError("odd")

    site.set_cluster(make_record(OLD), NEW)
    for function in ("find_differences", "take_snapshot"):
        monkeypatch.setattr(attribution, function, fail_to_compare)
        assert site.deploy(OLD).get_attribution(NAMES).explain_failed_steps(["access"]) == []
        assert capsys.readouterr().out == join_lines(message("not_compared", problem="ValueError: odd"))


@pytest.mark.not_quick
def test_a_plan_that_fails_after_pull_does_not_undo_the_edit(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    site.set_cluster(make_record(OLD), NEW)
    for ssh in site.nodes:
        ssh.answer("greet", greet(), fail(NO_ROUTE))
    assert pull(monkeypatch, OLD, yes=True) == (message("next_unplanned", **COMMANDS), 0)
    assert NO_ROUTE in capsys.readouterr().err and FILE.read_text() == HEAD + NEW


def test_pull_warns_of_an_edit_in_an_included_file(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    site.set_cluster(make_record(OLD), NEW)
    Path("groups.toml").write_text(OLD)
    with pytest.raises(KeyboardInterrupt):
        pull(monkeypatch, "", EOFError(), start='include = ["groups.toml"]\n')
    assert join_lines("", message("shared_file", file="groups.toml")) in capsys.readouterr().out
