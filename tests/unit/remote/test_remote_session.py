"""What a session runs on which node, when it stops, and the last lines of `pvegen run`."""

from __future__ import annotations

import tomllib
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from helpers.change_support import SECOND_LINK, describe_cluster
from helpers.run_plan_support import make_planning_workstation
from helpers.saved_plan_support import JOIN, build_plan
from helpers.scripted_ssh_support import (
    DENIED,
    NAMES,
    NO_ROUTE,
    REMOVAL,
    ScriptedSsh,
    ScriptResult,
    fail,
    format_members,
    format_receipt,
    greet,
    join_lines,
    make_cluster,
    make_node,
    make_plan,
    raises_message,
    report_failure,
    report_task,
    succeed,
    type_answers,
)

from pvegen.bundle import format_bundle_message
from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt, parse_receipt
from pvegen.remote import plans, run_message
from pvegen.remote.absent_nodes import ApplyCommand
from pvegen.remote.advice import Advice
from pvegen.remote.change import ManualChange, deliver_manual_change, find_manual_change
from pvegen.remote.manual_commands import list_manual_commands
from pvegen.remote.nodes import load_cluster
from pvegen.remote.outcome import Outcome, add_deleted_access, add_remaining_access, describe_success, list_failures
from pvegen.remote.removals import list_nodes_with_removals, remove_after_confirmation
from pvegen.remote.session import PlansRefused, Session

FINGERPRINT = ":".join(["AB"] * 32)
Capture = pytest.CaptureFixture[str]


def make_session(cluster: Any, action: str, names: Sequence[str] = (), *options: str, **more: Any) -> Session:
    return Session(cluster, cluster.select_nodes(names), action, options, lambda: "secret", **more)


def format_node_lines(node: str, *texts: str) -> str:
    lines = [line for text in texts for line in text.removeprefix(f"{node}: ").split("\n")]
    return join_lines(*(f"{node}  {line}".rstrip() for line in lines))


def describe_membership(*numbers: int, folders: str = "", returning: str = "", online: int = 1) -> str:
    """Returns a member's answer about a cluster with these nodes."""
    nodes = "".join(f"  node {{\n name: pve{n}\n nodeid: {n}\n ring0_addr: 10.0.0.{n}\n }}\n" for n in numbers)
    members = ",".join(f'"pve{n}": {{"online": {online}, "ip": "10.0.0.{n}"}}' for n in numbers)
    return (
        f"Welcome\npvegen-cluster\nnodelist {{\n{nodes}}}\ntotem {{\n  cluster_name: mypve\n}}\n"
        f'pvegen-members\n{{"nodelist": {{{members}}}}}\npvegen-folders\n{folders}\npvegen-returning\n{returning}\n'
    )


def make_running_cluster(membership: str, **description: Any) -> Any:
    cluster = make_cluster(stated=tomllib.loads(describe_cluster(1, 2, 3, **description)))
    cluster.nodes[0].ssh.answer("members", succeed(membership))
    cluster.nodes[0].ssh.answer("change", fail("", 2, "Welcome\npvegen-change\n  steps\n"))
    return cluster


@pytest.mark.parametrize(("action", "started"), [("apply", 2), ("verify", 3), ("check", 3)])
def test_only_apply_stops_at_a_failed_node(action: str, started: int) -> None:
    cluster = make_cluster()
    cluster.nodes[1].ssh.set_results(action, ScriptResult(1))
    session = make_session(cluster, action, (), "--tap")
    assert not session.run(3)
    assert list(session.statuses.items()) == [("pve1", 0), ("pve2", 1), ("pve3", 0)][:started]
    first = cluster.nodes[0].ssh
    (call,), node = first.list_calls("follow"), replace(cluster.nodes[0], action=action)
    assert call.arguments == [node.script_path, action, "--tap", "--receipt", node.receipt_path]
    assert (call.variables["receipt"], call.variables["answers"]) == (node.receipt_path, "yes" * (action == "apply"))
    assert first.processes[0].received == b"" and bool(first.list_calls("applied_state")) == (action == "apply")


def test_a_receipt_may_arrive_while_that_of_another_node_is_read(monkeypatch: pytest.MonkeyPatch) -> None:
    session = make_session(make_cluster(), "apply", ["pve2"])

    def parse_while_another_node_ends(name: str, data: bytes) -> Receipt:
        session.receipts["pve3"] = format_receipt("pve3", "apply")
        return parse_receipt(name, data)

    monkeypatch.setattr("pvegen.remote.node_runner.parse_receipt", parse_while_another_node_ends)
    assert session.run(2) and list(session.parse_receipts()) == ["pve2", "pve3"]


