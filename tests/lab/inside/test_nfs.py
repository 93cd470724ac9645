"""A storage on a real server of NFS, which three nodes mount; and days on which that server is not there."""

from __future__ import annotations

import pickle
from collections.abc import Iterator
from pathlib import Path

import pytest
from scripts.nodes import Nodes
from scripts.support import Run

from . import nfs

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]

FORMED = Path("/run/lab/formed/nfs")
"""The nodes in their cluster, which the host has made."""
DATA = "/mnt/pve/data"
LIMIT = 300
"""Seconds that a look at a dead server may take on an emulated node."""

Lab = tuple[Nodes, nfs.Server]


@pytest.fixture(scope="module", params=[(nfs.TARGET, "dash")], ids="-".join)
def formed(request: pytest.FixtureRequest) -> Iterator[Lab]:
    """(nodes, server): three nodes that have applied a description with the storage `data`."""
    saved = pickle.loads(FORMED.read_bytes())
    assert isinstance(saved, dict), saved
    with Nodes(nfs.TEXT, saved=saved) as nodes, nfs.Server(nodes.switch) as server:
        nodes.agree()
        for name, box in nodes.node.items():
            box.setting("nfs", "real")
            nodes.apply(name, "--only", "storage", timeout=900).expect(0)
        yield nodes, server
        server.reachable(now=True)
        for box in nodes.node.values():
            box.run("umount --all --types nfs,nfs4").check()


def storage(nodes: Nodes, name: str, call: str) -> Run:
    """A call for the step of the storages alone."""
    return nodes.call(name, call, "--only", "storage", timeout=LIMIT)


def test_three_nodes_share_a_storage_on_nfs(formed: Lab) -> None:
    """Three nodes mount a storage from a real NFS server: what one writes, the others read."""
    nodes, _ = formed
    for name, box in nodes.node.items():
        assert f"{nfs.SERVER}:/srv/data {DATA} nfs4 " in box.run("cat /proc/self/mounts").check().stdout
        box.run(f"echo {name} >{DATA}/images/{name}").check()
    for box in nodes.node.values():
        assert box.run(f"cat {DATA}/images/pve*").check().stdout == "pve1\npve2\npve3\n"


def test_a_server_that_has_gone_is_told_and_hangs_nobody(formed: Lab) -> None:
    """The NFS server goes away under a mounted storage: check ends all the same, verify says so soon, and holds again once it is back."""
    nodes, server = formed
    server.reachable(now=False)
    # Whoever touches it waits.
    assert nodes["pve1"].run(f"timeout 20 df {DATA}").status == 124
    for name in nodes.node:
        storage(nodes, name, "check").expect(0)
        failed = storage(nodes, name, "verify")
        assert (failed.status, failed.failures) == (1, ["storage data is not active on this node"]), str(failed)
        assert "storage 'data' is not online" in failed.stdout
    server.reachable(now=True)
    for name, box in nodes.node.items():
        storage(nodes, name, "verify").expect(0)
        box.run(f"ls {DATA}/images").check()


def test_a_server_that_is_down_keeps_nobody_from_the_rest(formed: Lab) -> None:
    """A storage is described while its NFS server is down: the rest is made, it is named, the next run finishes."""
    nodes, server = formed
    nodes.rebuild(nfs.MORE)
    server.reachable(now=False)
    first = storage(nodes, "pve1", "apply")
    assert first.status == 1, str(first)
    assert first.failures == ["storage/more could not be created or changed"]
    # It was there before: that is no failure of this run, and is named.
    assert "storage data is not active on this node # TODO" in first.stdout
    assert "storage disk is active on this node" in first.stdout
    server.reachable(now=True)
    assert storage(nodes, "pve1", "apply").expect(0).changes == 1
    for name in nodes.node:
        storage(nodes, name, "verify").expect(0)
    nodes["pve2"].run("echo text >/mnt/pve/more/dump/file").check()
    assert nodes["pve3"].run("cat /mnt/pve/more/dump/file").check().stdout == "text\n"
