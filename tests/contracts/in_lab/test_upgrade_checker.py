"""pve8to9: its exit status, summary and colours (PVE::CLI::pve8to9, checklist). Proxmox VE 9 has it too."""

import re
from collections.abc import Iterator

import pytest
from lab.cluster import Lab
from lab.node import Node
from lab.upgrade_checker import render_checker

from .support import ON_CLUSTER

pytestmark = ON_CLUSTER
FAULT = "FAIL: systemd unit 'pvescheduler.service' is in state 'inactive'"


@pytest.fixture
def node(cluster: Lab) -> Iterator[Node]:
    """Yields a node on which the checker finds FAULT."""
    pve1 = cluster["pve1"]
    if not cluster.is_real:
        pve1.put("/usr/bin/pve8to9", render_checker(8), 0o755)
        pve1.put("/root/fails", f"{FAULT}\n")
    pve1.run("systemctl stop pvescheduler").check()
    yield pve1
    pve1.run("systemctl start pvescheduler").check()


@pytest.mark.parametrize("variable", ["ANSI_COLORS_DISABLED", "NO_COLOR"])
def test_the_summary_has_lines_that_begin_like_findings(node: Node, variable: str) -> None:
    """The exit status is 0 despite failures, and only `FAIL:` and `WARN:`, with the colon, mark a finding."""
    text = node.run("pve8to9 --full", env={variable: "1"}, timeout=120).check().stdout
    lines = text.splitlines()
    assert FAULT in lines and "\x1b" not in text
    for finding, summary in (("FAIL:", "FAILURES:"), ("WARN:", "WARNINGS:")):
        assert f"{summary} {sum(line.startswith(finding) for line in lines)}" in lines


def test_colours_are_used_in_a_pipe(node: Node) -> None:
    text = node.run("pve8to9 --full | cat", timeout=120).check().stdout
    assert f"\x1b[1;31m{FAULT}\n" in text and not re.search(r"(?m)^FAIL:", text)