def test_status_only_fetches_the_receipts() -> None:
    cluster = make_cluster()
    cluster.nodes[1].ssh.answer("status", succeed(format_receipt("pve2", "verify").decode()))
    session = make_session(cluster, "status")
    assert session.run(1) and list(session.parse_receipts()) == ["pve2"]
    assert [call.variables for call in cluster.nodes[1].ssh.calls] == [{}, {"cluster": "mypve", "node": "pve2"}]


@pytest.mark.parametrize(
    ("action", "status", "is_reported"),
    [("apply", 137, True), ("verify", 0, True), ("check", 2, False), ("apply", 64, False), ("plan", 78, False)],
)
def test_a_missing_receipt_is_reported_unless_the_script_has_explained_itself(
    capsys: Capture, action: str, status: int, is_reported: bool
) -> None:
    cluster = make_cluster()
    cluster.nodes[0].ssh.set_results(action, ScriptResult(status, None))
    make_session(cluster, action, ["pve1"]).run(1)
    assert capsys.readouterr().out == format_node_lines("pve1", run_message("no_result", status=status)) * is_reported


@pytest.mark.parametrize(
    ("result", "logs_in", "saves_state"),
    [
        (ScriptResult(), False, True),
        (ScriptResult(0, ["point ok - changed: zone"]), True, True),
        (ScriptResult(0, None), True, False),
        (ScriptResult(0, ["part only"]), False, False),
        (ScriptResult(2, ["access account/eve"]), False, False),
    ],
)
def test_a_change_is_followed_by_a_login_and_only_a_complete_apply_is_remembered(
    result: ScriptResult, logs_in: bool, saves_state: bool
) -> None:
    cluster = make_cluster()
    ssh = cluster.nodes[0].ssh
    ssh.set_results("apply", result)
    assert make_session(cluster, "apply", ["pve1"]).run(1)
    assert bool(ssh.list_calls("echo pvegen-login")) == logs_in
    assert [call.variables["cluster"] for call in ssh.list_calls("applied_state")] == ["mypve"] * saves_state


def test_a_rejected_login_after_a_change_stops_the_run(capsys: Capture) -> None:
    cluster = make_cluster()
    ssh = cluster.nodes[0].ssh
    ssh.answer("echo pvegen-login", fail(DENIED))
    ssh.set_results(
        "apply", ScriptResult(0, ["point ok - changed: zone"]), ScriptResult(1, (), "pvegen-login-trial 1\n")
    )
    for _ in range(2):
        session = make_session(cluster, "apply")
        assert not session.run(1) and session.statuses == {"pve1": 1}
    assert capsys.readouterr().out == format_node_lines(
        "pve1", run_message("new_login_failed", node="pve1", why=DENIED)
    )
    assert ssh.calls[-1].is_new_login and ssh.processes[-1].received == f"1 failed {DENIED}\n".encode()


def test_a_firewall_trial_tests_the_named_nodes(capsys: Capture) -> None:
    cluster = make_cluster()
    cluster.nodes[0].ssh.set_results("apply", ScriptResult(0, (), "pvegen-firewall-trial pve2 pve1 other\n"))
    assert make_session(cluster, "apply").run(1)
    assert [len(node.ssh.list_calls("true")) for node in cluster.nodes] == [0, 1, 0]
    assert capsys.readouterr().out == format_node_lines("pve1", run_message("firewall_confirmed"))


def test_verify_goes_on_without_an_unreachable_node(capsys: Capture) -> None:
    cluster = make_cluster()
    cluster.nodes[1].ssh.answer("greet", fail(DENIED), fail(NO_ROUTE))
    session = make_session(cluster, "verify")
    assert not session.run(1) and session.statuses == {"pve1": 0, "pve2": 255, "pve3": 0}
    error = run_message("unreachable", node="pve2", destination="root@10.0.0.2", why=DENIED)
    assert capsys.readouterr().out == format_node_lines("pve2", error, run_message("keys_unavailable"))
    assert (session.list_login_errors(), session.advise_replacement()) == ([error], [])
    assert session.list_reachable_members() == ["pve1", "pve3"]
    session.run(1)
    assert session.advise_replacement() == [run_message("replace_node")]


def test_a_lost_apply_leaves_a_marker_that_explains_the_next_rejected_login(tmp_path: Path) -> None:
    cluster, folder = make_cluster(), tmp_path / "receipts/mypve"
    cluster.nodes[1].ssh.answer("follow", fail("", 254))
    assert not make_session(cluster, "apply", marker_folder=folder).run(1)
    assert [path.name for path in folder.iterdir()] == [".pve2.running"]
    cluster.nodes[1].ssh.answer("greet", fail(DENIED))
    with raises_message(f"{run_message('still_runs', node='pve2')}\n{run_message('nothing_done')}"):
        make_session(cluster, "apply", marker_folder=folder).run(1)


