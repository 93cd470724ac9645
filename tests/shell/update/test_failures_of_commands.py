"""Each refusal and failure of the update commands comes before the change that it must prevent."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_cases import (
    DONE,
    FAILED,
    REFUSED,
    USAGE,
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

UNLOCKED = 'rm -r "$lock_dir"\n'
STILL_LOCKED = {LOCK: "format 2\n"}


@for_cases(
    Case("due", DONE, ["remove_stale_marker", "run_reboot"]),
    Case("not root", REFUSED, state=answer(id="1000")),
    Case("no member", REFUSED, state=deny("is_clustered")),
    Case("other cluster", REFUSED, state="cluster=other"),
    Case("no pve-cluster", REFUSED, state=deny("list_nodes")),
    Case("repair without pve-cluster", DONE, ["marker", "run_reboot"], deny("list_nodes") + "kind=repair"),
    Case("planned stop", REFUSED, state=answer(list_stops="pve2")),
    Case("nothing due", DONE, ["marker"], answer(select_next_action="-")),
    Case("error", REFUSED, ["marker"], answer(select_next_action="!")),
    Case("no medium", REFUSED, ["marker"], answer(select_next_action="mount"), text="mount the medium"),
    Case("other action", REFUSED, ["marker"], answer(select_next_action="packages"), text="update.sh packages"),
    Case("second run", REFUSED, ["marker"], deny("is_installing"), "flock"),
    Case("running installation", DONE, ["marker", "follow_log"], failing="flock"),
)
def test_only_the_due_action_runs(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path)
    node.write("/etc/corosync/corosync.conf", "totem {\n  cluster_name: small\n}\n")
    healthy = succeed("read_package_state", "report_progress") + answer(select_next_action="reboot")
    case.check(node, "main reboot", healthy + trace("run_reboot", "remove_stale_marker", "follow_log"))


@pytest.mark.parametrize("arguments", ["stop --node", "stop", "reboot --all", "reboot force", "start off", "restart"])
def test_a_usage_error_runs_nothing(tmp_path: Path, arguments: str) -> None:
    Case(arguments, USAGE).check(create_node(tmp_path), f"main {arguments}")


@for_cases(
    Case("free", DONE, state=UNLOCKED, files=STILL_LOCKED),
    Case("left empty", DONE, state='rm "$lock"', files=STILL_LOCKED),
    Case("own lock of an old release", DONE, state='say "qm 100" >"$lock"', files={LOCK: "qm 100\n"}),
    Case("other node", REFUSED, state='mv "$lock" "$lock_dir/pve2"', text="pve2 is being updated", files={LOCK: None}),
    Case("read-only", REFUSED, state=UNLOCKED, failing="mkdir", files={LOCK: None}),
    Case("note not written", FAILED, state=UNLOCKED + succeed("mkdir"), files={LOCK: None}),
    Case(
        "two at once",
        REFUSED,
        state=UNLOCKED + 'mkdir() { command mkdir "$1" && : >"$1/pve2"; }',
        files={LOCK: None, "/etc/pve/pvegen-update/pve2": ""},
    ),
)
def test_only_one_node_gets_the_update_lock(tmp_path: Path, case: Case) -> None:
    case.check(create_node(tmp_path), "take_update_lock")


EVACUATION = ["--download-only", "move_guests_away"]


@for_cases(
    Case(
        "healthy",
        DONE,
        EVACUATION,
        answer(list_loaded_dkms_modules="r8125"),
        files={LOCK: "format 2\nmodule r8125\nevacuated\ndownloaded system\n", "/etc/pve/pvegen-upgrade": None},
    ),
    Case("unreachable node", REFUSED, state="unreachable_nodes=pve2"),
    Case("older node", REFUSED, state="older_nodes=pve2"),
    Case("older node, guests off", DONE, EVACUATION, "older_nodes=pve2 off=yes"),
    Case("offline node", REFUSED, state=answer(list_offline_nodes="pve2")),
    Case("unknown tasks", REFUSED, state=deny("list_running_tasks")),
    Case("backup", REFUSED, state=answer(list_running_tasks="vzdump")),
    Case("pending NIC name", REFUSED, state=answer(list_pending_nic_renames="eno1")),
    Case("unknown memory", REFUSED, state=deny("has_memory_reports")),
    Case("download", FAILED, EVACUATION[:1], failing="apt-get"),
    Case("upgrade", DONE, ["try_next_release", *EVACUATION], "kind=upgrade"),
    Case("resumed upgrade", DONE, EVACUATION, 'kind=upgrade upgrade_started="$lock"'),
    Case("upgrade marker", FAILED, ["try_next_release"], "kind=upgrade upgrade_marker=/etc/missing/marker"),
    Case("guest stays", FAILED, EVACUATION, answer(list_running_guests="qm 100 512") + succeed("get_guest_lock")),
)
def test_guests_move_only_after_all_checks_and_the_download(tmp_path: Path, case: Case) -> None:
    healthy = succeed("survey_nodes", "predict_next_kernel", "describe_kernel_space_problem", "has_memory_reports")
    healthy += succeed("plan_guests", "confirm_plan", "pin_nic_names", "list_pending_network_changes")
    healthy += trace("move_guests_away", "try_next_release") + "unreachable_nodes='' older_nodes=''"
    case.check(create_node(tmp_path), "run_guests", healthy)


@pytest.mark.parametrize(("reply", "status"), [("YES", DONE), ("no", REFUSED), ("y\nyes", REFUSED)])
def test_only_yes_confirms_without_a_terminal(tmp_path: Path, reply: str, status: int) -> None:
    assert create_node(tmp_path).run("confirm Question", f"{reply}\n").status == status


HAS_HA = succeed("has_ha") + trace("suspend_ha")
HAS_CEPH = succeed("has_ceph") + answer(list_osd_map="flags sortbitwise")
NEW_PINS = succeed("has_outdated_link_files")


@for_cases(
    Case("quorum stays", DONE, ["systemctl reboot"], HAS_HA + answer(read_votes="total 3\nquorum 2\nown 1")),
    Case("last vote", DONE, ["suspend_ha", "reboot"], HAS_HA + answer(read_votes="total 2\nquorum 2\nown 1")),
    Case("unknown votes", DONE, ["suspend_ha", "reboot"], HAS_HA, "corosync-quorumtool"),
    Case("single node", DONE, ["reboot"], HAS_HA + answer(list_nodes="pve1")),
    Case("unknown Ceph flags", FAILED, state=HAS_CEPH + deny("list_osd_map"), files=STILL_LOCKED),
    Case("noout", FAILED, ["set noout"], HAS_CEPH, "ceph"),
    Case("new pins", DONE, ["update-initramfs", "reboot"], NEW_PINS),
    Case("initramfs", FAILED, ["update-initramfs"], NEW_PINS, "systemd-run"),
    Case("reboot", FAILED, ["reboot"], failing="systemctl reboot"),
)
def test_a_reboot_follows_its_preparations(tmp_path: Path, case: Case) -> None:
    case.check(create_node(tmp_path), "run_reboot", succeed("get_next_kernel", "require_ceph_can_spare_node"))


CEPH_READERS = ("list_host_osds", "list_ceph_monitors", "list_ceph_daemons")


@for_cases(
    Case("healthy", DONE),
    Case("no OSD", DONE, state="list_host_osds() { return 2; }"),
    *(Case(reader, REFUSED, state=deny(reader)) for reader in CEPH_READERS),
    Case("Ceph is down", DONE, state=deny("list_ceph_status", *CEPH_READERS)),
    Case("single node", DONE, state=deny(*CEPH_READERS) + answer(list_nodes="pve1")),
)
def test_a_failed_query_skips_no_ceph_check(tmp_path: Path, case: Case) -> None:
    case.check(create_node(tmp_path), "require_ceph_ok_to_stop", succeed("has_ceph", "list_ceph_status", *CEPH_READERS))


RETURN = ["start_local_guests", "bring_guests_back"]
DEGRADED_CEPH = note("evacuated") + answer(describe_ceph_problem="Ceph is degraded")
UNRETURNED = answer(list_unreturned_guests="qm 100")
SHUTTING_DOWN = answer(list_pending_shutdowns="qm 100")
STOPPED = answer(list_stopped_guests="qm 100")


@for_cases(
    Case("healthy", DONE, RETURN),
    Case("partly installed", REFUSED, state="kind=repair"),
    Case("booting", FAILED, state=answer(systemctl="starting")),
    Case("no quorum", FAILED, state=deny("is_quorate")),
    Case("noout", DONE, ["unset noout", *RETURN], HAS_CEPH + note("changed noout"), "ceph", "Run later"),
    Case("migration", FAILED, state=answer(list_running_tasks="qmigrate")),
    Case("unknown tasks", FAILED, state=deny("list_running_tasks")),
    Case("degraded Ceph", FAILED, RETURN[:1], DEGRADED_CEPH),
    Case("offline Ceph node", DONE, RETURN, DEGRADED_CEPH + answer(list_offline_nodes="pve2")),
    Case("guest elsewhere", FAILED, RETURN, UNRETURNED),
    Case("pending shutdown", FAILED, RETURN, SHUTTING_DOWN),
    Case("stopped guest", FAILED, RETURN, STOPPED),
    Case("force", DONE, RETURN, deny("list_running_tasks") + DEGRADED_CEPH + UNRETURNED + SHUTTING_DOWN + "force=yes"),
    Case("off", DONE, RETURN, SHUTTING_DOWN + STOPPED + "off=yes"),
    Case("upgrade marker", FAILED, RETURN, deny("has_mixed_releases") + ': >"$upgrade_marker"', "rm *-upgrade"),
    Case("lock", FAILED, RETURN, failing="rm *-update"),
)
def test_back_keeps_the_notes_until_it_has_finished(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path)
    case.check(node, "run_back", succeed("require_no_new_failures") + trace(*RETURN))
    assert (node.read(LOCK) is None) == (case.status == DONE)


OLD_PIN = "/etc/systemd/network/90-pvegen-old.link"
FUNCTION_ONLY = succeed("list_nics") + answer(list_used_virtual_functions="eno1v0 pci-1")


@for_cases(
    Case("healthy", DONE),
    Case("write", FAILED, failing="sync"),
    Case("rename", FAILED, failing="mv"),
    Case("virtual function", FAILED, state=FUNCTION_ONLY, failing="mv"),
    Case("pin of an old release", FAILED, state=answer(list_old_link_files=OLD_PIN), failing="mv *old.link"),
)
def test_a_nic_keeps_its_old_pin_until_the_new_one_is_written(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path)
    node.write(OLD_PIN, "MACAddress=02:00:00:00:00:01\n")
    case.check(node, "pin_nic_names", answer(list_nics="eno1 02:00:00:00:00:01"))
    assert (node.read(OLD_PIN) is None) == (case.status == DONE)
