"""One table of states, for which every command that verifies must give the same verdict."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.all_nodes_console import REPORT, Console
from helpers.all_nodes_support import render_functions, run_all_nodes
from helpers.receipt_support import BUILT, NOW, STEPS, append_digest, build_receipt_bytes, format_members
from helpers.runtime_support import read_chapters, run_runtime
from helpers.scripted_ssh_support import ScriptResult, succeed
from helpers.scripted_workflow_support import Site

from pvegen.commands import receipt_input
from pvegen.commands.receipts import show_receipts
from pvegen.commands.workflow import deployment
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.node_output import built
from pvegen.node_output.receipts.parser import parse_receipt

pytestmark = pytest.mark.not_quick


class State(NamedTuple):
    """The state of pve2 in an otherwise complete cluster.

    - `status`: that of `pvegen verify`, `pvegen apply` and all_nodes.sh.
    - `node_status`: that of the node's `verify` and `apply --ask`, which do not compare the nodes.
    - `results`: shell code that reports the results of one step. Without it, the node has left `receipt`.
    """

    status: int
    node_status: int | None = None
    results: str = ""
    receipt: bytes = b""


def edit(old: str, new: str) -> bytes:
    """Returns the receipt of pve2 with a part of a line replaced."""
    lines = build_receipt_bytes("pve2").decode().splitlines()[:-1]
    assert any(old in line for line in lines)
    return append_digest([line.replace(old, new) for line in lines])


TOLERATED = {
    "another kernel": build_receipt_bytes("pve2", kernel="6.8"),
    "a tolerable clock": build_receipt_bytes("pve2", "clock pve1 -5000"),
    "a dropped ping": edit("pve3 10.0.0.3 answers", "pve3 10.0.0.3 silent"),
    "an accepted finding": edit("step names ok", "step names accepted"),
    "ended before a join": build_receipt_bytes("pve2", members=format_members("pve2"), ended=f"{NOW - 15} x"),
}
DISAGREEMENTS = {
    "another version": build_receipt_bytes("pve2", pve="8.2.0"),
    "another address of a name": edit("10.0.0.1 pve1.", "10.0.0.77 pve1."),
    "a missing member": build_receipt_bytes("pve2", members=format_members("pve1", "pve2")),
    "an offline member": build_receipt_bytes("pve2", members=format_members(*BUILT.order, down=("pve3",))),
    "no quorum": build_receipt_bytes("pve2", members=format_members(*BUILT.order, quorate=0)),
    "another cluster": build_receipt_bytes("pve2", members=format_members(*BUILT.order, cluster="other")),
    "a silent outsider": build_receipt_bytes("pve2", "reach pve9 10.0.0.9 silent"),
    "a clock ahead": build_receipt_bytes("pve2", "clock pve1 5001"),
    "a clock behind": build_receipt_bytes("pve2", "clock pve1 -61000"),
    "a clock set back": build_receipt_bytes("pve2", began=f"{NOW - 5} x"),
    "a missing step": build_receipt_bytes("pve2", steps=f"{STEPS} manager"),
}
STATES = {
    "complete": State(0, 0, "same /etc/hosts"),
    "a warning": State(0, 0, "note_warning 'a disk is worn'"),
    "a leftover": State(0, 0, "dropped_objects='stays storage/old'"),
    "a difference": State(4, 1, "differs /etc/hosts change '' false"),
    "a failed job": State(4, 1, "fail_or_warn jobs --fault backup.last_run 'a job has failed' '' advice"),
    "a dead disk": State(4, 1, "fail_or_warn health --fault health.array 'a disk has failed' '' advice"),
    "a missing secret": State(4, 1, "request_secret user/a --fault secret.missing text condition task advice false"),
    "a task": State(4, 1, "report_task --fault guest.orphaned 'a guest has no node' 'TODO by hand: move it'"),
    "an upgrade": State(4, 1, "is_step_deferred() { true; }; defer_for_upgrade role/A"),
    "a deleted user": State(4, 2, "dropped_objects='access user/bob@sso'"),
    "an early end": State(1, 1, "subtest_end; refuse 'pmxcfs is down'"),
    **{name: State(0, receipt=receipt) for name, receipt in TOLERATED.items()},
    **{name: State(4, receipt=receipt) for name, receipt in DISAGREEMENTS.items()},
}

VERIFY = """
call=verify phase=want quiet=yes line_break='
'
bad=0 top=0 changes=0 changes_left=0 others_changes=0 deferred_changes=0
show() { true; }
probe_node() { true; }
write_receipt() { receipt_lines "$1" >receipt; }
receipt_to=receipt
subtest names
"""
ASK = """
receipt_file=receipt
run_own_command() { return "$verify_status"; }
verify_and_end_ask
"""
ALL_NODES = """
cluster=trio described_nodes='pve1 pve2 pve3' console_node='' exposed_nodes='' reached_nodes=''
selected_nodes=$described_nodes described_members=$described_nodes
is_bundled() { true; }
revoke_admitted_key() { true; }
writes_report() { false; }
conclude_from_receipts
"""


def verify_on_node(results: str, folder: Path) -> tuple[int, int, bytes]:
    """Returns the statuses of verify and of apply --ask, and the receipt."""
    commands = f"""{read_chapters("cluster")}
        cd {folder}
        ({VERIFY}{results}; subtest_end; finish) >output
        verify_status=$?
        ({ASK}) >output
        echo "$verify_status $?"
    """
    verified, asked = map(int, run_runtime(commands, paths={"/etc/pve": folder}).split())
    lines = (folder / "receipt").read_text().splitlines()
    own_lines = [line for line in lines if line.split()[0] in ("id", "point", "step", "access", "stays", "bail")]
    return verified, asked, build_receipt_bytes("pve2", *own_lines, status=verified)


def list_receipts(receipt: bytes) -> dict[str, bytes]:
    return {"pve1": build_receipt_bytes("pve1"), "pve2": receipt, "pve3": build_receipt_bytes("pve3")}


def judge_at_console(receipt: bytes, folder: Path, call: str) -> tuple[int, str]:
    """Returns the status and the last lines of all_nodes.sh."""
    files = {f"{node}.receipt": content.decode() for node, content in list_receipts(receipt).items()}
    finish = "finish() {" + render_functions().partition("\nfinish() {")[2].partition("\n}\n")[0] + "\n}\n"
    done = run_all_nodes(folder, f"{finish}call={call}{ALL_NODES}", files)
    assert done.stderr == ""
    return done.returncode, done.stdout


def judge_over_ssh(receipt: bytes, folder: Path, monkeypatch: pytest.MonkeyPatch, call: str) -> int:
    """Returns the status of `pvegen verify` or `pvegen apply`."""
    site = Site(folder, monkeypatch)
    monkeypatch.setattr(deployment, "load_build", lambda _: BUILT)
    for ssh, content in zip(site.nodes, list_receipts(receipt).values(), strict=True):
        ssh.set_results("verify", ScriptResult(parse_receipt("receipt", content).status))
        ssh.answer("receipt", succeed(content.decode()))
    applied = {node: parse_receipt(node, build_receipt_bytes(node, call="apply")) for node in BUILT.order}
    return verify_nodes(site.deploy(), applied if call == "apply" else None).status


def judge_receipt_files(receipt: bytes, folder: Path, monkeypatch: pytest.MonkeyPatch) -> int:
    """Returns the status of `pvegen receipts`, which also decides for `pvegen status` and `pvegen run verify`."""
    monkeypatch.setattr(built, "find_build", lambda _: BUILT)
    monkeypatch.setattr(receipt_input, "find_edited_description", lambda _: "")
    monkeypatch.setattr(receipt_input, "list_outdated_receipts", lambda *_: [])
    for node, content in list_receipts(receipt).items():
        (folder / node).write_bytes(content)
    return show_receipts([folder / node for node in BUILT.order], built=None, html=None, seen=(), form="text")


@pytest.fixture(autouse=True)
def set_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("time.time", lambda: NOW)


@pytest.mark.parametrize("state", STATES.values(), ids=STATES)
def test_all_commands_give_the_same_verdict(state: State, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    receipt = state.receipt
    if state.results:
        verified, asked, receipt = verify_on_node(state.results, tmp_path)
        assert verified == asked == state.node_status
    for call in ("verify", "apply"):
        status, output = judge_at_console(receipt, tmp_path, call)
        assert status == judge_over_ssh(receipt, tmp_path, monkeypatch, call) == state.status
        assert ("no fault was found" in output) == (status == 0)
    assert judge_receipt_files(receipt, tmp_path, monkeypatch) == min(state.status, 1)


@pytest.mark.parametrize("kind", ["health", "jobs"])
def test_an_old_receipt_whose_fault_was_only_a_warning_is_no_success(
    kind: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    assert judge_receipt_files(build_receipt_bytes("pve2", f"{kind} failed"), tmp_path, monkeypatch) == 1
    assert "  - pve2: " in capsys.readouterr().out


def test_the_console_names_both_versions_and_the_update(tmp_path: Path) -> None:
    _, output = judge_at_console(DISAGREEMENTS["another version"], tmp_path, "verify")
    assert "8.4.1 (pve1, pve3); 8.2.0 (pve2)" in output and output.endswith("DRIVER update --all\n")


@pytest.mark.parametrize(("update_status", "receipts"), [(0, ["pve1.receipt", "pve2.receipt"]), (2, [])])
def test_an_update_with_nothing_left_to_do_verifies(tmp_path: Path, update_status: int, receipts: list[str]) -> None:
    console = Console(tmp_path)
    assert console.call("verify").status == 0
    console.set_responses(f"exit {update_status}")
    assert console.call("update").status == 2 * update_status
    assert len(console.list_events("verify")) == len(receipts)
    assert [name for name in console.list_report(REPORT) if name.endswith(".receipt")] == receipts
