"""The quorum device: set up by the last node's script, or by the command that it shows; healthy only if it gives a vote."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from .nodes import Nodes, description
from .qdevice_support import DOWN, SETUP, SSH, UP
from .support import Run

pytestmark = pytest.mark.sandbox

DEVICE = '[qdevice]\naddress = "10.0.0.9"\n'
WHAT = "the QDevice at 10.0.0.9 is not configured in this cluster"
VOTES = "the QDevice is unreachable or does not give its vote"


@pytest.fixture(scope="module")
def formed() -> Iterator[Nodes]:
    """Two nodes in a cluster, whose description has a device; corosync's tools say that it votes."""
    with Nodes(description("alt-p11", 2, tables=DEVICE)) as nodes:
        for box in nodes.node.values():
            installed = "/var/lib/standin/packages"
            box.put(installed, box.read(installed) + "corosync-qdevice 3.0.3-alt1\n")
            tells(box, UP)
        nodes.form()
        yield nodes


def tells(box: Sandbox, table: str) -> None:
    box.put("/usr/sbin/corosync-quorumtool", f"#!/bin/sh\ncat <<'END'\n{table}END\n", 0o755)


def directive(done: Run, what: str = WHAT) -> str:
    """What a run says behind a point."""
    return next(line.partition(" # ")[2] for line in done.stdout.splitlines() if what in line)


def test_the_last_node_sets_it_up_or_shows_the_command(formed: Nodes) -> None:
    first, last = formed["pve1"], formed["pve2"]
    assert "script of pve2 sets up the QDevice" in directive(
        formed.call("pve1", "check").expect(0), "is configured in this cluster"
    )
    assert directive(formed.apply("pve2").expect(0)).startswith(
        "TODO run pvecm qdevice setup 10.0.0.9, while all nodes"
    )
    (missing,) = formed.verify("pve1").expect(1).tap.failures()
    assert missing.description == WHAT and missing.yaml["help"].startswith("run pvecm qdevice setup 10.0.0.9")
    # Root gets in there by key, and finds what the package brings.
    last.put("/usr/sbin/ssh", SSH, 0o755)
    last.put("/usr/sbin/pvecm", SETUP, 0o755)
    last.run("mkdir -p /etc/corosync/qdevice/net/nssdb").check()
    assert formed.apply("pve2").expect(0).changes == 1
    assert last.read("/tmp/qdevice") == "qdevice setup 10.0.0.9 --force\n", "what is left of a setup is in its way"
    assert formed.apply("pve2").expect(0).changes == 0
    # As pmxcfs carries it to every node.
    first.run("cp /etc/pve/corosync.conf /etc/corosync/corosync.conf").check()
    for name in formed.node:
        formed.verify(name).expect(0)
    tells(first, DOWN)
    assert formed.verify("pve1").expect(1).failures == [VOTES]
    formed.apply("pve1").expect(0)
    tells(first, UP)
    formed.rebuild(formed.text.replace("10.0.0.9", "10.0.0.8"))
    moved = directive(formed.call("pve1", "check").expect(2), "10.0.0.8 is not configured")
    assert moved.startswith("TODO by hand: run pvecm qdevice remove while all nodes are up")


def test_a_node_needs_its_package() -> None:
    with Nodes(description("alt-p11", 2, tables=DEVICE), ["pve1"]) as nodes:
        refused = nodes.apply("pve1").expect(78)
        assert refused.failures == ["qdevice: packages are not installed: corosync-qdevice"]
