"""Planned stops of one node and of the whole cluster, on real Proxmox VE with HA and ordered guests."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from pathlib import Path

import pytest
from helpers.terminal import Terminal
from scripts.workstation import SSHWorkstation

from lab import states
from lab.ceph import CephLab, describe_ceph, start_ceph_cluster
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.guest_support import add_to_ha, guest, read_manager_status, running
from lab.update_ha_support import MEMORY
from lab.updating import carry, offer_packages, update

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]
PLACES = {"pve1": ["100"], "pve2": ["101", "102"], "pve3": ["103"]}
START_ORDER = ["103", "101", "100", "102"]


def add_guests(nodes: Lab) -> None:
    guest(nodes, "pve1", 100, "startup: order=3\n", memory=MEMORY)
    guest(nodes, "pve2", 101, "startup: order=2\n", memory=MEMORY)
    guest(nodes, "pve2", 102, memory=MEMORY)
    guest(nodes, "pve3", 103, "startup: order=1,up=5\n", memory=MEMORY)
    nodes["pve1"].run("ha-manager add vm:101").check()
    nodes["pve1"].run("ha-manager rules add node-affinity home --resources vm:101 --nodes pve2").check()
    add_to_ha(nodes, "vm:103")
    carry(nodes)


def run_at_console(nodes: Lab, name: str, words: str) -> str:
    done = update(nodes, name, *words.split(), timeout=1800)
    print(f"{name}: update.sh {words}: {done.status}\n{done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def stop_at_console(nodes: Lab, name: str, scope: str) -> None:
    assert f"Powering off {name}." in run_at_console(nodes, name, f"stop {scope}")
    for node in nodes.node.values() if scope == "--all" else [nodes[name]]:
        node.until_down()


def assert_task_order(nodes: Lab, kind: str, order: list[str]) -> None:
    """Each guest's last task of this kind has ended before that of the next guest began."""
    command = f"stat -c %Y:%n /var/log/pve/tasks/*/*:{kind}:*"
    tasks = sorted(line.split(":") for node in nodes.node.values() for line in node.run(command).stdout.split())
    ends = {task[7]: int(task[0]) for task in tasks}
    starts = {task[7]: int(task[5], 16) for task in tasks}
    assert all(ends[first] <= starts[second] for first, second in pairwise(order)), tasks


def assert_restored(nodes: Lab, places: dict[str, list[str]] = PLACES) -> None:
    status = read_manager_status(nodes["pve1"])
    assert running(nodes) == places and not nodes["pve1"].exists("/etc/pve/pvegen-update")
    assert "disarm" not in status and set(status["node_status"].values()) == {"online"}
    for node in nodes.node.values():
        journal = node.run("journalctl -q -t pve-ha-crm -t pve-ha-lrm -t watchdog-mux").check().stdout
        assert journal and not any(word in journal for word in ("'fence'", "lost_agent_lock", "expired")), journal


def assert_restarted_in_order(nodes: Lab) -> None:
    assert_restored(nodes)
    assert_task_order(nodes, "qmshutdown", START_ORDER[::-1])
    assert_task_order(nodes, "qmstart", START_ORDER)


@pytest.fixture
def nodes() -> Iterator[CephLab]:
    with start_ceph_cluster(describe_ceph()) as lab:
        for name in lab.node:
            lab.apply(name, "--only", "names").expect(0)
        add_guests(lab)
        lab.wait_until_healthy()
        lab["pve1"].run("rados -p guests put sample /etc/hostname").check()
        yield lab


def list_noout_flags(nodes: CephLab) -> list[str]:
    return [line.split()[0] for line in nodes.ceph("osd", "dump").splitlines() if "noout" in line]


def assert_ceph_restored(nodes: CephLab) -> None:
    nodes.wait_until_healthy()
    assert list_noout_flags(nodes) == []
    assert nodes["pve1"].run("rados -p guests get sample -").stdout == nodes["pve1"].read("/etc/hostname")


def test_the_workstation_stops_and_starts_a_node_and_then_the_cluster(nodes: CephLab, tmp_path: Path) -> None:
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")

    def run(command: str) -> tuple[int, str]:
        words = workstation.words(*command.split(), "--no-lint")
        with Terminal(words, tmp_path, workstation.env, timeout=900) as terminal:
            if command.startswith("stop"):
                terminal.answer("Type yes", "yes\n")
            status = terminal.finish()
        print(f"pvegen {command}: {status}")
        return status, " ".join(terminal.lines)

    results = [run("stop --node pve2")]
    nodes["pve2"].until_down()
    assert sorted(running(nodes)["pve1"] + running(nodes)["pve3"]) == sorted(START_ORDER)
    assert list_noout_flags(nodes) == ["osd.1"]
    status, report = run("status")
    nodes["pve2"].start(wait=False)
    results.append(run("start"))
    assert_restored(nodes)
    assert_ceph_restored(nodes)
    results.append(run("stop --all"))
    for node in nodes.node.values():
        node.until_down()
    for node in nodes.node.values():
        node.start(wait=False)
    results.append(run("start"))
    assert_restarted_in_order(nodes)
    assert_ceph_restored(nodes)
    assert status == 1 and "planned stop is in progress" in report
    assert [code for code, _ in results] == [0, 0, 0, 0]


