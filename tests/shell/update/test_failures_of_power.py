"""A failure keeps `stop` from powering a node off, and `start` from deleting its notes."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_cases import (
    DONE,
    FAILED,
    REFUSED,
    Case,
    answer,
    create_node,
    deny,
    for_cases,
    note,
    succeed,
    trace,
)
from helpers.update_support import LOCK

pytestmark = pytest.mark.not_quick

NODE_NOTES, CLUSTER_NOTES = f"{LOCK}.stop", "/etc/pve/pvegen-update/all_nodes.stop"
SAVED_SCRIPT = "/root/update.sh"
FOREIGN_SCRIPT = f"say mine >{SAVED_SCRIPT}"
HAS_OSD = succeed("has_ceph", "list_noout_osds") + answer(list_host_osds="0")
POWER_OFF = ["move_guests_away", "systemctl poweroff"]


@for_cases(
    Case("healthy", DONE, POWER_OFF, FOREIGN_SCRIPT, files={f"{SAVED_SCRIPT}.save": "mine\n"}),
    Case("foreign script", REFUSED, [], FOREIGN_SCRIPT, "mv --backup*", files={SAVED_SCRIPT: "mine\n"}),
    Case("copy", REFUSED, failing="cp", files={SAVED_SCRIPT: None, NODE_NOTES: None}),
    Case("read-only", REFUSED, failing="mkdir", files={NODE_NOTES: None}),
    Case("unknown flags", FAILED, POWER_OFF[:1], HAS_OSD + deny("list_noout_osds")),
    Case("no OSD", DONE, POWER_OFF, HAS_OSD + deny("list_noout_osds", "list_host_osds")),
    Case("already flagged", DONE, POWER_OFF, HAS_OSD + answer(list_noout_osds="0")),
    Case("noout", FAILED, ["move_guests_away", "set-group noout 0"], HAS_OSD, "ceph"),
    Case("unknown votes", FAILED, POWER_OFF[:1], succeed("has_ha", "read_votes") + deny("suspend_ha")),
    Case("LRM", FAILED, ["move_guests_away", "stop pve-ha-lrm"], succeed("is_ha_active"), "systemctl stop *"),
    Case("power-off", FAILED, POWER_OFF, failing="systemctl poweroff", text="stop --node pve1"),
)
def test_a_node_powers_off_only_if_it_is_prepared(tmp_path: Path, case: Case) -> None:
    healthy = succeed("answer_assessment", "require_ceph_ok_to_stop", "require_working_ha", "require_memory_reports")
    healthy += succeed("plan_guests", "confirm_node_stop", "pin_nic_names", "add_link_files_to_initramfs")
    healthy += answer(read_votes="total 3\nquorum 2\nown 1") + trace("move_guests_away") + 'rm "$lock"; stop_node=pve1'
    case.check(create_node(tmp_path), "run_stop", healthy)


@for_cases(
    Case("healthy", DONE, ["systemd-run"], files={CLUSTER_NOTES: "format 2\nnode pve1\nnode pve2\n"}),
    Case("already running", DONE, state=succeed("systemctl")),
    Case("no quorum", REFUSED, state=deny("is_quorate")),
    Case("released", DONE, ["systemd-run"], deny("is_quorate") + succeed("has_note"), files={CLUSTER_NOTES: None}),
    Case("unit", FAILED, ["systemd-run"], failing="systemd-run"),
    Case("unfinished", FAILED, ["systemd-run"], succeed("follow_unit")),
)
def test_the_stop_of_the_cluster_succeeds_only_with_its_unit(tmp_path: Path, case: Case) -> None:
    healthy = succeed("require_no_shutdown", "ask_nodes", "confirm_cluster_stop") + deny("systemctl")
    healthy += 'rm "$lock"; follow_unit() { rm -f "$stop_unfinished"; }'
    node = create_node(tmp_path)
    case.check(node, "run_stop", healthy)
    if case.changes:
        assert node.get_path("/var/log/pvegen-stop.log").stat().st_mode & 0o777 == 0o600


UNMOUNTING = ["stop pvestatd", "umount"]


@for_cases(
    Case("CephFS", DONE, UNMOUNTING, files={LOCK: "format 2\nchanged pvestatd\n"}),
    Case("busy", DONE, UNMOUNTING, failing="ssh *umount*", text="still mounted on pve2"),
    Case("no CephFS", DONE, state=answer(read_storages="guests rbd shared")),
    Case("external Ceph", DONE, state=deny("has_ceph")),
)
def test_only_the_clusters_own_cephfs_is_unmounted(tmp_path: Path, case: Case) -> None:
    healthy = succeed("has_ceph") + answer(read_storages="files cephfs shared", list_nodes="pve2")
    case.check(create_node(tmp_path), "unmount_cephfs", healthy)


STARTED = ["start_in_order"]
MISSING_NODE = answer(list_missing_nodes="pve2")
LOST_HA_GUEST = note("qm 100") + succeed("is_on_offline_node", "is_ha_guest") + answer(get_requested_ha_state="stopped")


@for_cases(
    Case("healthy", DONE, STARTED),
    Case("CephFS", DONE, ["start pvestatd", "start pvestatd", *STARTED], note("changed pvestatd")),
    Case("no quorum", FAILED, state=deny("is_quorate")),
    Case("shutdown task", FAILED, state=answer(list_running_tasks="qmshutdown")),
    Case("task after the boot", DONE, STARTED, note("released") + answer(list_running_tasks="qmshutdown")),
    Case("missing node", FAILED, STARTED, MISSING_NODE, text="Still offline"),
    Case("lost node", DONE, [*STARTED, "vm:100 --state started"], MISSING_NODE + LOST_HA_GUEST + "force=yes"),
    Case("HA stays disarmed", FAILED, [*STARTED, "arm-ha"], note("changed disarm") + deny("is_ha_armed")),
    Case("noout", FAILED, [*STARTED, "unset noout"], note("changed noout"), "ceph"),
    Case("unknown flags", FAILED, STARTED, note("osd 0") + deny("list_noout_osds")),
    Case("notes", FAILED, STARTED, failing="rm"),
)
def test_start_keeps_the_notes_until_it_has_finished(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path)
    healthy = succeed("require_no_shutdown", "list_missing_nodes", "have_nodes_booted", "ask_nodes") + trace(*STARTED)
    case.check(node, "run_start", healthy + f'mv "$lock" {CLUSTER_NOTES}; lock={CLUSTER_NOTES}')
    assert (node.read(CLUSTER_NOTES) is None) == (case.status == DONE)


@for_cases(
    Case("online", DONE, ["sh -s resume"]),
    Case("failure there", FAILED, ["sh -s resume"], failing="ssh"),
    Case("failed check", FAILED, ["sh -s resume"], answer(ask_nodes="failure pve2: no bridge"), text="no bridge"),
    Case("lost", DONE, ["disable pve2", "finish_start"], deny("is_node_online")),
    Case("maintenance", FAILED, ["disable pve2"], deny("is_node_online"), "ha-manager"),
    Case("removed", DONE, ["finish_start"], answer(list_nodes="pve1")),
)
def test_start_finishes_the_stop_of_another_node(tmp_path: Path, case: Case) -> None:
    healthy = succeed("require_no_shutdown", "list_missing_nodes", "have_nodes_booted", "ask_nodes")
    healthy += trace("finish_start") + note("changed maintenance") + 'mv "$lock" "$lock_dir/pve2.stop"'
    case.check(create_node(tmp_path), "run_start", healthy)


@for_cases(Case("stopped", DONE, ["start_node"], ': >"$lock.stop"'), Case("not stopped", REFUSED))
def test_only_a_stopped_node_resumes(tmp_path: Path, case: Case) -> None:
    case.check(create_node(tmp_path), "run_resume", trace("start_node"))
