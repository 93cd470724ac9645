"""The summary and the pauses of `all_nodes.sh apply`, on a console of 80x25. No node is contacted."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from helpers import workstation
from helpers.all_nodes_support import render_functions, run_all_nodes
from helpers.awk_support import AWKS, run_awk
from helpers.saved_plan_support import HOSTS, build_plan
from helpers.terminal import Terminal

from pvegen.shell.snippets import Messages

QUESTION = Messages().format_plain_message("console.question")
FORMS = ("long", "short", "shortest")
STEPS = "step names host names\nstep join join cluster mypve\nstep access users\nstep disks local disks\n"
MARKED_CHANGES = [
    change
    for path in sorted((workstation.ROOT / "tests/fixtures/plans").glob("*.changes"))
    for change in re.split(r"\n\n(?=change )", path.read_text().strip())
]
RESTART = "change time unit chrony\nrun systemctl restart chrony\nmark interrupts systemctl restart chrony"


def join(number: int) -> str:
    command = f"pvecm add 10.0.0.1 --link0 10.0.0.{number}"
    return f"change join cluster mypve\nmark irreversible\nrun {command}\n\nchange join unit corosync"


def add_user(name: str) -> str:
    return (
        f"change access object user/{name}\ntitle user/{name}: run pveum\nrun pveum useradd {name}\nmark changes-access"
    )


def format_disk(path: str) -> str:
    return f"change disks object zfs/tank\nmark irreversible\ndisk {path}: model X, size 1 bytes\nrun zpool create"


def write_plans(folder: Path, *changes_by_node: list[str], header: str = "") -> list[Path]:
    paths = [folder / f"{number:02}.plan" for number, _ in enumerate(changes_by_node, 1)]
    for path, changes in zip(paths, changes_by_node, strict=True):
        path.write_bytes(build_plan(f"pve{int(path.stem)}", *changes, header=STEPS + header))
    return paths


def summarize(plans: list[Path], form: str, awk: str = AWKS[0]) -> list[str]:
    """Returns the rows of the summary. Its texts are untranslated."""
    programs = ["all_nodes/summary", "console/plans"]
    return run_awk(programs, awk=awk, variables={"Part": form}, operands=[str(plan) for plan in plans]).splitlines()


def open_console(folder: Path) -> Terminal:
    (folder / "script").write_text(f"{render_functions()}confirm_summary Notice ./*.plan\n")
    return Terminal(["sh", "script"], folder, os.environ)


@pytest.mark.parametrize("awk", AWKS)
def test_changes_with_the_same_meaning_share_a_row(tmp_path: Path, awk: str) -> None:
    common = [RESTART, HOSTS.format(before=1)]
    first = [*common, add_user("anna"), add_user("bob"), format_disk("/dev/a"), format_disk("/dev/b")]
    plans = write_plans(tmp_path, first, [*common, join(2)], [RESTART, f"{HOSTS}+10.0.0.2 pve2", join(3)])
    assert summarize(plans, "long", awk) == [
        "routine:",
        "  pve1, pve2, pve3: host names: /etc/hosts",
        "interruption:",
        "  pve1, pve2, pve3: systemctl restart chrony",
        "access:",
        "  pve1: user/anna; user/bob",
        "irreversible:",
        "  pve1: local disks: disk /dev/a; /dev/b",
        "  pve2, pve3: join cluster mypve",
    ]


@pytest.mark.parametrize("change", MARKED_CHANGES, ids=range(len(MARKED_CHANGES)))
def test_every_form_has_every_change_and_shortens_no_critical_one(tmp_path: Path, change: str) -> None:
    plans = write_plans(tmp_path, [change])
    long, short, shortest = (summarize(plans, form) for form in FORMS)
    assert len(long) == len(short) == len(shortest) >= 2
    if re.search(r"(?m)^mark (irreversible|removes|interrupts|needs-reboot)", change):
        assert long == short == shortest
    for subject in re.findall(r"(?m)^mark (?:removes|interrupts|needs-reboot) (.+)", change):
        assert subject.replace("SHA256:a", "anna") in "\n".join(shortest)


def change_key(name: str, line: str, *marks: str) -> str:
    details = "".join(f"\nmark {mark}" for mark in (*marks, "changes-access"))
    return f"change root-keys file /etc/pve/priv/authorized_keys\ntitle {name}: change\n{line}{details}"


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("awk", AWKS)
def test_a_key_for_root_is_named_once_by_its_comment(tmp_path: Path, awk: str, form: str) -> None:
    first = [
        change_key("root-key/SHA256:a+/", '+from="10.0.0.0/8" ssh-ed25519 AAAA anna at work'),
        change_key("root-key/SHA256:b", "+ssh-rsa AAAB anna at work"),
        change_key("root-key/SHA256:c", "+ssh-rsa AAAC"),
        change_key("root-key/SHA256:d", "-ecdsa-sha2-nistp256 AAAD= bob", "removes root-key/SHA256:d"),
        change_key("bundle-signer/SHA256:e", "+ssh-ed25519 AAAE eve\ngrants root, for SHA256:e eve", "grants-access"),
        "change exclusive removal root-key/SHA256:f\ntitle root-key/SHA256:f: remove\n-ssh-rsa AAAF old\nmark removes",
    ]
    second = ["change root-keys record root-key/SHA256:b\ntitle root-key/SHA256:b: take over"]
    assert summarize(write_plans(tmp_path, first, second), form, awk) == [
        "access:",
        "  pve1: root-key/anna at work; root-key/anna at work SHA256:b; root-key/SHA256:c; "
        "bundle-signer/eve (grants-access)",
        "removal:",
        "  pve1: root-key/bob",
        "  pve1: remove root-key/old",
    ]


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("lines", "named"),
    [
        ("-[rules] IN DROP|+node/pve1 [rules] IN ACCEPT", "-[rules] IN DROP; +node/pve1 [rules] IN ACCEPT"),
        ("+[ipset a]|+[ipset b]|+[ipset b] 10.0.0.1", "+[ipset a]; +[ipset b] 10.0.0.1"),
        ("+[ipset pvegen] 10.0.0.4", "+[ipset pvegen] 10.0.0.4"),
        (
            "+[options] enable: 1|+[rules] GROUP pvegen (position 0)|+[group pvegen] OUT ACCEPT|+[rules] IN DROP",
            "+[options] enable: 1; +[rules] IN DROP",
        ),
    ],
)
def test_a_firewall_change_is_named_by_its_rules(tmp_path: Path, awk: str, lines: str, named: str) -> None:
    details = ["change firewall object firewall", "title firewall: change", *lines.split("|"), "mark changes-access"]
    plans = write_plans(tmp_path, ["\n".join(details)])
    assert summarize(plans, "short", awk) == ["access:", f"  pve1: firewall: {named}"]


def test_any_other_change_of_access_is_named_without_its_diff(tmp_path: Path) -> None:
    change = "change access object role/Backup\ntitle role/Backup: change\n-privs=VM.Backup\nmark changes-access"
    assert summarize(write_plans(tmp_path, [change]), "short") == ["access:", "  pve1: role/Backup"]


def test_a_change_with_the_name_of_its_step_is_named_once(tmp_path: Path) -> None:
    change = "change install command apt-get\ntitle packages: install tmux"
    plans = write_plans(tmp_path, [change], header="step install packages\n")
    assert summarize(plans, "long") == ["routine:", "  pve1: packages"]


def test_the_shortest_form_keeps_warnings_and_side_effects(tmp_path: Path) -> None:
    header = (
        'warning watch: ends\nnote a\nremoval job/all: the only job\nremoval acl/x\nkeep Set:\nexcept = ["job/all"]\n'
    )
    changes = [
        "change exclusive removal acl/x\nmark irreversible\ngrants eve: Administrator\nmark removes",
        "change exclusive removal job/all\nmark irreversible\nwith job/other\nmark removes",
        "change firewall removal rule/1\nmark removes",
        "change firewall removal rule/2\nmark removes",
        "change bundle file signers\nmark grants-access\nmark changes-access",
        "change ha object vm/100\nmark stops-guest\nmark interrupts",
        "change bridge network interfaces\ndown eth9\nmark interrupts",
    ]
    assert summarize(write_plans(tmp_path, changes, header=header), "shortest") == [
        "interruption:",
        "  pve1: vm/100 (stops-guest); down eth9; interfaces",
        "access:",
        "  pve1: signers (grants-access)",
        "warning:",
        "  pve1: watch: ends",
        "removal:",
        "  pve1: remove rule/1; rule/2",
        "  pve1: remove job/all: the only job; with job/other",
        "  pve1: remove acl/x; grants eve: Administrator",
        "Set:",
        'except = ["job/all"]',
    ]


@pytest.mark.not_quick
def test_thirty_nodes_and_many_users_share_one_screen_with_the_question(tmp_path: Path) -> None:
    users = [add_user(f"administrator{number}@pve") for number in range(80)]
    write_plans(tmp_path, [RESTART, *users], *([RESTART, join(number)] for number in range(2, 31)))
    with open_console(tmp_path) as terminal:
        terminal.answer("Type yes: ", "yes\n")
        assert terminal.finish() == 0
    assert [line for line in terminal.lines if line.startswith(" ")] == [
        "  30 nodes: systemctl restart chrony",
        "  pve1: users",
        "  29 nodes (not pve1): join cluster mypve",
    ]


@pytest.mark.not_quick
@pytest.mark.parametrize(("count", "is_named"), [(21, True), (22, False)])
def test_the_longest_form_that_fits_is_shown(tmp_path: Path, count: int, is_named: bool) -> None:
    write_plans(tmp_path, [f"change step{number} file /etc/site" for number in range(count)])
    with open_console(tmp_path) as terminal:
        terminal.answer("Type yes: ", "")
        assert len(terminal.lines) <= 25 and ("/etc/site" in terminal.lines[1]) == is_named


@pytest.mark.not_quick
def test_no_irreversible_change_leaves_the_screen_unread(tmp_path: Path) -> None:
    write_plans(tmp_path, *([format_disk(f"/dev/disk{number}")] for number in range(30)))
    with open_console(tmp_path) as terminal:
        terminal.answer("cancel -- ", "")
        assert len(terminal.lines) <= 25
        terminal.answer("", "\n")
        terminal.answer("Type yes: ", "yes\n")
        assert terminal.finish() == 0
    assert sum("formats /dev/disk" in line for line in terminal.lines) == 30


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("answers", "status"),
    [("yes\n", 0), ("no\n", 1), ("\x04", 1), ("details\n yes\n", 0), ("details\n no\n", 1), ("\n y\n d\n no\n", 1)],
    ids=range(6),
)
def test_the_details_come_on_request_and_only_yes_approves(tmp_path: Path, answers: str, status: int) -> None:
    write_plans(tmp_path, [HOSTS])
    with open_console(tmp_path) as terminal:
        for answer in answers.split(" "):
            terminal.answer(re.escape(QUESTION), answer)
        assert terminal.finish() == status
    assert ("+10.0.0.1" in "".join(terminal.lines)) == ("details" in answers)


@pytest.mark.not_quick
@pytest.mark.parametrize(("count", "pauses"), [(17, False), (18, True)])
def test_the_findings_leave_room_for_the_last_lines(tmp_path: Path, count: int, pauses: bool) -> None:
    (tmp_path / "script").write_text(f"{render_functions()}yes=''; show_rows \"$(seq {count})\"; printf 'end '\n")
    with Terminal(["sh", "script"], tmp_path, os.environ) as terminal:
        terminal.answer("cancel -- " if pauses else "end ", "")
        assert (str(count) in terminal.lines) != pauses


def test_unreadable_plans_are_not_approved(tmp_path: Path) -> None:
    done = run_all_nodes(tmp_path, "ask_yes() { true; }; confirm_summary '' missing.plan; echo $?")
    assert done.stdout == "1\n"


@pytest.mark.parametrize(("is_fresh", "output"), [("true", ""), ("false", "pause\n")])
def test_only_a_run_that_creates_the_cluster_has_no_pause(tmp_path: Path, is_fresh: str, output: str) -> None:
    commands = f"""
        can_create_cluster() {{ {is_fresh}; }}
        read_members() {{ echo cluster office; }}
        list_member_nodes() {{ echo pve1 pve2; }}
        has_terminal() {{ true; }}
        print_wrapped() {{ true; }}
        ask_yes() {{ echo pause; }}
        find_members
        is_fresh_site='' # the cluster exists by the time of the first pause
        yes='' has_paused='' driven_nodes=$selected_nodes
        pause_for_login pve1 advice
    """
    done = run_all_nodes(tmp_path, commands)
    assert (done.stdout, done.stderr) == (output, "")
