"""Real Ceph in a cluster whose first node runs none of it."""

from __future__ import annotations

import pytest

from . import real, states
from .ceph import NODES, CephLab, get_disk_path
from .descriptions import description

pytestmark = [pytest.mark.lab, pytest.mark.real]

TABLES = """
[ceph]
network = "10.0.0.0/24"
monitors = ["pve3"]

[[ceph.pool]]
name = "guests"
size = 2

[[storage]]
id = "guests"
type = "rbd"
pool = "guests"
content = ["images"]
"""


def test_the_first_monitor_creates_the_pool_and_the_storage() -> None:
    """pve2 has an OSD and comes before the only monitor, so it needs a second apply."""
    plain = description(real.get_target(), len(NODES))
    disks = ["", *(f'ceph_disks = ["{get_disk_path(name)}"]' for name in NODES[1:])]
    with CephLab(plain, state=states.state(plain, states.formed_by_pvecm)) as lab:
        lab.until_whole()
        lab.rebuild(description(real.get_target(), disks, tables=TABLES))
        lab.apply("pve1").expect(0)
        assert "waiting for the first monitor" in lab.apply("pve2").expect(0).stdout
        assert lab["pve1"].run("test -e /etc/pve/ceph.conf || grep guests /etc/pve/storage.cfg").status != 0
        lab.apply("pve3").expect(0)
        lab.apply("pve2").expect(0)
        lab.wait_until_healthy("pve3")
        lab["pve1"].run("pvesm alloc guests 100 vm-100-disk-0 4M", timeout=120).check()
        for name, step in (("pve1", "storage"), ("pve2", "ceph"), ("pve3", "ceph"), ("pve3", "storage")):
            lab.call(name, "verify", "--only", step).expect(0)
