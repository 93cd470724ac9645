"""`pvegen apply`, `apply --ask` and all_nodes.sh give the same answer in each scenario."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.account_support import format_table
from helpers.messages import has_command_message, has_script_message
from helpers.recordings import SECRET
from sandbox import Sandbox

from pvegen.node_output.cluster_report import parse_report
from pvegen.node_output.plans import plan_message
from pvegen.shell.snippets import Messages
from scripts.all_nodes.test_all_nodes import describe
from scripts.medium import ALL_NODES, Medium
from scripts.nodes import Nodes
from scripts.replay import FOLDER, Situation, replay_on_workstation, replay_with_all_nodes, replay_with_ask
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

# The exit statuses of the workstation and all_nodes.sh, and of a node's script, which has its own.
STATUSES = {
    "complete": (0, 0),
    "declined": (4, 2),
    "access remains": (4, 2),
    "incomplete": (4, 1),
    "failed": (1, 1),
    "refused": (1, 78),
    "interrupted": (130, 130),
}
SECTIONS = {"access": "console.access", "interrupts": "console.interruptions", "removes": "console.removals"}
BOTH = "pve1 apply, pve2 apply"
PAUSED = "pve1 apply, pause, pve2 apply"


class Scenario(NamedTuple):
    """A situation, and what each way must make of it.

    - `summary`: the SECTIONS that precede the question.
    - `events`: the effect. Only all_nodes.sh pauses, and --ask finishes one node before the next.
    - `unapplied_access`: the nodes whose access changes the ways for several nodes must name as pending.
    """

    situation: Situation
    summary: str
    events: str
    verdict: str
    unapplied_access: str = ""


SCENARIOS = {
    "addition": Scenario(Situation("addition"), "access interrupts", PAUSED, "complete"),
    "removal": Scenario(Situation("removal"), "interrupts removes", PAUSED, "complete"),
    "declined": Scenario(Situation("removal", answer="no"), "interrupts removes", "", "declined"),
    "remaining-access": Scenario(Situation("remaining-access"), "", BOTH, "access remains"),
    "secret": Scenario(Situation("secret"), "", f"{BOTH}, pve1 secret, pause, pve2 secret", "complete"),
    "skipped-secret": Scenario(Situation("skipped-secret", skips_secret=True), "", BOTH, "incomplete"),
    "failure": Scenario(Situation("failure"), "", "pve1 apply", "failed"),
    "failure-half-way": Scenario(Situation("failure-half-way"), "access", PAUSED, "failed", "pve2"),
    "withdrawal": Scenario(Situation("withdrawal"), "", BOTH, "complete"),
    "ctrl-c": Scenario(Situation("removal", interrupted_node="pve1"), "interrupts removes", "", "interrupted", "pve1"),
    "node-off": Scenario(Situation("node-off", absent_node="pve2"), "", "", "refused"),
}


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", "pve2") as sandbox:
        yield sandbox


def list_sections(output: str) -> list[str]:
    """Returns the SECTIONS that the output has, in the workstation's form or the console's."""
    found = []
    for category, key in SECTIONS.items():
        label, heading = plan_message(f"effect_{category}"), Messages().format_plain_message(key)
        if re.search(rf"(?m)^(  {label}  |{heading}:$)", output):
            found.append(category)
    return found


def advises_apply(output: str) -> bool:
    """Returns whether the last lines say how to continue."""
    ending = "\n".join(output.splitlines()[-2:])
    names_command = re.search(r"(?m)(pvegen|\.sh) apply( --ask| --node pve1)?$", ending)
    return bool(names_command) or has_command_message(ending, "workflow", "next_repeat")


@pytest.mark.ci
@pytest.mark.parametrize("name", SCENARIOS)
def test_all_ways_agree(name: str, box: Sandbox, tmp_path: Path) -> None:
    situation, summary, events, verdict, unapplied_access = SCENARIOS[name]
    remote = replay_on_workstation(situation, tmp_path)
    driven = replay_with_all_nodes(situation, box)
    asked = replay_with_ask(situation, box)
    print(remote.output, driven.output, asked.output, sep="\n\n")

    assert ", ".join(driven.events) == events
    assert remote.events == [event for event in driven.events if event != "pause"]
    assert asked.events == sorted(remote.events)
    assert (remote.status, asked.status) == (driven.status, asked.status) == STATUSES[verdict]
    for output in (remote.output, driven.output, asked.output):
        assert list_sections(output) == summary.split()
        assert has_script_message(output, "console.final_removals", count="1") == ("removes" in summary)
        assert advises_apply(output) == (verdict in ("incomplete", "failed", "refused", "interrupted"))
        assert bool(re.search(r"(?m)^Access remains .*user/bob@sso", output)) == (verdict == "access remains")
    for output in (remote.output, driven.output):
        assert ("no fault was found" in " ".join(output.split())) == (verdict == "complete")
        values = {"nodes": unapplied_access} if unapplied_access else {}
        assert has_command_message(output, "workflow", "access_unapplied", **values) == bool(unapplied_access)


def test_a_secret_reaches_no_further_node_without_a_yes_at_the_pause(box: Sandbox) -> None:
    situation = Situation("secret", answer_at_pause="no")
    stopped = replay_with_all_nodes(situation, box)
    assert (stopped.status, stopped.events[2:]) == (4, ["pve1 secret", "pause"])
    assert f"sh /root/pve1.sh secret {SECRET}" in stopped.output
    unattended = replay_with_all_nodes(situation, box, "main apply --yes")
    assert (unattended.status, unattended.events[2:]) == (0, ["pve1 secret", "pve2 secret"])


@pytest.mark.ci
@pytest.mark.parametrize(
    ("later_run", "keeps_receipts"),
    [
        ("read_members() { false; }; main verify", False),
        ("absent_node=pve1; pack_report() { false; }; main verify", False),
        ("prepare_node() { kill -s KILL $$; }; main verify", False),
        ("read_members() { false; }; main check", True),
        ("read_members() { echo cluster other; }; main verify", True),
    ],
    ids=["refused", "full", "killed", "check", "other-site"],
)
def test_a_run_without_a_report_withdraws_the_earlier_receipts(
    later_run: str, keeps_receipts: bool, box: Sandbox
) -> None:
    first_run = "(main apply --yes) && tar -r -f mypve.report pve1.plan"
    assert replay_with_all_nodes(Situation("addition"), box, f"{first_run}; {later_run}").status != 0
    report = parse_report("report", box.root.read(f"{FOLDER}/mypve.report"))
    assert set(report.files) == ({"pve1.plan", "pve1.receipt", "pve2.receipt"} if keeps_receipts else {"pve1.plan"})


@pytest.mark.weekly
def test_each_way_undoes_what_each_other_way_has_applied(tmp_path: Path) -> None:
    with Nodes(describe(count=1)) as nodes:
        node = nodes["pve1"]
        workstation, medium = SSHWorkstation(nodes, tmp_path), Medium(node, tmp_path)
        for number, way in enumerate(["workstation", "ask", "all", "workstation", "all", "ask", "workstation"]):
            text = describe(format_table("[[user]]", name=f"user{number}@pam"), count=1)
            if way == "workstation":
                (tmp_path / "cluster.toml").write_text(text, "utf-8")
                done = workstation.pvegen("apply", "--yes", "--allow-removals")
                assert done.returncode == 0, done.stdout + done.stderr
            else:
                medium.carry(text)
                medium.run(0, f"{ALL_NODES} apply" if way == "all" else "sh mypve/pve1.sh apply --ask")
            assert re.findall(r"user:user(\d)@", node.read("/etc/pve/user.cfg")) == [str(number)]
