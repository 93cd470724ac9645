"""The decisions of `pvegen stop` and `pvegen start`, with nodes that answer from memory."""

from __future__ import annotations

import signal
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from helpers.scripted_ssh_support import DENIED, NO_ROUTE, Clock, fail, greet, make_cluster, succeed, type_answers

from pvegen.commands import stop
from pvegen.commands.workflow.power import start_nodes, stop_nodes
from pvegen.commands.workflow.request import Request, WorkflowAdvice
from pvegen.messages.errors import UserError
from pvegen.remote import power
from pvegen.remote.planned_stop import is_stop_in_progress, power_message
from pvegen.remote.ssh import LOST
from pvegen.remote.update import prepare_update


@pytest.fixture
def cluster(tmp_path: Path) -> Any:
    (tmp_path / "update.sh").write_text("updater")
    return replace(make_cluster(), folder=tmp_path)


@pytest.mark.parametrize("words", ["", "--all --node pve1", "--node pve1 --node pve2"])
def test_stop_needs_exactly_one_scope(words: str) -> None:
    result = CliRunner().invoke(stop.command, words.split())
    assert result.exit_code == 2 and "--all" in result.output


@pytest.mark.parametrize(
    ("markers", "script_status", "key", "status"),
    [
        (["done detach", "done stop"], LOST, "cluster_stopped", 0),
        (["done detach", "done stop"], 128 + signal.SIGTERM, "cluster_stopped", 0),
        (["done detach", "done stop"], 1, "repeat", 1),
        (["done detach"], LOST, "detached", 4),
        ([], LOST, "lost", 1),
        (["question"], 78, "declined", 4),
    ],
)
def test_the_last_line_claims_only_what_the_script_has_reported(
    cluster: Any, monkeypatch: pytest.MonkeyPatch, markers: list[str], script_status: int, key: str, status: int
) -> None:
    type_answers(monkeypatch, "no")
    output = "".join(f"pvegen-{marker}\n" for marker in ["update", *markers])
    cluster.nodes[0].ssh.answer("greet", fail(NO_ROUTE))
    cluster.nodes[1].ssh.answer("update", fail("", script_status, output))
    outcome = stop_nodes(cluster, WorkflowAdvice(), None)
    assert (outcome.text, outcome.status) == (power_message(key, node="pve2", command="pvegen stop --all"), status)


def test_start_waits_for_the_first_node_that_boots(cluster: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    Clock(monkeypatch, power)
    for node in cluster.nodes:
        node.ssh.answer("greet", fail(NO_ROUTE))
    last = cluster.nodes[2].ssh
    last.answer("greet", fail(NO_ROUTE), fail(NO_ROUTE), fail(DENIED), greet())
    assert start_nodes(cluster, WorkflowAdvice(), force=True) is None
    assert [call.arguments[1:] for call in last.list_calls("update")] == [["start", "--force"]]


def test_stop_and_start_leave_the_nodes_own_scripts_unchanged(cluster: Any) -> None:
    stop_nodes(cluster, WorkflowAdvice(), None)
    start_nodes(cluster, WorkflowAdvice(), force=False)
    assert [list(node.ssh.list_uploads()) for node in cluster.nodes] == [["/root/update.sh"]] * 3


def test_only_the_console_command_is_not_converted() -> None:
    advice = WorkflowAdvice(request=Request("site.toml"))
    assert advice.convert("sh update.sh start --force") == "pvegen start site.toml --force"
    assert advice.convert("sh /root/update.sh start") == "sh /root/update.sh start"


def test_any_node_that_answers_reports_the_stop(cluster: Any) -> None:
    assert not is_stop_in_progress(cluster.nodes)
    cluster.nodes[0].ssh.answer("planned_stops", fail(NO_ROUTE))
    cluster.nodes[1].ssh.answer("planned_stops", succeed("\npvegen-stopped\n"))
    assert is_stop_in_progress(cluster.nodes)


def test_an_update_names_the_stop_as_the_reason_why_a_node_is_off(cluster: Any) -> None:
    cluster.nodes[0].ssh.answer("greet", fail(NO_ROUTE))
    with pytest.raises(UserError, match="No route to host"):
        prepare_update(cluster, [])
    cluster.nodes[1].ssh.answer("planned_stops", succeed("\npvegen-stopped\n"))
    with pytest.raises(UserError, match="pvegen start"):
        prepare_update(cluster, [])
