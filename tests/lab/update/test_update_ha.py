"""Updates with HA guests and paused guests, on mocks and on real Proxmox VE 9."""

from __future__ import annotations

from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from lab import packages
from lab.conftest import MakeLab
from lab.guest_support import add_to_ha, guest, read_manager_status, running
from lab.update_ha_support import MEMORY, install_old_version, prepare
from lab.updating import auto_restart_nodes, offer_packages, reboot, update

pytestmark = [pytest.mark.lab, pytest.mark.target("pve-9")]
LOCK = "/etc/pve/pvegen-update"


def test_run_update_returns_every_guest_to_its_node(lab: MakeLab, tmp_path: Path) -> None:
    """`pvegen run update` runs unattended to its end, with HA guests, a paused guest and ordinary guests."""
    nodes = prepare(lab, tmp_path)
    for name in nodes.node:
        nodes.apply(name).expect(0)
    for number, name in enumerate(["pve1", "pve1", "pve1", "pve2", "pve3"], 100):
        guest(nodes, name, number, memory=MEMORY)
    add_to_ha(nodes, "vm:100", "vm:103")
    nodes["pve1"].run("qm suspend 101").check()
    before = running(nodes)
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    with auto_restart_nodes(nodes), workstation.begin("run", "update") as process:
        output = process.communicate()[0]
    print(output)
    assert process.returncode == 0 and output.endswith("Nothing is left to do.\n")
    assert "Broken pipe" not in output and " qm start " not in output and " shutdown " not in output
    assert running(nodes) == before and nodes["pve1"].run("qm status 101").stdout == "status: paused\n"
    assert [node.boots for node in nodes.node.values()] == [2, 2, 2]
    assert set(read_manager_status(nodes["pve1"])["node_status"].values()) == {"online"}


def test_only_guests_that_cannot_migrate_are_stopped_and_they_are_listed_first(lab: MakeLab, tmp_path: Path) -> None:
    """Negative affinity, a strict node affinity, a local ISO, and a paused VM with a serial port. Then disarmed HA."""
    nodes = prepare(lab, tmp_path)
    pve1 = nodes["pve1"]
    for number, name in enumerate(["pve1", "pve2", "pve3", "pve1", "pve1"], 100):
        guest(nodes, name, number, memory=MEMORY)
    pve1.put("/var/lib/vz/template/iso/a.iso", "\0" * 2048)
    guest(nodes, "pve1", 105, "ide2: local:iso/a.iso,media=cdrom\n", memory=MEMORY)
    guest(nodes, "pve1", 106, "serial0: /dev/ttyS0\n", memory=MEMORY)
    pve1.run("qm suspend 106").check()
    add_to_ha(nodes, *(f"vm:{number}" for number in range(100, 105)))
    pve1.run(
        "ha-manager rules add resource-affinity apart --resources vm:100,vm:101,vm:102 --affinity negative"
    ).check()
    pve1.run("ha-manager rules add node-affinity home --resources vm:103 --nodes pve1 --strict 1").check()
    before = running(nodes)
    refused = update(nodes, "pve1", "guests", stdin="no\n")
    print(refused.stdout, refused.stderr)
    assert refused.status == 78 and running(nodes) == before and not pve1.exists(LOCK)
    for line in (
        "VM 100: shutdown: pve2 is excluded by an HA rule for vm:101",
        "VM 103: shutdown: pve2 is outside its strict HA rule",
        "VM 104: live migration to a node that HA selects",
        "VM 105: shutdown: the local CD-ROM local:iso/a.iso is inserted (to migrate instead: qm set 105 --ide2 none,media=cdrom)",
        "VM 106: resume and shutdown: it uses the local resource serial0",
    ):
        assert line in refused.stdout
    update(nodes, "pve1", "guests").check()
    assert running(nodes)["pve1"] == [] and sorted(running(nodes)["pve2"] + running(nodes)["pve3"]) == [
        "101",
        "102",
        "104",
    ]
    pve1.run("sed -i /^serial0/d /etc/pve/qemu-server/106.conf").check()  # the lab has no such device to start it with
    update(nodes, "pve1", "back").check()
    assert running(nodes) == before and not pve1.exists(LOCK)
    pve1.run("ha-manager crm-command disarm-ha freeze").check()
    nodes.until(lambda: "disarm" in read_manager_status(pve1), "HA is disarmed", 120)
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "ha-manager crm-command arm-ha" in refused.stderr and running(nodes) == before


