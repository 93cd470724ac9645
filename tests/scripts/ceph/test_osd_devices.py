"""Two OSDs that share a DB device, on mocks: their plan, and each point at which the creation can be interrupted."""

from __future__ import annotations

import tomllib

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.ceph_support import INTERRUPT, install_ceph, read_disk
from scripts.disks_support import import_description
from scripts.plan_support import apply_exactly, make_plan, parse_changes

pytestmark = pytest.mark.sandbox

A, B, SSD = "/dev/disk/by-id/ata-A", "/dev/disk/by-id/ata-B", "/dev/disk/by-id/nvme-C"
NODE = support.ONE.format(target="pve-9")
OSDS = f'[[node.osd]]\ndev = "{A}"\ndb_dev = "{SSD}"\n[[node.osd]]\ndev = "{B}"\ndb_dev = "{SSD}"\ndb_dev_size = 30\n'
CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
ONLY = ("--only", "ceph")


def prepare_node(box: Sandbox) -> None:
    install_ceph(box, A, B, SSD)
    box.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
    box.run("systemctl start pve-cluster").check()
    box.put(support.PLACE, support.build(NODE + OSDS + CEPH)["pve1"])


def list_volume_sizes(box: Sandbox) -> list[int]:
    return sorted(volume["gib"] for volume in read_disk(box, SSD)["shared"].values())


def test_two_osds_are_created_on_one_empty_device_as_planned_and_imported() -> None:
    with Sandbox("pve-9", hostname="pve1") as box:
        prepare_node(box)
        changes = parse_changes(make_plan(box, *ONLY))
        for disk, size in ((A, 10), (B, 30)):
            command = f"run pveceph osd create {disk} --db_dev {SSD} --db_dev_size {size}"
            (lines,) = [change.lines for change in changes if command in change.lines]
            assert "mark irreversible" in lines and any(line.startswith(f"disk {SSD}: ") for line in lines)
        assert "osd.1 has its db volume" in apply_exactly(box, *ONLY).stdout
        assert list_volume_sizes(box) == [10, 30]
        support.run(box, "verify", *ONLY).expect(0)
        assert tomllib.loads(import_description(box.run))["node"][0]["osd"] == [
            {"dev": A, "db_dev": SSD, "db_dev_size": 10},
            {"dev": B, "db_dev": SSD, "db_dev_size": 30},
        ]


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("stage", "refusals"),
    [
        ("shared-pv", 1), ("shared-group", 0), ("shared-volume", 1), ("registered", 1), ("group", 1), ("volume", 2),
        ("shared-tags", 1), ("tags", 1), ("formatted", 0),
    ],
)  # fmt: skip
def test_an_interrupted_creation_is_finished_or_its_repair_is_named(stage: str, refusals: int) -> None:
    """The device has the volume of another OSD, unless the stage is one of its own set-up."""
    with Sandbox("pve-9", hostname="pve1") as box:
        prepare_node(box)
        box.run("pveceph init --network 10.0.0.0/24 && pveceph mon create").check()
        if stage not in ("shared-pv", "shared-group"):
            box.run(f"pveceph osd create {A} --db_dev {SSD} --db_dev_size 10").check()
        others = read_disk(box, SSD).get("shared", {})
        box.put(INTERRUPT, stage)
        assert "interrupted" in box.run(f"pveceph osd create {B} --db_dev {SSD} --db_dev_size 30").stderr
        box.remove(INTERRUPT)
        for _ in range(refusals):
            done = support.run(box, "apply", *ONLY).expect(78)
            for failure in done.tap.failures():
                repair = str(failure.yaml["help"]).rpartition(": ")[2]
                box.run(f"export CEPH_CONF=/etc/pve/ceph.conf; set -e; {repair}").check()
        support.run(box, "apply", *ONLY).expect(0)
        assert list_volume_sizes(box) == [10, 30]
        assert others.items() <= read_disk(box, SSD)["shared"].items()
