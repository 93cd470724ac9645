"""The node's own part names every path and command that the node's plan has."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator

import pytest

from scripts import support
from scripts.conftest import Make
from scripts.plan_support import OBJECTS, PlannedChange, make_plan, parse_changes

pytestmark = pytest.mark.sandbox

OFFICE = (support.EXAMPLES / "office.toml").read_text("utf-8")
HOST_TABLES = """
[kernel]
parameters = ["quiet"]
blacklist = ["nouveau"]
[sysctl]
vm.swappiness = 10
[web]
allow = ["10.0.0.0/24"]
[firewall]
management = ["10.0.0.0/24"]
[[account]]
name = "anna"
[[file]]
path = "/etc/systemd/system/backup.service.d/site.conf"
content = "[Service]\\n"
"""
# These commands are neither irreversible nor interrupt a service.
HARMLESS = re.compile(r"mkdir .*|sysctl -w .*|pvesh (create|set) /cluster/(backup|options)\b.*")


def extract_own_part(script: str) -> str:
    """Returns the node's own part as one line, so that the line breaks of its comments do not matter."""
    own_part = script.partition("\nset -u\n")[2].partition("\n# =====")[0]
    return re.sub(r"\s*\n\s*#?\s*", " ", own_part)


def list_required_texts(change: PlannedChange) -> Iterator[str]:
    """Yields the path of a change, and the start of its commands: all up to the options if they are irreversible."""
    if change.name.startswith("/"):
        yield change.name
    for line in change.lines:
        command = line.removeprefix("run ")
        if command == line or HARMLESS.fullmatch(command):
            continue
        program, *words = shlex.split(command.partition(" -")[0])
        is_complete = "mark irreversible" in change.lines or (change.kind, program) == ("network", "systemctl")
        yield " ".join([program, *(words if is_complete else words[: 2 if program == "ip" else 1])])
        if program == "systemctl":
            yield from words[1:]


def find_unnamed(text: str, node: str, plan: str) -> tuple[set[str], set[str]]:
    """Returns the planned paths and commands, and those of them that the node's own part lacks."""
    own_part = extract_own_part(support.build(text)[node])
    required = {one for change in parse_changes(plan) for one in list_required_texts(change)}
    return required, {one for one in required if not re.search(rf"(?<![\w/.-]){re.escape(one)}(?![\w-])", own_part)}


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("node", "expected"),
    [
        ("pve1", {"pvecm create mypve", "/etc/corosync/corosync.conf", "/etc/net/ifaces/eth0/ipv4address"}),
        ("pve2", {"pvecm add 10.0.0.251", "systemctl stop network", "/root/.ssh/id_rsa"}),
    ],
    ids=["pve1", "pve2"],
)
def test_the_own_part_of_the_wiki_names_all_that_is_planned(make: Make, node: str, expected: set[str]) -> None:
    box = make(support.WIKI, node, key=False)
    required, unnamed = find_unnamed(support.WIKI, node, make_plan(box, path=f"/root/{node}.sh"))
    assert (expected - required, unnamed) == (set(), set())


@pytest.mark.ci
@pytest.mark.parametrize(("node", "command"), [("pve1", "pvecm create office"), ("pve2", "pvecm add 192.168.10.11")])
def test_the_own_part_of_the_office_names_all_that_is_planned(make: Make, node: str, command: str) -> None:
    nics = {"nic0": [f"192.168.10.1{node[-1]}/24"], "nic1": []}
    box = make(OFFICE, node, key=False, nics=nics, gateway="192.168.10.1")
    box.put("/etc/resolv.conf", "nameserver 192.168.10.1\n")
    required, unnamed = find_unnamed(OFFICE, node, make_plan(box, path=f"/root/{node}.sh"))
    assert ({command, "ifreload", "/etc/network/interfaces"} - required, unnamed) == (set(), set())


@pytest.mark.weekly
def test_the_own_part_names_all_that_is_planned_for_further_tables(make: Make) -> None:
    text = support.ONE.format(target="pve-9").replace("eth0", "nic0") + OBJECTS + HOST_TABLES
    required, unnamed = find_unnamed(text, "pve1", make_plan(make(text, system="pve-9:iso-lvm")))
    assert ("/etc/systemd/system/pvegen-watch.timer" in required, unnamed) == (True, set())
