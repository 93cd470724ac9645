"""The refusals of all_nodes.sh, and what it does when a command fails."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_console import BUNDLE, LAUNCHER, REPORT, STICK, Console
from helpers.medium_support import pack

from pvegen.node_output.cluster_report import parse_report

pytestmark = pytest.mark.not_quick

APPLIED = ["pve1 apply", "pve2 apply"]
HEADER = b"pvegen-report 1\ncluster office\n"
PLAN = b"pvegen-plan 1\ncode REVIEWED\n"
VERIFIED = {"report": HEADER, "pve1.receipt": b"call verify\n", "pve1.plan": PLAN}
STATE = "mkdir -p $results; parse_arguments apply; is_other_site='' is_interrupted=yes"


@pytest.fixture
def console(tmp_path: Path) -> Console:
    return Console(tmp_path)


@pytest.mark.parametrize(
    "arguments",
    [
        "apply verify",
        "apply --only a/b",
        "apply --only a --only b",
        "apply --only --yes",
        "verify --take-back",
        "update --overwrite",
        "apply --all",
        "update --all --node pve1",
        "update --all --yes",
    ],
)
def test_a_usage_error_runs_no_script(console: Console, arguments: str) -> None:
    assert (console.call(arguments).status, console.list_events()) == (2, [])


def test_a_rolling_update_needs_a_terminal(console: Console) -> None:
    assert console.call("update --all", "has_terminal() { false; }").status == 2


REFUSALS = {
    "id() { echo 1000; }": "as root",
    f"rm {BUNDLE}/SHA256SUMS": "no SHA256SUMS",
    f"echo >>{BUNDLE}/pve2.sh": "damaged",
    "rm /etc/pve/.members; mkdir /etc/corosync; touch /etc/corosync/authkey": "pve-cluster is not running",
    "sed -i s/office/other/ /etc/pve/.members": "sh pve1.sh apply --ask",
    "here=pve9; sed -i s/office/other/ /etc/pve/.members": "one of: pve1, pve2",
    "is_cluster='' first_node=pve9": "for the node pve9",
    "described_nodes=pve9": "pve9 has yet to join",
}


@pytest.mark.parametrize("setup", REFUSALS)
def test_a_refusal_contacts_no_node(console: Console, setup: str) -> None:
    result = console.call("apply", setup)
    assert result.status == 1 and REFUSALS[setup] in result.stderr
    assert console.list_events() == console.list_calls("ssh") == []


@pytest.mark.parametrize(
    ("program", "arguments", "applied"),
    [
        ("mkdir", "*/run/pvegen", 0),
        ("flock", "* 7", 0),
        ("mkdir", "*/applied", 0),
        ("flock", "*/lock true", 0),
        ("ssh", "*", 0),
        ("mv", "*/pve2.sh", 0),
        ("cat", "*/pve2.plan", 0),
        ("mv", "*/approved.plan", 0),
        ("cat", "*/root/pve1.receipt", 1),
        ("ssh", "*=pve2 * true", 2),
        ("tar", "*ustar*", 2),
    ],
)
def test_apply_stops_at_a_failed_command(console: Console, program: str, arguments: str, applied: int) -> None:
    console.fail(program, arguments)
    assert (console.call("apply --yes").status, console.list_events("apply")) == (1, APPLIED[:applied])


@pytest.mark.parametrize(("run", "applied"), [("pve2.plan", 0), ("pve2.check", 0), ("pve1.apply", 1)])
def test_apply_stops_at_a_failed_script(console: Console, run: str, applied: int) -> None:
    console.write(f"/srv/{run}", "status=1")
    result = console.call("apply")
    assert (result.status, console.list_events("apply")) == (1, APPLIED[:applied])
    assert ("Nothing was changed." in result.stdout) == (applied == 0)
    assert "pve1.receipt" in console.list_report()


def test_an_offline_member_stops_the_run_and_a_partial_one_names_the_final_verify(console: Console) -> None:
    console.set_members("pve1", offline="pve2")
    result = console.call("apply")
    assert (result.status, console.list_events()) == (1, [])
    assert f"  {LAUNCHER} apply --node pve1\n" in result.stdout and result.stdout.endswith("log in to: pve2.\n")

    result = console.call("apply --node pve1")
    assert (result.status, console.list_events("apply")) == (4, ["pve1 apply"])
    assert f"  {LAUNCHER} verify\n" in result.stdout and result.stdout.endswith("log in to: pve2.\n")


@pytest.mark.parametrize(
    ("options", "made_change", "status", "applied"), [("", True, 4, 1), ("--yes", True, 0, 2), ("", False, 0, 2)]
)
def test_a_change_that_can_lock_out_pauses_after_the_first_node(
    console: Console, options: str, made_change: bool, status: int, applied: int
) -> None:
    console.write("/srv/pve1.plan", 'changes="$changes\nmark can-lock-out"')
    console.write("/srv/pve2.plan", 'changes="$changes\nmark changes-access"')
    console.write("/srv/pve1.apply", "echo '    ok 1 - changed: motd'" * made_change)
    console.write("/srv/declined", "Continue")
    result = console.call(f"apply {options}")
    assert (result.status, console.list_events("apply")) == (status, APPLIED[:applied])
    assert ("Try a new login to: pve1." in result.stdout) == made_change
    assert result.stdout.endswith("when you apply: pve2.\n" if applied == 1 else "was found: pve1, pve2.\n")


def test_passing_checks_do_not_hide_access(console: Console) -> None:
    console.write("/srv/pve2.verify", "receipt_lines='access user/eve' status=2")
    result = console.call("verify")
    assert result.status == 4 and "user/eve" in result.stdout and "no fault" not in result.stdout


@pytest.mark.parametrize("has_launcher", [True, False])
def test_the_report_says_whether_the_node_lacks_the_launcher(console: Console, has_launcher: bool) -> None:
    if has_launcher:
        console.write("/usr/local/sbin/pvegen-bundle").chmod(0o755)
    console.call("verify")
    assert parse_report("report", console.get_path(REPORT).read_bytes()).lacks_launcher != has_launcher


def test_the_last_lines_of_apply_name_the_fault_once_and_only_its_node(console: Console) -> None:
    console.write("/srv/pve2.apply", "printf '    # %s\\n' warning 'also: a job has failed. Fix it.'")
    console.write(
        "/srv/pve2.verify",
        "echo '    not ok 1 - a job has failed'; receipt_lines='point not ok - a job has failed' status=1",
    )
    result = console.call("apply --yes")
    assert result.status == 4 and "FAILED a job" in result.stdout and "WARNING" not in result.stdout
    assert "Apply has finished, but something is left to do on pve2: a job has failed." in " ".join(
        result.stdout.split()
    )


@pytest.mark.parametrize(("script_status", "status"), [(0, 0), (2, 4)])
def test_an_empty_plan_is_a_success_unless_tasks_are_left(console: Console, script_status: int, status: int) -> None:
    console.write("/srv/pve1.plan", f"changes='' status={script_status}")
    assert console.call("check --node pve1").status == status
    assert not console.get_path(REPORT).exists()


@pytest.mark.parametrize(
    ("files", "text"),
    [({}, "no file"), ({"report": HEADER.replace(b"office", b"b")}, "not a report"), (VERIFIED, "no plan for pve2")],
)
def test_an_unsuitable_report_approves_nothing(console: Console, files: dict[str, bytes], text: str) -> None:
    if files:
        console.get_path(REPORT).write_bytes(pack(files))
    result = console.call(f"apply --plan {REPORT}")
    assert (result.status, console.list_events()) == (1, []) and text in result.stderr


@pytest.mark.parametrize(("options", "applies"), [("", 3), ("--yes", 1), (f"--plan {REPORT}", 1)])
def test_waiting_removals_get_further_rounds_only_if_approved(console: Console, options: str, applies: int) -> None:
    console.get_path(REPORT).write_bytes(pack(VERIFIED))
    console.write("/srv/pve1.apply", "receipt_lines='user # TODO by plan'")
    assert console.call(f"apply --node pve1 {options}").status == 0
    assert len(console.list_events("apply")) == applies
    assert len(console.list_events("question")) == (options == "")
    assert ("pve1.plan" in console.list_report()) == (REPORT in options)


@pytest.mark.parametrize(
    ("arguments", "change_status", "status", "is_delivered"),
    [("apply", 1, 1, False), ("plan", 2, 4, False), ("apply", 2, 4, True), ("verify", 0, 0, False)],
)
def test_manual_steps_come_first(
    console: Console, arguments: str, change_status: int, status: int, is_delivered: bool
) -> None:
    console.write(f"{BUNDLE}/change.sh", f"exit {change_status}")
    console.write(f"{BUNDLE}/CHANGE.md")
    assert console.call(arguments).status == status
    assert bool(console.list_events()) == (status == 0)
    assert {console.get_path(f"/root/{name}").exists() for name in ("CHANGE.md", "pve2.sh")} == {is_delivered}


@pytest.mark.parametrize(("program", "arguments"), [("cat", ""), ("touch", "*"), ("mv", "*CHANGE.md")])
def test_a_partly_delivered_runbook_replaces_no_further_file(console: Console, program: str, arguments: str) -> None:
    for name in ("change.sh", "CHANGE.md"):
        console.write(f"{BUNDLE}/{name}", "new")
    console.write("/root/CHANGE.md", "old")
    console.fail(program, arguments)
    assert console.run_functions(f"{STATE} change_date=1; deliver_runbook pve2").status == 1
    assert console.read("/root/CHANGE.md") == "old" and console.read("/root/pve2.sh") is None


def test_a_cut_off_upload_keeps_the_old_file(console: Console) -> None:
    console.write("/root/file", "old")
    console.mock("cat", 'if [ "$#" = 0 ]; then head -c 1; else sed "" "$@"; fi')
    assert console.run_functions(f"put_file pve2 /root/file {BUNDLE}/pve2.sh").status == 1
    assert [path.read_text() for path in console.get_path("/root").iterdir()] == ["old"]


def test_update_needs_the_scripts_on_each_node(console: Console) -> None:
    console.fail("mktemp")
    assert (console.call("update").status, console.list_events()) == (1, [])


@pytest.mark.parametrize(("output", "status"), [("# id: need.mac", 1), ("", 4)])
def test_update_copies_no_script_to_another_machine(console: Console, output: str, status: int) -> None:
    console.write(f"{BUNDLE}/pve2.sh", f"{console.read(f'{BUNDLE}/pve2.sh')}    need_mac x\n")
    console.write("/srv/pve2.check", f"echo '{output}'")
    console.set_responses("exit 2")
    assert console.call("update").status == status
    assert console.get_path("/root/update.sh").exists() == (status == 4)


def test_a_failed_survey_fails_the_command(console: Console) -> None:
    console.set_responses("exit 1")
    assert console.call("update").status == 1


@pytest.mark.parametrize("setup", [f"chmod 777 {STICK}", f"mv {REPORT} /srv/file; ln -s /srv/file {REPORT}"])
def test_the_report_avoids_an_unsafe_place(console: Console, setup: str) -> None:
    console.write(REPORT, "old")
    assert console.run_functions(f"{STATE}; {setup}; write_report").status == 0
    assert console.read(REPORT) == "old" and console.list_report("/root/office.report") == ["report"]


@pytest.mark.parametrize("program", ["tar", "sync", "mv"])
def test_a_failed_report_keeps_the_old_one(console: Console, program: str) -> None:
    console.write(REPORT, "old")
    console.fail(program)
    assert console.run_functions(f"{STATE}; write_report").status == 1
    assert console.read(REPORT) == "old" and console.read(f"{REPORT}.new") is None


@pytest.mark.parametrize(
    ("setup", "files"),
    [
        ("", ["report", "pve1.plan"]),
        ("call=check", [*VERIFIED]),
        ("is_other_site=yes", [*VERIFIED]),
        (f"chmod 777 {STICK}", None),
        (f"chmod 777 {STICK}; rm() {{ false; }}", [*VERIFIED]),
    ],
)
def test_a_refusal_withdraws_an_earlier_success(console: Console, setup: str, files: list[str] | None) -> None:
    report = console.get_path(REPORT)
    report.write_bytes(pack(VERIFIED))
    result = console.run_functions(f"{STATE}; {setup}\nrefuse reason")
    assert (console.list_report() if report.exists() else None) == files
    assert ("cannot be removed" in result.stderr) == ("rm()" in setup)


@pytest.mark.parametrize(
    ("name", "fault", "receivers"),
    [
        ("user/eve", "", "pve1"),
        ("account/eve", "", "pve1 pve2"),
        ("account/eve", "echo 'exit 1' >/srv/pve1.secret", ""),
        ("account/eve", "base64() { false; }", ""),
        ("account/eve", "has_terminal() { false; }", ""),
        ("file/x", "rm value", ""),
        ("certificate", "", "pve1"),
        ("certificate", "rm key", ""),
    ],
)
def test_only_a_complete_secret_is_set_and_a_failure_stops_it(
    console: Console, name: str, fault: str, receivers: str
) -> None:
    for node in ("pve1", "pve2"):
        console.write(f"/srv/{node}.secret", 'echo "$NODE $(cat)" >>/srv/events; exit')
        console.write(f"/run/pvegen/all-nodes/{node}.receipt", f"secret {name}\n")
    result = console.run_functions(f"""
        {STATE} yes=yes own_login='' offered_secrets='' exposed_nodes='' run_folder={BUNDLE}
        selected_nodes=$described_nodes driven_nodes=$described_nodes described_members=$described_nodes
        secret_value=word secret_path=value secret_key_path=key
        echo word | tee value >key
        prompt_secret() {{ secret_form=$(get_secret_form "$1"); mkdir asked-once; }}
        {fault}
        offer_secrets "$selected_nodes" true
    """)
    assert console.list_events() == [f"{node} word" for node in receivers.split()]
    assert (result.status == 0) == bool(receivers)


RUNNING = f"""
{STATE} own_login='' has_started='' has_changed_logins='' console_node='' new_nodes='' undescribed_members=''
all=$described_nodes offered_secrets=a
selected_nodes=$all driven_nodes=$all described_members=$all member_nodes=$all reached_nodes=$all
cd $results
mkdir -p applied
touch pve1.plan pve2.plan
finish() {{ echo "status $*"; exit; }}
"""
LEFT_BEHIND = "list_members_left_behind"
NOT_APPLIED = "has_applied_script() { false; }"
# The commands, the condition, and the text that they print only under that condition.
CONDITIONS = [
    ("describe_progress", "has_started=yes", "so far remain"),
    ("describe_success", "only=files", "No other step"),
    ("list_plan_notices", "site_notice=elsewhere", "elsewhere"),
    ("echo 'change a removal b' >pve1.plan; list_plan_notices", "yes=yes", "--allow-removals"),
    ("list_plan_notices", "echo 'mark can-lock-out' >pve1.plan", "from outside"),
    ("recheck_plan() { :; }; recheck_plans pve1", "reviewed_report=file", f"{LAUNCHER} plan"),
    (f"{NOT_APPLIED}; selected_nodes=pve1; {LEFT_BEHIND}", "has_changed_logins=yes", "pve2"),
    (f"selected_nodes=pve2; {LEFT_BEHIND}", NOT_APPLIED, "pve1"),
    (f"selected_nodes=pve1 member_nodes=pve1; {LEFT_BEHIND}", "first_node=pve2", "pve2"),
    ("describe_absent_nodes pve2", "first_node=pve2", "Only the first node"),
    ("log_in() { false; }; begin_node_change pve1; need_new_login pve1", "here=pve2", "status 1"),
    ("call=update member_records=''; advise_own_script", f"cp {BUNDLE}/update.sh /root/", "sh /root/update.sh"),
    (f"echo '[ $NODE = pve2 ]' >{BUNDLE}/probe.sh; fetch_facts; ls", "is_bundled() { :; }", "pve2.facts"),
    (
        "plan_nodes() { :; }; apply_plans() { echo applied; }; approve_plans() { :; }; apply_further_changes",
        "echo 'change a file b' >pve1.plan",
        "applied",
    ),
    (
        "echo 'secret a' >pve1.receipt; offer_secret() { echo offered; }; offer_secrets pve1 :",
        "offered_secrets=",
        "offered",
    ),
]


@pytest.mark.parametrize(("commands", "condition", "text"), CONDITIONS, ids=[row[1] for row in CONDITIONS])
def test_a_notice_or_a_decision_depends_on_its_condition(
    console: Console, commands: str, condition: str, text: str
) -> None:
    assert text not in console.run_functions(f"{RUNNING}{commands}").stdout
    assert text in console.run_functions(f"{RUNNING}{condition}\n{commands}").stdout


def test_update_runs_no_old_script_on_a_console_that_was_left_out(console: Console) -> None:
    result = console.call("update --node pve2", 'has_current_copy() { [ "$1" = pve2 ]; }')
    assert (result.status, console.list_events()) == (4, [])
