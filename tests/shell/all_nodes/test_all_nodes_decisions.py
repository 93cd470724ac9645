"""The decisions of all_nodes.sh, on text. No node is contacted."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes as run

from pvegen.shell.snippets import Messages


@pytest.mark.parametrize("change", ["bridge network interfaces", "other cluster office", "files unknown-kind x"])
def test_an_unlisted_kind_of_change_is_not_driven_even_without_a_mark(tmp_path: Path, change: str) -> None:
    files = {"pve1.plan": "", "pve2.plan": f"change {change}"}
    assert run(tmp_path, "find_console_node; echo $driven_nodes/$console_node", files).stdout == "pve1/pve2\n"


def test_an_empty_plan_does_not_speak_for_the_nodes_that_wait(tmp_path: Path) -> None:
    files = {"pve1.plan": "node pve1", "pve2.plan": "node pve2\nchange bridge network interfaces"}
    commands = "yes='' reviewed_report=''; store_approved_plans() { true; }; find_console_node; approve_plans"
    summary, notice, *_ = run(tmp_path, commands, files).stdout.strip().splitlines()
    assert summary == f"pve1: {Messages().format_plain_message('console.nothing')}" and notice.endswith(": pve2.")


@pytest.mark.parametrize(
    "words",
    ["apply", "check --yes", "apply --plan r --yes", "apply --plan r --allow-removals", "--node pve9", "--only", "x"],
)
def test_a_usage_error_has_the_status_of_the_workstation(tmp_path: Path, words: str) -> None:
    done = run(tmp_path, f"parse_arguments {words}")
    assert done.returncode == 2 and done.stderr.endswith(" help\n")


@pytest.mark.parametrize(
    ("verified", "setup", "status"),
    [
        ("status 0\nstep access ok", "", "0"),
        ("status 0\nstep access ok", "undescribed_members=pve9", "4"),
        ("status 1\nstep access failed", "", "4"),
        ("status 1\nbail pmxcfs is down", "call=verify", "1"),
        ("status 0", "rm pve2.receipt", "1"),
    ],
)
def test_the_status_follows_from_the_receipts(tmp_path: Path, verified: str, setup: str, status: str) -> None:
    files = {"pve1.receipt": "call verify\nstatus 0\n", "pve2.receipt": f"call verify\n{verified}\n"}
    assert run(tmp_path, f"{setup}\nconclude_from_receipts", files).stdout.split()[0] == status


@pytest.mark.parametrize(
    ("advice", "shown"),
    [
        ("sh /run/x/pve1.sh apply --only files", "DRIVER apply --only files"),
        ("sh /root/pve1.sh apply --overwrite", "DRIVER apply --overwrite --node pve1"),
        (
            "sh pve1.sh plan r.plan --only access; sh pve1.sh apply --plan r.plan --only access",
            "DRIVER apply --only access",
        ),
        ("sh /root/pve1.sh secret user/eve@pve", "(on pve1) sh /root/pve1.sh secret user/eve@pve"),
        ("sh pve1.sh apply --medium /var/cache/pvegen-medium --take-back", "DRIVER apply --take-back"),
        ("sh /root/pve1.sh apply --activate reboot", "(on pve1) sh /root/pve1.sh apply --activate reboot"),
        ("sh /root/pve4.sh apply --overwrite", "(on pve4) sh /root/pve4.sh apply --overwrite"),
        ("sh pve3.sh apply", "sh pve3.sh apply"),
    ],
)
def test_equal_findings_are_shown_once_with_advice_for_this_console(tmp_path: Path, advice: str, shown: str) -> None:
    output = f"    not ok 1 - broken\n      ---\n      help: |2\n        Run: {advice}\n      ...\n    ok 2 - fine\n"
    commands = 'joining_nodes=pve4; print_findings "pve1 pve2"'
    done = run(tmp_path, commands, {"pve1.output": output, "pve2.output": output})
    assert done.stdout == f"pve1, pve2: FAILED broken\n  Run: {shown}\n"


def test_a_driven_script_sees_the_administrators_login_at_its_own_address(tmp_path: Path) -> None:
    commands = """
        get_member_address() { echo 10.0.0.1; }
        PVEGEN_LOGIN=$(printf '%s\\n' 'ssh anna publickey SHA256:x' 'connection 192.0.2.7 5000 10.0.0.2 22')
        own_login=$(print_login)
        PVEGEN_LOGIN=$(print_login_for pve1)
        print_login
        print_login_connection
    """
    assert run(tmp_path, commands).stdout == "ssh anna publickey SHA256:x\n192.0.2.7 5000 10.0.0.1 22\n"


@pytest.mark.parametrize(("call", "follows"), [("apply", "yes"), ("plan", "")])
def test_a_driven_script_gets_the_signers_time_and_whether_apply_follows(
    tmp_path: Path, call: str, follows: str
) -> None:
    commands = f"""
        on_node() {{ shift; "$@"; }}
        call={call} here=pve1 run_folder=/nonexistent signed_time=2027-01-15T08:00:00Z
        start_script pve1 'echo "$PVEGEN_TIME $PVEGEN_APPLIES"' 2>/dev/null
    """
    assert run(tmp_path, commands).stdout == f"1800000000 {follows}\n"


def test_an_older_build_that_passes_gets_only_a_notice(tmp_path: Path) -> None:
    remark = Messages().format_plain_message("older.end", state="/var/lib/pvegen/office")
    files = {f"{node}.receipt": "call verify\nstatus 0\n" for node in ("pve1", "pve2")}
    output = run(tmp_path, "conclude_from_receipts", files | {"pve2.output": f"# {remark}\n"}).stdout
    assert output.startswith("0 ") and output.endswith(" DRIVER apply --take-back\n")


def test_a_reinstalled_node_runs_the_change_script_with_the_date_of_the_first_copy(tmp_path: Path) -> None:
    commands = """
        folder=bundle call=check
        is_bundled() { true; }
        list_member_nodes() { echo pve1 pve2; }
        on_node() { [ "$1" = pve1 ] && echo 1700000000; }
        stop_for_manual_steps
    """
    done = run(tmp_path, commands, {"bundle/change.sh": 'date -r "$0" +%s; exit 2'})
    assert done.stdout.split()[:2] == ["1700000000", "4"]


def test_a_node_that_rejects_a_new_login_ends_the_run(tmp_path: Path) -> None:
    commands = """
        parse_arguments apply --yes
        log_in() { echo 'Permission denied' >&2; return 255; }
        reached_nodes=$selected_nodes
        begin_node_change pve1
        need_new_login pve1
    """
    output = run(tmp_path, commands).stdout
    assert output.startswith("1 ") and "Permission denied" in output
