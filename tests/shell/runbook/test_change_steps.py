"""Tests `change.sh` on a mock cluster: it detects which step is due, and refuses steps that are run too early.

The mocks answer as pvecm and pmxcfs 9.1.6 on corosync 3.1.7 did when each of these changes was performed with them.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import QDEVICE, SECOND_LINK, STAYING_OBJECTS, build_change_runbook, describe_cluster

from pvegen.runbook.change import SCRIPT
from pvegen.shell import lint

pytestmark = pytest.mark.not_quick


def test_node_removal_enforces_the_order_and_the_node_of_each_step(tmp_path: Path, shell: tuple[str, ...]) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3, more=STAYING_OBJECTS), describe_cluster(1, 2))
    pve.shell = shell
    guest = pve.pve / "nodes/pve3/qemu-server/100.conf"
    guest.write_text("scsi0: local-zfs:vm-100-disk-0\n")
    (pve.pve / "replication.cfg").write_text("local: 101-0\n\ttarget pve3\n")
    (pve.pve / "storage.cfg").write_text("dir: local-zfs\n\tpath /srv/tank\n\tnodes pve1,pve3\n")
    (pve.pve / "user.cfg").write_text("user:petr@corp:1:0::::::\n")
    status, out = pve.call("pve1")
    assert status == 2 and "qm migrate 100 pve1 --online" in out and "pvesr delete 101-0" in out
    assert pve.call("pve2", "leaving", "pve3")[1].startswith(
        "machine 100:   qm migrate 100 pve1 --online --with-local-disks"
    )
    # A step that is run too early is refused on every node.
    for number in ("3", "4", "5", "7"):
        status, out = pve.call("pve3" if number == "3" else "pve1", number)
        assert status == 78 and "Step 1 must be done first, on pve3." in out
    guest.rename(pve.pve / "nodes/pve1/qemu-server/100.conf")
    (pve.pve / "replication.cfg").unlink()
    # The wrong node is not switched off.
    status, out = pve.call("pve1", "3")
    assert status == 78 and "This is pve1; step 3 must be run on pve3." in out
    assert pve.call("pve3", "3")[0] == 0 and pve.get_due_step() == "4 pve1"
    assert pve.call("pve2", "4")[0] == 0 and pve.calls == ["delnode pve3"]
    # The node was removed while it was powered on, and keeps running on its own.
    (tmp_path / "answers").write_text("10.0.0.3\n")
    assert (
        pve.get_due_step() == "3 pve3"
        and "pve3 was removed from the cluster, but still answers at 10.0.0.3." in pve.call("pve1")[1]
    )
    (tmp_path / "answers").write_text("")
    assert pve.call("pve1", "4") == (0, "Step 4 is already done: pve3 is removed from the cluster.\n")
    assert pve.call("pve1", "5")[0] == 0 and not (pve.pve / "nodes/pve3").exists()
    assert (pve.pve / "priv/authorized_keys").read_text() == "ssh-rsa AAAA1 root@pve1\nssh-rsa AAAA2 root@pve2\n"
    assert "pvesm set local-zfs --nodes pve1" in pve.call("pve1", "7")[1]
    (pve.pve / "storage.cfg").write_text("dir: local-zfs\n")
    assert pve.call("pve1", "7")[0] == 0
    # A guest's disk is on the storage that will be removed.
    status, out = pve.call("pve1", "10")
    assert status == 78 and "These guests have disks on the storage:" in out and "100.conf" in out
    (pve.pve / "nodes/pve1/qemu-server/100.conf").write_text("")
    assert pve.call("pve1", "10")[0] == 0
    assert pve.call("pve2")[0] == 0 and pve.calls == ["delnode pve3"]


def test_removing_a_user_or_storage_is_optional_and_depends_on_no_other_step(tmp_path: Path) -> None:
    pve = create_mock_cluster(
        tmp_path,
        describe_cluster(1, 2, more=STAYING_OBJECTS),
        describe_cluster(1, 2, more=SECOND_LINK),
    )
    (pve.pve / "storage.cfg").write_text("dir: local-zfs\n\tpath /srv/tank\n")
    (pve.pve / "user.cfg").write_text("user:petr@corp:1:0::::::\n")
    # The link does not exist yet, but removing a user does not depend on it.
    assert (
        pve.get_due_step() == "1 pve1"
        and "can be run at any time: sh change.sh 5, sh change.sh 6" in pve.call("pve1")[1]
    )
    assert pve.call("pve1", "5")[0] == 0 and "petr" not in (pve.pve / "user.cfg").read_text()
    (tmp_path / "answers").write_text("10.1.0.1\n10.1.0.2\n")
    assert pve.call("pve1", "3")[0] == 0
    status, out = pve.call("pve1")
    assert status == 0 and "All required steps are done." in out and "sh change.sh 6\n" in out
    assert "This script covers only this change: the corosync links change, " in out


def test_removing_a_dead_node_of_two_requires_it_to_be_off_and_recovers_its_guests(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1))
    (pve.pve / "nodes/pve2/lxc/200.conf").write_text("rootfs: shelf:200/vm-200-disk-0.raw\n")
    disks = "ide2: local:iso/a.iso,media=cdrom\nscsi0: shelf:100/a.raw\nscsi1: local-lvm:vm-100-disk-0\n[old]\nscsi2: tank:b\n"
    for guest in (100, 101):
        (pve.pve / f"nodes/pve2/qemu-server/{guest}.conf").write_text(disks)
    (pve.pve / "storage.cfg").write_text("nfs: shelf\n\tpath /mnt/pve/shelf\n\nlvmthin: local-lvm\n\tthinpool data\n")
    (pve.pve / "replication.cfg").write_text("local: 101-0\n\ttarget pve1\n\tsource pve2\n")
    pve.edit_members('"quorate": 1', '"quorate": 0')
    pve.set_offline("pve2")
    (tmp_path / "answers").write_text("10.0.0.2\n")
    status, out = pve.call("pve1", "4", "anyway")
    assert status == 78 and "Step 3 must be done first, on pve2." in out
    # The overview reports the same state of the node as the refusal.
    out = pve.call("pve1")[1]
    assert (
        "DUE    3  pve2" in out
        and "pve2 is isolated from the cluster, but still running. On its console: poweroff" in out
    )
    # The replacement machine may already be powered on.
    (pve.pve / "nodes/pve2/ssh_known_hosts").write_text("pve2 ssh-rsa AAAAold\n")
    (tmp_path / "keys").write_text("10.0.0.2 ssh-rsa AAAAnew\n")
    assert pve.get_due_step() == "4 pve1"
    (tmp_path / "keys").write_text("10.0.0.2 ssh-rsa AAAAold\n")
    assert pve.get_due_step() == "3 pve2"
    (tmp_path / "answers").write_text("")
    # A firewall may drop the ping.
    assert pve.get_due_step() == "3 pve2"
    (tmp_path / "keys").write_text("")
    status, out = pve.call("pve1", "4")
    assert (
        status == 78
        and "has these guests: 200 100 101" in out
        and "If it is permanently dead: sh change.sh 4 anyway" in out
    )
    assert pve.calls == []
    assert pve.call("pve1", "4", "anyway")[0] == 0 and pve.calls == ["expected 1", "delnode pve2"]
    status, out = pve.call("pve1", "5")
    machines = f"{pve.pve}/nodes/pve2/qemu-server"
    saved = f"{pve.pve}/nodes/pve2-saved/qemu-server"
    out = out[out.index("REFUSED") :]  # it follows the error of zfs, which the mock cluster lacks
    assert status == 78 and [line.partition("#")[0].strip() for line in out.splitlines()[2:]] == [
        f"mv -n {pve.pve}/nodes/pve2/lxc/200.conf {pve.pve}/nodes/pve1/lxc/",
        "",
        f"mkdir -p {saved} && mv -n {machines}/100.conf {saved}/",
        "",
        "",
        f"mv -n {machines}/101.conf {pve.pve}/nodes/pve1/qemu-server/",
        "",
    ]
    assert "# Guest 101 moves to its replica, and loses all changes" in out
    assert "# No replication snapshot was found on pve1" in out
    for line in out.splitlines()[2:]:
        subprocess.run(["sh", "-c", line], check=True)
    # Proxmox VE is about to make the dead node the target.
    status, out = pve.call("pve1", "5")
    assert status == 78 and "\n  pvesr delete 101-0 --force " in out
    (pve.pve / "replication.cfg").unlink()
    assert pve.call("pve1", "5")[0] == 0 and pve.get_due_step() == ""
    assert Path(saved, "100.conf").read_text() == disks


def test_replacing_a_node_under_the_same_name_does_not_remove_the_new_node(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2, 3), "pve2")
    before = pve.conf.read_text(), (pve.pve / ".members").read_text()
    pve.set_offline("pve2")
    assert pve.get_due_step() == "4 pve1"
    assert [pve.call("pve1", number)[0] for number in ("4", "5")] == [0, 0]
    status, out = pve.call("pve3")
    assert status == 2 and "On pve2: sh pve2.sh apply" in out
    # While it joins, it is listed but offline. The removal steps must not be repeated for it.
    pve.conf.write_text(before[0])
    (pve.pve / ".members").write_text(before[1].replace('"id": 2, "online": 1', '"id": 2, "online": 0'))
    assert pve.get_due_step() == "7 pve2" and pve.call("pve1", "4")[1].startswith("Step 4 is already done")
    certificate = pve.pve / "nodes/pve2/pve-ssl.pem"
    certificate.parent.mkdir()
    certificate.touch()
    (pve.pve / ".members").write_text(before[1])
    assert pve.call("pve1")[0] == 0
    assert pve.call("pve1", "5")[1].startswith("Step 5 is already done") and certificate.exists()


def test_migration_advice_includes_local_disks_and_names_obstacles(tmp_path: Path) -> None:
    """See PVE/QemuMigrate.pm (prepare, scan_local_volumes) and PVE/LXC/Migrate.pm (prepare)."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2))
    (pve.pve / "storage.cfg").write_text(
        "dir: local\n\tpath /var/lib/vz\n\nnfs: shelf\n\tserver a\n\nlvmthin: fast\n\tnodes pve2,pve3\n\nnfs: near\n\tnodes pve3\n"
    )
    guests = {
        100: "ide2: shelf:iso/a.iso,media=cdrom\nscsi0: shelf:100/a.raw\nserial0: socket\n",
        101: "scsi0: local:101/a.raw\nide2: none,media=cdrom\n",
        102: "scsi0: fast:vm-102-disk-0\n",
        103: "scsi0: shelf:a\nide2: local:iso/a.iso,media=cdrom\nhostpci0: 0000:01:00.0\nusb0: mapping=key\n[old]\nusb1: host=1-1\n",
        104: "scsi0: near:a\n",
    }
    for number, text in guests.items():
        (pve.pve / f"nodes/pve3/qemu-server/{number}.conf").write_text(text)
    (pve.pve / "nodes/pve3/lxc/200.conf").write_text("rootfs: fast:vm-200-disk-0\n")
    outputs = [line.split(":", 1) for line in pve.call("pve1", "leaving", "pve3")[1].splitlines()]
    assert [(who.split()[1], what.strip()) for who, what in outputs] == [
        ("200", "pct migrate 200 pve1 --restart --target-storage STORAGE; pve1 has no fast"),
        ("100", "qm migrate 100 pve1 --online"),
        ("101", "qm migrate 101 pve1 --online --with-local-disks"),
        ("102", "qm migrate 102 pve1 --online --with-local-disks --targetstorage STORAGE; pve1 has no fast"),
        ("103", "qm set 103 --ide2 none,media=cdrom; its medium exists only on that node"),
        (
            "103",
            "cannot migrate with the host device hostpci0. To remove it: qm shutdown 103; qm set 103 --delete hostpci0",
        ),
        (
            "103",
            "usb0 uses the mapping key, which has no entry for pve1. Add one (Datacenter, Resource Mappings), or: qm shutdown 103; qm set 103 --delete usb0",
        ),
        ("103", "qm shutdown 103; qm migrate 103 pve1; no live migration because of usb0"),
        ("104", "qm migrate 104 pve1 --online --with-local-disks --targetstorage STORAGE; pve1 has no near"),
    ]


