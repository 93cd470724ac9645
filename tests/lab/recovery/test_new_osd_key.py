"""The key of a new encrypted OSD is copied by the run that creates it, on real Proxmox VE and Ceph."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message

from lab import states
from lab.ceph import NODES, CephLab, get_disk_path
from lab.descriptions import PVE, describe_cluster
from lab.recovery.guide_reader import SECRET, GuideReader
from lab.recovery.test_dead_osd_disk import CEPH, OWN_DISKS, read_osds
from lab.recovery.test_lost_boot_disks import COPIES, MOUNT_COPIES
from lab.runbook.test_node_replacement import apply, run

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]

RECORD = "/var/lib/pvegen/mypve/copy/osds"
DISKS = [OWN_DISKS[0], f'[[node.osd]]\ndev = "{get_disk_path("pve2")}"\nencrypted = true\n', OWN_DISKS[2]]


def test_the_plan_that_creates_an_encrypted_osd_also_copies_its_key(tmp_path: Path) -> None:
    plain = describe_cluster(PVE, len(NODES))
    with CephLab(plain, state=states.state(plain, states.formed)) as nodes:
        nodes.until_whole(limit=300)
        reader = GuideReader(nodes, tmp_path)
        for name in NODES:
            run(nodes[name], MOUNT_COPIES)
        reader.build(plain + COPIES)
        apply(reader, 4)
        reader.run(0, "secret", "copies", given=f"{SECRET}\n")
        apply(reader, 0)

        reader.build(describe_cluster(PVE, DISKS, tables=CEPH) + COPIES)
        apply(reader, 0)
        osd = nodes.ceph("osd", "ls-tree", "pve2").strip()
        assert nodes["pve2"].read(RECORD).split()[0] == read_osds(nodes)[osd]

        run(nodes["pve2"], f": >{RECORD}")
        verified = reader.run(4, "verify", "--no-lint", "--node", "pve2")
        output = " ".join((verified.stdout + verified.stderr).split())
        assert has_script_message(output, "copy.lacks_new_key", osd=f"osd.{osd}")
