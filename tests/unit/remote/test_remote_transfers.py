"""The uploads, script runs, secrets and temporary keys of the workstation, with nodes that answer from memory."""

from __future__ import annotations

import threading
import time
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from helpers.scripted_ssh_support import (
    DENIED,
    NO_ROUTE,
    TIMEOUT,
    Clock,
    EndedProcess,
    ScriptedSsh,
    compute_checksum,
    fail,
    make_cluster,
    make_node,
    make_plan,
    raises_message,
    succeed,
)

from pvegen.remote import hidden_lines, join_access, run_message, script_run
from pvegen.remote.applied_state import are_unchanged_since_apply, save_applied_state
from pvegen.remote.apply_record import download_record, run_probe, upload_record
from pvegen.remote.boot import query_boot_state
from pvegen.remote.login_trial import NewLoginError
from pvegen.remote.nodes import list_unbuilt_nodes
from pvegen.remote.script_run import RunLostError, ScriptRun, fetch_last_receipt
from pvegen.remote.secret_transfer import (
    ScriptOutput,
    SecretTask,
    SecretValue,
    find_missing_secrets,
    group_secret_requests,
    set_secret,
)
from pvegen.remote.shell import OTHER_RUN
from pvegen.remote.ssh import LOST, CommandResult

OTHER = run_message("other_run", node="pve1")
SECRETS = b"secret_names='user/a file/b certificate token/c'\n"
BEGINS = "Welcome.\npvegen-lines\n"


def test_only_apply_replaces_the_script_in_the_home_folder() -> None:
    node = replace(make_node(), plan=make_plan("pve1"))
    folder = f"/root/.pvegen-scripts/{compute_checksum(node.script)[:12]}"
    for action, place, receipt in (("apply", "/root", "/root"), ("verify", folder, "/root"), ("check", folder, folder)):
        one = replace(node, action=action, ssh=ScriptedSsh())
        one.upload_script()
        files = {f"{place}/pve1.sh": node.script, f"{place}/pve1.plan": node.plan.content}
        assert one.ssh.list_uploads() == files and one.receipt_path == f"{receipt}/pve1.receipt"
        assert one.checksums == ",".join(f"{compute_checksum(data)}  {path}" for path, data in files.items())
        for call in one.ssh.calls:
            assert call.programs == ["build_folder"] * (action != "apply") + ["runs", "put"]
            assert call.variables["sum"] == compute_checksum(call.stdin)


def test_a_failed_upload_is_told_apart_from_another_run() -> None:
    node = make_node()
    node.ssh.answer("put", fail("disk full", 1), fail("", OTHER_RUN))
    node.ssh.answer("check", fail("", OTHER_RUN))
    with raises_message(run_message("not_put", node="pve1", file="/root/pve1.sh", why="disk full")):
        node.upload_script()
    with raises_message(OTHER):
        node.upload_script()
    with raises_message(OTHER):
        node.run_with_uploads("check")
    assert node.ssh.calls[-1][:2] == (["uploads", "check"], {"file": "/root/pve1.sh", "checksums": node.checksums})


def test_a_destination_is_the_host_option_or_the_address_or_the_name() -> None:
    addresses = {"a": "10.0.0.1", "b": "", "c": "10.0.0.3", "d": ""}
    nodes = list_unbuilt_nodes(addresses, ["c=ben@x=y", "d=ssh://d:2222"], "anna")
    assert [node.ssh.destination for node in nodes] == ["anna@10.0.0.1", "anna@b", "ben@x=y", "ssh://anna@d:2222"]
    assert {node.name: node.address for node in nodes} == addresses
    with raises_message(run_message("no_node", node="e", nodes="a, b, c, d")):
        list_unbuilt_nodes(addresses, ["e=x"], "root")
    for host in ("a=-oOption", "a=x y", "a=", "a=x\x7f"):
        with raises_message(run_message("no_destination", host=host, node="a")):
            list_unbuilt_nodes(addresses, [host], "root")


def test_nodes_are_selected_in_run_order() -> None:
    cluster = make_cluster()
    assert [node.name for node in cluster.select_nodes(["pve3", "pve1"])] == ["pve1", "pve3"]
    with raises_message(run_message("no_node", node="a", nodes="pve1, pve2, pve3")):
        cluster.select_nodes(["pve1", "a", "b"])


