"""all_nodes.sh gives only its own node a new address, and prepares the consoles of the others."""

from __future__ import annotations

import re
import signal
from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes
from helpers.messages import has_script_message

NETWORK = "change bridge network interfaces\nmark keeps-address 10.9.9.9\n"
KEPT = "mark keeps-address 10.0.0.2"
TRIAL = "change firewall object firewall\nmark on-trial\nmark needs-console\n"
PLANS = {f"pve{number}.plan": NETWORK for number in (1, 2, 3)}
CONSOLE = """
here=pve1 yes='' allows_removals='' reviewed_report='' selected_nodes='pve1 pve2 pve3' exposed_nodes=''
has_terminal() { true; }
getent() { echo "10.0.0.${2#pve} STREAM $2"; }
install_script() { echo "copy $1"; }
has_current_copy() { true; }
apply_node() { echo "apply $1" | tee "$1.output"; }
"""
UPDATE = """
id() { echo 0; }
for name in need_intact_scripts find_members need_own_site begin_run check_bundle_date need_described_machines; do
    eval "$name() { true; }"
done
is_bundled() { true; }
is_update_unfinished() { false; }
is_update_script() { true; }
reach_selected_nodes() { selected_nodes='pve1 pve2'; }
record_bundle_date() { echo date; }
write_report() { echo report; }
print_wrapped() { true; }
on_node() { echo "$*"; return 2; }
finish() { echo "$1"; exit; }
"""
SURVEY = "pve1 sh /root/update.sh /usb"


@pytest.mark.parametrize(
    ("setup", "driven", "visited"),
    [
        ("", "pve1", "pve2 pve3"),
        ("here=pve2", "", "pve1 pve2 pve3"),
        ("here=pve2; : >pve1.plan", "pve1 pve2", "pve3"),
        (": >pve2.plan", "pve1 pve2", "pve3"),
        ("yes=yes", "", "pve1 pve2 pve3"),
        ("has_terminal() { false; }", "", "pve1 pve2 pve3"),
        ("echo change create cluster office >pve1.plan", "pve1", "pve2 pve3"),
    ],
)
def test_the_own_address_is_changed_only_attended_and_in_order(
    tmp_path: Path, setup: str, driven: str, visited: str
) -> None:
    commands = f"{CONSOLE}{setup}\nfind_console_node; echo $driven_nodes; echo $console_nodes"
    assert run_all_nodes(tmp_path, commands, PLANS).stdout.splitlines() == [driven, visited]


@pytest.mark.parametrize(
    ("lines", "is_driven"),
    [
        ([NETWORK, KEPT], True),
        (["change bridge file /etc/network/interfaces", NETWORK, KEPT, "change files file motd"], True),
        ([NETWORK], False),
        ([NETWORK, "change files file motd"], False),
        ([NETWORK, f"{KEPT}0"], False),
        ([NETWORK, f"+{KEPT}"], False),
        ([NETWORK, KEPT, NETWORK], False),
        ([NETWORK, KEPT, "mark needs-console"], False),
        (["change other cluster office", KEPT], False),
    ],
)
@pytest.mark.parametrize(
    "setup", ["described_addresses=pve2=10.0.0.2", "described_addresses=pve2=", "here=pve2 yes=yes"]
)
def test_an_unattended_network_change_must_keep_the_address_of_the_login(
    tmp_path: Path, setup: str, lines: list[str], is_driven: bool
) -> None:
    commands = f"{CONSOLE}{setup}\nselected_nodes=pve2; find_console_node"
    done = run_all_nodes(tmp_path, f"{commands}; echo $driven_nodes/$console_node", {"pve2.plan": "\n".join(lines)})
    assert done.stdout == ("pve2/\n" if is_driven else "/pve2\n")


def test_a_member_must_keep_its_present_address_rather_than_the_described_one(tmp_path: Path) -> None:
    commands = "selected_nodes=pve2 described_addresses=pve2=10.0.0.2; get_member_address() { echo 10.0.0.7; }"
    commands += "; find_console_node; echo $console_node"
    assert run_all_nodes(tmp_path, CONSOLE + commands, {"pve2.plan": NETWORK + KEPT}).stdout == "pve2\n"


