"""A verify that ends before its first step replaces the earlier receipt, which may report success."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.shell_runner import ShellRunner

from pvegen.shell.call_graph import split_functions

pytestmark = pytest.mark.not_quick

RECEIPT = "/var/log/pvegen/small.verify.receipt"
PASSED = "call verify\nstatus 0\n"
HANGING_PMXCFS = "pve_answers() { false; }; members() { touch /root/hung; }\n"
FULL_RUN = 'read() { [ "$2" != _ ] && command read "$@"; }\n'


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    runner = ShellRunner(tmp_path)
    for program in ("uname", "getent", "ping"):
        runner.mock(program)
    runner.write("/etc/pve/.members", "{}\n")
    runner.write(RECEIPT, PASSED)
    return runner


def run_call(shell: ShellRunner, setup: str) -> int:
    """Runs the real run_call, which ShellRunner replaces, and returns its status. Any user may own the receipts."""
    runtime = workstation.get_renderer().get_runtime("ifupdown2")
    definition = dict(split_functions(runtime.text))["run_call"]
    return shell.run(
        f"{definition}\nphase='' step='' subtest=''; others_write() {{ :; }}\n{setup}\nrun_call true"
    ).status


@pytest.mark.parametrize(("fault", "reason"), [(HANGING_PMXCFS, "pmxcfs"), (FULL_RUN, "/run")], ids=["pmxcfs", "run"])
@pytest.mark.parametrize("receipt_file", ["", "/root/pve1.receipt"])
def test_an_early_end_of_verify_is_in_its_receipt(
    shell: ShellRunner, fault: str, reason: str, receipt_file: str
) -> None:
    shell.write(receipt_file or RECEIPT, PASSED)
    assert run_call(shell, f"{fault}call=verify receipt_file={receipt_file}") == 1
    lines = (shell.read(receipt_file or RECEIPT) or "").splitlines()
    assert "status 1" in lines and any(line.startswith("bail ") and reason in line for line in lines)
    assert shell.read("/root/hung") is None


@pytest.mark.parametrize(
    ("setup", "status"),
    [("call=verify node=pve9 target=pve-8", 1), (f"{HANGING_PMXCFS}call=apply", 78)],
    ids=["host", "apply"],
)
def test_another_host_and_a_refused_apply_keep_the_receipts(shell: ShellRunner, setup: str, status: int) -> None:
    assert run_call(shell, setup) == status
    assert list(shell.get_path(RECEIPT).parent.iterdir()) == [shell.get_path(RECEIPT)]
    assert shell.read(RECEIPT) == PASSED
