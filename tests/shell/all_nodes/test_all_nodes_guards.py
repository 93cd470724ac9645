"""all_nodes.sh changes a node only by an approved plan, and the next one only after a success and a new login."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes

from pvegen.shell.snippets import Messages

PASSING = (
    *("plan_nodes", "list_unplanned_nodes", "need_all_plans", "list_plan_notices", "confirm_summary", "recheck_plans"),
    *("print_plans", "store_approved_plans", "install_script", "has_finished", "log_in", "print_wrapped"),
    *("print_findings", "verify_nodes", "encode_secret", "has_planned_changes", "has_planned_removals"),
    "has_current_copy",
)
CLUSTER = """
mkdir -p applied
exec 3>&1
parse_arguments apply --yes
yes='' run_folder=run driven_nodes=$selected_nodes reached_nodes=$selected_nodes applied_nodes='' exposed_nodes=''
find_console_node() { :; }
offer_secrets() { false; }
has_terminal() { false; }
on_node() { false; }
run_script() { echo "$1${3:+ $3}" >&3; touch "$1.changed"; }
send_secret() { run_script "$1"; }
fetch_receipt() { touch "$1.receipt"; }
finish() { echo "status $1"; exit; }
"""
LOCKED_OUT = 'log_in() { [ ! -e "$1.changed" ]; }'
ADMITTING = 'on_node() { [ "$1" = pve1 ] && if [ "$2" = sh ]; then echo "$1 $4" >&3; fi; }'
CASES = {
    "no fault": ("", ["pve1 --plan", "pve2 --plan"]),
    "missing plan": ("need_all_plans() { finish 1; }", ["status 1"]),
    "change for the console": ("find_console_node() { driven_nodes=pve1; }", ["pve1 --plan"]),
    "declined": ("confirm_summary() { false; }", ["status 4"]),
    "outdated plan": ("recheck_plans() { finish 1; }", ["status 1"]),
    "outdated reviewed plan": ("reviewed_report=file; recheck_plans() { finish 1; }", ["status 1"]),
    "removals not allowed": ("yes=yes", ["pve1", "pve2"]),
    "outdated plan without removals": ("yes=yes; recheck_plans() { finish 1; }", ["status 1"]),
    "failed apply": ("has_finished() { false; }", ["pve1 --plan", "status 1"]),
    "locked out": (LOCKED_OUT, ["pve1 --plan", "status 1"]),
    "password login after the last join": (ADMITTING, ["pve1 --plan", "pve2 --plan", "pve1 close"]),
    "password login before a join": (f"{ADMITTING}; described_nodes='pve1 pve2 pve3'", ["pve1 --plan", "pve2 --plan"]),
    "password login that stays": ('on_node() { [ "$2" = test ]; }', ["pve1 --plan", "pve2 --plan", "status 1"]),
}


def drive(folder: Path, commands: str) -> list[str]:
    """Returns the nodes that are changed, and the exit status if the run ends early."""
    mocks = "".join(f"{name}() {{ :; }}\n" for name in PASSING)
    done = run_all_nodes(folder, mocks + CLUSTER + commands, {"pve1.plan": "", "pve2.plan": ""})
    assert done.stderr == ""
    return done.stdout.splitlines()


@pytest.mark.parametrize("name", CASES)
def test_an_apply_ends_at_the_first_guard_that_fails(tmp_path: Path, name: str) -> None:
    fault, expected = CASES[name]
    assert drive(tmp_path, f"{fault}\napply_and_verify") == expected


def test_the_bundle_date_is_recorded_only_after_the_approval(tmp_path: Path) -> None:
    declined = "record_bundle_date() { echo recorded; }; confirm_summary() { false; }"
    assert drive(tmp_path, f"{declined}; apply_and_verify") == ["status 4"]


@pytest.mark.parametrize("call", ["apply", "update"])
def test_the_bundle_date_is_checked_before_any_node_is_contacted(tmp_path: Path, call: str) -> None:
    commands = f"""
        id() {{ echo 0; }}
        has_terminal() {{ :; }}
        need_intact_scripts() {{ :; }}
        find_members() {{ :; }}
        need_own_site() {{ :; }}
        begin_run() {{ :; }}
        check_bundle_date() {{ finish old; }}
        main {call}
    """
    assert drive(tmp_path, commands) == ["status old"]


def test_a_single_node_without_pmxcfs_is_applied_but_keeps_its_update_script(tmp_path: Path) -> None:
    single = "is_cluster='' here=pve1; read_members() { false; }; refuse() { finish 1; }"
    assert drive(tmp_path, f"{single}; find_members; echo $selected_nodes") == ["pve1"]
    assert drive(tmp_path, f"{single}; call=update; find_members") == ["status 1"]


def test_further_changes_need_their_own_approval(tmp_path: Path) -> None:
    assert drive(tmp_path, "confirm_summary() { false; }; apply_further_changes") == ["status 4"]


def test_the_reason_for_a_further_question_is_beside_it(tmp_path: Path) -> None:
    output = drive(tmp_path, 'confirm_summary() { echo "$1"; false; }; apply_further_changes')
    assert output == [Messages().format_plain_message("ask.further_changes"), "status 4"]


def test_a_secret_that_locks_out_reaches_no_other_node(tmp_path: Path) -> None:
    assert drive(tmp_path, f"{LOCKED_OUT}; set_secret file/etc/site 'pve1 pve2'") == ["pve1", "status 1"]