def test_no_node_is_applied_unless_all_plans_are_current(capsys: Capture) -> None:
    cluster = make_cluster().prepare_next_run({name: make_plan(name) for name in NAMES})
    cluster.nodes[1].ssh.set_results("check", ScriptResult(78, (), "one\ntwo\n"))
    cluster.nodes[2].ssh.answer("put", fail("", 253))
    with raises_message(run_message("plans_refused", nodes="pve2, pve3"), PlansRefused):
        make_session(cluster, "apply", (), "--tap").run(1)
    assert capsys.readouterr().out == (
        format_node_lines("pve1", run_message("plan_valid", code=cluster.nodes[0].plan.code))
        + format_node_lines("pve2", "one", "two")
        + format_node_lines("pve3", run_message("other_run", node="pve3"))
    )
    assert cluster.nodes[0].ssh.list_script_runs() == ["check --tap --plan pve1.plan"]


def test_a_plan_is_used_only_if_its_script_has_succeeded(capsys: Capture) -> None:
    cluster = make_cluster()
    cluster.nodes[1].ssh.set_results("plan", ScriptResult(1))
    cluster.nodes[2].ssh.set_results("plan", ScriptResult(plan=b""))
    session = make_session(cluster, "plan")
    assert not session.run(1) and session.statuses == {"pve1": 0, "pve2": 1, "pve3": 1}
    first, _, third = (replace(node, action="plan") for node in cluster.nodes)
    assert [plan.source for plan in session.plans.values()] == [f"pve1:{first.plan_path}"]
    (call,) = first.ssh.list_calls("follow")
    assert call.arguments[-2:] == ["--receipt", first.receipt_path] == ["--receipt", call.variables["receipt"]]
    missing = run_message("plan_not_fetched", node="pve3", path=third.plan_path)
    assert capsys.readouterr().out == format_node_lines("pve3", missing)


def test_a_join_through_the_api_gets_the_members_fingerprint_and_password(capsys: Capture) -> None:
    cluster = make_cluster(join="api", trust="password")
    member, node, _ = (node.ssh for node in cluster.nodes)
    node.answer("greet", greet("new"))
    node.answer("close", fail("", 1), succeed())
    member.answer("fingerprint", succeed(f'Welcome\nfingerprint = "{FINGERPRINT}"\n'), fail("file", 1, "no "))
    assert make_session(cluster, "apply", ["pve2"]).run(1)
    assert node.list_script_runs() == [f"apply --fingerprint {FINGERPRINT} --password-fd 0"]
    assert node.processes[0].received == b"secret\n"
    assert member.list_calls("fingerprint")[0].variables == {"file": "/root/pve1.sh"}
    assert node.list_calls("close")[0][:2] == (["keys", "close"], {"join_minutes": "7"})
    assert not make_session(cluster, "apply", ["pve2"]).run(1)
    error = run_message("no_fingerprint", node="pve2", member="pve1", why="no file")
    assert capsys.readouterr().out == format_node_lines("pve2", run_message("left_open"), error)


@pytest.mark.parametrize(("step", "is_join"), [("bridge", False), ("join", True)])
def test_a_single_step_needs_the_members_certificate_only_for_the_join(step: str, is_join: bool) -> None:
    cluster = make_cluster(join="api", trust="password")
    member, node, _ = (node.ssh for node in cluster.nodes)
    node.answer("greet", greet("new"))
    member.answer("fingerprint", fail("no certificate", 1))
    assert make_session(cluster, "apply", ["pve2"], "--only", step).run(1) != is_join
    assert node.list_script_runs() == ([] if is_join else [f"apply --only {step}"])
    assert not member.list_calls("keys")
    commands = list_manual_commands(cluster, cluster.nodes[1:2], "apply", ["--only", step], Path)
    assert any("fingerprint" in command for command in commands) == is_join


