"""`pvegen run apply` with pending removals, with a mock ssh and mock node scripts."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from helpers.run_support import MockSshWorkstation, run_on_terminal
from helpers.saved_plan_support import build_plan

from pvegen.node_output.digest import compute_short_digest

pytestmark = pytest.mark.not_quick

REMOVAL = """change exclusive removal acl//vms:ben@pve:NoAccess
title acl//vms:ben@pve:NoAccess: remove
mark irreversible
mark grants-access
run pveum acldel /vms --users ben@pve --roles NoAccess"""
# Only the plan that the node has made ends the pending removal.
BEHAVIOUR = """
case $* in
    plan*) cp "$box/pending" "$2"; exit 2 ;;
    check*--plan*) cmp -s "$box/pending" "$box/root/pve1.plan" || exit 78; exit 2 ;;
    apply*--plan*) [ ! -e "$box/fails" ] || exit 1; cp "$box/done.receipt" "$box/apply.receipt" ;;
esac
"""


@pytest.fixture
def admin_host(tmp_path: Path) -> MockSshWorkstation:
    """Returns a workstation whose first node has one pending removal."""
    host = MockSshWorkstation(tmp_path)
    node = host.get_node_folder("pve1")
    done = (node / "apply.receipt").read_bytes()
    waiting = b"point not ok - acl//vms:ben@pve:NoAccess # TODO by plan: remove\nstep all waits"
    body = done.rpartition(b"digest ")[0].replace(b"step all ok", waiting)
    (node / "apply.receipt").write_bytes(body + f"digest {compute_short_digest(body)}\n".encode())
    (node / "done.receipt").write_bytes(done)
    (node / "pending").write_bytes(build_plan("pve1", REMOVAL))
    (node / "behave").write_text(BEHAVIOUR)
    return host


def apply_on_terminal(host: MockSshWorkstation, answer: str) -> tuple[int, str]:
    """Runs `pvegen run apply` on a terminal on which the answer is typed, and returns its status and output."""
    return run_on_terminal([sys.executable, "-m", "pvegen", "run", "apply"], host.folder, host.env, answer)


def list_actions(host: MockSshWorkstation) -> dict[str, list[str]]:
    return {
        node: [call.split()[0] + " --plan" * ("--plan" in call) for call in calls]
        for node, calls in host.list_calls().items()
    }


def test_apply_without_a_terminal_finishes_all_nodes_and_exits_with_4(admin_host: MockSshWorkstation) -> None:
    result = admin_host.run("apply", given="yes\n")
    assert result.returncode == 4 and result.stdout.endswith("pvegen run plan\n"), result
    assert "acl//vms:ben@pve:NoAccess" in result.stdout
    assert list_actions(admin_host) == {"pve1": ["apply"], "pve2": ["apply"], "pve3": ["apply"]}


def test_confirmed_plan_is_applied(admin_host: MockSshWorkstation) -> None:
    status, output = apply_on_terminal(admin_host, "yes")
    assert status == 0 and output.count("Type yes") == 1, output
    assert (
        output.index("pveum acldel") < output.index("Warning") < output.rindex("grants access") < output.index("Type")
    )
    assert list_actions(admin_host) == {
        "pve1": ["apply", "plan", "check --plan", "apply --plan"], "pve2": ["apply"], "pve3": ["apply"],
    }  # fmt: skip
    assert b"by plan" not in (admin_host.folder / "receipts/mypve/pve1.receipt").read_bytes()


def test_any_other_answer_removes_nothing(admin_host: MockSshWorkstation) -> None:
    status, output = apply_on_terminal(admin_host, "no")
    assert (status, list_actions(admin_host)["pve1"]) == (4, ["apply", "plan"]), output


def test_failed_removal_fails_the_run(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve1") / "fails").touch()
    status, output = apply_on_terminal(admin_host, "yes")
    assert status == 1, output