def test_the_time_for_a_join_follows_the_limits() -> None:
    cluster = make_cluster()
    assert (cluster.join_minutes, cluster.apply_minutes, replace(cluster, limits={}).join_minutes) == (7, 36, 13)


def test_the_boot_id_is_the_last_line_of_a_successful_answer() -> None:
    node = make_node()
    node.ssh.answer(
        "boot", succeed("A\nB\nid running\n"), succeed("id stopping"), succeed(), fail("", 1, "id"), TIMEOUT
    )
    assert [query_boot_state(node) for _ in range(5)] == [("id", False), ("id", True), None, None, None]
    assert node.ssh.calls[0].timeout == 30


def test_an_apply_is_a_repetition_only_if_every_node_says_so() -> None:
    nodes = make_cluster().nodes[:2]
    nodes[0].ssh.answer("applied_state", succeed())
    nodes[1].ssh.answer("applied_state", succeed(), fail("", 1), TIMEOUT)
    save_applied_state(nodes[0], "mypve")
    assert [are_unchanged_since_apply(nodes, "mypve") for _ in range(3)] == [True, False, False]
    variables = {"cluster": "mypve", "file": "/root/pve1.sh", "sum": compute_checksum(nodes[0].script)}
    assert [(call.arguments, call.variables, call.timeout) for call in nodes[0].ssh.calls[:2]] == [
        (["save"], variables, 60),
        (["compare"], variables, 60),
    ]


def test_a_record_travels_with_its_checksum() -> None:
    node = make_node()
    node.ssh.answer("read_record", succeed("Welcome\npvegen-record 17 digest\ntext\n"), succeed("Welcome\n"))
    assert [download_record(node, "mypve") for _ in range(2)] == [(17, "digest", "text", []), None]
    upload_record(node, "mypve", b"text")
    assert [(call.variables, call.stdin, call.timeout) for call in node.ssh.calls[1:]] == [
        ({"cluster": "mypve"}, b"", 120),
        ({"cluster": "mypve", "sum": compute_checksum(b"text")}, b"text", 120),
    ]


def test_a_failed_probe_is_reported_with_its_last_line_or_its_status() -> None:
    node = make_node()
    node.ssh.answer("echo; sh -s", fail("A\nB\nC", 1), fail("", 7), TIMEOUT)
    for key, why in (("command_failed", "C"), ("command_failed", 7), ("command_hangs", "")):
        with raises_message(run_message(key, node="pve1", why=why, seconds=120)):
            run_probe(node, "probe")
    assert node.ssh.calls[0].stdin == b"probe"


def test_hidden_lines_are_not_fetched_for_secret_files(monkeypatch: pytest.MonkeyPatch) -> None:
    node, plan = make_node(script=SECRETS), make_plan("pve1")
    monkeypatch.setattr(hidden_lines, "list_hidden_lines", lambda _: {"/b": [1]})
    assert hidden_lines.add_hidden_lines(node, plan) is plan and not node.ssh.calls


def make_run(*answers: CommandResult) -> tuple[ScriptRun, ScriptedSsh, list[str]]:
    ssh, lines = ScriptedSsh(), list[str]()
    ssh.answer("follow", *answers)
    return ScriptRun(ssh, "pve1", "checksums", lines.append), ssh, lines


def test_a_script_gets_its_input_and_all_its_output_is_printed() -> None:
    run, ssh, lines = make_run(fail("ignored", 2, f"{BEGINS}caf\udce9\n\nlast"))
    assert run.run(["pve1.sh", "check"], "receipt", b"a\nb\n") == 2
    assert lines == ["caf\ufffd", "", "last"] and ssh.processes[0].received == b"a\nb\n"
    run.stop()
    run.finish()
    started, finished = ssh.calls
    assert (started.programs, started.arguments) == (["runs", "uploads", "start", "follow"], ["pve1.sh", "check"])
    run_id = {"id": started.variables["id"]}
    expected = {
        "receipt": "receipt",
        "checksums": "checksums",
        "offset": "0",
        "input_lines": "2",
        "answers": "",
        "no_members": "",
        "asked": "",
        "returns": "",
        "apply_follows": "",
    }
    assert abs(int(started.variables.pop("now")) - time.time()) < 600
    assert started.variables == run_id | expected and finished.variables == run_id | {"file": ""}