@pytest.mark.parametrize("state", ["new", "standalone"])
@pytest.mark.parametrize("options", [(), ("--only", "create")])
def test_a_new_first_node_does_not_create_a_second_cluster(state: str, options: tuple[str, ...]) -> None:
    cluster = make_cluster()
    cluster.nodes[0].ssh.answer("greet", greet(state))
    cluster.nodes[2].ssh.answer("members", succeed(describe_membership(2, 3)))
    for action in ("plan", "apply"):
        with raises_message(run_message("second_cluster", first="pve1", member="pve3", cluster="mypve")):
            make_session(cluster, action, ["pve1"], *options).run(1)
    assert make_session(cluster, "apply", ["pve1"], "--only", "time").run(1)
    assert make_session(cluster, "apply", (), "--new-cluster").run(1)
    assert [node.ssh.list_script_runs()[-1] for node in cluster.nodes] == ["apply --new-cluster", "apply", "apply"]


@pytest.mark.parametrize(
    ("selected", "last_state", "no_members"),
    [((), "new", "yes"), ((), "", ""), (("pve1",), "new", "yes"), (("pve1",), "", "")],
)
@pytest.mark.parametrize("action", ["plan", "apply"])
def test_the_first_script_skips_its_search_for_members_only_if_all_nodes_are_known_to_be_outside(
    selected: tuple[str, ...], last_state: str, no_members: str, action: str
) -> None:
    cluster = make_cluster()
    for node, state in zip(cluster.nodes, ("new", "standalone", last_state), strict=True):
        node.ssh.answer("greet", greet(state))
    make_session(cluster, action, selected).run(1)
    assert cluster.nodes[0].ssh.list_calls("follow")[-1].variables["no_members"] == no_members


@pytest.mark.parametrize("selected", [(), ("pve1",)])
def test_clones_are_found_before_the_cluster_is_created(selected: tuple[str, ...]) -> None:
    cluster = make_cluster()
    for node, key in zip(cluster.nodes, "ABB", strict=True):
        node.ssh.answer("greet", greet("new"))
        node.ssh.answer("identity", succeed(f"Welcome\npvegen-identity {node.name}\npvegen-identity {key}\n"))
    for action in ("plan", "apply"):
        with raises_message(run_message("clone", node="pve3", original="pve2")):
            make_session(cluster, action, selected).run(1)
    assert cluster.nodes[0].ssh.list_script_runs() == []


@pytest.mark.parametrize(("error", "is_reported"), [(DENIED, True), (NO_ROUTE, False)])
def test_an_unknown_membership_is_reported_for_a_running_node(error: str, is_reported: bool, capsys: Capture) -> None:
    cluster = make_cluster()
    for node, answer in zip(cluster.nodes, (greet("new"), greet("new"), fail(error)), strict=True):
        node.ssh.answer("greet", answer)
    assert make_session(cluster, "plan", ["pve1"]).run(1)
    assert (run_message("membership_unknown", nodes="pve3") in capsys.readouterr().out) == is_reported


def test_no_join_is_planned_while_a_member_is_offline() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, online=0))
    cluster.nodes[1].ssh.answer("greet", fail(NO_ROUTE))
    cluster.nodes[2].ssh.answer("greet", greet("new"))
    session = make_session(cluster, "plan", ["pve1", "pve3"])
    with raises_message(run_message("join_offline", nodes="pve3", offline="pve2", selection="--node pve1")):
        session.run(1)
    assert session.explain_omitted_newcomers(["pve1"]) == [run_message("join_waits", nodes="pve3")]
    assert make_session(cluster, "plan", ["pve1"]).run(1)


def test_an_offline_member_that_must_leave_gets_manual_steps_in_place_of_that_refusal() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, 4, online=0))
    cluster.nodes[2].ssh.answer("greet", greet("new"))
    session = make_session(cluster, "apply")
    assert not session.run(1)
    assert (session.is_blocked, session.statuses) == (True, {})


@pytest.mark.parametrize("name", ["pve1", "pve3"])
def test_no_node_joins_if_the_test_for_clones_fails(name: str) -> None:
    cluster = make_running_cluster(describe_membership(1, 2))
    cluster.nodes[2].ssh.answer("greet", greet("new"))
    cluster.nodes[NAMES.index(name)].ssh.answer("identity", fail(NO_ROUTE))
    with raises_message(run_message("command_failed", node=name, why=NO_ROUTE)):
        make_session(cluster, "apply").run(1)
    assert not any(node.ssh.list_script_runs() for node in cluster.nodes)


def test_a_node_does_not_start_its_join_without_access_to_the_member() -> None:
    cluster = make_cluster(trust="password")
    newcomer = cluster.nodes[1].ssh
    newcomer.answer("greet", greet("new"))
    newcomer.answer("own_key", fail("disk full", 1))
    session = make_session(cluster, "apply")
    assert not session.run(1)
    assert (session.statuses, newcomer.list_script_runs()) == ({"pve1": 0, "pve2": 1}, [])


