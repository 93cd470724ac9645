"""Ceph without the first node, on mocks. tests/lab/test_ceph_on_later_nodes.py has it on real Ceph."""

from __future__ import annotations

import pytest

from scripts.ceph_support import install_ceph
from scripts.nodes import Nodes, describe_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

TABLES = """
[ceph]
network = "10.0.0.0/24"
monitors = ["pve2"]
pools = ["guests"]

[[storage]]
id = "guests"
type = "rbd"
pool = "guests"

[[pool]]
name = "shop"
storages = ["guests"]
"""


def test_the_first_monitor_sets_up_ceph_after_its_join() -> None:
    with Nodes(describe_nodes("pve-9", 2, tables=TABLES)) as nodes:
        install_ceph(nodes["pve2"])
        for box in nodes.node.values():
            box.put("/usr/bin/rbd", "#!/bin/sh\n", 0o755)
        nodes.apply("pve1").expect(0)
        assert "guests" not in nodes["pve1"].run("cat /etc/pve/storage.cfg").stdout
        nodes["pve2"].run("systemctl start pve-cluster")
        nodes.apply("pve2", "--only", "ceph")
        assert nodes["pve2"].run("test -e /etc/pve/ceph.conf").status == 1, "Ceph was initialized before the join"
        nodes.join("pve2")
        assert "rbd: guests" in nodes["pve1"].read("/etc/pve/storage.cfg")
        assert "guests" in nodes["pve2"].run("ceph -c /etc/pve/ceph.conf osd dump --format json").stdout
        assert nodes.apply("pve1").expect(0).changes == 1, "the storage is added to its resource pool"