def test_the_others_get_their_scripts_first_and_no_command_names_an_old_one(tmp_path: Path) -> None:
    commands = 'has_current_copy() { [ "$1" = pve2 ]; }; find_console_node; apply_plans; stop_at_console_node'
    output = run_all_nodes(tmp_path, CONSOLE + commands, PLANS).stdout
    assert output.splitlines()[:3] == ["copy pve2", "copy pve3", "apply pve1"]
    assert re.findall(r"sh (\S+) apply --ask", output) == ["/root/pve2.sh", "pve3.sh"]
    assert "unpack the bundle" in " ".join(output.rpartition("apply --ask")[2].split()), "pve3 lacks all_nodes.sh"


@pytest.mark.parametrize(("setup", "asks"), [("", False), ("joining_nodes=pve2", True)])
def test_the_next_console_is_bound_to_its_reviewed_plan_unless_it_joins(tmp_path: Path, setup: str, asks: bool) -> None:
    commands = f"{CONSOLE}{setup}\nreviewed_report=/usb/office.report; find_console_node; stop_at_console_node"
    output = run_all_nodes(tmp_path, "has_current_copy() { true; }\n" + commands, PLANS).stdout
    assert output.count("--plan /usb/office.report") == 1
    assert ("apply --ask" in output) == asks


def test_a_trial_is_explained_before_the_question(tmp_path: Path) -> None:
    done = run_all_nodes(tmp_path, f"{CONSOLE}find_console_node; list_plan_notices", PLANS | {"pve1.plan": TRIAL})
    assert has_script_message(done.stdout, "ask.firewall_trial") and "sh /root/pve1.sh confirm" in done.stdout


@pytest.mark.parametrize("name", ["HUP", "TERM"])
def test_a_lost_login_reaches_the_script_as_a_hangup(tmp_path: Path, name: str) -> None:
    """A network change ignores a hangup, which it may cause itself. Any other signal reverts it."""
    commands = f"""
        results=$PWD/results reached_nodes=pve1
        for mock in mkdir withdraw_earlier_results print_login print_wrapped; do eval "$mock() {{ true; }}"; done
        stop_script() {{ echo "$2"; }}
        begin_run
        kill -s {name} $$
    """
    # Under nohup, the shell could not trap the signal.
    previous = signal.signal(signal.SIGHUP, signal.SIG_DFL)
    try:
        assert run_all_nodes(tmp_path, CONSOLE + commands).stdout.split()[0] == name
    finally:
        signal.signal(signal.SIGHUP, previous)


def test_without_a_terminal_only_the_waits_of_apply_are_shown(tmp_path: Path) -> None:
    commands = "run_script() { cat tap; }; follow_script pve1 plan; follow_script pve2 apply; cmp tap pve1.output"
    assert run_all_nodes(tmp_path, commands, {"tap": "# Subtest: join\n    # ... slow\n"}).stdout == "pve2: slow\n"


def test_plan_names_the_report_where_it_was_written(tmp_path: Path) -> None:
    commands = """
        call=plan
        plan_nodes() { true; }
        show_rows() { true; }
        write_report() { report_path='/my usb/office.report'; }
        show_plans
    """
    assert run_all_nodes(tmp_path, CONSOLE + commands, PLANS).stdout.endswith(" --plan '/my usb/office.report'\n")


@pytest.mark.parametrize(
    ("setup", "events"),
    [
        ("", ["copy pve1", "copy pve2", "date", "report", SURVEY, "4"]),
        ("is_update_unfinished() { true; }", ["report", SURVEY, "4"]),
        ("is_update_unfinished() { true; }; is_update_script() { false; }", ["1"]),
        ("has_current_copy() { false; }", ["copy pve1", "1"]),
        ("is_bundled() { false; }", ["1"]),
    ],
)
def test_update_applies_nothing_and_runs_only_our_script(tmp_path: Path, setup: str, events: list[str]) -> None:
    assert run_all_nodes(tmp_path, f"{CONSOLE}{UPDATE}{setup}\nmain update /usb").stdout.splitlines() == events


@pytest.mark.parametrize("words", ["update guests", "update /a /b", "update --only files", "update --yes", "plan /usb"])
def test_update_takes_only_one_directory(tmp_path: Path, words: str) -> None:
    assert run_all_nodes(tmp_path, f"parse_arguments {words}").returncode == 2
