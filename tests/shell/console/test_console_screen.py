"""The plans, the pager, the question and the prompts for secrets on a console of 80x25."""

from __future__ import annotations

import json
import os
import random
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.awk_support import AWKS, run_awk
from helpers.runtime_support import run_runtime
from helpers.saved_plan_support import HOSTS, JOIN, build_plan
from helpers.terminal import CTRL_C, Terminal

from pvegen.node_output.secret_kinds import KINDS, get_secret_kind

GRANT = """change access command pveum
title anna has a role: run pveum aclmod
run pveum aclmod / --users anna{number}@pve --roles Administrator
mark changes-access"""
REMOVAL = """change exclusive removal user/bob@pve
title user/bob@pve: remove
mark irreversible
run pveum userdel bob@pve
with token/bob@pve!ci
mark removes"""
LONG_FILE = "change files file /etc/motd\ntitle /etc/motd: create\n" + "\n".join(f"+line {n}" for n in range(60))


def show_plans(folder: Path, *plans: bytes, awk: str = AWKS[0]) -> str:
    for number, plan in enumerate(plans):
        (folder / f"{number}.plan").write_bytes(plan)
    return run_runtime(f"stty() {{ echo 25 80; }}; print_plans {folder}/*.plan", awk=awk)


def open_console(folder: Path, commands: str, *changes: str) -> Terminal:
    """Runs the commands with nothing but the two shared files, beside the file "plan"."""
    pieces = workstation.get_renderer().get_runtime("etcnet").pieces
    shared = "".join(one.text for one in pieces if one.name.startswith(("console/screen.", "console/prompts.")))
    (folder / "script").write_text(f"set -u\n{shared}{commands}\n")
    (folder / "plan").write_bytes(build_plan("pve1", *changes))
    return Terminal(["sh", "script"], folder, {**os.environ, "LC_ALL": "C"})


@pytest.mark.parametrize("awk", AWKS)
def test_equal_changes_are_shown_once_and_critical_ones_last(awk: str, tmp_path: Path) -> None:
    header = "warning watch: the timer ends\nmanual access: user/a waits: run sh pve1.sh secret user/a\n"
    first = build_plan("pve1", REMOVAL, GRANT.format(number=1), HOSTS.format(before=1), header=header)
    second = build_plan("pve2", JOIN, HOSTS.format(before=2), header=header)
    assert show_plans(tmp_path, first, second, awk=awk).strip().split("\n\n") == [
        "Changes:\n  pve1, pve2: names\n    /etc/hosts: change\n"
        "       127.0.0.1  localhost\n      +10.0.0.1 pve1.example.org pve1",
        "Secrets that need a value:\n  pve1, pve2: user/a",
        "Access changes:\n  pve1: access\n    pveum aclmod / --users anna1@pve --roles Administrator",
        "Irreversible:\n  pve2: join\n    pvecm add 10.0.0.1",
        "Removals:\n  pve1: exclusive\n    user/bob@pve: remove\n"
        "      pveum userdel bob@pve\n      also removes token/bob@pve!ci",
        "Warnings:\n  pve1, pve2: watch: the timer ends",
        "All changes: 4. Access changes: 1. Irreversible: 1. Removals: 1.",
    ]


def test_pruning_is_not_called_the_removal_of_an_object(tmp_path: Path) -> None:
    change = "change backup removal job/a/backups\nmark irreversible\nmark removes"
    plan = build_plan("pve1", change, header="removal job/a/backups: prunes the backups of guest 100\n")
    assert "\n    job/a: prunes the backups of guest 100\n" in show_plans(tmp_path, plan)


@pytest.mark.parametrize("awk", AWKS)
def test_wrapping_loses_nothing_and_passes_no_control_character(awk: str) -> None:
    text = "".join(random.Random(1).choices(["word", " ", " " * 30, "ж" * 45, "€", "\t", "\x1b", "\r", "\n"], k=3000))
    wrapped = run_awk(["console/wrap"], stdin=text, awk=awk, variables={"Width": "79"})
    assert max(len(row.encode()) for row in wrapped.split("\n")) == 79
    assert "".join(wrapped.split()) == "".join(text.replace("\x1b", "?").replace("\r", "?").split())


