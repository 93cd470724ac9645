"""`pvegen apply` and `all_nodes.sh apply` agree on whether a failed check is an error (1) or a task (4)."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.all_nodes_support import STATE, render_functions
from helpers.scripted_ssh_support import ScriptResult, format_members, format_receipt, report_failure, report_task
from helpers.scripted_workflow_support import Site
from helpers.shell_runner import ShellRunner

from pvegen.commands.workflow.verification import verify_nodes
from pvegen.node_output.receipts.parser import parse_receipt


class StatusCase(NamedTuple):
    """`applied` has lines of the first selected node's apply receipt, and `verified` those of each verify receipt."""

    status: int
    applied: Sequence[str] = ()
    verified: Sequence[str] = report_failure()
    selected: Sequence[str] = ("pve1", "pve2")
    members: str = format_members()
    undescribed: str = ""


CASES = {
    "a failure": StatusCase(1),
    "a task in that step, on any node": StatusCase(4, applied=report_task()),
    "a task in another step": StatusCase(1, applied=report_task(), verified=report_failure(step="time")),
    "only a task": StatusCase(4, verified=report_task()),
    "a running member is left out": StatusCase(1, selected=["pve1"]),
    "the first node is left out, and has this build": StatusCase(1, selected=["pve2"]),
    "the first node lacks this build": StatusCase(4, selected=["pve2"], verified=report_failure("build.unrecorded")),
    "the first node has a later build": StatusCase(4, selected=["pve2"], verified=report_failure("build.other")),
    "a member is offline": StatusCase(4, selected=["pve1"], members=format_members("pve2")),
    "a member is offline, but accepts logins": StatusCase(4, members=format_members("pve2")),
    "a member is not described": StatusCase(1, undescribed="pve3"),
}


@pytest.mark.not_quick
@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_both_drivers_end_with_the_same_status(
    case: StatusCase, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first_node = case.selected[0]
    applied = format_receipt(first_node, "apply", *case.applied)
    verified = [*case.verified, case.members]

    site = Site(tmp_path, monkeypatch, count=2)
    site.set_results("verify", ScriptResult(1, verified))
    outcome = verify_nodes(site.deploy(only=case.selected), {first_node: parse_receipt(first_node, applied)})

    shell = ShellRunner(tmp_path, render_functions() + STATE)
    shell.mock("uname", "echo pve1")
    shell.mock("tty", "echo not a tty; exit 1")
    shell.write("/etc/pve/.members", case.members.removeprefix("members "))
    shell.write(f"/root/applied/{first_node}.receipt", applied.decode())
    for node in case.selected:
        shell.write(f"/root/{node}.receipt", format_receipt(node, "verify", *verified, status=1).decode())
    result = shell.run(f"""
        selected_nodes='{" ".join(case.selected)}' undescribed_members={case.undescribed}
        finish() {{ exit "$1"; }}
        conclude_from_receipts""")

    assert (outcome.status, result.status, result.stderr) == (case.status, case.status, "")
