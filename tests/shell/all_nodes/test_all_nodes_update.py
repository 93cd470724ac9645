"""`update --all` follows the markers of update.sh."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.all_nodes_console import (
    BOOT_ID,
    BUNDLE,
    COPIES,
    COPY,
    FIRST_BOOT,
    LAUNCHER,
    REPORT,
    SECOND_BOOT,
    STICK,
    Console,
)

from pvegen.remote.update import _is_update_stuck
from pvegen.remote.update_protocol import Step

pytestmark = pytest.mark.not_quick

UPDATE = "update --all"
LOCKS = "/etc/pve/pvegen-update"
GUESTS = ">$lock_dir/$NODE; name_step $NODE reboot"
REBOOT = f"echo {SECOND_BOOT} >{BOOT_ID}"
BACK = "rm $lock_dir/$NODE"
BEGUN = ["pve1 survey", "question"]
STATE = "mkdir -p $results; parse_arguments update --all; finish() { exit $1; }"


@pytest.fixture
def console(tmp_path: Path) -> Console:
    return Console(tmp_path)


def survey(step: str) -> str:
    return f"name_step {step}; exit 2"


def lock_node(console: Console, node: str, notes: str = "") -> None:
    console.write("/root/update.sh", str(console.read(f"{BUNDLE}/update.sh")))
    console.write(f"{LOCKS}/{node}", notes)


def test_the_same_command_continues_after_the_reboot_of_the_console(console: Console) -> None:
    console.add_medium()
    has_copies = f'[ "$1 $PVEGEN_CONSOLE" = "{COPY} pve1" ] && [ -d {COPY} ] && [ -d {COPIES["pve2"]} ] || exit 1'
    console.set_responses(
        *(f"{has_copies}; {survey('pve2 guests')}", GUESTS, f"{REBOOT}; exit 255", f"{BACK}; name_step pve1 guests"),
        *(GUESTS, f"test -e {REPORT} && echo {FIRST_BOOT} >{BOOT_ID}", BACK, "exit 0"),
    )
    result = console.call(UPDATE)
    assert result.status == 4
    assert console.list_events() == [*BEGUN, "pve2 guests", "pve2 reboot", "pve2 back", "pve1 guests", "pve1 reboot"]
    resumption = f"  mount UUID=AB-12 {STICK}\n  {LAUNCHER} {UPDATE}\n"
    assert result.stdout.endswith(f":\n{resumption}") and result.stdout.count(resumption) == 2
    assert console.list_copies() == [*COPIES.values()]

    assert console.call(UPDATE).status == 0
    assert console.list_events()[:3] == ["question", "pve1 back", "pve1 survey"]
    assert console.list_report() == ["report", "pve1.receipt", "pve2.receipt", "pve1.packages", "pve2.packages"]
    assert console.list_copies() == []


def test_a_mirror_is_not_copied_and_an_unapplied_build_is_not_verified(console: Console) -> None:
    console.write("/var/lib/pvegen/office/newest.sh", "another build")
    console.set_responses('[ "$1" = /srv/mirror ]')
    result = console.call(f"{UPDATE} /srv/mirror")
    assert result.status == 4 and result.stdout.endswith(f"  {LAUNCHER} apply\n")
    assert console.list_events() == ["pve1 survey"] and console.list_calls("df") == []
    assert "No complete medium" not in result.stdout


STOPS = {
    "refused survey": (["exit 78"], 4, ["pve1 survey"]),
    "failed survey": (["name_step pve2 guests; exit 1"], 1, ["pve1 survey"]),
    "node with an error": (["exit 2"], 4, ["pve1 survey"]),
    "missing mirror": ([survey("pve2 mount")], 4, BEGUN),
    "refused step": ([survey("pve2 guests"), "exit 78"], 4, [*BEGUN, "pve2 guests"]),
    "failed step": ([survey("pve2 guests"), "name_step pve1 guests; exit 1"], 1, [*BEGUN, "pve2 guests"]),
    "repeated step": ([survey("pve2 packages"), "name_step pve2 packages"], 4, [*BEGUN, "pve2 packages"]),
}


@pytest.mark.parametrize("name", STOPS)
def test_a_stopped_update_writes_the_report_and_names_the_same_command(console: Console, name: str) -> None:
    responses, status, events = STOPS[name]
    console.add_medium()
    console.set_responses(*responses)
    result = console.call(UPDATE)
    assert (result.status, console.list_events()) == (status, events)
    assert result.stdout.endswith(f"  {LAUNCHER} {UPDATE}\n") and "pve2.packages" in console.list_report()
    assert bool(console.list_copies()) == ("question" in events)


def test_a_declined_update_runs_no_step(console: Console) -> None:
    console.write("/srv/declined", "Type yes")
    console.set_responses(survey("pve2 guests"))
    result = console.call(UPDATE)
    assert (result.status, console.list_events()) == (4, BEGUN)
    assert "No complete medium" in result.stdout and "pve2: is outdated" in result.stdout


@pytest.mark.parametrize(("program", "arguments"), [("ssh", "*"), ("ssh", "*needed_mib*"), ("mkfifo", "*")])
def test_the_update_begins_only_if_all_members_are_ready(console: Console, program: str, arguments: str) -> None:
    console.add_medium()
    console.fail(program, arguments)
    result = console.call(UPDATE)
    assert (result.status, console.list_events(), console.list_copies()) == (1, [], [])
    assert "--node" not in result.stdout


def test_an_undescribed_member_or_an_unfinished_stop_is_refused(console: Console) -> None:
    console.set_members("pve1", "pve2", "pve3")
    assert (console.call(UPDATE).status, console.list_events()) == (4, [])
    console.set_members("pve1", "pve2")
    lock_node(console, "pve2.stop")
    assert (console.call(UPDATE).status, console.list_events()) == (4, [])


def test_a_node_that_is_lost_at_the_end_is_not_called_verified(console: Console) -> None:
    console.set_responses("rm /run/pvegen/lock; ln -s missing/lock /run/pvegen/lock")
    assert (console.call(UPDATE).status, console.list_events()) == (1, ["pve1 survey"])


def test_a_resumed_update_waits_for_the_reboot_and_does_not_repeat_it(console: Console) -> None:
    lock_node(console, "pve2", f"reboot {SECOND_BOOT} has its old kernel\n")
    console.write("/srv/members", str(console.read("/etc/pve/.members")))
    console.set_members("pve1", offline="pve2")
    console.mock("sleep", "cp /srv/members /etc/pve/.members")
    console.set_responses(f"{BACK}; name_step pve2 guests 'has its old kernel'")
    assert (console.call(UPDATE).status, console.list_events()) == (4, ["question", "pve2 back"])


def test_a_reboot_that_has_not_happened_is_not_skipped(console: Console) -> None:
    lock_node(console, "pve2", f"reboot {SECOND_BOOT} earlier\nreboot {FIRST_BOOT} declined\n")
    assert console.run_functions(f"{STATE}; selected_nodes=pve2; find_step_after_reboot").output == ""


@pytest.mark.parametrize(
    ("setup", "response", "status", "events"),
    [
        ("", REBOOT, 0, ["pve2 reboot"]),
        ("", "exit 0", 1, ["pve2 reboot"]),
        ("", f"rm {BOOT_ID}", 1, ["pve2 reboot"]),
        ("", f"{REBOOT}; exit 78", 4, ["pve2 reboot"]),
        ("is_up() { false; }", REBOOT, 1, []),
        (f"rm {LOCKS}/pve2", REBOOT, 1, []),
        (f"rm {LOCKS}/pve2; mkdir {LOCKS}/pve2", REBOOT, 1, []),
    ],
)
def test_a_reboot_needs_its_note_and_a_new_boot_id(
    console: Console, setup: str, response: str, status: int, events: list[str]
) -> None:
    lock_node(console, "pve2")
    console.set_responses(response)
    result = console.run_functions(f"{STATE}; {setup}\nreboot_member pve2 reason")
    assert (result.status, console.list_events()) == (status, events)


def test_the_note_of_a_reboot_waits_until_etc_pve_is_writable_again(console: Console) -> None:
    """The packages have restarted corosync. A folder in place of the lock rejects the note, as pmxcfs would."""
    lock_node(console, "pve2")
    console.set_responses(REBOOT)
    lock = f"{LOCKS}/pve2"
    setup = f"rm {lock}; mkdir {lock}; sleep() {{ rmdir {lock} && touch {lock}; }}"
    result = console.run_functions(f"{STATE}; {setup}\nreboot_member pve2 reason")
    assert (result.status, result.stderr, console.list_events()) == (0, "", ["pve2 reboot"])
    assert console.read(lock) == f"reboot {FIRST_BOOT} reason\n"


def test_a_note_never_creates_an_update_lock(console: Console) -> None:
    """The lock may be released while the note waits."""
    lock_node(console, "pve1")
    assert console.run_functions(f"{STATE}; add_lock_note pve2 note").status == 1
    assert console.read(f"{LOCKS}/pve2") is None


def test_nothing_is_announced_if_no_wait_is_needed(console: Console) -> None:
    result = console.run_functions(f"{STATE}; wait_for 1 notice true")
    assert (result.status, result.output) == (0, "")


@pytest.mark.parametrize(("declined", "answer"), [("pve2", "no"), ("", "yes")])
def test_each_question_reaches_the_administrator(console: Console, declined: str, answer: str) -> None:
    lock_node(console, "pve2")
    console.write("/srv/declined", declined)
    console.set_responses("for _ in 1 2; do echo pvegen-question; read answer; echo $answer >>/srv/events; done")
    console.run_functions(f"{STATE}; run_update_script pve2 guests")
    assert console.list_events() == ["pve2 guests", "question", answer, "question", answer]


@pytest.mark.parametrize(
    ("lines", "shown"),
    [
        ("pvegen-routine a|pvegen-state pve2 b|pvegen-progress c|pvegen-done back||plain", "plain"),
        ("pvegen-advice a|pvegen-option b|pvegen-refusal c", "a|b|c"),
        ("pvegen-begin|a|W: b|unfinishedpvegen-end|c", "W: b|c"),
        ("pvegen-begin|a|pvegen-end|pvegen-begin|b|pvegen-end|pvegen-failed", "b"),
        ("pvegen-begin|Connection closed", "Connection closed"),
    ],
)
def test_only_messages_warnings_and_failures_stay_on_the_screen(console: Console, lines: str, shown: str) -> None:
    result = console.run_functions(f"{STATE}; echo '{lines}' | tr '|' '\\n' | relay_update pve2 guests")
    assert result.stdout.splitlines() == [f"pve2: {line}" for line in shown.split("|")]


@pytest.mark.parametrize("start", ["", "pvegen-begin"])
def test_a_closed_connection_is_shown_except_at_a_reboot(console: Console, start: str) -> None:
    closed = "Connection to 10.0.0.2 closed by remote host."
    relay = f"{STATE}; printf '%s\\n%s\\r\\n' '{start}' '{closed}' | relay_update pve2"
    assert console.run_functions(f"{relay} reboot").stdout == ""
    assert console.run_functions(f"{relay} packages").stdout == f"pve2: {closed}\n"


def test_the_console_and_the_workstation_agree_on_what_is_a_loop(console: Console) -> None:
    choose = random.Random(1).choice
    commands, expected = [], []
    for length in [*range(1, 31)] * 4:
        actions = [choose(["guests", "reboot", "back"]) for _ in range(length)]
        steps = [Step(choose("ab"), action, "" if action == "back" else choose("uvwxyz")) for action in actions]
        history = "\n".join(" ".join(step) for step in steps)
        commands.append(f"echo '{history}' | is_update_stuck && echo True || echo False")
        expected.append(str(_is_update_stuck(steps[:-1], steps[-1])))
    assert console.run_functions("\n".join(commands)).stdout.split() == expected


def test_an_unpacked_bundle_resumes_in_its_folder_and_mounts_a_share_by_name(console: Console) -> None:
    console.mock(
        "findmnt", "case $* in *TARGET*share) echo '/my nfs' ;; *TARGET*) echo / ;; *SOURCE*) echo a:/b ;; esac"
    )
    result = console.run_functions("PVEGEN_BUNDLE=; parse_arguments update --all /share; list_resuming_commands")
    assert result.stdout == f"  mount a:/b '/my nfs'\n  cd /root\n  sh {BUNDLE}/all_nodes.sh {UPDATE} /share\n"


def test_an_interruption_ends_update_sh_and_its_commands(console: Console) -> None:
    console.record("setsid")
    console.write("/root/update.sh", "echo $$ >pid; (echo started; exec timeout --foreground 60 tail -f pid); exit")
    commands = """
        run_folder=$PWD
        { setsid sh /root/update.sh; echo "$?"; } | { read -r _; stop_script pve1 HUP; timeout 30 tail -n 1; }
    """
    assert console.run_functions(commands).stdout == "143\n"