STORAGES = "dir: local\n\tpath /var/lib/vz\n\nnfs: shelf\n\tserver a\n\nlvmthin: thin\n\nzfspool: tank\n"
MAPPINGS = {
    "pci": "gpu\n\tmap id=1:2,node=pve1\n\nvgpu\n\tmap id=1:3,node=pve1,path=1\n\tlive-migration-capable 1\n\nfar\n\tmap node=pve10\n",
    "usb": "key\n\tmap id=1:4,node=pve1\n",
    "directory": "share\n\tmap node=pve1,path=/srv\n",
}
LIVE, RESTART = "qm migrate 100 pve1 --online", "pct migrate 100 pve1 --restart"
OFFLINE = "qm shutdown 100; qm migrate 100 pve1; no live migration because of "
# The guest's configuration, and a part of each line that is printed for it.
MIGRATIONS = {
    "mapped PCI device": ("hostpci0: mapping=gpu,pcie=1", [OFFLINE + "hostpci0"]),
    "mapped PCI device that migrates live": ("hostpci0: mapping=vgpu", [LIVE]),
    "mapped USB device": ("usb0: mapping=key", [OFFLINE + "usb0"]),
    "no mapping on the target": (
        "hostpci0: mapping=far",
        ["mapping far, which has no entry for pve1", OFFLINE + "hostpci0"],
    ),
    "SPICE USB port": ("usb0: spice,usb3=1", [LIVE]),
    "virtiofs": ("virtiofs0: share,cache=auto", [OFFLINE + "virtiofs0"]),
    "memory encryption": ("amd-sev: type=std", [OFFLINE + "amd-sev"]),
    "shared memory": ("ivshmem: size=32", ["qm set 100 --delete ivshmem", LIVE]),
    "raw device": ("scsi1: /dev/disk/by-id/ata-1,size=1T", ["qm set 100 --delete scsi1", LIVE]),
    "shared raw device": ("scsi1: /dev/mapper/san,shared=1", [LIVE]),
    "LVM snapshot": (
        "scsi0: thin:vm-100-disk-0\n[old]\nscsi0: thin:vm-100-disk-0",
        ["qm delsnapshot 100 old", LIVE + " --with-local-disks"],
    ),
    "ZFS snapshot": ("scsi0: tank:vm-100-disk-0\n[old]\nscsi0: tank:vm-100-disk-0", [OFFLINE + "snapshots"]),
    "shared snapshot": ("scsi0: shelf:100/a.qcow2\n[old]\nscsi0: shelf:100/a.qcow2", [LIVE]),
    "local ISO in a snapshot": ("[old]\nide2: local:iso/a.iso,media=cdrom", ["qm delsnapshot 100 old", LIVE]),
    "linked clone": (
        "scsi0: tank:base-9-disk-0/vm-100-disk-0",
        ["qm move_disk 100 scsi0", LIVE + " --with-local-disks"],
    ),
    "bind mount": (
        "rootfs: tank:subvol-100-disk-0\nmp0: /srv/media,mp=/media",
        ["pct set 100 --mp0 /srv/media,mp=/media,shared=1", RESTART],
    ),
    "device mount": ("rootfs: tank:subvol-100-disk-0\nmp1: /dev/sdb1,mp=/data", ["pct set 100 --delete mp1", RESTART]),
    "shared bind mount": ("rootfs: tank:subvol-100-disk-0\nmp0: /mnt/nas,mp=/media,shared=1", [RESTART]),
    "container snapshot on LVM": (
        "rootfs: thin:vm-100-disk-0\n[old]\nrootfs: thin:vm-100-disk-0",
        ["pct delsnapshot 100 old", RESTART],
    ),
    "container snapshot on ZFS": ("rootfs: tank:subvol-100-disk-0\n[old]\nrootfs: tank:subvol-100-disk-0", [RESTART]),
}


