"""A Ceph node loses its boot disk, on mocks. It follows change.sh, joins again, and keeps its OSDs."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from helpers.change_support import build_change_runbook
from helpers.messages import has_failure, has_script_message
from sandbox import Sandbox
from sandbox.waiting import wait_until

from scripts.ceph_support import install_ceph, read_disk, write_disk
from scripts.nodes import ANSWERS, Nodes, describe_plain_nodes, read_members
from scripts.plan_support import PLAN, parse_changes

pytestmark = pytest.mark.sandbox

OWN, A, B, SSD = (f"/dev/disk/by-id/{name}" for name in ("ata-own", "ata-A", "ata-B", "nvme-C"))
OSDS = "".join(f'[[node.osd]]\ndev = "{disk}"\ndb_dev = "{SSD}"\ndb_dev_size = 40\n' for disk in (A, B))


def describe(monitors: list[str]) -> str:
    ceph = f'[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = {json.dumps(monitors)}\npools = ["guests"]\n'
    return describe_plain_nodes("pve-9", [f'ceph_disks = ["{OWN}"]', OSDS], tables=ceph)


def prepare_node(box: Sandbox, number: int, *disks: str) -> None:
    box.put("/etc/hosts", f"127.0.0.1 localhost\n10.0.0.25{number} pve{number}.example.org pve{number}\n")
    install_ceph(box, *disks)


def run_ceph(nodes: Nodes, *commands: str) -> str:
    return "".join(nodes["pve1"].run(f"ceph -c /etc/pve/ceph.conf {words}").check().stdout for words in commands)


def list_osd_uuids(nodes: Nodes) -> list[str]:
    return re.findall(r"(?m)^osd[.]\d .* (\S+)$", run_ceph(nodes, "osd dump"))


def form_cluster(nodes: Nodes) -> None:
    prepare_node(nodes["pve1"], 1, OWN)
    prepare_node(nodes["pve2"], 2, A, B, SSD)
    nodes.form()
    run_ceph(nodes, "osd pool set guests size 2")


def reinstall_pve2(nodes: Nodes, folder: Path, daemons: list[str], surviving_disks: list[str]) -> None:
    """Replaces the system of pve2, and runs change.sh up to its step for Ceph."""
    contents = {disk: read_disk(nodes["pve2"], disk) for disk in surviving_disks}
    run_ceph(nodes, *(f"mock stop {daemon}" for daemon in daemons))
    nodes.wait_for_replication()
    nodes["pve2"].power_off()
    wait_until(lambda: not read_members(nodes["pve1"])["pve2"], "pve2 is offline", 120)
    nodes["pve1"].put("/root/change.sh", build_change_runbook(folder, nodes.text, nodes.text, "pve2")[1]["change.sh"])
    nodes["pve1"].run("sh /root/change.sh 4; sh /root/change.sh 5").check()
    prepare_node(nodes.add("pve2"), 2, A, B, SSD)
    for disk, content in contents.items():
        write_disk(nodes["pve2"], disk, content)


def join_as_planned(nodes: Nodes) -> tuple[list[str], str]:
    """Returns the lines of the plan's Ceph changes, and the output of apply."""
    nodes["pve1"].run("sh /root/change.sh 6").check()
    nodes.call("pve1", "admit").expect(0)
    nodes.call("pve2", "plan", PLAN)
    changes = [change for change in parse_changes(nodes["pve2"].read(PLAN)) if change.step == "ceph"]
    output = nodes.apply("pve2", "--plan", PLAN, answers=ANSWERS).expect(0).stdout
    nodes.call("pve1", "close").expect(0)
    return [line for change in changes for line in change.lines], output


def test_a_node_keeps_its_intact_osd_and_names_the_lost_one(tmp_path: Path) -> None:
    """Half of the monitors are lost too, and the lost OSD's DB volume leaves no room for its successor."""
    with Nodes(describe(["pve1", "pve2"])) as nodes:
        form_cluster(nodes)
        uuids = list_osd_uuids(nodes)
        reinstall_pve2(nodes, tmp_path, ["osd.1", "osd.2", "mgr.pve2", "mon.pve2"], [A, SSD])
        assert "monmaptool /root/monmap --rm pve2\n" in nodes["pve1"].run("sh /root/change.sh").stdout
        run_ceph(nodes, "mock remove mon.pve2")

        planned, output = join_as_planned(nodes)
        assert f"info osd.1 on {A} is kept with its data" in planned
        assert not any(f"osd create {A}" in line for line in planned)
        assert list_osd_uuids(nodes) == uuids and "osd.1 up" in run_ceph(nodes, "osd dump")
        removal = "pveceph osd destroy 2 --cleanup"
        assert has_script_message(output, "ceph.osd_missing_do", id="2", repair=removal)

        nodes["pve2"].run(f"ceph osd out 2 && {removal}").check()
        nodes.apply("pve2").expect(0)
        assert list_osd_uuids(nodes)[:2] == uuids[:2]
        nodes.verify("pve2").expect(0)
        assert nodes["pve1"].run("sh /root/change.sh").status == 0


@pytest.mark.weekly
def test_a_new_machine_gets_new_osds_and_is_healthy_once_the_old_ones_are_removed(tmp_path: Path) -> None:
    with Nodes(describe(["pve1"])) as nodes:
        form_cluster(nodes)
        reinstall_pve2(nodes, tmp_path, ["osd.1", "osd.2"], [])
        join_as_planned(nodes)
        verified = nodes.verify("pve2").expect(1).stdout
        assert has_failure(verified, "ceph.osd_missing") and "--cleanup" not in verified
        nodes["pve2"].run("ceph osd out 1 2 && pveceph osd destroy 1 && pveceph osd destroy 2").check()
        nodes.verify("pve2").expect(0)


@pytest.mark.weekly
@pytest.mark.parametrize("is_rebuilt", [False, True], ids=["stopped", "started by a rebuild of the monitors"])
def test_a_node_with_only_osds_gets_the_link_to_ceph_conf(tmp_path: Path, is_rebuilt: bool) -> None:
    with Nodes(describe(["pve1"])) as nodes:
        form_cluster(nodes)
        uuids = list_osd_uuids(nodes)
        reinstall_pve2(nodes, tmp_path, [] if is_rebuilt else ["osd.1", "osd.2"], [A, B, SSD])
        if is_rebuilt:
            nodes["pve2"].put("/etc/ceph/ceph.conf", nodes["pve1"].read("/etc/pve/ceph.conf"))
            # The mock's state is in /etc/pve, so before the join the daemon's unit cannot report to it.
            unit = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"
            for name in ("ceph-osd@1", f"ceph-volume@lvm-1-{uuids[1]}"):
                nodes["pve2"].put(f"/usr/lib/systemd/system/{name}.service", unit)
            nodes["pve2"].run("systemctl start ceph-osd@1").check()
        planned, _ = join_as_planned(nodes)
        assert planned.count("run pveceph init") == (0 if is_rebuilt else 1)
        assert nodes["pve2"].run("readlink /etc/ceph/ceph.conf").stdout == "/etc/pve/ceph.conf\n"
        assert list_osd_uuids(nodes) == uuids
        nodes.verify("pve2").expect(0)