def test_after_ctrl_c_no_script_starts_and_no_firewall_change_is_confirmed() -> None:
    cluster = make_cluster()
    node, session = cluster.nodes[0], make_session(cluster, "apply")
    session._runner.stop_scripts()
    assert not session.run(1)
    assert (node.ssh.list_uploads(), node.ssh.list_script_runs()) == ({}, [])

    node.ssh.calls.clear()
    session._runner._confirm_firewall_change(node, NAMES, print)
    assert node.ssh.calls == []


@pytest.mark.parametrize(("name", "nodes"), [("pool/old", ["pve2"]), ("root-key/SHA256:a", ["pve1", "pve2"])])
def test_the_first_node_also_plans_the_removal_of_a_root_key_that_another_finds(name: str, nodes: list[str]) -> None:
    receipts = {node: parse_receipt(node, format_receipt(node, "apply")) for node in NAMES}
    pending = [line.replace("pool/old", name) for line in REMOVAL]
    receipts["pve2"] = parse_receipt("pve2", format_receipt("pve2", "apply", *pending))
    assert list_nodes_with_removals(receipts, "pve1") == nodes


def test_a_manifest_with_an_invalid_limit_is_refused(tmp_path: Path) -> None:
    make_planning_workstation(tmp_path)
    folder = tmp_path / "dist/mypve"
    manifest = folder / "manifest.toml"
    manifest.write_text(manifest.read_text().replace("join = 600", 'join = "long"'))
    with raises_message(format_bundle_message("no_manifest", path=folder)):
        load_cluster(folder, [], lambda *_: ScriptedSsh())


def test_the_scripts_wait_until_a_node_has_left() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, 3, 4))
    member, session = cluster.nodes[0].ssh, make_session(cluster, "apply")
    assert not session.run(1) and (session.is_blocked, session.manual_steps, session.statuses) == (True, "  steps", {})
    assert all(list(node.ssh.list_uploads()) == ["/root/change.sh"] for node in cluster.nodes)
    forwarded = {"node": "pve4", "file": "/root/change.sh", "folder": "/root", "name": "change.sh"}
    assert [call.variables for call in member.calls[-2:]] == [{"file": "/root/change.sh"}, forwarded]
    assert b"cluster mypve:" in member.list_uploads()["/root/change.sh"]
    assert make_session(cluster, "apply", (), "--only", "time").run(1)


def test_the_addresses_of_a_new_link_are_configured_before_the_manual_steps() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, 3), more=SECOND_LINK)
    cluster.nodes[1] = make_node("pve2", script=b"\nstep_bridge() {\n")
    assert not make_session(cluster, "apply", ["pve1", "pve2"]).run(1)
    runs = [node.ssh.list_script_runs() for node in cluster.nodes]
    assert runs == [["apply --only address"], ["apply --only bridge"], []]
    cluster.nodes[0].ssh.set_results("apply", ScriptResult(1))
    session = make_session(cluster, "apply")
    assert not session.run(1) and (session.statuses, session.manual_steps) == ({"pve1": 1}, "")


def test_the_links_of_corosync_2_need_no_manual_steps() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, 3), more=SECOND_LINK, target="alt-p8")
    assert find_manual_change(cluster, cluster.nodes[0], ()) is None


@pytest.mark.parametrize(
    ("membership", "fresh", "expected"),
    [
        (describe_membership(1, 2, 3, folders="pve1 pve4-saved"), [], None),
        (describe_membership(1, 2, 3, 4).replace("mypve", "other"), [], None),
        (describe_membership(1, 2, 3, 4), [], (("pve4",), True, {}, ())),
        (describe_membership(1, 2, 3, folders="pve1 pve4"), [], (("pve4",), False, {}, ())),
        (describe_membership(1, 2, folders="pve3", returning="pve3"), ["pve3"], ((), True, {}, ())),
        (describe_membership(1, 2, 3, online=0), ["pve3"], ((), True, {}, ())),
    ],
)
def test_leftovers_block_the_scripts_only_if_their_node_returns(
    membership: str, fresh: list[str], expected: tuple[object, ...] | None
) -> None:
    cluster = make_running_cluster(membership)
    change = find_manual_change(cluster, cluster.nodes[0], fresh)
    assert (change and change[1:]) == expected and cluster.nodes[0].ssh.calls[0].arguments == fresh


@pytest.mark.parametrize(("tables", "has_ceph"), [("", "0"), ('[ceph]\nnetwork = "10.0.0.0/24"\n', "1")])
def test_the_query_for_returning_nodes_needs_only_a_described_ceph(tables: str, has_ceph: str) -> None:
    cluster = make_running_cluster(describe_membership(1, 2), more=tables)
    find_manual_change(cluster, cluster.nodes[0], ["pve3"])
    assert cluster.nodes[0].ssh.calls[0].variables == {"has_ceph": has_ceph}