def test_guests_return_although_another_node_has_lost_power(lab: MakeLab, tmp_path: Path) -> None:
    nodes = prepare(lab, tmp_path)
    guest(nodes, "pve1", 100, memory=MEMORY)
    update(nodes, "pve1", "guests", "off").check()
    update(nodes, "pve1", "packages").check()
    reboot(nodes, "pve1")
    nodes["pve3"].cut_power()
    nodes.until(lambda: '"online": 0' in nodes["pve1"].read("/etc/pve/.members"), "pve3 is missed", 120)
    done = update(nodes, "pve1", "back").check()
    assert done.stdout.index("qm start 100") < done.stdout.index("Offline nodes: pve3")
    assert running(nodes)["pve1"] == ["100"] and not nodes["pve1"].exists(LOCK)


def test_ha_is_disarmed_while_one_of_two_nodes_reboots(lab: MakeLab, tmp_path: Path) -> None:
    """Otherwise the watchdog would reset the remaining node, which has no quorum."""
    nodes = prepare(lab, tmp_path, 2)
    guest(nodes, "pve1", 100, memory=MEMORY)
    add_to_ha(nodes, "vm:100")
    update(nodes, "pve1", "guests").check()
    update(nodes, "pve1", "packages").check()
    assert "disarm-ha freeze" in update(nodes, "pve1", "reboot").check().stdout
    nodes["pve1"].until_down()
    assert read_manager_status(nodes["pve2"])["disarm"]["state"] == "disarmed" and running(nodes) == {"pve2": ["100"]}
    nodes["pve1"].start()
    update(nodes, "pve1", "back").check()
    assert "disarm" not in read_manager_status(nodes["pve2"]) and running(nodes) == {"pve1": ["100"], "pve2": []}
    assert not nodes["pve2"].ended


def test_a_single_node_gets_a_kernel_and_then_a_small_update(lab: MakeLab, tmp_path: Path) -> None:
    nodes = prepare(lab, tmp_path, 1)
    pve1 = nodes["pve1"]
    guest(nodes, "pve1", 100, memory=MEMORY)
    guest(nodes, "pve1", 101, memory=MEMORY)
    add_to_ha(nodes, "vm:101")
    pve1.put("/etc/network/interfaces.new", pve1.read("/etc/network/interfaces") + "# pending\n")
    plan = update(nodes, "pve1", "guests").check().stdout
    assert "VM 100: shutdown: there is no other node" in plan and "pending network changes" in plan
    update(nodes, "pve1", "packages").check()
    reboot(nodes, "pve1")
    assert update(nodes, "pve1", "back").check().stdout.endswith("Nothing is left to do.\n")
    assert running(nodes) == {"pve1": ["100", "101"]}
    install_old_version(pve1, tmp_path, "lab-docs")
    offer_packages(pve1, packages.build(tmp_path, "lab-docs", "2", {"/usr/share/perl5/PVE/LabDocs.pm": "1;\n"}))
    done = update(nodes, "pve1", "packages", stdin=None).check()
    assert "Setting up lab-docs (2)" in done.stdout and done.stdout.endswith("Nothing is left to do.\n")
    assert running(nodes) == {"pve1": ["100", "101"]} and not pve1.exists(LOCK)


@pytest.mark.real
def test_an_ha_guest_goes_to_the_node_that_has_its_storage(lab: MakeLab, tmp_path: Path) -> None:
    """`guests` names the target, because HA itself could select pve2, which lacks the storage."""
    nodes = prepare(lab, tmp_path)
    pve1 = nodes["pve1"]
    pve1.run("pvesm add dir san --path /srv/san --content images --shared 1 --nodes pve1,pve3").check()
    for name in ("pve1", "pve3"):
        nodes[name].put("/srv/san/images/100/vm-100-disk-0.raw", "\0" * 4096)
    guest(nodes, "pve1", 100, "unused0: san:100/vm-100-disk-0.raw\n", memory=MEMORY)
    add_to_ha(nodes, "vm:100")
    pve1.run("ha-manager rules add node-affinity home --resources vm:100 --nodes pve1").check()
    assert "VM 100: live migration to pve3" in update(nodes, "pve1", "guests").check().stdout
    assert running(nodes) == {"pve1": [], "pve2": [], "pve3": ["100"]}
    update(nodes, "pve1", "back").check()
    assert running(nodes)["pve1"] == ["100"]