@pytest.mark.not_quick
def test_only_routine_changes_can_be_skipped(tmp_path: Path) -> None:
    grants = [GRANT.format(number=number) for number in range(30)]
    with open_console(tmp_path, "confirm_plans Notice plan", *grants, LONG_FILE) as terminal:
        terminal.answer("cancel -- ", "s\n")
        terminal.answer("cancel -- ", "s\n")
        terminal.answer("Type yes: ", "\n")
        terminal.answer("Type yes: ", "y\n")
        terminal.answer("Type yes: ", "yes\n")
        assert terminal.finish() == 0
    assert [row for row, line in enumerate(terminal.lines, 1) if line.startswith("-- More")] == [25, 38]
    assert sum("Administrator" in line for line in terminal.lines) == 30
    assert terminal.lines[-6:-4] == ["All changes: 31. Access changes: 30.", "Notice"]


@pytest.mark.not_quick
@pytest.mark.parametrize(("change", "keys"), [(JOIN, "n\n"), (JOIN, "\x04"), (LONG_FILE, "q\n")], ids=["n", "end", "q"])
def test_nothing_but_yes_approves(change: str, keys: str, tmp_path: Path) -> None:
    with open_console(tmp_path, "confirm_plans '' plan", change) as terminal:
        terminal.answer("yes: |cancel -- ", keys)
        assert terminal.finish() == 1


@pytest.mark.parametrize(("change", "status"), [(JOIN, 0), (f"{JOIN} --force", 1), (REMOVAL, 1)], ids=range(3))
def test_a_plan_is_covered_only_by_the_same_changes(change: str, status: int, tmp_path: Path) -> None:
    (tmp_path / "old").write_bytes(build_plan("pve1", f"{JOIN}\nmark conditional", LONG_FILE))
    (tmp_path / "new").write_bytes(build_plan("pve1", change))
    assert run_runtime(f"is_plan_covered {tmp_path}/new {tmp_path}/old; echo $?") == f"{status}\n"


@pytest.mark.parametrize("name", [*KINDS, "storage/nas"])
def test_the_console_and_the_workstation_agree_on_each_kind_of_secret(name: str) -> None:
    kind = get_secret_kind(name)
    commands = [f"get_secret_{field} {name}" for field in ("form", "scope")]
    commands += [f"is_secret_{test} {name} && echo True || echo False" for test in ("chosen", "needed_to_plan")]
    expected = [kind.form, kind.scope, str(kind.is_chosen), str(kind.precedes_plan)]
    assert run_runtime("\n".join(commands)).split() == expected


@pytest.mark.not_quick
def test_a_mistyped_password_is_requested_again(tmp_path: Path) -> None:
    with open_console(tmp_path, 'prompt_secret user/anna@pve pve1 && printf %s "$secret_value" >value') as terminal:
        for first in ("hunter", " hunter\\2 "):
            terminal.answer("anna@pve: ", f"{first}\n")
            terminal.answer("again: ", " hunter\\2 \n")
        assert terminal.finish() == 0
    assert (tmp_path / "value").read_text() == " hunter\\2 "
    assert "hunter" not in "".join(terminal.lines)


@pytest.mark.not_quick
def test_an_interrupted_prompt_restores_the_echo(tmp_path: Path) -> None:
    with open_console(tmp_path, "trap 'stty -a; exit 130' INT; prompt_secret storage/nas pve1") as terminal:
        terminal.answer("storage/nas: ", CTRL_C)
        assert terminal.finish() == 130
    assert "echo" in " ".join(terminal.lines).split()


@pytest.mark.parametrize("awk", AWKS)
def test_removals_are_ranked_and_one_except_line_keeps_those_of_all_nodes(awk: str, tmp_path: Path) -> None:
    names = [f"root-key/laptop of user {number}" for number in range(9)]
    header = 'removal job/all: the only backup job\nremoval user/bob@pve\nkeep To keep them:\nexcept = ["job/all"]\n'
    first = build_plan("pve1", REMOVAL, "change exclusive removal job/all", header=header)
    second = build_plan("pve2", header=f"keep To keep them:\nexcept = {json.dumps(['job/all', *names])}\n")
    removals, advice, _ = show_plans(tmp_path, first, second, awk=awk).strip().split("\n\n")
    assert removals.splitlines()[2:4] == ["    remove job/all: the only backup job", "    remove user/bob@pve"]
    assert tomllib.loads(advice.removeprefix("To keep them:")) == {"except": ["job/all", *names]}


def test_a_plan_pins_the_launcher_without_showing_its_source() -> None:
    describe = "step=bundle; describe_content /usr/local/sbin/pvegen-bundle"
    first, second = (run_runtime(f"{describe} 'echo {word}' 755").splitlines() for word in ("one", "two"))
    assert [line.split()[0] for line in first] == ["file", "before", "after", "mode", "info"]
    assert [line.split()[0] for line in first if line not in second] == ["after"]
