"""Real-world nodes: the script preserves their existing configuration, or refuses and names the obstacle.

Each file of tests/fixtures/nodes is one node:

    about      the existing configuration and the expected behaviour
    target     the description's target, which is also the sandbox's system
    node       extra lines for the node's table; `cluster` and `network` do the same for those tables
    [nics]     NAME = addresses, as set by the installer; the default is eth0
    [files]    files that replace the node's own before it boots
    unplugged  a NIC without a cable
    before     shell code that runs on the node once it is up
    words      extra arguments for each command; the default is "--only bridge"
    right      shell code that succeeds if nothing was lost; it runs after `apply` and again after a reboot
    boots      false if the checked state does not survive a reboot anyway
    back       shell code that succeeds after `rollback`
    refusal    if a refusal is expected instead: a pattern for its message, including the advice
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
"""The cases that CI runs for each submission."""


def build_description(case: dict[str, Any]) -> str:
    """Returns the description of a standalone node. Its address is 10.0.0.251 unless the case sets another."""
    node = case.get("node", "")
    own = node.partition("[[")[0]
    lines = ["format = 3", "[cluster]", 'name = "alone"', f'target = "{case["target"]}"', 'domain = "example.org"']
    lines += [case.get("cluster", ""), "[network]", case.get("network", 'gateway = "10.0.0.1"'), "[[node]]"]
    lines += ['name = "pve1"', *([] if re.search("^address =", own, re.M) else ['address = "10.0.0.251/24"'])]
    lines += [*([] if re.search("^nic =", own, re.M) else ['nic = "eth0"']), node]
    return "\n".join(lines) + "\n"


def read_network(box: Sandbox) -> str:
    """Returns addresses, routes, rules and bridge ports, except those that IPv6 configures asynchronously."""
    shown = "ip -o address | sed 's/valid_lft.*//'; ip route show table all; ip rule; bridge link"
    return box.run(f"{{ {shown}; }} | grep -v -E 'fe80:|ff00:|tentative'").check().stdout


def format_failures(run: support.Run) -> str:
    """Returns all failures, each with its advice."""
    return "\n".join(f"{point.description}\n{(point.yaml or {}).get('help', '')}" for point in run.tap.failures())


@pytest.mark.parametrize("path", [pytest.param(p, id=p.stem, marks=[pytest.mark.core] * (p.stem in CI)) for p in NODES])
def test_an_existing_configuration_is_preserved_or_refused(path: Path) -> None:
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
        box.put(support.PLACE, support.build(build_description(case))["pve1"], 0o755)
        switch.serve_dns(*tomllib.loads(case.get("network", "")).get("nameservers", ()))
        if "before" in case:
            box.run(case["before"]).check()
        if "refusal" in case:
            before, disk = read_network(box), support.take_snapshot(box, skip=[support.LOG])
            refused = support.apply(box, *words).expect(78)
            assert re.search(case["refusal"], format_failures(refused)), format_failures(refused)
            assert read_network(box) == before
            assert support.diff_snapshots(disk, support.take_snapshot(box, skip=[support.LOG])) == []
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
