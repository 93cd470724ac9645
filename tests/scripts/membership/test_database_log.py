"""A pmxcfs whose write-ahead log was deleted keeps no further change on disk: no run may succeed on such a node."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.nodes import describe_plain_nodes

pytestmark = pytest.mark.sandbox

STORAGE = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\n'
FAILURE = "host: changes to /etc/pve are not being saved on this node's disk"


def delete_open_log(box: Sandbox) -> None:
    """Simulates a deleted log. The mock of pmxcfs has none, so another process holds the file and takes over the PID
    file.
    """
    log = "/var/lib/pve-cluster/config.db-wal"
    box.run(
        f"exec 3>{log}; setsid sleep 600 </dev/null >/dev/null 2>&1 & echo $! >/run/pve-cluster.pid; rm {log}"
    ).check()


@pytest.mark.core("member")
@pytest.mark.parametrize("count", [2, 1], ids=["member", "standalone"])
def test_apply_is_refused_until_pmxcfs_is_restarted(make: Make, count: int) -> None:
    box = make(describe_plain_nodes("pve-9", count))
    support.apply(box).expect(0)
    box.put(support.PLACE, support.build(describe_plain_nodes("pve-9", count, tables=STORAGE))["pve1"])
    delete_open_log(box)
    box.forget_calls()
    for words in (["apply"], ["apply", "--only", "storage"], ["check"]):
        refused = support.run(box, *words).expect(78)
        assert refused.failures == [FAILURE]
        assert "systemctl restart pve-cluster" in refused.stdout
    assert box.calls("pvesm") == []
    assert FAILURE in support.verify(box).expect(1).failures
    box.run("kill $(cat /run/pve-cluster.pid)").check()
    assert support.apply(box).expect(0).changes == 1
