"""The node scripts still give the results that test_ways_to_apply.py replays."""

from __future__ import annotations

import hashlib
import re
import time

import pytest
from helpers.account_support import declare_account, format_table
from helpers.recordings import SECRET, RecordedRun, load_recording, save_recording
from sandbox.patience import LONGEST

from scripts.all_nodes.test_all_nodes import describe, nodes
from scripts.nodes import Nodes, is_quorate

__all__ = ["nodes"]
pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

RESTART = format_table("[[file]]", path="/etc/default/site", content="A=1\n", restart="cron")
EVE = format_table("[[user]]", name="eve@pam")
# No plan removes a user whom the realm would create again at the next login.
SSO = format_table(
    "[[realm]]", name="sso", type="openid", issuer_url="https://sso.example.org", client_id="pve", autocreate=True
)
BOB = SSO + format_table("[[user]]", name="bob@sso")
SECRET_FILE = format_table("[[file]]", path=SECRET.removeprefix("file"), secret=True)
AGENT = format_table(
    "[[file]]", path="/opt/agent", url="file:///root/agent", sha256=hashlib.sha256(b"agent").hexdigest()
)
# Each change follows the one before it.
CHANGES = {
    "addition": (describe(RESTART + EVE + BOB), "plan apply verify"),
    "removal": (describe(BOB), "plan apply verify"),
    "failure": (describe(BOB + AGENT), "plan apply"),
    "withdrawal": (describe(BOB), "plan apply verify"),
    "skipped-secret": (describe(BOB + SECRET_FILE), "plan apply verify"),
    "secret": (describe(BOB + SECRET_FILE), "plan apply secret plan verify"),
    "remaining-access": (describe(SSO + SECRET_FILE), "plan apply verify"),
}
ARGUMENTS = {
    "plan": "/root/plan --receipt /root/receipt",
    "apply": "--plan /root/plan --receipt /root/receipt",
    "secret": f"{SECRET} --data-file /etc/hostname",
    "verify": "--receipt /root/receipt",
}


def record_run(nodes: Nodes, name: str, action: str) -> RecordedRun:
    node = nodes[name]
    done = node.run(f"rm -f /root/receipt; sh /root/{name}.sh {action} {ARGUMENTS[action]} --tap", timeout=300)
    if is_quorate(node):
        nodes.wait_for_replication()
    assert done.status in (0, 1, 2, 78), done.stdout + done.stderr
    receipt = node.read("/root/receipt") if action != "secret" else ""
    plan = node.read("/root/plan") if action == "plan" and done.status != 78 else ""
    return RecordedRun(name, action, done.status, done.stdout, receipt, plan)


def record_change(nodes: Nodes, actions: str) -> list[RecordedRun]:
    runs = []
    for action in actions.split():
        for name in nodes.node:
            runs.append(record_run(nodes, name, action))
            if action != "verify" and runs[-1].status not in (0, 2):
                # With --ask, each earlier node has been verified.
                applied = [run.node for run in runs[:-1] if run.action == "apply"]
                return runs + [record_run(nodes, earlier, "verify") for earlier in applied]
    return runs


def list_decisive_lines(run: RecordedRun) -> list[str]:
    pattern = r"(?m)^(?:(?:change|mark|access|secret|id) .*|step \S+ (?:waits|failed))$"
    return [f"{run.node} {run.action} {run.status}", *re.findall(pattern, run.plan + run.receipt)]


def compare_with_recording(nodes: Nodes, name: str, text: str, actions: str, renew: bool) -> None:
    nodes.rebuild(text)
    runs = record_change(nodes, actions)
    if renew:
        save_recording(name, runs)
    assert list(map(list_decisive_lines, runs)) == list(map(list_decisive_lines, load_recording(name))), name


def test_the_recordings_of_a_series_of_changes_are_current(nodes: Nodes, renew: bool) -> None:
    for node in nodes.node.values():
        node.run("systemctl start cron; echo damaged >/root/agent").check()
    for name, (text, actions) in CHANGES.items():
        compare_with_recording(nodes, name, text, actions, renew)


def test_the_recordings_with_a_faulty_second_node_are_current(nodes: Nodes, renew: bool) -> None:
    nodes["pve1"].put("/root/agent", "agent")
    nodes["pve2"].put("/root/agent", "damaged")
    tables = AGENT + declare_account("carol")
    compare_with_recording(nodes, "failure-half-way", describe(tables), "plan apply", renew)

    nodes.node.pop("pve2").save()
    deadline = time.monotonic() + 30 * LONGEST
    while is_quorate(nodes["pve1"]):
        assert time.monotonic() < deadline
        time.sleep(0.2)
    impatient = re.sub(r"quorum = \d+", "quorum = 2", describe(tables + EVE))
    compare_with_recording(nodes, "node-off", impatient, "plan apply verify", renew)
