"""A plan is shown as commands and diffs, and ends with what needs a decision."""

from __future__ import annotations

import json
import re
import sys

import pytest
from helpers.saved_plan_support import JOIN, build_plan

from pvegen.node_output.plans.change_lines import CALLS
from pvegen.node_output.plans.hidden_lines import insert_hidden_lines, list_hidden_lines
from pvegen.node_output.plans.parser import parse_plan
from pvegen.node_output.plans.reports import format_plans_as_json, format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans
from pvegen.shell.layout import list_files
from pvegen.shell.snippets import read_builtin_file

MOTD = """change files file /etc/motd
before 11
after 22
--- /etc/motd
+++ /etc/motd
@@ -1,4 +1,4 @@
 (hidden)

--- /etc/motd
-NAME=(hidden)
+hello
+(hidden)
@@ -20,2 +20 @@
-(hidden)
 port 22"""
REMOVED_FILE = "change files file /etc/a b\nbefore {}\nafter none\n--- /etc/a b\n+++ /etc/a b\n@@ -1 +0,0 @@\n-old"
NETWORK = "change bridge network interfaces\nactivate {}\nstate ip link set eth0 up"


def show(*plans: bytes, verbose: bool = False) -> list[str]:
    summary = summarize_plans([parse_plan("plan", plan) for plan in plans], None)
    return format_plans_as_text(summary, has_table=False, verbose=verbose).splitlines()


def show_change(change: str, *, verbose: bool = False) -> list[str]:
    """Returns the lines below the heading of the change's step."""
    lines = show(build_plan("pve1", change), verbose=verbose)[3:]
    return [line.removeprefix("  ") for line in lines[: lines.index("")]]


@pytest.mark.parametrize(
    ("change", "lines"),
    [
        ("change time unit ntpd\nrun systemctl enable ntpd\nrun systemctl start ntpd", ["systemctl enable --now ntpd"]),
        ("change time file /etc/localtime\nbefore 11\nlink /usr/a b", ["ln -sf '/usr/a b' /etc/localtime"]),
        ("change files file /a\nbefore none\nrun curl https://b/a", ["curl https://b/a", "create /a"]),
        ("change files file /a\nmark unknown\nafter 22\n+a", ["create /a", "  + a"]),
        (REMOVED_FILE.format(1), ["rm '/etc/a b'"]),
        ("change site-a command touch\ntitle a: run touch a b\nrun touch 'a b'", ["touch 'a b'"]),
        ("change accounts command close_account\ncall close_account ben\n-login", ["close the account ben", "  - login"]),
        ("change time command own_function\ntitle harmless\ncall own_function 'a b'", ["own_function 'a b'"]),
        (
            "change files file /etc/a\nbefore none\nafter 22\nmode 0600\nrun test -s /run/a\n+a",
            ["test -s /run/a  # validates the next file", "create /etc/a  # mode 0600", "  + a"],
        ),
        (
            "change access object group/a\nrun pveum groupmod a --comment 'b c'\n-comment=a\n+comment=b c\n+users=ben",
            ["pveum groupmod a --comment 'b c'", "  # was comment=a", "  + users=ben"],
        ),
        (
            NETWORK.format("now") + "\nrun systemctl stop network\nmay-run ifup eth0\ndown eth1\ndown eth2",
            ["systemctl stop network", "ifup eth0  # if needed", "  # This also takes down: eth1, eth2"],
        ),
        (NETWORK.format("now"), ["restart the network", "  # afterwards: ip link set eth0 up"]),
        ("change time unit a\nrun true\nfuture detail", ["true", "  # future detail"]),
    ],
)  # fmt: skip
def test_a_change_is_shown_once_as_a_command_or_a_diff(change: str, lines: list[str]) -> None:
    assert show_change(change) == lines


@pytest.mark.parametrize(("comment", "shown"), [(" Ben's laptop", " (Ben's laptop)"), ("", "")])
@pytest.mark.parametrize(
    "change",
    [
        "file /etc/pve/priv/authorized_keys\ntitle root-key/SHA256:a: remove: no longer described",
        "removal root-key/SHA256:a",
    ],
)
def test_the_summary_names_a_removed_key_with_its_comment(change: str, comment: str, shown: str) -> None:
    plan = build_plan("pve1", f"change root-keys {change}\n-ssh-ed25519 AAAA{comment}")
    assert show(plan)[-1].endswith(f"root-key/SHA256:a{shown}")