def test_the_cluster_starts_although_a_node_is_minutes_late(nodes: CephLab) -> None:
    stop_at_console(nodes, "pve1", "--all")
    for name in ("pve1", "pve2"):
        nodes[name].start(wait=False)
    for name in ("pve1", "pve2"):
        nodes[name].until_up()
    with ThreadPoolExecutor() as pool:
        started = pool.submit(run_at_console, nodes, "pve2", "start")
        assert list_noout_flags(nodes) == ["flags"]
        # An armed HA would fence the late node within three minutes of its own clock.
        booted = int(nodes["pve1"].run("date +%s").stdout)
        nodes.until(lambda: read_manager_status(nodes["pve1"]).get("timestamp", 0) > booted + 190, "HA has run", 400)
        assert running(nodes) == {"pve1": [], "pve2": []}
        nodes["pve3"].start(wait=False)
        assert "The start has finished." in started.result()
    assert_restarted_in_order(nodes)
    assert_ceph_restored(nodes)


def test_a_node_with_a_dead_osd_is_stopped_and_never_returns(nodes: CephLab) -> None:
    nodes.stop_daemon("osd", "pve3")
    stop_at_console(nodes, "pve3", "--node pve3")
    assert list_noout_flags(nodes) == ["osd.2"]
    assert "The start has finished" in run_at_console(nodes, "pve1", "start --force")
    assert list_noout_flags(nodes) == []


def add_guest_that_only_pve3_can_take(nodes: Lab, number: int) -> None:
    nodes["pve2"].run("pvesm add dir media --path /srv/media --content iso --shared 1 --nodes pve2,pve3").check()
    for name in ("pve2", "pve3"):
        nodes[name].put("/srv/media/template/iso/empty.iso", bytes(2048))
    guest(nodes, "pve2", number, "ide2: media:iso/empty.iso,media=cdrom\n", memory=MEMORY, start=False)


def test_guests_that_prefer_their_node_migrate_for_an_update(lab: MakeLab) -> None:
    nodes = lab(description("pve-9", 3), states.formed_by_pvecm)
    nodes.until_whole()
    pve2 = nodes["pve2"]
    guest(nodes, "pve2", 101, memory=MEMORY)
    add_guest_that_only_pve3_can_take(nodes, 102)
    add_to_ha(nodes, "vm:101", "vm:102")
    pve2.run("ha-manager rules add node-affinity home --resources vm:101,vm:102 --nodes pve2").check()
    carry(nodes)
    for node in nodes.node.values():
        offer_packages(node)
    pve2.run("rm -f /root/pve2.sh; touch /run/reboot-required").check()

    output = run_at_console(nodes, "pve2", "guests")
    assert "VM 101: live migration to a node that HA selects" in output
    assert "VM 102: live migration to pve3" in output
    assert sorted(running(nodes)["pve1"] + running(nodes)["pve3"]) == ["101", "102"]

    run_at_console(nodes, "pve2", "back")
    assert_restored(nodes, {"pve1": [], "pve2": ["101", "102"], "pve3": []})
    assert "failback 0" not in pve2.read("/etc/pve/ha/resources.cfg")


def test_the_cluster_stops_and_starts_without_disarming(lab: MakeLab) -> None:
    nodes = lab(description("pve-9", 3), states.formed_by_pvecm)
    nodes.until_whole()
    add_guests(nodes)
    nodes["pve2"].run("qm set 102 --onboot 1").check()
    # The script takes the path for releases that lack this command.
    nodes["pve1"].run("sed -i 's/output_contains disarm-ha/false/' /root/update.sh").check()
    stop_at_console(nodes, "pve1", "--all")
    for node in nodes.node.values():
        node.start(wait=False)
    nodes["pve3"].until_up()

    output = run_at_console(nodes, "pve3", "start")
    assert "The start has finished" in output and "systemctl start pve-ha-crm" in output
    assert "qm start 102" not in output
    assert_restored(nodes)
    assert_task_order(nodes, "qmshutdown", START_ORDER[::-1])
    assert_task_order(nodes, "qmstart", ["103", "101", "100"])


def test_the_remaining_node_of_two_is_not_fenced_while_the_other_is_stopped(lab: MakeLab) -> None:
    nodes = lab(description("pve-9", 2), states.formed_by_pvecm)
    nodes.until_whole()
    guest(nodes, "pve2", 101, memory=MEMORY)
    add_to_ha(nodes, "vm:101")
    carry(nodes)
    stop_at_console(nodes, "pve2", "--node pve2")
    assert running(nodes) == {"pve1": ["101"]}
    assert not nodes["pve1"].exists("/run/watchdog-mux.active")

    nodes["pve2"].start(wait=False)
    assert "The start has finished" in run_at_console(nodes, "pve1", "start")
    assert_restored(nodes, {"pve1": [], "pve2": ["101"]})
