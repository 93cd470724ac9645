"""Adds a mock Ceph to the mock cluster on which change.sh is tested."""

from __future__ import annotations

from scripts.ceph_support import MockCeph

from helpers.change_steps_support import MockCluster

CEPH_CONF = """[global]
\tfsid = 1-2
\tmon_host = 10.0.0.11 10.0.0.12 10.0.0.13
[mon.pve2]
\tpublic_addr = 10.0.0.12
[mon.pve3]
\tpublic_addr = 10.0.0.13
"""


def add_ceph(pve: MockCluster) -> MockCeph:
    """Gives the cluster a healthy Ceph with two OSDs on pve2. No node has /etc/ceph/ceph.conf."""
    (pve.pve / "ceph.conf").write_text(CEPH_CONF)
    ceph = MockCeph(pve.folder / "bin" / "ceph")
    ceph.run("mock add osd.3 pve2").check()
    return ceph
