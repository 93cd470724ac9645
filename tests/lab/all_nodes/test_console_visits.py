"""An administrator works at consoles of 80x25, with nothing but a bundle and its runbook."""

from __future__ import annotations

import os
import re
import shlex
from pathlib import Path

import pytest
from helpers import workstation
from helpers.terminal import Terminal
from scripts.firewall_support import CLUSTER_FW, QUESTION, at_real_console
from scripts.nodes import PASSWORD

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.membership.test_clusters import assert_receipts_show_complete_cluster
from lab.node import Node
from pvegen.build import build_clusters
from pvegen.bundle.contents import create_bundle_from_folder

pytestmark = pytest.mark.lab

ANNA = '\n[[user]]\nname = "anna@pve"\n[[acl]]\npath = "/"\nusers = ["anna@pve"]\nroles = ["Administrator"]\n'
ANSWERS = {
    "cancel -- $": "",
    "yes: $": "yes",
    r"\(yes/no.*\? $": "yes",
    "password: $": PASSWORD,
    "(anna@pve|again): $": "long enough",
}


def open_console(node: Node, command: str) -> Terminal:
    words = [*node.enter(), "sh", "-c", f'cd /root; {command}; echo "[status $?]"']
    return Terminal(words, Path("/"), os.environ, timeout=300)


def answer_prompts(console: Terminal, until: str = r"\[status \d+\]") -> str:
    """Answers all prompts before that text, and returns the typed keys."""
    typed = ""
    while True:
        console.answer("|".join([until, *ANSWERS]), "")
        answers = [answer for prompt, answer in ANSWERS.items() if re.search(prompt, console.lines[-1])]
        if not answers:
            return typed
        console.answer("", f"{answers[0]}\n")
        typed += f"{answers[0]}\n"


def visit(node: Node, command: str) -> str:
    """Runs a command, which must succeed, and returns its output."""
    with open_console(node, command) as console:
        typed = f"{command}\n{answer_prompts(console)}"
    print(f"Typed on {node.name}: {len(typed)} characters")
    assert "[status 0]" in console.lines
    return "\n".join(console.lines)


def carry_bundle(nodes: Lab, text: str, folder: Path) -> str:
    """Puts the bundle's files on each node, and returns its runbook."""
    view = workstation.load_view_from_text(text, folder)
    build_clusters([view], folder / "dist", check=False, lint=False, snippets=None)
    files = create_bundle_from_folder(folder / "dist" / view.description.cluster.name).files
    for node in nodes.node.values():
        for name, data in files.items():
            node.put(f"/root/{name}", data)
    return files["RUNBOOK.md"].decode()


def use_format_3(text: str) -> str:
    return re.sub(r"(?m)^format = \d", "format = 3", text)


@pytest.mark.parametrize("target", ["alt-p8", "pve-9"])
def test_one_visit_to_each_node_forms_a_cluster_and_one_command_changes_its_users(
    lab: MakeLab, target: str, tmp_path: Path
) -> None:
    text = (workstation.ROOT / "examples/mypve.toml").read_text() if target == "alt-p8" else description(target, 3)
    nodes = lab(text, password_login=True)
    commands = re.findall(r"(?m)^- \[ \] \S+ `(sh (pve\d)\.sh [^`]+)`", carry_bundle(nodes, text, tmp_path))
    assert [name for _, name in commands] == list(nodes.node)
    creation, join, *_ = [visit(nodes[name], command) for command, name in commands]
    assert re.findall(r"fingerprint is:? (SHA256:[\w+/]+)", join)[0] in "".join(creation.splitlines()[-24:])
    assert ("Allow that login" in creation) == (target == "alt-p8")
    visit(nodes[commands[-1][1]], "sh all_nodes.sh apply")
    assert not nodes["pve1"].exists("/run/pvegen/sshd_config")
    assert_receipts_show_complete_cluster(nodes, "/root/*.receipt")

    # Without the pool, the last script would be the first one again, which the node refuses as outdated.
    for tables in (ANNA, '\n[[pool]]\nname = "web"\n'):
        nodes.rebuild(use_format_3(text) + tables)
        nodes.carry("pve1")
        visit(nodes["pve1"], "sh pve1.sh apply --ask")
        for path in ("/etc/pve/user.cfg", "/etc/pve/priv/shadow.cfg"):
            assert ("anna" in nodes["pve1"].read(path)) == (tables == ANNA)


@pytest.mark.real
def test_a_real_console_confirms_the_firewall_on_the_same_terminal(lab: MakeLab) -> None:
    node = lab(description("pve-9", 1, tables=f'[firewall]\nmanagement = ["10.0.0.1"]\n{ANNA}'))["pve1"]
    # script provides a terminal of the node's own, which can be mounted there.
    command = ["script", "--quiet", "--return", "--command", at_real_console("sh pve1.sh apply --ask"), "/dev/null"]
    assert QUESTION in visit(node, shlex.join(command))
    assert "enable: 1" in node.read(CLUSTER_FW)
