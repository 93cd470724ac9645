"""Tests the QDevice. The last node's script sets it up or prints the command. It is healthy only if it votes."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.qdevice_support import DOWN, SETUP, SSH, UP
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

DEVICE = '[qdevice]\naddress = "10.0.0.9"\n'
NOT_CONFIGURED = "the QDevice at 10.0.0.9 is not configured in this cluster"
NO_VOTE = "the QDevice is unreachable or does not give its vote"


@pytest.fixture(scope="module")
def cluster() -> Iterator[Nodes]:
    """Yields a cluster of two nodes whose description has a QDevice. The corosync tools report that it votes."""
    with Nodes(describe_plain_nodes("alt-p11", 2, tables=DEVICE)) as nodes:
        for box in nodes.node.values():
            installed = "/var/lib/standin/packages"
            box.put(installed, box.read(installed) + "corosync-qdevice 3.0.3-alt1\n")
            mock_quorumtool(box, UP)
        nodes.form()
        yield nodes


def mock_quorumtool(box: Sandbox, table: str) -> None:
    box.put("/usr/sbin/corosync-quorumtool", f"#!/bin/sh\ncat <<'END'\n{table}END\n", 0o755)


def get_directive(done: Run, what: str = NOT_CONFIGURED) -> str:
    """Returns the TAP directive of the first line that contains WHAT."""
    return next(line.partition(" # ")[2] for line in done.stdout.splitlines() if what in line)


def test_the_last_node_sets_up_the_qdevice_or_shows_the_command(cluster: Nodes) -> None:
    first, last = cluster["pve1"], cluster["pve2"]
    assert "script of pve2 sets up the QDevice" in get_directive(
        cluster.call("pve1", "check").expect(0), "is configured in this cluster"
    )
    assert get_directive(cluster.apply("pve2").expect(0)).startswith(
        "TODO run pvecm qdevice setup 10.0.0.9, while all nodes"
    )
    (missing,) = cluster.verify("pve1").expect(1).tap.failures()
    assert missing.description == NOT_CONFIGURED and missing.yaml["help"].startswith("run pvecm qdevice setup 10.0.0.9")
    # Root can log in to the QDevice host by key, and finds the package's files.
    last.put("/usr/sbin/ssh", SSH, 0o755)
    last.put("/usr/sbin/pvecm", SETUP, 0o755)
    last.run("mkdir -p /etc/corosync/qdevice/net/nssdb").check()
    assert cluster.apply("pve2").expect(0).changes == 1
    assert last.read("/tmp/qdevice") == "qdevice setup 10.0.0.9 --force\n", (
        "the remains of an earlier setup require --force"
    )
    assert cluster.apply("pve2").expect(0).changes == 0
    # The real pmxcfs copies this file to every node.
    first.run("cp /etc/pve/corosync.conf /etc/corosync/corosync.conf").check()
    for name in cluster.node:
        cluster.verify(name).expect(0)
    mock_quorumtool(first, DOWN)
    assert cluster.verify("pve1").expect(1).failures == [NO_VOTE]
    cluster.apply("pve1").expect(0)
    mock_quorumtool(first, UP)
    cluster.rebuild(cluster.text.replace("10.0.0.9", "10.0.0.8"))
    moved = get_directive(cluster.call("pve1", "check").expect(2), "10.0.0.8 is not configured")
    assert moved.startswith("TODO by hand: run pvecm qdevice remove while all nodes are up")


def test_apply_refuses_without_the_corosync_qdevice_package() -> None:
    with Nodes(describe_plain_nodes("alt-p11", 2, tables=DEVICE), ["pve1"]) as nodes:
        refused = nodes.apply("pve1").expect(78)
        assert refused.failures == ["qdevice: packages are not installed: corosync-qdevice"]
