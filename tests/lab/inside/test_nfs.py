"""Three nodes mount a storage from a real NFS server, and cope with outages of that server."""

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
"""The seconds that a check of a dead server may take on an emulated node."""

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
        server.set_reachable(now=True)
        for box in nodes.node.values():
            box.run("umount --all --types nfs,nfs4").check()


def run_storage_step(nodes: Nodes, name: str, call: str) -> Run:
    """Runs a script command for the storage step only."""
    return nodes.call(name, call, "--only", "storage", timeout=LIMIT)


def test_three_nodes_share_a_storage_on_nfs(formed: Lab) -> None:
    """Three nodes mount a storage from a real NFS server, and each reads the files of the others."""
    nodes, _ = formed
    for name, box in nodes.node.items():
        assert f"{nfs.SERVER}:/srv/data {DATA} nfs4 " in box.run("cat /proc/self/mounts").check().stdout
        box.run(f"echo {name} >{DATA}/images/{name}").check()
    for box in nodes.node.values():
        assert box.run(f"cat {DATA}/images/pve*").check().stdout == "pve1\npve2\npve3\n"


def test_nfs_outage_fails_verify_and_does_not_hang_the_script(formed: Lab) -> None:
    """While a mounted NFS server is down, check finishes and verify fails promptly. Afterwards verify passes."""
    nodes, server = formed
    server.set_reachable(now=False)
    # Any access to the mount blocks.
    assert nodes["pve1"].run(f"timeout 20 df {DATA}").status == 124
    for name in nodes.node:
        run_storage_step(nodes, name, "check").expect(0)
        failed = run_storage_step(nodes, name, "verify")
        assert (failed.status, failed.failures) == (1, ["storage data is not active on this node"]), str(failed)
        assert "storage 'data' is not online" in failed.stdout
    server.set_reachable(now=True)
    for name, box in nodes.node.items():
        run_storage_step(nodes, name, "verify").expect(0)
        box.run(f"ls {DATA}/images").check()


def test_nfs_outage_does_not_block_the_creation_of_other_storages(formed: Lab) -> None:
    """A new storage whose NFS server is down is reported, the others are created, and the next run finishes."""
    nodes, server = formed
    nodes.rebuild(nfs.MORE)
    server.set_reachable(now=False)
    first = run_storage_step(nodes, "pve1", "apply")
    assert first.status == 1, str(first)
    assert first.failures == ["storage/more could not be created or changed"]
    # This storage already existed, so it is reported but does not count as a failure of this run.
    assert "storage data is not active on this node # TODO" in first.stdout
    assert "storage disk is active on this node" in first.stdout
    server.set_reachable(now=True)
    assert run_storage_step(nodes, "pve1", "apply").expect(0).changes == 1
    for name in nodes.node:
        run_storage_step(nodes, name, "verify").expect(0)
    nodes["pve2"].run("echo text >/mnt/pve/more/dump/file").check()
    assert nodes["pve3"].run("cat /mnt/pve/more/dump/file").check().stdout == "text\n"