def test_the_summary_names_the_objects_whose_access_changes() -> None:
    changes = [f"change access object user/{number}@pve\nmark changes-access" for number in range(9)]
    account = "change accounts command useradd\ntitle account/anna: create\nrun useradd anna\nmark changes-access"
    summary = " ".join(" ".join(show(build_plan("pve1", account, *changes))).split())
    assert "pve1: account/anna; user/0@pve; " in summary and summary.endswith("user/6@pve; and 2 more")


def test_the_summary_does_not_call_pruning_the_removal_of_an_object() -> None:
    change = "change backup removal job/a/backups\nrun pvesh set /cluster/backup/a\nmark irreversible\nmark removes"
    plan = build_plan("pve1", change, header="removal job/a/backups: prunes the backups of guest 100\n")
    assert show(plan)[-1].endswith(" pve1: job/a: prunes the backups of guest 100")


def test_a_hidden_line_keeps_its_number() -> None:
    assert show_change(MOTD) == [
        "edit /etc/motd",
        "  - -- /etc/motd",
        "  - NAME=(hidden)  # line 4",
        "  + hello",
        "  + (hidden)  # line 4",
        "    ...",
        "  - (hidden)  # line 20",
        "    port 22",
    ]


def test_fetched_lines_replace_only_present_lines_of_the_first_diff() -> None:
    plan = parse_plan("plan", build_plan("pve1", MOTD, MOTD.replace("files", "ssh")))
    assert list_hidden_lines(plan) == {"/etc/motd": [1, 4, 20]}
    shown = insert_hidden_lines(plan, {("/etc/motd", 4): "OTHER=edited meanwhile", ("/etc/motd", 20): "Welcome"})
    assert set(shown.changes[0].details) - set(plan.changes[0].details) == {"-Welcome"}
    assert (shown.changes[1], shown.content) == (plan.changes[1], plan.content)


def test_verbose_adds_the_content_of_a_removed_file() -> None:
    assert show_change(REMOVED_FILE.format(1), verbose=True) == ["rm '/etc/a b'", "  - old"]


def test_each_translated_call_is_a_function_of_the_scripts() -> None:
    code = "".join(read_builtin_file(file).decode() for file in list_files(".sh"))
    for function in CALLS:
        assert f"\n{function}() {{\n" in code
        assert function not in show_change(f"change a command a\ncall {function} b c d")[0]


def test_shared_changes_appear_once_whatever_their_checksums() -> None:
    def plan(node: str) -> bytes:
        link = f"change files file /etc/link\nbefore {node}\nlink /etc/a"
        own = f"change files file /etc/name\nbefore none\n+{node}"
        lines = f"change files file /etc/main.cf\nbefore value {node}\n-a\n+b"
        return build_plan(node, REMOVED_FILE.format(node), own, link, lines)

    assert show(plan("pve1"), plan("pve2"))[2:] == [
        "pve1, pve2: files",
        "  rm '/etc/a b'",
        "  pve1: create /etc/name",
        "    + pve1",
        "  pve2: create /etc/name",
        "    + pve2",
        "  ln -sf /etc/a /etc/link",
        "  edit /etc/main.cf",
        "    - a",
        "    + b",
        "",
        "pve1, pve2: 4 changes",
        "  Removes       pve1, pve2: /etc/a b",
    ]


def test_steps_keep_their_order_when_each_node_changes_other_ones() -> None:
    header = "step time clock\nstep names host names\nstep ssh sshd\n"
    first = build_plan("pve1", "change ssh unit a\nrun true", header=header)
    second = build_plan("pve2", "change time unit a\nrun true", header=header)
    assert show(first, second)[2:6] == ["pve2: time (clock)", "  true", "", "pve1: ssh (sshd)"]


