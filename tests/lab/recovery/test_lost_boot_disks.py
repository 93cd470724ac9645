"""Nodes with real Ceph lose their boot disks, and get their OSDs and data back by the printed advice and the guides."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest
from scripts.support import replace_each

from lab.ceph import NODES, CephLab, get_disk_path
from lab.descriptions import PVE
from lab.offboarding import get_address
from lab.recovery import ceph_site
from lab.recovery.guide_reader import SECRET, GuideReader, read_guide_commands, read_guide_section
from lab.runbook.test_node_replacement import apply, follow_change, run, wait_for_lost_quorum

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]

GUIDE = "ceph-recovery.md"
REBUILD = "All monitors are lost"
# A file system in memory takes the place of the server that keeps the copies.
MOUNT_COPIES = "mkdir -p /srv/tank && mount -t tmpfs tank /srv/tank"
COPIES = """
[[storage]]
id = "tank"
type = "dir"
path = "/srv/tank"
is_mountpoint = true
content = ["backup"]

[copies]
storage = "tank"
"""


class Site:
    """The saved cluster, its workstation, and what must survive: the OSDs and the checksums of the data."""

    def __init__(self, nodes: CephLab, folder: Path) -> None:
        self.nodes, self.reader = nodes, GuideReader(nodes, folder)
        self._text = ""
        self._osds = self._read_osds()
        self._checksums = nodes["pve1"].read(ceph_site.CHECKSUMS)

    def _read_osds(self) -> dict[int, str]:
        return {osd["osd"]: osd["uuid"] for osd in json.loads(self.nodes.ceph("osd", "dump", "-f", "json"))["osds"]}

    def describe(self, text: str) -> None:
        self._text = text
        (self.reader.folder / "cluster.toml").write_text(text)

    def cut_power(self, *names: str) -> None:
        for name in names:
            self.nodes[name].cut_power()

    def reinstall(self, *names: str) -> None:
        """Gives each node a new boot disk, and restores the workstation's login as the guide does."""
        login = read_guide_commands("Restore a single node")[2]
        for name in names:
            self.nodes.reinstall(name, self._text)
            self.reader.follow(self.nodes[name], address_to(name, get_address(1), login))

    def remove_old_members(self) -> list[str]:
        """Runs the commands that apply and change.sh print, until no step is due. Returns them."""
        return follow_change(self.nodes, "pve1", apply(self.reader, 4))

    def assert_intact(self) -> None:
        self.nodes.wait_until_healthy()
        self.reader.run(0, "verify", "--no-lint")
        assert self._read_osds() == self._osds
        assert run(self.nodes["pve1"], ceph_site.READ_DATA) == self._checksums


def address_to(name: str, address: str, lines: list[str]) -> list[str]:
    """Returns lines of a guide, with the node's address in place of ADDRESS."""
    return [line.replace(address, get_address(NODES.index(name) + 1)) for line in lines]


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with ceph_site.make_lab() as nodes:
        nodes.until_whole(limit=300)
        nodes.wait_until_healthy()
        yield Site(nodes, tmp_path)


@pytest.mark.release
def test_the_node_with_the_only_manager_keeps_its_osd(site: Site) -> None:
    site.describe(ceph_site.describe())
    apply(site.reader, 0)

    site.cut_power("pve3")
    site.reinstall("pve3")
    site.remove_old_members()
    apply(site.reader, 0)
    site.assert_intact()


def test_two_nodes_keep_their_osds_after_the_printed_monitor_repair(site: Site) -> None:
    site.describe(ceph_site.describe())
    apply(site.reader, 0)

    site.cut_power("pve2", "pve3")
    wait_for_lost_quorum(site.nodes, "pve1")
    steps = read_guide_commands("Most monitors are lost", GUIDE)
    site.reader.run_shell(f"scp dist/mypve/dead_cluster.sh root@{get_address(1)}:")
    site.reader.follow(site.nodes["pve1"], steps[1])
    site.reinstall("pve2", "pve3")
    repair = [f"pve1# {command}" for command in site.remove_old_members() if "change.sh" not in command]
    # The guide shows the same commands, with another name for the copy of the store.
    assert [re.sub(r"mon-pve1-[\d-]+", "mon-pve1-saved", line) for line in repair] == steps[3]
    apply(site.reader, 0)
    site.assert_intact()


def test_a_node_with_only_an_encrypted_osd_keeps_it(site: Site) -> None:
    run(site.nodes["pve2"], "pveceph mon destroy pve2")
    site.describe(replace_each(ceph_site.describe(), ('["pve1", "pve2", "pve3"]', '["pve1", "pve3"]')))

    site.cut_power("pve2")
    site.reinstall("pve2")
    site.remove_old_members()
    assert f"on {get_disk_path('pve2')} is kept with its data" in apply(site.reader, 0)
    site.assert_intact()


def rebuild_monitor(site: Site, steps: dict[int, list[str]]) -> None:
    """Follows the guide up to the replacement of the other nodes."""
    reader, pve1 = site.reader, site.nodes["pve1"]
    reader.follow(pve1, steps[1] + steps[2] + steps[3])
    (script,) = re.findall(r"(?s)```sh\n(.*?) *```", read_guide_section(REBUILD, GUIDE))
    pve1.put("/root/rebuild/collect.sh", textwrap.dedent(script))
    output = reader.follow(pve1, steps[5] + address_to("pve3", get_address(2), steps[5][1:]))
    assert sorted(re.findall(r"Collected osd\.(\d)", output)) == ["0", "1", "2"]
    assert [run(site.nodes[name], "find rebuild -type f") for name in NODES[1:]] == ["", ""]
    release = run(pve1, "ceph --version").split()[4]
    reader.follow(pve1, [line.replace("RELEASE", release) for line in steps[6]])
    reader.follow(pve1, steps[7] + steps[8] + steps[9] + steps[10])


def test_all_nodes_keep_their_osds_and_cephfs_after_the_rebuild_of_a_monitor(site: Site) -> None:
    nodes, reader = site.nodes, site.reader
    site.describe(ceph_site.describe() + COPIES)
    for name in NODES:
        run(nodes[name], MOUNT_COPIES)
    apply(reader, 4)
    reader.run(0, "secret", "copies", given=f"{SECRET}\n")
    reader.fetch_new_copy(nodes["pve3"])

    site.cut_power(*NODES)
    site.reinstall("pve1")
    run(nodes["pve1"], MOUNT_COPIES)
    reader.follow(nodes["pve1"], read_guide_commands("Restore a single node")[4])
    reader.follow(nodes["pve1"], read_guide_commands("Restore a whole cluster")[3])
    for name in NODES[1:]:
        site.reinstall(name)
        run(nodes[name], MOUNT_COPIES)
    steps = read_guide_commands(REBUILD, GUIDE)
    rebuild_monitor(site, steps)
    site.remove_old_members()
    apply(reader, 0)
    site.assert_intact()
    reader.follow(nodes["pve1"], steps[12])

    # At boot, the encrypted OSD logs in as its lockbox user, and fetches its key.
    encrypted = nodes[ceph_site.ENCRYPTED_NODE]
    encrypted.reboot()
    unit = f"ceph-osd@{nodes.ceph('osd', 'ls-tree', encrypted.name).strip()}"
    nodes.until(lambda: encrypted.run(f"systemctl is-active {unit}").status == 0, "the encrypted OSD runs", 300)
    nodes.wait_until_healthy()
