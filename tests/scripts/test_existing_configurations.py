"""Nodes as people have them: what is on one before the script runs is there afterwards, or is refused by name.

Each file of tests/fixtures/nodes is one node:

    about      what people have there, and what is right
    target     the description's, and the system
    node       further lines of the node's table; cluster, network: of those tables
    [nics]     NAME = addresses, as the installer has them; eth0 where there are none
    [files]    laid over the node's own before it boots
    unplugged  a NIC without a cable
    before     shell, run on the node once it is up
    words      further words of each call, such as "--only bridge"; that is what stands there where nothing does
    right      shell that succeeds where nothing was lost: after `apply`, and once more after a reboot
    boots      false where what is looked at does not outlive a reboot anyway
    back       shell that succeeds after `rollback`
    refusal    instead: a pattern for what the refusal says, its advice included
"""

from __future__ import annotations

import re
import tomllib
from pathlib import Path
from typing import Any

import pytest
from sandbox import Sandbox, Switch

from scripts import support

pytestmark = pytest.mark.sandbox

NODES = sorted((support.ROOT / "tests" / "fixtures" / "nodes").glob("*.toml"))
CI = {"masqueraded-guests", "routes-of-the-nic", "written-by-the-web-interface"}
"""Those that each submission runs."""


def description(case: dict[str, Any]) -> str:
    """One node without a cluster, its address 10.0.0.251 unless the case says otherwise."""
    node = case.get("node", "")
    own = node.partition("[[")[0]
    lines = ["format = 1", "[cluster]", 'name = "alone"', f'target = "{case["target"]}"', 'domain = "example.org"']
    lines += [case.get("cluster", ""), "[network]", case.get("network", 'gateway = "10.0.0.1"'), "[[node]]"]
    lines += ['name = "pve1"', *([] if re.search("^address =", own, re.M) else ['address = "10.0.0.251/24"'])]
    lines += [*([] if re.search("^nic =", own, re.M) else ['nic = "eth0"']), node]
    return "\n".join(lines) + "\n"


def network(box: Sandbox) -> str:
    """Addresses, routes, rules and ports, but for what IPv6 makes by itself, in its own time."""
    shown = "ip -o address | sed 's/valid_lft.*//'; ip route show table all; ip rule; bridge link"
    return box.run(f"{{ {shown}; }} | grep -v -E 'fe80:|ff00:|tentative'").check().stdout


def said(run: support.Run) -> str:
    """All failures, each with its advice."""
    return "\n".join(f"{point.description}\n{(point.yaml or {}).get('help', '')}" for point in run.tap.failures())


@pytest.mark.parametrize("path", [pytest.param(p, id=p.stem, marks=[pytest.mark.ci] * (p.stem in CI)) for p in NODES])
def test_nothing_is_lost(path: Path) -> None:
    case = tomllib.loads(path.read_text("utf-8"))
    words = case.get("words", "--only bridge").split()
    files = {name: text.encode() for name, text in case.get("files", {}).items()}
    nics = case.get("nics", {"eth0": ["10.0.0.251/24"]})
    held = ["pve-cluster", "pveproxy"]
    switch = Switch("10.0.0.1/24", "10.0.0.2/24", "fd00:5::1/64")
    if "unplugged" in case:
        switch.cable("pve1", case["unplugged"], plugged=False)
    with (
        switch,
        Sandbox(case["target"], "pve1", nics, switch=switch, files=files, real_network=True, held=held) as box,
    ):
        box.put(support.PLACE, support.build(description(case))["pve1"], 0o755)
        if "before" in case:
            box.run(case["before"]).check()
        if "refusal" in case:
            before, disk = network(box), support.picture(box, skip=[support.LOG])
            refused = support.apply(box, *words).expect(78)
            assert re.search(case["refusal"], said(refused)), said(refused)
            assert network(box) == before
            assert support.untouched(disk, support.picture(box, skip=[support.LOG])) == []
            return
        support.apply(box, *words).expect(0)
        box.run(case["right"]).check()
        support.run(box, "verify", *words).expect(0)
        assert support.run(box, "check", *words).expect(0).changes == 0
        if case.get("boots", True):
            box.reboot()
            box.run(case["right"]).check()
            support.run(box, "verify", *words).expect(0)
        if "back" in case:
            support.run(box, "rollback", *words).expect(0)
            box.run(case["back"]).check()
