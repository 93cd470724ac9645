"""`change.sh` removes nothing while other parts of the cluster are offline or cannot be read."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import STAYING_OBJECTS, describe_cluster
from helpers.quorum_support import add_quorum_options

from pvegen.bundle.archive import MADE

REMOVE_NODE, REMOVE_FROM_CEPH, REMOVE_STORAGE = "4", "6", "2"


def create_cluster_with_dead_node(folder: Path, *staying: int) -> MockCluster:
    """Returns a cluster of these nodes and pve2, which is off and no longer described."""
    pve = create_mock_cluster(folder, describe_cluster(*sorted((*staying, 2))), describe_cluster(*staying))
    pve.set_offline("pve2")
    return pve


@pytest.mark.not_quick
def test_a_node_is_removed_only_on_request_if_another_is_also_offline(tmp_path: Path) -> None:
    pve = create_cluster_with_dead_node(tmp_path, 1, 3, 4, 5)
    pve.set_offline("pve3")
    status, output = pve.call("pve1", REMOVE_NODE)
    assert (status, pve.calls) == (78, []) and "Also offline: pve3." in output
    assert pve.call("pve1", REMOVE_NODE, "anyway")[0] == 0 and pve.calls == ["delnode pve2"]


@pytest.mark.not_quick
def test_quorum_is_never_forced_while_a_remaining_node_is_offline(tmp_path: Path) -> None:
    """That node may only be isolated."""
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    pve.set_offline("pve3")
    pve.edit_members('"quorate": 1', '"quorate": 0')
    status, output = pve.call("pve1", REMOVE_NODE, "anyway")
    assert (status, pve.calls) == (78, []) and "There is no quorum. Start these nodes: pve3" in output


@pytest.mark.not_quick
def test_no_osd_is_purged_while_ceph_does_not_report_its_status(tmp_path: Path) -> None:
    """Only the status shows whether some data exists on the removed node alone."""
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    assert pve.call("pve1", REMOVE_NODE)[0] == pve.call("pve1", "5")[0] == 0
    (pve.pve / "ceph.conf").write_text("[global]\n\tmon_host = 10.0.0.1\n")
    (tmp_path / "bin/ceph").write_text("#!/bin/sh\nexit 1\n")
    (tmp_path / "bin/ceph").chmod(0o755)
    status, output = pve.call("pve1", REMOVE_FROM_CEPH, "anyway")
    assert status == 78 and "Ceph does not answer." in output


@pytest.mark.not_quick
def test_a_storage_stays_while_a_guest_configuration_cannot_be_read(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, more=STAYING_OBJECTS), describe_cluster(1, 2))
    (pve.pve / "storage.cfg").write_text("dir: local-zfs\n")
    # Unlike a file without permissions, a directory is also unreadable for root.
    (unreadable := pve.pve / "nodes/pve2/qemu-server/100.conf").mkdir()
    status, output = pve.call("pve1", REMOVE_STORAGE)
    assert status == 78 and "100.conf: Is a directory" in output
    assert (pve.pve / "storage.cfg").read_text() == "dir: local-zfs\n"
    unreadable.rmdir()
    assert pve.call("pve1", REMOVE_STORAGE)[0] == 0 and (pve.pve / "storage.cfg").read_text() == ""


def test_the_script_refuses_to_run_with_the_date_of_a_bundle(tmp_path: Path) -> None:
    """Every certificate is newer, so the node would seem to be replaced already."""
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    os.utime(tmp_path / "change.sh", (MADE, MADE))
    status, output = pve.call("pve1")
    assert status == 78 and "Run its copy in /root" in output


@pytest.mark.not_quick
def test_one_of_two_nodes_is_not_powered_off_while_ha_would_fence_the_other(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2), describe_cluster(1))
    (pve.pve / "ha/resources.cfg").write_text("vm: 100\n")
    (pve.pve / "nodes/pve1/lrm_status").write_text('{"mode":"active"}')
    status, output = pve.call("pve2", "3")
    assert status == 78 and "On pve1: systemctl stop pve-ha-lrm;" in output
    (pve.pve / "nodes/pve1/lrm_status").write_text('{"mode":"restart"}')
    assert pve.call("pve2", "3")[0] == 0


@pytest.mark.not_quick
def test_ha_ignores_a_guest_until_it_is_on_a_node_with_its_disks(tmp_path: Path) -> None:
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    (pve.pve / "nodes/pve2/qemu-server/100.conf").write_text("scsi0: /dev/sdb\n")
    (pve.pve / "ha/resources.cfg").write_text("vm: 100\n\tstate stopped\n\nvm: 1100\n")
    assert pve.call("pve1", REMOVE_NODE, "anyway")[0] == 0
    ignore, move = pve.call("pve1", "5")[1].splitlines()[2:]
    assert ignore == "  ha-manager set vm:100 --state ignored"
    assert f"100.conf {pve.pve}/nodes/pve2-saved/qemu-server/ " in move
    (pve.pve / "nodes/pve2/qemu-server/100.conf").write_text("memory: 64\n")
    assert pve.call("pve1", "5")[1].endswith("; done; ha-manager set vm:100 --state stopped\n")


@pytest.mark.not_quick
def test_a_replicated_guest_waits_for_a_node_that_is_replaced(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2, 3), "pve2")
    pve.set_offline("pve2")
    guest = pve.pve / "nodes/pve2/qemu-server/100.conf"
    guest.write_text("scsi0: tank:vm-100-disk-0\nonboot: 1\n")
    (pve.pve / "replication.cfg").write_text("local: 100-0\n\ttarget pve3\n\tsource pve2\n")
    (tmp_path / "bin/zfs").symlink_to("/bin/true")  # pve3 has no snapshot
    assert pve.call("pve1", REMOVE_NODE, "anyway")[0] == 0
    wait, *comments, move, start = pve.call("pve1", "5")[1].splitlines()[2:]
    assert f"mv -n {guest} {pve.pve}/nodes/pve2-saved/qemu-server/ " in wait
    assert "replication overwrites the disks" in comments[-2] and "snapshot was found on pve3" in comments[-1]
    assert move == f"  #   mv -n {guest} {pve.pve}/nodes/pve3/qemu-server/"
    assert start == "  #   pvesh create /nodes/pve3/startall --vms 100"
    # HA moves a guest to its replica without asking.
    guest.rename(pve.pve / "nodes/pve3/qemu-server/100.conf")
    (pve.pve / "ha/resources.cfg").write_text("vm: 100\n")
    status, output = pve.call("pve1", "5")
    assert status == 0 and "pvesr disable 100-0" in output and "pvesr delete" not in output


@pytest.mark.not_quick
def test_a_replication_job_to_a_dead_node_is_removed_by_force(tmp_path: Path) -> None:
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    (pve.pve / "replication.cfg").write_text("local: 100-0\n\ttarget pve2\n\nlocal: 100-1\n\ttarget pve3\n")
    assert "pvesr delete 100-0 --force " in pve.call("pve1", "leaving", "pve2")[1]
    assert pve.call("pve1", REMOVE_NODE)[0] == 0
    shutil.rmtree(pve.pve / "nodes/pve2")
    (pve.pve / "priv/authorized_keys").write_text("")
    status, output = pve.call("pve1")
    assert status == 2 and "pvesr delete 100-0 --force " in output and "100-1" not in output


@pytest.mark.not_quick
def test_a_new_machine_at_the_address_of_a_removed_node_is_not_told_to_power_off(tmp_path: Path) -> None:
    old = describe_cluster(1, 2, 3)
    pve = create_mock_cluster(tmp_path, old, old.replace('"pve2"', '"atlas"'))
    pve.set_offline("pve2")
    assert pve.call("pve1", REMOVE_NODE)[0] == 0
    (tmp_path / "answers").write_text("10.0.0.2\n")
    assert pve.get_due_step() == "5 pve1"


@pytest.mark.not_quick
def test_a_member_whose_name_begins_with_that_of_the_removed_node_keeps_its_key(tmp_path: Path) -> None:
    pve = create_cluster_with_dead_node(tmp_path, 1, 3)
    keys = pve.pve / "priv/authorized_keys"
    for path in (pve.conf, pve.pve / ".members", keys):
        path.write_text(path.read_text().replace("pve3", "pve20"))
    assert pve.call("pve1", REMOVE_NODE)[0] == pve.call("pve1", "5")[0] == 0
    assert keys.read_text() == "ssh-rsa AAAA1 root@pve1\nssh-rsa AAAA3 root@pve20\n"


@pytest.mark.not_quick
def test_a_node_does_not_leave_if_corosync_would_no_longer_start(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3, 4), describe_cluster(1, 3, 4))
    pve.conf.write_text(add_quorum_options(pve.conf.read_text(), "auto_tie_breaker: 1", "last_man_standing: 1"))
    status, output = pve.call("pve2", "3")
    assert status == 78 and "corosync.conf:31: last_man_standing: 1" in output
    pve.set_offline("pve2")
    status, output = pve.call("pve1", REMOVE_NODE, "anyway")
    assert (status, pve.calls) == (78, []) and "sed -i '/last_man_standing:/d'" in output


@pytest.mark.not_quick
def test_no_qdevice_is_set_up_beside_two_node(tmp_path: Path) -> None:
    old = describe_cluster(1, 2)
    pve = create_mock_cluster(tmp_path, old, old + '[qdevice]\naddress = "10.0.0.9"\n')
    pve.conf.write_text(add_quorum_options(pve.conf.read_text(), "two_node: 1"))
    status, output = pve.call("pve1", "1")
    assert (status, pve.calls) == (78, []) and "two_node: 1" in output