def test_a_member_that_is_online_is_not_replaced_by_another_machine() -> None:
    cluster = make_running_cluster(describe_membership(1, 2, 3))
    with raises_message(run_message("other_machine", node="pve3", member="pve1")):
        find_manual_change(cluster, cluster.nodes[0], ["pve3"])
    cluster.nodes[0].ssh.answer("members", fail("broken", 1))
    with raises_message(run_message("command_failed", node="pve1", why="broken")):
        find_manual_change(cluster, cluster.nodes[0], [])


def test_a_member_with_an_unused_old_address_gets_its_script_with_the_manual_steps() -> None:
    membership = describe_membership(1, 2, 3).replace("addr: 10.0.0", "addr: 10.1.0").replace('.0.2"', '.0.22"')
    cluster = make_running_cluster(membership, more=SECOND_LINK + "number = 0\n")
    cluster.nodes[0].ssh.answer("addresses", succeed("pvegen-address pve2 10.0.0.22 \n"))
    change = find_manual_change(cluster, cluster.nodes[0], [])
    assert change and change[1:] == ((), True, {}, ("pve2",))
    deliver_manual_change(change, cluster.nodes)
    assert [len(node.ssh.list_uploads()) for node in cluster.nodes] == [1, 2, 1]


def test_the_user_carries_the_manual_steps_to_a_node_that_the_member_cannot_reach() -> None:
    members, change = make_cluster().nodes, ManualChange(b"script", ("pve4",), True, {}, ())
    steps = fail("", 2, "pvegen-change\nsteps\n")
    members[0].ssh.answer("change", steps, steps, succeed("pvegen-change\ndone\n"), fail("broken", 1))
    members[0].ssh.answer("forward", fail("", 1))
    carry = run_message("carry", node="pve4", member="pve1", file="/root/change.sh")
    assert deliver_manual_change(change, members) == f"steps\n\n{carry}"
    assert deliver_manual_change(change._replace(blocks_apply=False), members) == "steps"
    assert deliver_manual_change(change, members) == ""
    with raises_message(run_message("command_failed", node="pve1", why="broken")):
        deliver_manual_change(change, members)


def end_session(action: str, status: int, *receipt: str) -> Session:
    """Returns a session in which pve1 and pve2 have had this result."""
    session = make_session(make_cluster(), action)
    for name in NAMES[:2]:
        session.statuses[name] = status
        session.receipts[name] = format_receipt(name, action.replace("plan", "check"), *receipt, status=status)
        session.plans[name] = make_plan(name)
    return session


@pytest.mark.parametrize(
    ("action", "receipt", "chosen", "key"),
    [
        ("apply", report_failure(), (*NAMES, "pve4"), "failed"),
        ("apply", report_failure(tasks.PENDING_REBOOT), NAMES[:2], "failed_last"),
        ("verify", report_failure(tasks.PENDING_REBOOT), NAMES[:2], "reboot_pending"),
        ("verify", report_failure(), NAMES[:2], "failed_last"),
        ("apply", report_failure(tasks.OTHER_RELEASE), NAMES, "failed_upgrade"),
        ("apply", report_failure(tasks.OLDER_SCRIPT), NAMES, "failed_older"),
    ],
)
def test_failed_nodes_are_grouped_by_cause_and_unreachable_ones_come_last(
    action: str, receipt: list[str], chosen: Sequence[str], key: str
) -> None:
    session = end_session(action, 1, *receipt)
    session.statuses, session.unreachable = {"ok": 0, "off": 255} | session.statuses, {"off"}
    assert list(list_failures(session, chosen, action, " -c")) == [
        run_message(key, nodes="pve1, pve2", call=action, status=1, left="pve3, pve4", options=" -c"),
        run_message("failed_login", nodes="off"),
    ]