@pytest.mark.parametrize(
    ("change", "last_line"),
    [
        ("change disks object a\nmark irreversible\nrun zpool create a", "Irreversible pve1: zpool create a"),
        ("change exclusive removal user/eve\nrun pveum user delete eve", "Irreversible pve1: remove user/eve"),
        ("change ha object ha/resources.cfg/100\nmark stops-guest", "Interrupts pve1: guest 100, which HA shuts down"),
        ("change exclusive removal acl/a\nmark grants-access", "Warning pve1: the removal of acl/a grants access"),
        ("change install command apt-get\nrun apt-get install\n-a (1)\n-b (1)\n+b (2)", "Removes pve1: package a"),
        ("change accounts command close_account\ntitle account/a: close\ncall close_account a", "Removes pve1: account/a"),
        ("change accounts command gpasswd\nrun gpasswd -d a sudo", "Removes pve1: gpasswd -d a sudo"),
        ("change accounts file ~a/.ssh/authorized_keys\ntitle account/a K: remove\n-key", "Removes pve1: account/a K"),
        ("change units unit a\nrun systemctl stop a\nrun systemctl disable a", "Interrupts pve1: systemctl stop a"),
        ("change files unit a\nrun systemctl reload-or-try-restart a", "Interrupts pve1: systemctl reload-or-try-restart a"),
        ("change sdn-running command pvesh\nrun pvesh set /cluster/sdn", "Interrupts pve1: pvesh set /cluster/sdn"),
        (NETWORK.format("now") + "\ndown eth1", "Interrupts pve1: the network, including eth1, which is restored"),
        (NETWORK.format("reboot"), "Needs reboot pve1: the new network"),
        ("change kernel command update-grub\nrun update-grub", "Needs reboot pve1: update-grub"),
        ("change ssh unit sshd\nrun systemctl reload-or-restart sshd", "pve1: 1 change"),
        ("change time unit a\nrun systemctl enable a\nrun systemctl start a", "pve1: 1 change"),
    ],
)  # fmt: skip
def test_what_needs_a_decision_comes_last(change: str, last_line: str) -> None:
    lines = show(build_plan("pve1", change, header="note a: b\nmanual a: c\n"))
    assert " ".join(lines[-1].split()).startswith(last_line)


def test_many_notes_of_a_step_shrink_to_a_count_but_warnings_do_not() -> None:
    header = "".join(f"note firewall: rule {number}\nwarning backup: job {number}\n" for number in range(4))
    plan = build_plan("pve1", header=f"{header}note join: keeps a backup\n")
    assert show(plan)[2:] == [
        "Notes:",
        "  pve1: firewall: 4 notes; -v shows them",
        "  pve1: join: keeps a backup",
        "",
        "  Warning       pve1: backup: job 0; backup: job 1; backup: job 2; backup: job 3",
    ]
    assert sum("firewall: rule" in line for line in show(plan, verbose=True)) == 4
    assert len(json.loads(format_plans_as_json(summarize_plans([parse_plan("plan", plan)], None)))["notes"]) == 9


def test_only_a_terminal_without_no_color_gets_colours(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan("pve1", MOTD, REMOVED_FILE.format(1))
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("NO_COLOR", raising=False)
    plain = "\n".join(show(plan))
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    coloured = "\n".join(show(plan))
    assert "\x1b[32m    + hello\x1b[0m" in coloured and re.sub(r"\x1b\[[0-9;]*m", "", coloured) == plain
    monkeypatch.setenv("NO_COLOR", "1")
    assert "\n".join(show(plan)) == plain


def test_a_running_member_is_not_shown_as_creating_or_joining_the_cluster() -> None:
    enable = "change {} unit corosync\nrun systemctl enable corosync"
    lines = show(
        build_plan("pve1", enable.format("create"), header="step create create cluster mypve\n"),
        build_plan("pve2", enable.format("join"), header="step join join cluster mypve\n"),
        build_plan("pve3", JOIN, header="step join join cluster mypve\n"),
    )
    assert [line for line in lines if line.endswith(")")] == [
        "pve1: settings of an existing member (step create)",
        "pve2: settings of an existing member (step join)",
        "pve3: join (join cluster mypve)",
    ]