def test_only_migrations_that_proxmox_accepts_are_printed(tmp_path: Path) -> None:
    """See PVE/QemuMigrate.pm (prepare, scan_local_volumes) and PVE/LXC/Migrate.pm (prepare, phase1)."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2))
    (pve.pve / "storage.cfg").write_text(STORAGES)
    (pve.pve / "mapping").mkdir()
    for kind, text in MAPPINGS.items():
        (pve.pve / f"mapping/{kind}.cfg").write_text(text)
    wrong = {}
    for name, (configuration, expected) in MIGRATIONS.items():
        guest = pve.pve / "nodes/pve3" / ("lxc" if "rootfs" in configuration else "qemu-server") / "100.conf"
        guest.write_text(configuration + "\n")
        lines = pve.call("pve1", "leaving", "pve3")[1].splitlines()
        if len(lines) != len(expected) or not lines[-1].endswith(expected[-1]) or expected[0] not in lines[0]:
            wrong[name] = lines
        guest.unlink()
    assert wrong == {}


def test_a_replicated_guest_migrates_to_its_replica(tmp_path: Path) -> None:
    """PVE/QemuMigrate.pm, prepare: a live migration to any other node is refused."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2))
    (pve.pve / "storage.cfg").write_text(STORAGES)
    (pve.pve / "replication.cfg").write_text("local: 1000-0\n\ttarget pve1\n\nlocal: 100-0\n\ttarget pve2\n")
    (pve.pve / "nodes/pve3/qemu-server/100.conf").write_text(
        "scsi0: tank:vm-100-disk-0\n[old]\nscsi0: tank:vm-100-disk-0\n"
    )
    assert pve.call("pve1", "leaving", "pve3")[1] == "machine 100:   qm migrate 100 pve2 --online --with-local-disks\n"
    pve.set_offline("pve2")
    assert OFFLINE + "snapshots replication" in pve.call("pve1", "leaving", "pve3")[1]