def test_a_lost_connection_resumes_the_output_and_repeats_the_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = Clock(monkeypatch, script_run)
    run, ssh, lines = make_run(
        fail("", -9, f"{BEGINS}one\nt"), fail(NO_ROUTE), fail("", LOST, f"{BEGINS}w"), succeed(f"{BEGINS}o\n")
    )
    run.send_answer("1 ok")
    run.send_answer("2 ok")
    assert run.run(["pve1.sh"], answers=True) == 0
    assert lines == ["one", run_message("lost"), run_message("lost"), "two"] and clock.pauses == [1, 2, 1]
    assert [call.variables["offset"] for call in ssh.calls] == ["0", "5", "5", "6"]
    assert len({call.variables["id"] for call in ssh.calls}) == 1
    assert (ssh.calls[0].variables["answers"], ssh.calls[0].variables["receipt"]) == ("yes", "")
    assert [process.received for process in ssh.processes] == [b"", *[b"1 ok\n2 ok\n"] * 3]


def test_a_silent_node_is_given_up_after_ten_minutes(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = Clock(monkeypatch, script_run)
    with raises_message(run_message("silent", node="pve1", minutes=10), RunLostError):
        make_run(fail(NO_ROUTE))[0].run(["pve1.sh"])
    assert clock.pauses == [1, 2, 4, 8, *[15] * 40]


@pytest.mark.parametrize(("status", "key"), [(OTHER_RUN, "other_run"), (254, "restarted")])
def test_a_run_that_the_node_does_not_know_is_lost(status: int, key: str) -> None:
    run, _, lines = make_run(fail("noise", status))
    with raises_message(run_message(key, node="pve1"), RunLostError):
        run.run(["pve1.sh"])
    assert not lines


def test_an_error_before_the_script_starts_is_printed() -> None:
    run, _, lines = make_run(fail("no sp\udce4ce", 1))
    assert (run.run(["pve1.sh"]), lines) == (1, ["no sp\ufffdce"])


def test_a_stop_is_repeated_until_it_arrives_and_prevents_a_start(monkeypatch: pytest.MonkeyPatch) -> None:
    clock, (run, ssh, _) = Clock(monkeypatch, script_run), make_run(succeed())
    ssh.answer("stop", fail("", 1), succeed())
    run.stop()
    with raises_message(run_message("not_begun"), RunLostError):
        run.run(["pve1.sh"])
    run.stop()
    run.finish()
    assert [call.programs for call in ssh.calls] == [["stop"], ["stop"], ["receipt"]] and clock.pauses == [0.5]
    assert len({call.variables["id"] for call in ssh.calls}) == 1


def test_a_receipt_is_fetched_without_the_banner() -> None:
    ssh = ScriptedSsh()
    ssh.answer("status", succeed("Welcome\npvegen-receipt 1\ncaf\udce9\n"), succeed("Welcome\n"))
    assert [fetch_last_receipt(ssh, "mypve", "pve1") for _ in range(2)] == [b"pvegen-receipt 1\ncaf\xe9\n", b""]
    assert ssh.calls[0].variables == {"cluster": "mypve", "node": "pve1"}


def make_secret_nodes() -> list[Any]:
    return [make_node(name, script=SECRETS) for name in ("pve1", "pve2", "pve3")]


def test_a_secret_is_asked_once_for_all_nodes_that_share_its_value() -> None:
    names = ["user/a", "file/b", "file/b", "certificate", "user/unknown"]
    tasks = group_secret_requests(make_secret_nodes(), {"pve2": names, "pve3": names})
    assert [(task.name, *(node.name for node in task.nodes)) for task in tasks] == [
        ("user/a", "pve2"),
        ("file/b", "pve2", "pve3"),
        ("certificate", "pve2"),
        ("certificate", "pve3"),
    ]


def test_missing_secrets_are_found_only_by_a_successful_check() -> None:
    node, shown = make_secret_nodes()[0], []
    node.ssh.answer("check", fail("", 2, "    # request: user/a\n"), fail("err", 1, "out\n"))
    assert find_missing_secrets([node], print) == [("user/a", [node])]
    assert list(node.ssh.list_uploads()) == [replace(node, action="check").script_path]
    with raises_message(run_message("failed_last", nodes="pve1", call="check", status=1)):
        find_missing_secrets([node], lambda one, text: shown.append((one.name, text)))
    assert shown == [("pve1", "out\nerr\n")]


def send_secret(name: str, nodes: list[Any], *values: bytes) -> tuple[bool, list[tuple[str, str]]]:
    """Returns whether the secret was set, and the output of each node."""
    shown: list[tuple[str, str]] = []
    output = ScriptOutput(["--tap"], lambda node, text: shown.append((node.name, text)))
    given = [SecretValue(value, f"{value.decode()}.pem") for value in values]
    return set_secret(SecretTask(name, nodes), given, output), shown


@pytest.mark.parametrize(
    ("name", "values", "options", "stdin"),
    [
        ("user/a", [b"a"], "--password-fd 0", b"YQ==\n\n"),
        ("acme/a", [b"a"], "--data-file /dev/stdin", b"YQ==\n\n"),
        ("certificate", [b"a", b"b"], "--cert-file /dev/stdin --key-file /dev/fd/4", b"YQ==\nYg==\n"),
        ("token/c", [], "--token-file /dev/fd/3", b"\n\n"),
    ],
)
def test_a_secret_travels_only_on_standard_input(name: str, values: list[bytes], options: str, stdin: bytes) -> None:
    node = make_node()
    assert send_secret(name, [node], *values)[0]
    _, call, proof = node.ssh.calls
    assert call.arguments == [replace(node, action="secret").script_path, "secret", name, *options.split(), "--tap"]
    assert (call.programs, call.stdin, proof.is_new_login) == (["uploads", "secret"], stdin, True)


@pytest.mark.parametrize(
    ("failing", "status", "key", "left"),
    [(0, 1, "failed", "pve2, pve3"), (2, 1, "failed_last", ""), (1, -9, "secret_lost", "")],
)
def test_a_failed_secret_stops_at_its_node_and_still_shows_the_token(
    capsys: pytest.CaptureFixture[str], failing: int, status: int, key: str, left: str
) -> None:
    nodes = make_secret_nodes()
    name = nodes[failing].name
    nodes[failing].ssh.answer("secret", fail("/dev/fd/3 /dev/stdin", status, "Welcome\npvegen-secret\ntoken\n"))
    is_set, shown = send_secret("token/c", nodes, b"a")
    assert not is_set and shown[failing:] == [(name, f"{run_message('standard_output')} a.pem\n")]
    failure = run_message(key, node=name, nodes=name, call="secret", status=1, left=left)
    assert capsys.readouterr() == ("token\n", f"{failure}\n")


def test_the_secret_of_a_host_step_is_proved_by_the_scripts_own_login_trial() -> None:
    node = make_node()
    node.ssh.answer("follow", succeed(f"{BEGINS}\n one\npvegen-login-trial 1\npvegen-secret\ntwo\n\n"))
    assert send_secret("file/b", [node], b"a") == (True, [("pve1", " one\ntwo")])
    assert node.ssh.processes[0].received == b"YQ==\n\n1 ok\n"
    assert [call.programs[-1] for call in node.ssh.calls] == ["put", "follow", "echo pvegen-login", "receipt"]
    started, checksums = node.ssh.calls[1], replace(node, action="secret").checksums
    assert (started.variables["answers"], started.variables["checksums"]) == ("yes", checksums)
    assert checksums in started.arguments[3]


def test_a_secret_that_locks_the_workstation_out_ends_all_commands() -> None:
    node = make_node()
    node.ssh.answer("follow", fail("", 1, f"{BEGINS}pvegen-login-trial 1\n"))
    node.ssh.answer("echo pvegen-login", fail(DENIED))
    with raises_message(run_message("secret_locks_out", node="pve1", name="file/b"), NewLoginError):
        send_secret("file/b", [node], b"a")
    assert node.ssh.calls[-1].is_new_login
    with raises_message(run_message("new_login_failed", node="pve1", why=DENIED), NewLoginError):
        send_secret("user/a", [node], b"a")
    node.ssh.answer("follow", fail("", OTHER_RUN))
    with raises_message(OTHER):
        send_secret("file/b", [node], b"a")


def prepare_join() -> tuple[Any, Any, Any, list[str]]:
    """Returns pve2, the member pve1, the access of pve2 to it, and the list that receives the messages."""
    cluster, lines = make_cluster(), list[str]()
    member, node = cluster.nodes[0], replace(cluster.nodes[1], plan=make_plan("pve2"))
    node.ssh.answer("own_key", succeed("Welcome\nssh-rsa KEY root@pve2\n"))
    member.ssh.answer("host_keys", succeed("ssh-rsa A root@pve1\nssh-ed25519 B\n"))
    return node, member, join_access.grant_temporary_ssh_access(node, member, cluster, lines.append), lines


@pytest.mark.parametrize(
    ("program", "answer", "key", "why"),
    [
        ("own_key", succeed("none\n"), "no_key", "none"),
        ("own_key", fail(" failed", 1, "ssh-rsa KEY"), "no_key", "ssh-rsa KEY failed"),
        ("know", fail("disk full", 1), "not_known", "disk full"),
        ("admit", fail("disk f\udcfcll", 1, "Welcome\n"), "not_open", "disk f\ufffdll"),
        ("admit", fail("", 1), "not_open", run_message("no_answer")),
    ],
)
def test_a_join_does_not_start_without_access(program: str, answer: CommandResult, key: str, why: str) -> None:
    node, member, access, _ = prepare_join()
    (member if program == "admit" else node).ssh.answer(program, answer)
    with raises_message(run_message(key, node="pve2", member="pve1", why=why)), access:
        pytest.fail("the join has started")


def test_a_lost_access_is_reopened_until_the_member_stays_away(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(join_access, "RETRY_DELAYS", (0, 0))
    # The thread's work is done at once, so that the order of the messages is fixed.
    monkeypatch.setattr(join_access.threading.Thread, "start", lambda thread: thread.run())
    monkeypatch.setattr(join_access.threading.Thread, "join", lambda *_: None)
    node, member, access, lines = prepare_join()
    opened = succeed("Welcome\npvegen-open\n")
    member.ssh.answer("admit", opened, fail(NO_ROUTE), opened, fail(NO_ROUTE))
    with access:
        assert [process.received for process in member.ssh.processes] == [b"ssh-rsa KEY\n"] * 5
    keys = ("way_lost", "way_lost", "way_gone", "open", "closed")
    assert lines == [run_message(key, node="pve2", member="pve1") for key in keys]
    assert node.ssh.calls[0].arguments == ["--plan", "/root/pve2.plan"]
    assert node.ssh.calls[1].stdin == b"10.0.0.1 ssh-rsa A\n10.0.0.1 ssh-ed25519 B\n"
    calls = member.ssh.list_calls("admit")
    assert len({call.variables.pop("id") for call in calls}) == 5
    assert calls[0][:2] == (["keys", "admit"], {"node": "pve2", "join_minutes": "7", "minutes": "36"})


@pytest.mark.parametrize("is_reopened", [False, True])
@pytest.mark.parametrize(("status", "key"), [(0, "closed"), (1, "still_open")])
def test_the_key_counts_as_removed_only_if_the_member_confirms_it(
    monkeypatch: pytest.MonkeyPatch, is_reopened: bool, status: int, key: str
) -> None:
    monkeypatch.setattr(join_access, "RETRY_DELAYS", (0,))
    node, member, access, lines = prepare_join()
    is_held, is_closed = threading.Event(), threading.Event()

    def hold() -> None:
        is_held.set()
        is_closed.wait(60)

    held = EndedProcess(fail("", status, "pvegen-open\n"))
    process = SimpleNamespace(
        stdin=SimpleNamespace(write=held.stdin.write, flush=held.stdin.flush, close=is_closed.set),
        stdout=SimpleNamespace(readline=held.stdout.readline, read=hold),
        stderr=held.stderr, wait=held.wait, poll=held.poll, close=held.close,
    )  # fmt: skip
    processes = [EndedProcess(succeed("pvegen-open\n")), process] if is_reopened else [process]
    monkeypatch.setattr(member.ssh, "start", lambda _: processes.pop(0))
    with access:
        assert is_held.wait(60)
    assert lines[-1] == run_message(key, node=node.name) and held.received == b"ssh-rsa KEY\n"
