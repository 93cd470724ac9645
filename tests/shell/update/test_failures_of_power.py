"""A failure keeps `stop` from powering a node off, and `start` from deleting its notes."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.update_cases import DONE, FAILED, REFUSED, UpdateCase, answer, create_node, for_cases, note, trace
from helpers.update_support import LOCK

pytestmark = pytest.mark.not_quick

NODE_NOTES, CLUSTER_NOTES = f"{LOCK}.stop", "/etc/pve/pvegen-update/all_nodes.stop"
SAVED_SCRIPT = "/root/update.sh"
FOREIGN_SCRIPT = f"say mine >{SAVED_SCRIPT}"
HAS_OSD = succeeding("has_ceph", "list_noout_osds") + answer(list_host_osds="0")
POWER_OFF = ["move_guests_away", "systemctl poweroff"]


@for_cases(
    UpdateCase("healthy", DONE, POWER_OFF, FOREIGN_SCRIPT, files={f"{SAVED_SCRIPT}.save": "mine\n"}),
    UpdateCase("foreign script", REFUSED, [], FOREIGN_SCRIPT, "mv --backup*", files={SAVED_SCRIPT: "mine\n"}),
    UpdateCase("copy", REFUSED, failing="cp", files={SAVED_SCRIPT: None, NODE_NOTES: None}),
    UpdateCase("read-only", REFUSED, failing="mkdir", files={NODE_NOTES: None}),
    UpdateCase("unknown flags", FAILED, POWER_OFF[:1], HAS_OSD + failing("list_noout_osds")),
    UpdateCase("no OSD", DONE, POWER_OFF, HAS_OSD + failing("list_noout_osds", "list_host_osds")),
    UpdateCase("already flagged", DONE, POWER_OFF, HAS_OSD + answer(list_noout_osds="0")),
    UpdateCase("noout", FAILED, ["move_guests_away", "set-group noout 0"], HAS_OSD, "ceph"),
    UpdateCase("unknown votes", FAILED, POWER_OFF[:1], succeeding("has_ha", "read_votes") + failing("suspend_ha")),
    UpdateCase("LRM", FAILED, ["move_guests_away", "stop pve-ha-lrm"], succeeding("is_ha_active"), "systemctl stop *"),
    UpdateCase("power-off", FAILED, POWER_OFF, failing="systemctl poweroff", text="stop --node pve1"),
)
def test_a_node_powers_off_only_if_it_is_prepared(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("answer_assessment", "require_ceph_ok_to_stop", "require_working_ha", "require_memory_reports")
    healthy += succeeding("plan_guests", "confirm_node_stop", "pin_nic_names", "add_link_files_to_initramfs")
    healthy += answer(read_votes="total 3\nquorum 2\nown 1") + trace("move_guests_away") + 'rm "$lock"; stop_node=pve1'
    case.check(create_node(tmp_path), "run_stop", healthy)


@for_cases(
    UpdateCase("healthy", DONE, ["systemd-run"], files={CLUSTER_NOTES: "format 2\nnode pve1\nnode pve2\n"}),
    UpdateCase("already running", DONE, state=succeeding("systemctl")),
    UpdateCase("no quorum", REFUSED, state=failing("is_quorate")),
    UpdateCase(
        "released", DONE, ["systemd-run"], failing("is_quorate") + succeeding("has_note"), files={CLUSTER_NOTES: None}
    ),
    UpdateCase("unit", FAILED, ["systemd-run"], failing="systemd-run"),
    UpdateCase("unfinished", FAILED, ["systemd-run"], succeeding("follow_unit")),
)
def test_the_stop_of_the_cluster_succeeds_only_with_its_unit(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("require_no_shutdown", "ask_nodes", "confirm_cluster_stop") + failing("systemctl")
    healthy += 'rm "$lock"; follow_unit() { rm -f "$stop_unfinished"; }'
    node = create_node(tmp_path)
    case.check(node, "run_stop", healthy)
    if case.changes:
        assert node.get_path("/var/log/pvegen-stop.log").stat().st_mode & 0o777 == 0o600


UNMOUNTING = ["stop pvestatd", "umount"]


@for_cases(
    UpdateCase("CephFS", DONE, UNMOUNTING, files={LOCK: "format 2\nchanged pvestatd\n"}),
    UpdateCase("busy", DONE, UNMOUNTING, failing="ssh *umount*", text="still mounted on pve2"),
    UpdateCase("no CephFS", DONE, state=answer(read_storages="guests rbd shared")),
    UpdateCase("external Ceph", DONE, state=failing("has_ceph")),
)
def test_only_the_clusters_own_cephfs_is_unmounted(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("has_ceph") + answer(read_storages="files cephfs shared", list_nodes="pve2")
    case.check(create_node(tmp_path), "unmount_cephfs", healthy)


STARTED = ["start_in_order"]
MISSING_NODE = answer(list_missing_nodes="pve2")
LOST_HA_GUEST = (
    note("qm 100") + succeeding("is_on_offline_node", "is_ha_guest") + answer(get_requested_ha_state="stopped")
)


@for_cases(
    UpdateCase("healthy", DONE, STARTED),
    UpdateCase("CephFS", DONE, ["start pvestatd", "start pvestatd", *STARTED], note("changed pvestatd")),
    UpdateCase("no quorum", FAILED, state=failing("is_quorate")),
    UpdateCase("shutdown task", FAILED, state=answer(list_running_tasks="qmshutdown")),
    UpdateCase("task after the boot", DONE, STARTED, note("released") + answer(list_running_tasks="qmshutdown")),
    UpdateCase("missing node", FAILED, STARTED, MISSING_NODE, text="Still offline"),
    UpdateCase("lost node", DONE, [*STARTED, "vm:100 --state started"], MISSING_NODE + LOST_HA_GUEST + "force=yes"),
    UpdateCase("HA stays disarmed", FAILED, [*STARTED, "arm-ha"], note("changed disarm") + failing("is_ha_armed")),
    UpdateCase("noout", FAILED, [*STARTED, "unset noout"], note("changed noout"), "ceph"),
    UpdateCase("unknown flags", FAILED, STARTED, note("osd 0") + failing("list_noout_osds")),
    UpdateCase("notes", FAILED, STARTED, failing="rm"),
)
def test_start_keeps_the_notes_until_it_has_finished(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    healthy = succeeding("require_no_shutdown", "list_missing_nodes", "have_nodes_booted", "ask_nodes") + trace(
        *STARTED
    )
    case.check(node, "run_start", healthy + f'mv "$lock" {CLUSTER_NOTES}; lock={CLUSTER_NOTES}')
    assert (node.read(CLUSTER_NOTES) is None) == (case.status == DONE)


@for_cases(
    UpdateCase("online", DONE, ["sh -s resume"]),
    UpdateCase("failure there", FAILED, ["sh -s resume"], failing="ssh"),
    UpdateCase("failed check", FAILED, ["sh -s resume"], answer(ask_nodes="failure pve2: no bridge"), text="no bridge"),
    UpdateCase("lost", DONE, ["disable pve2", "finish_start"], failing("is_node_online")),
    UpdateCase("maintenance", FAILED, ["disable pve2"], failing("is_node_online"), "ha-manager"),
    UpdateCase("removed", DONE, ["finish_start"], answer(list_nodes="pve1")),
)
def test_start_finishes_the_stop_of_another_node(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("require_no_shutdown", "list_missing_nodes", "have_nodes_booted", "ask_nodes")
    healthy += trace("finish_start") + note("changed maintenance") + 'mv "$lock" "$lock_dir/pve2.stop"'
    case.check(create_node(tmp_path), "run_start", healthy)


@for_cases(UpdateCase("stopped", DONE, ["start_node"], ': >"$lock.stop"'), UpdateCase("not stopped", REFUSED))
def test_only_a_stopped_node_resumes(tmp_path: Path, case: UpdateCase) -> None:
    case.check(create_node(tmp_path), "run_resume", trace("start_node"))
