"""The terminal output of scripts fits the terminal, and splits no word or command."""

from __future__ import annotations

import os
import random
import re
import shlex
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.run_support import run_on_terminal

from pvegen.remote.node_printer import NodePrinter
from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions
from pvegen.shell.library import link_library

LOCAL = workstation.ROOT / "examples/local.toml"
SEED = 20261220
WIDTH = 79
COMMAND = "sh /root/pve1.sh apply --only repositories --take-back --overwrite"
# Messages that are passed to other functions, written to a plan, or meant to be copied unchanged.
UNWRAPPED_MESSAGES = {
    "account.aged",
    "account.locked",
    "account.shell_missing",
    "acme.order_info",
    "acme.remains",
    "api.option",
    "ask.firewall_question",
    "ask.firewall_trial",
    "ask.further_changes",
    "bridges.accept_do",
    "bridges.zone_do",
    "ceph.osd_kept",
    "cluster.login_first",
    "cluster.member_states",
    "end.apply",
    "end.apply_left",
    "end.apply_repair",
    "cluster.names_first",
    "cluster.no_copy",
    "cluster.no_members",
    "copy.no_answer",
    "copy.not_encrypted",
    "disks.formats",
    "disks.guests_unknown_do",
    "disks.in_use_do",
    "disks.unreadable_do",
    "exclusive.plan_groups",
    "exclusive.plan_options",
    "files.binary",
    "files.binary_template",
    "files.hidden_output",
    "files.original_content",
    "files.present_content",
    "firewall.access",
    "firewall.guests",
    "firewall.node_access",
    "firewall.shadowed",
    "guest.lost_disks",
    "guest.lost_some_disks",
    "guest.lost_without_replica",
    "guest.orphan_storage",
    "health.san_bypassed_do",
    "health.time_disagree_do",
    "health.time_distance_do",
    "health.time_do",
    "join.links_blocked_do",
    "join.links_down_do",
    "join.while_paused_do",
    "key.survives",
    "lock.holder",
    "login.no_command",
    "login.subject_between",
    "login.subject_between_in",
    "nic.subject",
    "packages.expired_do",
    "packages.future_do",
    "packages.login_do",
    "packages.no_medium",
    "packages.other_proxy_do",
    "packages.proxy_do",
    "packages.proxy_login_do",
    "packages.signature_do",
    "packages.translations_do",
    "path.closed_do",
    "plan.dropped",
    "plan.dropped_access",
    "plan.firewall_trial",
    "plan.join_finish",
    "plan.join_replaces",
    "plan.launcher",
    "plan.network_restored",
    "plan.private_file",
    "plan.qdevice_members",
    "plan.takeover",
    "pruning.other_folder",
    "quorum.cut_off_do",
    "quorum.isolated_do",
    "quorum.local_do",
    "quorum.options_do",
    "quorum.repair_do",
    "quorum.start_do",
    "quorum.stopped_do",
    "returns.intended_do",
    "returns.refused_do",
    "returns.unconfirmed_do",
    "ssh.login_from",
    "switch.answer",
    "switch.edited",
    "switch.file_not_back",
    "switch.link",
    "switch.nothing_seen",
    "switch.quorum",
    "switch.seen",
    "unit.skip_missing",
    "watch.gone",
}


@pytest.mark.not_quick
def test_no_message_bypasses_line_wrapping() -> None:
    printed = [
        (path, message)
        for path in layout.list_shell_files("runtime", "host", "chapter")
        for message in re.findall(
            r"""\b(?:printf '(?!TAP|# )[^']*\\n'|echo) \{\{ m\("([\w.]+)""",
            (workstation.ROOT / "snippets" / path).read_text("utf-8"),
        )
    ]
    assert [(name, message) for name, message in printed if message not in UNWRAPPED_MESSAGES] == []


@pytest.fixture(scope="module")
def ours() -> str:
    """The functions that format text, with the library code that they need."""
    script = workstation.render_scripts(workstation.load_view(LOCAL))[0]
    functions = split_functions("".join(piece.text for piece in script.runtime.pieces))
    text = "".join(text for name, text in functions if name in ("convert_tap_to_text", "label_deviation"))
    return f"LC_ALL=C again=x.sh call=apply quiet='' text=all\n{text}{link_library(text)}\n"