@pytest.mark.parametrize(
    ("action", "status", "receipt", "key", "exit_status"),
    [
        ("apply", 0, [], "prove", 0),
        ("apply", 0, report_task(), "tasks_left", 0),
        ("apply", 0, report_task(tasks.PENDING_REBOOT), "reboot_pending", 0),
        ("apply", 0, REMOVAL, "removals_pending", 4),
        ("check", 0, [], "nothing_waits", 0),
        ("check", 0, [*report_task(), *REMOVAL], "nothing_waits", 0),
        ("check", 2, ["point not ok - zone # TODO change"], "waits", 4),
        ("check", 2, ["point not ok - zone # TODO change", *REMOVAL], "waits", 4),
        ("check", 2, report_task(), "tasks_left", 4),
        ("check", 2, REMOVAL, "removals_pending", 4),
        ("plan", 0, [], "nothing_waits", 0),
        ("plan", 2, report_task(), "tasks_left", 4),
        ("plan", 2, report_task(tasks.PENDING_REBOOT), "reboot_pending", 4),
        ("plan", 2, [*report_task(tasks.PENDING_REBOOT), *REMOVAL], "tasks_left", 4),
    ],
)
def test_the_last_line_of_a_success_names_what_is_left(
    action: str, status: int, receipt: list[str], key: str, exit_status: int
) -> None:
    session, options = end_session(action, status, *receipt), " -a" if key == "waits" else " -c"
    for is_partial in (False, True):
        name = f"{key}_on" if is_partial and key in ("prove", "nothing_waits") else key
        expected = (run_message(name, nodes="pve1, pve2", options=options), exit_status)
        assert describe_success(session, action, " -a", " -c", is_partial=is_partial) == expected


def test_a_plan_with_changes_is_followed_by_its_apply() -> None:
    session = end_session("plan", 2, *report_task())
    session.plans["pve2"] = make_plan("pve2", JOIN)
    assert describe_success(session, "plan", " -a", "", is_partial=False) == (
        run_message("plans_apply", options=" -a"),
        4,
    )


def test_a_run_that_leaves_access_never_ends_with_success() -> None:
    def add(*receipt: str, status: int = 0) -> Outcome:
        return add_remaining_access(Outcome("one\ntwo", status), end_session("apply", 0, *receipt), NAMES, ["pve3"])

    own, everywhere = (run_message("access_remains", nodes=", ".join(names)) for names in (NAMES[:2], NAMES))
    absent, deleted = run_message("absent", nodes="pve3"), run_message("deleted_access", names="user/eve@pve")
    assert add() == ("one\ntwo", 0)
    assert add("access account/eve") == (f"one\n{own} two", 4)
    assert add("access root-key/eve", status=1) == (f"one\n{everywhere} two", 1)
    assert add("access user/eve@pve") == (f"one\n{deleted} two", 4)
    assert add("access account/eve", "access user/eve@pve") == (f"one\n{deleted} {own} two", 4)
    assert add(format_members("pve3")) == (f"one\ntwo\n{absent}", 4)
    for step in ("accounts", "root-keys", "exclusive"):
        changed = ("point ok - changed: a", f"step {step} ok")
        assert add(*changed, "access account/eve") == (f"one\ntwo\n{everywhere} {absent}", 4)


def test_the_last_line_names_five_deleted_users_and_counts_the_others() -> None:
    assert add_deleted_access(Outcome("", 1), "abcde") == (run_message("deleted_access", names="a, b, c, d, e"), 1)
    more = run_message("deleted_access_more", names="a, b, c, d, e", count=2)
    assert add_deleted_access(Outcome("", 0), "abcdefg") == (more, 4)


@pytest.mark.parametrize(("answer", "runs"), [(" yes ", 3), ("no", 1)])
def test_removals_are_applied_by_their_plan_and_only_after_a_yes(
    monkeypatch: pytest.MonkeyPatch, capsys: Capture, tmp_path: Path, answer: str, runs: int
) -> None:
    cluster = make_cluster()
    ssh, removal = cluster.nodes[0].ssh, "change exclusive removal pool/old\ntitle pool/old: remove"
    ssh.set_results("plan", ScriptResult(2, plan=build_plan("pve1", removal)), ScriptResult())
    type_answers(monkeypatch, answer)
    session = remove_after_confirmation(cluster, ["pve1"], ["--quiet"], tmp_path, Advice())
    assert (session and session.statuses) == ({"pve1": 0} if runs > 1 else None)
    expected = ["plan pve1.plan --quiet", "check --quiet --plan pve1.plan", "apply --quiet --plan pve1.plan"]
    assert ssh.list_script_runs() == expected[:runs]
    output = capsys.readouterr().out
    assert output.startswith(f"\n{run_message('removals_planning')}\n\n") and "pool/old" in output
    assert f"\n\n{run_message('removals_confirm', count=1)}\n" in output
    assert remove_after_confirmation(cluster, ["pve1"], [], tmp_path, Advice()) is None