@pytest.mark.parametrize(("mode", "due"), [("active", "3 pve1"), ("restart", "")])
def test_the_ha_status_of_a_removed_node_is_ignored(tmp_path: Path, mode: str, due: str) -> None:
    """pvecm delnode leaves /etc/pve/nodes/NODE behind, with the last status that its LRM wrote."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1, 2, more=SECOND_LINK))
    (tmp_path / "answers").write_text("10.1.0.1\n10.1.0.2\n")
    (pve.pve / "ha/resources.cfg").write_text("vm: 100\n\tstate started\n")
    (pve.pve / "nodes/removed").mkdir()
    (pve.pve / "nodes/removed/lrm_status").write_text(f'{{"mode":"{mode}"}}')
    for node in ("pve1", "pve2"):
        (pve.pve / f"nodes/{node}/lrm_status").write_text('{"mode":"restart"}')
    if mode == "restart":
        assert pve.call("pve1", "3")[0] == 0 and pve.get_due_step() == "4 pve1"
        for node in ("pve1", "pve2"):
            (pve.pve / f"nodes/{node}/lrm_status").write_text('{"mode":"active"}')
    assert pve.get_due_step() == due


def test_every_node_prints_the_same_recovery_advice_for_an_interrupted_join(tmp_path: Path) -> None:
    """The join writes the key and corosync.conf first, and removes the old database last (PVE/Cluster/Setup.pm,
    finish_join).
    """
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1, 2, 3))
    listed = "  node {\n    name: pve3\n    nodeid: 3\n    ring0_addr: 10.0.0.3\n  }\n"
    pve.conf.write_text(pve.conf.read_text().replace("}\n\nquorum", f"{listed}}}\n\nquorum"))
    advice = "On another node: pvecm delnode pve3. Then on pve3: systemctl stop corosync; mv "
    outputs = [pve.call(host)[1] for host in ("pve1", "pve2")]
    # The joining node still has its own standalone /etc/pve.
    (tmp_path / "corosync").mkdir()
    (tmp_path / "corosync/authkey").touch()
    # pvecm updatecerts creates the target of this symlink.
    (pve.pve / "local").symlink_to("nodes/pve3")
    pve.conf.rename(tmp_path / "corosync/corosync.conf")
    status, out = pve.call("pve3")
    assert status == 78 and "The join of pve3 was interrupted." in out
    assert [text[text.index(advice) :].splitlines()[0] for text in (*outputs, out)] == [
        out[out.index(advice) :].splitlines()[0]
    ] * 3


def test_an_outdated_node_script_is_recognized_by_its_digest(tmp_path: Path) -> None:
    old, new = describe_cluster(1, 2), describe_cluster(1, 2, more=SECOND_LINK)
    (tmp_path / "old.toml").write_text(old)
    (tmp_path / "new.toml").write_text(new)
    workstation.run_pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    pve = MockCluster(tmp_path, (tmp_path / "change" / SCRIPT).read_text(), 2)
    advice = "pve1 does not have 10.1.0.1 yet. Run there: sh pve1.sh apply --ask --only bridge"
    for name, is_old in (("old", True), ("new", False)):
        workstation.run_pvegen("build", f"{name}.toml", cwd=tmp_path)
        (tmp_path / "pve1.sh").write_bytes((tmp_path / "dist/mypve/pve1.sh").read_bytes())
        out = pve.call("pve1")[1]
        assert advice in out and ("pve1.sh on this node was built before this change" in out) == is_old


def test_the_qdevice_is_removed_when_a_node_leaves(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2))
    pve.conf.write_text(pve.conf.read_text().replace("quorum {", "quorum {\n  device {"))
    assert pve.get_due_step() == "2 pve1"
    # pvecm removes it only while all nodes are online, so a dead node must be removed first.
    pve.set_offline("pve3")
    assert pve.get_due_step() == "4 pve1"
    assert [pve.call("pve1", number)[0] for number in ("4", "5")] == [0, 0]
    assert pve.calls == ["delnode pve3", "qdevice remove"]


def test_moving_the_qdevice_needs_all_nodes_online_and_sets_it_up_on_the_new_host(tmp_path: Path) -> None:
    other = QDEVICE.replace("10.0.0.9", "10.0.0.8")
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, more=QDEVICE), describe_cluster(1, 2, more=other))
    pve.conf.write_text(pve.conf.read_text().replace("quorum {", "quorum {\n  device {\n      host: 10.0.0.9"))
    pve.set_offline("pve2")
    status, out = pve.call("pve1", "1")
    assert status == 78 and "Offline: pve2. Start them first, because pvecm needs all nodes online." in out
    pve.edit_members('"online": 0', '"online": 1')
    assert pve.call("pve1", "1")[0] == 0 and pve.get_due_step() == ""
    assert pve.calls == ["qdevice remove", "qdevice setup 10.0.0.8"]


def list_ring_addresses(pve: MockCluster) -> list[str]:
    return [line.strip() for line in pve.conf.read_text().splitlines() if "ring" in line]


def test_a_second_link_is_added_once_all_nodes_have_its_address_and_ha_is_disarmed(tmp_path: Path) -> None:
    pve = create_mock_cluster(
        tmp_path, describe_cluster(1, 2), describe_cluster(1, 2, more=f"{SECOND_LINK}priority = 20\n")
    )
    (tmp_path / "answers").write_text("10.1.0.1\n")
    before = pve.conf.read_text()
    status, out = pve.call("pve1")
    assert (
        status == 2
        and "pve2 does not have 10.1.0.2 yet. Run there: sh pve2.sh apply --ask --only bridge" in out
        and "pve1 does not have" not in out
    )
    assert pve.call("pve1", "3")[0] == 78
    (tmp_path / "answers").write_text("10.1.0.1\n10.1.0.2\n")
    pve.set_offline("pve2")
    status, out = pve.call("pve1", "3")
    assert (
        status == 78
        and "Offline: pve2. Start them first, because all nodes need the new corosync.conf." in out
        and pve.conf.read_text() == before
    )
    pve.edit_members('"online": 0', '"online": 1')
    (pve.pve / "ha/resources.cfg").write_text("vm: 100\n\tstate started\n")
    (pve.pve / "nodes/pve1/lrm_status").write_text('{"state":"active","mode":"restart"}')
    (pve.pve / "nodes/pve2/lrm_status").write_text('{"state":"active","mode":"active"}')
    assert pve.get_due_step() == "2 pve1"
    # At first, the request to disarm HA is only queued.
    (pve.pve / "ha/manager_status").write_text('{"disarm":{"mode":"freeze","state":"disarming"}}')
    assert pve.call("pve1", "3")[0] == 78
    (pve.pve / "ha/manager_status").write_text('{"disarm":{"mode":"freeze","state":"disarmed"}}')
    assert pve.call("pve1", "3")[0] == 0
    wanted = before.replace("config_version: 9", "config_version: 10")
    for number in (1, 2):
        wanted = wanted.replace(
            f"ring0_addr: 10.0.0.{number}\n", f"ring0_addr: 10.0.0.{number}\n    ring1_addr: 10.1.0.{number}\n"
        )
    wanted = wanted.replace(
        "version: 2\n", "version: 2\n  interface {\n    linknumber: 1\n    knet_link_priority: 20\n  }\n"
    )
    assert pve.conf.read_text() == wanted and (tmp_path / "root/corosync.conf.9").read_text() == before
    assert pve.call("pve2", "3")[1].startswith("Step 3 is already done") and pve.get_due_step() == "4 pve1"
    for path in ("ha/manager_status", "nodes/pve1/lrm_status"):
        (pve.pve / path).unlink()
    assert pve.get_due_step() == ""


def test_moving_a_link_to_another_network_always_keeps_one_link_working(tmp_path: Path, shell: tuple[str, ...]) -> None:
    """corosync refuses a new address for an existing link number (check_things_have_not_changed)."""
    zero = '[[link]]\nnetwork = "10.1.0.0/24"\nnumber = 0\n'
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1, 2, more=zero))
    pve.shell = shell
    (tmp_path / "answers").write_text("10.1.0.1\n10.1.0.2\n")
    found = []
    for number in range(3, 7):
        assert pve.get_due_step() == f"{number} pve1"
        assert pve.call("pve2", str(number))[0] == 0
        found.append([ring for ring in list_ring_addresses(pve) if ring.endswith(".1")])
    one, two = "ring0_addr: 10.{}.0.1", "ring1_addr: 10.1.0.1"
    assert found == [[one.format(0), two], [two], [two, one.format(1)], [one.format(1)]]
    assert pve.get_due_step() == "" and "config_version: 13" in pve.conf.read_text()


def test_a_link_change_is_refused_if_the_running_links_differ_from_the_description(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, more=SECOND_LINK), describe_cluster(1, 2))
    before = pve.conf.read_text().replace("ring0_addr: 10.0.0.1", "ring0_addr: 10.7.0.1")
    pve.conf.write_text(before)
    status, out = pve.call("pve1", "2")
    assert (
        status == 78
        and "The current links differ from those in the old description." in out
        and pve.conf.read_text() == before
    )


def test_change_script_passes_shellcheck_with_default_settings(tmp_path: Path) -> None:
    texts = [
        build_change_runbook(
            tmp_path,
            describe_cluster(1, 2, 3, target="pve-8", more=STAYING_OBJECTS),
            describe_cluster(1, 2, more=SECOND_LINK),
        ),
        build_change_runbook(tmp_path, describe_cluster(1, 2), describe_cluster(1, 2, 3)),
    ]
    for number, (_, files) in enumerate(texts):
        (tmp_path / f"{number}.sh").write_text(files[SCRIPT])
    words = [lint.build_shellcheck_command()[0], "--norc", "--shell=sh", "0.sh", "1.sh"]
    assert subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False).stdout == ""


@pytest.mark.parametrize(
    ("words", "status", "text"),
    [
        (["9"], 78, "There is no step 9"),
        (["--help"], 0, "sh change.sh NUMBER"),
        (["help"], 0, "sh change.sh NUMBER"),
        (["what"], 64, "sh change.sh NUMBER"),
        (["4", "pve2"], 64, "sh change.sh NUMBER"),
        (["leaving", "pve9"], 78, "The cluster has no node pve9."),
        (["leaving", "pve1"], 0, "Nothing is left on pve1."),
    ],
)
def test_help_queries_and_invalid_arguments_change_nothing(
    tmp_path: Path, words: list[str], status: int, text: str
) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1))
    found = pve.call("pve1", *words)
    assert found[0] == status and text in found[1] and pve.calls == []


def test_either_all_links_have_an_interface_block_or_none_has(tmp_path: Path) -> None:
    """If only one link has a block, pvecm refuses every later change (PVE/Corosync.pm, verify_conf)."""
    for number, (priority, wanted) in enumerate((("", []), ("priority = 20\n", ["0", "1"]))):
        folder = tmp_path / str(number)
        folder.mkdir()
        pve = create_mock_cluster(folder, describe_cluster(1, 2), describe_cluster(1, 2, more=SECOND_LINK + priority))
        pve.conf.write_text(pve.conf.read_text().replace("  interface {\n    linknumber: 0\n  }\n", ""))
        (folder / "answers").write_text("10.1.0.1\n10.1.0.2\n")
        assert pve.call("pve1", "3")[0] == 0
        found = pve.conf.read_text()
        assert [line.split()[1] for line in found.splitlines() if "linknumber" in line] == wanted
        assert ("knet_link_priority: 20" in found) == bool(priority)
