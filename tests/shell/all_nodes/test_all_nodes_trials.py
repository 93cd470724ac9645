"""The console's node makes the firewall trial for the others, so that a node's own rule needs no visit."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes
from helpers.messages import has_script_message

CONSOLE = """
here=pve1 yes='' allows_removals='' reviewed_report='' selected_nodes='pve1 pve2 pve3' exposed_nodes=''
has_terminal() { true; }
apply_node() { echo "apply $1" | tee "$1.output"; }
plan_node() { : >"$1.plan"; }
print_findings() { true; }
"""
RULE = "+node/pve2 [rules] IN DROP"
OTHER_RULE = "+node/pve3 [rules] IN DROP"


def format_trial(*lines: str) -> str:
    return "\n".join(["change firewall object firewall", *lines, "mark on-trial", "mark needs-console", "code X\n"])


PLANS = {"pve1.plan": format_trial(RULE), "pve2.plan": format_trial(RULE), "pve3.plan": ""}
UNSELECTED_FIRST = {"pve1.plan": "", "pve3.plan": format_trial(RULE)}


@pytest.mark.parametrize(
    ("setup", "plans", "driven"),
    [
        ("", {}, "pve1 pve2 pve3"),
        ("only=firewall", {}, "pve1 pve2 pve3"),
        ("", {"pve1.plan": format_trial(f"{RULE} (position 1)")}, "pve1 pve2 pve3"),
        ("", {"pve1.plan": ""}, "pve1"),
        ("", {"pve2.plan": "change later unknown kind\n" + format_trial(RULE)}, "pve1"),
        ("yes=yes", {}, ""),
        ("here=pve2", {}, "pve1 pve2 pve3"),
        ("here=pve2 only=firewall", {}, ""),
        ("here=pve2", {"pve1.plan": format_trial(RULE, OTHER_RULE)}, ""),
        ("here=pve3", {}, ""),
        ("here=pve2 only=firewall selected_nodes='pve2 pve3'", UNSELECTED_FIRST, "pve2 pve3"),
    ],
)
def test_a_trial_needs_no_other_console_if_this_node_makes_it(
    tmp_path: Path, setup: str, plans: dict[str, str], driven: str
) -> None:
    done = run_all_nodes(tmp_path, f"{CONSOLE}{setup}\nfind_console_node; echo $driven_nodes", PLANS | plans)
    assert (done.stdout, done.stderr) == (f"{driven}\n", "")


def test_only_the_first_node_is_named_for_a_trial_that_it_makes_for_another(tmp_path: Path) -> None:
    done = run_all_nodes(tmp_path, f"{CONSOLE}here=pve3; find_console_node; echo $console_nodes", PLANS)
    assert done.stdout == "pve1\n"


@pytest.mark.parametrize(
    ("planning", "last_lines"),
    [
        (': >"$1.plan"', "apply pve2\napply pve3"),
        ("true", "4 Stopped before pve2"),
        ('rm "$1.plan"', "1 Stopped at pve2"),
    ],
)
def test_a_node_is_planned_again_after_the_trial(tmp_path: Path, planning: str, last_lines: str) -> None:
    commands = f'plan_node() {{ echo "plan $1"; {planning}; }}; find_console_node; apply_plans'
    output = run_all_nodes(tmp_path, CONSOLE + commands, PLANS).stdout
    assert output.startswith("apply pve1\n") and output.partition("plan pve2\n")[2].startswith(last_lines)


@pytest.mark.parametrize(("lines", "is_approved"), [([RULE], True), ([RULE, OTHER_RULE], False), ([], False)])
def test_a_rule_that_was_shown_for_a_joining_node_needs_no_second_approval(
    tmp_path: Path, lines: list[str], *, is_approved: bool
) -> None:
    files = {
        "approved/pve1.plan": "code X\n",
        "approved/pve2.plan": f"change firewall object firewall\nmark conditional\n{RULE}\ncode X\n",
        "pve1.plan": format_trial(*lines),
    }
    assert (run_all_nodes(tmp_path, "driven_nodes=pve1; are_plans_approved", files).returncode == 0) == is_approved


@pytest.mark.parametrize(("terminal", "message"), [("/dev/tty1", "question"), ("/dev/pts/0", "trial")])
def test_the_notice_fits_the_terminal(tmp_path: Path, terminal: str, message: str) -> None:
    commands = f"PVEGEN_TERMINAL={terminal}; find_console_node; list_plan_notices"
    output = run_all_nodes(tmp_path, CONSOLE + commands, PLANS).stdout
    assert has_script_message(output, f"ask.firewall_{message}")
    assert ("pve1.sh confirm" in output) == (message == "trial")