def test_a_saved_plan_must_be_of_its_node_and_script(tmp_path: Path) -> None:
    make_planning_workstation(tmp_path)
    cluster = load_cluster(tmp_path / "dist/mypve", [], lambda *_: ScriptedSsh())
    for name, plan in zip(
        NAMES, (build_plan("pve2"), build_plan("pve2", script="0" * 64), build_plan("pve3")), strict=True
    ):
        (tmp_path / f"{name}.plan").write_bytes(plan)
    apply = ApplyCommand(["--user", "anna"], Path("my plans"), ["--take-back", "--quiet"])
    options = ' --user anna --node pve3 --plan "my plans" --take-back -- --quiet'
    lines = [
        run_message("plan_of_other_node", path=tmp_path / "pve1.plan", found="mypve/pve2", expected="mypve/pve1"),
        run_message("plan_of_other_script", path=tmp_path / "pve2.plan", script=cluster.folder / "pve2.sh"),
        run_message("plans_unusable"),
        run_message("replace_node"),
        run_message("apply_others", nodes="pve1, pve2", options=options),
        run_message("take_over", first="pve1", other="pve3"),
        run_message("absent_first", nodes="pve1, pve2", all="pve1, pve2, pve3"),
    ]
    with raises_message("\n".join(lines)):
        plans.attach_plans(cluster, NAMES, tmp_path, apply)


def list_dry_run(cluster: Any, action: str) -> list[str]:
    """Returns the commands for pve2. "SSH" stands for the login to it, and "DIR" for the folder of its build."""
    node = cluster.nodes[1]
    first, second, *lines = list_manual_commands(cluster, [node], action, ["-q"], lambda name: Path("out", name))
    assert (first, second) == (run_message("by_hand", call=action, cluster="mypve"), "mkdir -p out")
    folder = replace(node, action="check").folder
    return [line.replace(f"ssh {node.ssh.destination}", "SSH").replace(folder, "DIR") for line in lines]


def test_a_dry_run_of_an_action_that_changes_nothing_uses_the_folder_of_the_build() -> None:
    cluster, heading = make_cluster(), f"\n# {run_message('by_hand_node', node='pve2')}"
    assert list_dry_run(cluster, "status") == [heading, "SSH 'cat /var/log/pvegen/mypve.watch.receipt' >out/pve2"]
    assert list_dry_run(cluster, "plan") == [
        heading,
        "SSH 'mkdir -p DIR'",
        "SSH 'cat >DIR/pve2.sh' <dist/pve2.sh",
        "SSH 'sh DIR/pve2.sh plan DIR/pve2.plan -q'",
        "SSH 'cat DIR/pve2.plan' >out/pve2",
    ]


def test_a_dry_run_of_apply_checks_the_plan_and_exchanges_the_keys() -> None:
    cluster = make_cluster(trust="password").prepare_next_run({"pve2": make_plan("pve2")})
    assert list_dry_run(cluster, "apply") == [
        f"\n# {run_message('by_hand_plan_check')}",
        "SSH 'cat >/root/pve2.sh' <dist/pve2.sh",
        "SSH 'cat >/root/pve2.plan' <plans/pve2.plan",
        "SSH 'sh /root/pve2.sh check -q --plan /root/pve2.plan'",
        f"\n# {run_message('by_hand_joins', node='pve2', member='pve1')}",
        "SSH 'sh /root/pve2.sh apply --only trust --quiet --plan /root/pve2.plan'",
        "SSH 'cat /root/.ssh/id_rsa.pub' | ssh root@10.0.0.1 'cat >>/root/.ssh/authorized_keys'",
        "ssh root@10.0.0.1 'cat /etc/*ssh/ssh_host_*_key.pub' | sed 's/^/10.0.0.1 /' | SSH 'cat >>/root/.ssh/known_hosts'",
        "SSH 'sh /root/pve2.sh apply -q --plan /root/pve2.plan --receipt /root/pve2.receipt'",
        "SSH 'cat /root/pve2.receipt' >out/pve2",
    ]
    assert len(list_dry_run(replace(cluster, trust="keys"), "apply")) == 7


def test_a_dry_run_of_a_join_through_the_api_uses_a_terminal_and_sudo() -> None:
    cluster = make_cluster(join="api")
    cluster.nodes[1] = make_node("pve2", "anna")
    _, upload, member_upload, _, join, _ = list_dry_run(cluster, "apply")
    assert upload == """SSH 'sudo sh -c '"'"'cat >/root/pve2.sh'"'"'' <dist/pve2.sh"""
    assert member_upload == "ssh root@10.0.0.1 'cat >/root/pve1.sh' <dist/pve1.sh"
    assert join == (
        "ssh -t anna@10.0.0.2 'sudo sh /root/pve2.sh apply -q --fingerprint '\"$fingerprint\"' --receipt /root/pve2.receipt'"
    )