@pytest.mark.not_quick
def test_output_is_wrapped_to_79_columns_without_splitting_words(ours: str) -> None:
    """Covers long words and commands, non-ASCII letters and terminal escape codes, with margins of different widths."""
    dice = random.Random(SEED)
    letters = ["a", "b", "/", "-", ".", ":", "é", "Ж", "\x1b", "'", "\\", "%"]
    cases = []
    for _ in range(150):
        words = [
            "".join(dice.choices(letters, k=dice.choice([1, 3, 8, 30, 120]))) for _ in range(dice.randrange(1, 25))
        ]
        if dice.random() < 0.3:
            words.insert(dice.randrange(len(words)), f"again: {COMMAND};")
        cases.append((dice.choice([("# ", ""), ("    # ... ", "  ...     create        ")]), " ".join(words)))
    calls = "".join(
        f"printf '%s\\n' '# Subtest: create' {shlex.quote(how + text)} | convert_tap_to_text\necho =\n"
        for (how, _), text in cases
    )
    done = subprocess.run(["sh"], input=(ours + calls).encode(), capture_output=True, check=True)
    assert done.stderr == b""
    for ((_, first), text), shown in zip(cases, done.stdout.decode().split("=\n"), strict=False):
        assert shown.startswith(first.rstrip()), (SEED, text, shown)
        lines = shown.splitlines()
        assert all(len(line) <= WIDTH or " " not in line for line in lines), (SEED, text, shown)
        assert all(line == line.rstrip() and line.isprintable() for line in lines), shown
        assert shown.split() == (first + text.replace("\x1b", "?")).split(), (SEED, text, shown)
        assert (COMMAND in shown) == (COMMAND in text), shown


@pytest.mark.parametrize(("columns", "width"), [(50, 49), (130, 129), (0, 79)])
def test_output_uses_the_width_of_the_terminal(ours: str, tmp_path: Path, columns: int, width: int) -> None:
    (tmp_path / "script").write_text(f"{ours}stty cols {columns}; echo '# {'x ' * 200}' | convert_tap_to_text")
    _, shown = run_on_terminal(["setsid", "--ctty", "--wait", "sh", "script"], tmp_path, dict(os.environ), "")
    assert max(map(len, shown.splitlines())) == width, shown


def test_a_refusal_that_ask_pages_uses_the_width_of_the_terminal(ours: str, tmp_path: Path) -> None:
    commands = f"is_part_of_ask=yes; stty cols 130; echo '# {'x ' * 200}' | convert_tap_to_text | cat"
    (tmp_path / "script").write_text(ours + commands)
    _, shown = run_on_terminal(["setsid", "--ctty", "--wait", "sh", "script"], tmp_path, dict(os.environ), "")
    assert max(map(len, shown.splitlines())) == 129, shown


def test_lines_are_not_wrapped_for_pvegen_run(ours: str) -> None:
    shown = subprocess.check_output(
        ["sh"], input=f"{ours}PVEGEN_RUN=yes; echo '# {'x ' * 200}' | convert_tap_to_text", text=True
    )
    assert shown.count("\n") == 1


def test_pvegen_run_merges_rows_by_their_marker(ours: str, capsys: pytest.CaptureFixture[str]) -> None:
    tap = "# Subtest: time\n    not ok 1 - no server\n"
    shown = subprocess.check_output(
        ["sh"], input=f"{ours}export PVEGEN_RUN=yes; printf '{tap}' | convert_tap_to_text", text=True
    )
    printer = NodePrinter("ab", merges=True)
    for node in "ab":
        for line in shown.replace("FAILED", "FEHLER").splitlines():
            printer.print_line(node, line)
    printer.flush()
    assert " ".join(capsys.readouterr().out.split()) == "a FEHLER time no server b Same findings as on a: time"


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("--groups=ops\n+-groups=\n-before 1\n+before 2", "in the plan: groups=ops at present: groups=(empty)"),
        ("+-groups=\n++groups=a", "in the plan: no such change at present: groups=(empty) apply would set: groups=a"),
    ],
)
def test_a_stale_plan_shows_the_planned_and_the_present_value(ours: str, lines: str, expected: str) -> None:
    program = f"""{ours}deviation_lines={shlex.quote(lines)}
    {{
        printf '%s\\n' '# Subtest: requirements' '    not ok 1 - plan: stale' '      ---' '      found: |2'
        label_deviation | sed 's/^/        /'
        printf '%s\\n' '      diff: |2' '        +-groups=' '      ...'
    }} | convert_tap_to_text"""
    shown = subprocess.check_output(["sh"], input=program, text=True)
    assert " ".join(shown.split()) == f"FAILED requirements plan: stale found: {expected}"


def test_a_long_first_change_is_cut_off_instead_of_left_out(ours: str) -> None:
    points = "".join(f"    ok {number} - changed: root-key/SHA256:{'k' * 43}: remove\n" for number in (1, 2))
    tap = f"# Subtest: root-keys\n{points}    1..2\nok 1 - root-keys\n"
    program = f"{ours}call=apply text=screen; printf %s {shlex.quote(tap)} | convert_tap_to_text"
    shown = subprocess.check_output(["sh"], input=program, text=True)
    assert shown.split() == ["done", "root-keys", f"root-key/SHA256:{'k' * 36}..."]
