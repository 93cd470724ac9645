"""All printed instructions lead the same way, with few visits and keys."""

from __future__ import annotations

import hashlib
import io
import re
from itertools import groupby
from pathlib import Path

import pytest
from helpers import workstation
from helpers.change_support import describe_cluster
from helpers.messages import has_command_message
from helpers.runbook_support import extract_section
from helpers.setup_page import list_page_commands

from pvegen.build import build_clusters
from pvegen.bundle.archive import unpack_tar
from pvegen.bundle.contents import START
from pvegen.bundle.next_steps import format_next_steps
from pvegen.main import run
from pvegen.runbook.change import MARKDOWN, render_change_runbook
from pvegen.targets import load_builtin_target

pytestmark = pytest.mark.not_quick

SIGNERS = '[bundle]\nsigners = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN/3NPUKty6b20XE7nSS+MVoln74yNK8ZfPLLOKRgS5X a"]\n'


def list_visits(runbook: str) -> list[tuple[str, list[str]]]:
    """Returns the node and the commands of each uninterrupted stay at a console."""
    tasks = re.findall(r"(?m)^- \[ \] \*\*(\w+)\*\*: (?:`([^`]+)`)?", runbook)
    stays = groupby(tasks, key=lambda task: task[0])
    return [(node, [command for _, command in stay if command]) for node, stay in stays]


@pytest.mark.parametrize("tables", [SIGNERS, ""], ids=["signers", "no-signers"])
def test_forming_three_nodes_takes_one_visit(tmp_path: Path, tables: str, capsys: pytest.CaptureFixture[str]) -> None:
    view = workstation.load_view_from_text(describe_cluster(1, 2, 3, more=tables), tmp_path)
    build_clusters([view], tmp_path / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    assert run(["bundle", str(tmp_path / "dist/mypve"), "-o", str(tmp_path)]) == 0
    data = (tmp_path / "mypve.tar").read_bytes()
    bundle = unpack_tar("mypve.tar", data)
    files, next_steps = bundle.files, format_next_steps(bundle, tmp_path / "mypve.tar", data)
    # With signers, the bundle must be signed first.
    assert (next_steps in capsys.readouterr().out) == (not tables)
    assert has_command_message(next_steps, "bundle", "next_page", page=tmp_path / "mypve.tar.html")
    applies = ["sh all_nodes.sh apply", *re.findall(r"(?m)^  (.+)", next_steps)]
    assert applies[1:] == ["pvegen-bundle /usb/mypve.tar"] * bool(tables)

    places, commands = zip(*list_page_commands((tmp_path / "mypve.tar.html").read_text()), strict=True)
    assert places == (*["pve1"] * 9, "workstation")
    assert commands[6:] == (applies[0], "cp /root/mypve.report /usb", "umount /usb", "pvegen receipts mypve.report")
    digits = hashlib.sha256(data).hexdigest()[:32]
    assert f"^{digits} " in commands[4] and len(commands[4]) <= 78

    start_page, runbook = files[START].decode(), files["RUNBOOK.md"].decode()
    assert "\n".join(commands[1:6]).replace(digits, "DIGITS") in runbook
    own_consoles = [f"sh pve{number}.sh apply --ask" for number in (1, 2, 3)]
    one_console, _, each_console = extract_section(runbook, "Procedure").partition("### Or visit")
    assert list_visits(one_console) == [("pve1", applies[:1])]
    assert list_visits(each_console) == [
        ("pve1", own_consoles[:1]),
        ("pve2", own_consoles[1:2]),
        ("pve3", [own_consoles[2], applies[-1]]),
    ]

    update = applies[-1].removesuffix(" apply") + " update"
    for command in (update, "sh /root/update.sh stop --all", "sh /root/update.sh start"):
        assert command in runbook
    assert not re.search(r"\.sh\b|/usb|pvegen-bundle", start_page), "it repeats no procedure"


@pytest.mark.parametrize(
    ("old_tables", "apply_all"),
    [(SIGNERS, "pvegen-bundle /usb/mypve.tar"), ("", "sh /root/mypve/all_nodes.sh apply")],
    ids=["known-signer", "new-signer"],
)
def test_adding_a_node_takes_one_visit(tmp_path: Path, old_tables: str, apply_all: str) -> None:
    old = workstation.load_view_from_text(describe_cluster(1, 2, 3, more=old_tables), tmp_path)
    new = workstation.load_view_from_text(describe_cluster(1, 2, 3, 4, more=SIGNERS), tmp_path)
    names = [node.name for node in new.nodes]
    runbook = render_change_runbook(old, new, load_builtin_target("pve-9"), names, [], {})[MARKDOWN]
    one_console, _, own_console = runbook.partition("at its own console")
    [(member, (_preparation, *commands))] = list_visits(one_console)
    assert (member, commands) == ("pve1", [apply_all])
    (_, admission), join, finish = list_visits(own_console)
    assert "sh pve1.sh admit" in admission
    assert (join, finish) == (("pve4", ["sh pve4.sh apply --ask"]), ("pve1", ["sh pve1.sh close"]))


@pytest.mark.parametrize(
    ("target", "packages", "has_medium"), [("pve-9", "nut", True), ("pve-9", "", False), ("alt-p11", "nut", False)]
)
def test_bundle_says_when_a_medium_is_needed(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], target: str, packages: str, has_medium: bool
) -> None:
    text = workstation.describe_small_cluster(target=target) + f"[packages]\ninstall = {packages.split()}\n"
    view = workstation.load_view_from_text(text, tmp_path)
    build_clusters([view], tmp_path / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    assert run(["bundle", str(tmp_path / "dist/small"), "-o", str(tmp_path)]) == 0
    output = capsys.readouterr().out
    assert has_command_message(output, "bundle", "next_packages") == bool(packages)
    assert ("pvegen medium --first-visit DIR --keyring FILE" in output) == has_medium


@pytest.mark.parametrize(
    ("nodes", "time", "is_told"), [(2, "", True), (2, '[time]\nservers = ["pve1"]\n', False), (1, "", False)]
)
def test_bundle_says_when_several_nodes_have_no_time_server(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], nodes: int, time: str, is_told: bool
) -> None:
    text = workstation.describe_small_cluster()
    text = "[[node]]".join(text.split("[[node]]")[: nodes + 1]) + time
    view = workstation.load_view_from_text(text, tmp_path)
    build_clusters([view], tmp_path / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    assert run(["bundle", str(tmp_path / "dist/small"), "-o", str(tmp_path)]) == 0
    assert has_command_message(capsys.readouterr().err, "bundle", "no_time_servers") == is_told


def test_a_standalone_node_creates_the_cluster_before_another_joins(tmp_path: Path) -> None:
    old = workstation.load_view_from_text(describe_cluster(1, more=SIGNERS), tmp_path)
    new = workstation.load_view_from_text(describe_cluster(1, 2, more=SIGNERS), tmp_path)
    runbook = render_change_runbook(old, new, load_builtin_target("pve-9"), ["pve1", "pve2"], [], {})[MARKDOWN]
    one_console, _, _ = runbook.partition("at its own console")
    assert "This creates the cluster, and joins `pve2`" in one_console
    assert list_visits(one_console) == [
        ("pve1", ["mkdir -p /usb && mount /dev/sdX1 /usb", "pvegen-bundle /usb/mypve.tar"])
    ]
