"""Each refusal and failure of the update commands comes before the change that it must prevent."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.update_cases import DONE, FAILED, REFUSED, USAGE, UpdateCase, answer, create_node, for_cases, note, trace
from helpers.update_support import LOCK

pytestmark = pytest.mark.not_quick

UNLOCKED = 'rm -r "$lock_dir"\n'
STILL_LOCKED = {LOCK: "format 2\n"}


@for_cases(
    UpdateCase("due", DONE, ["remove_stale_marker", "run_reboot"]),
    UpdateCase("not root", REFUSED, state=answer(id="1000")),
    UpdateCase("no member", REFUSED, state=failing("is_clustered")),
    UpdateCase("other cluster", REFUSED, state="cluster=other"),
    UpdateCase("no pve-cluster", REFUSED, state=failing("list_nodes")),
    UpdateCase("repair without pve-cluster", DONE, ["marker", "run_reboot"], failing("list_nodes") + "kind=repair"),
    UpdateCase("planned stop", REFUSED, state=answer(list_stops="pve2")),
    UpdateCase("nothing due", DONE, ["marker"], answer(select_next_action="-")),
    UpdateCase("error", REFUSED, ["marker"], answer(select_next_action="!")),
    UpdateCase("no medium", REFUSED, ["marker"], answer(select_next_action="mount"), text="mount the medium"),
    UpdateCase("other action", REFUSED, ["marker"], answer(select_next_action="packages"), text="update.sh packages"),
    UpdateCase("second run", REFUSED, ["marker"], failing("is_installing"), "flock"),
    UpdateCase("running installation", DONE, ["marker", "follow_log"], failing="flock"),
)
def test_only_the_due_action_runs(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    node.write("/etc/corosync/corosync.conf", "totem {\n  cluster_name: small\n}\n")
    healthy = succeeding("read_package_state", "report_progress") + answer(select_next_action="reboot")
    case.check(node, "main reboot", healthy + trace("run_reboot", "remove_stale_marker", "follow_log"))


@pytest.mark.parametrize("arguments", ["stop --node", "stop", "reboot --all", "reboot force", "start off", "restart"])
def test_a_usage_error_runs_nothing(tmp_path: Path, arguments: str) -> None:
    UpdateCase(arguments, USAGE).check(create_node(tmp_path), f"main {arguments}")


@for_cases(
    UpdateCase("free", DONE, state=UNLOCKED, files=STILL_LOCKED),
    UpdateCase("left empty", DONE, state='rm "$lock"', files=STILL_LOCKED),
    UpdateCase("own lock of an old release", DONE, state='say "qm 100" >"$lock"', files={LOCK: "qm 100\n"}),
    UpdateCase(
        "other node", REFUSED, state='mv "$lock" "$lock_dir/pve2"', text="pve2 is being updated", files={LOCK: None}
    ),
    UpdateCase("read-only", REFUSED, state=UNLOCKED, failing="mkdir", files={LOCK: None}),
    UpdateCase("note not written", FAILED, state=UNLOCKED + succeeding("mkdir"), files={LOCK: None}),
    UpdateCase(
        "two at once",
        REFUSED,
        state=UNLOCKED + 'mkdir() { command mkdir "$1" && : >"$1/pve2"; }',
        files={LOCK: None, "/etc/pve/pvegen-update/pve2": ""},
    ),
)
def test_only_one_node_gets_the_update_lock(tmp_path: Path, case: UpdateCase) -> None:
    case.check(create_node(tmp_path), "take_update_lock")


EVACUATION = ["--download-only", "move_guests_away"]


@for_cases(
    UpdateCase(
        "healthy",
        DONE,
        EVACUATION,
        answer(list_loaded_dkms_modules="r8125"),
        files={LOCK: "format 2\nmodule r8125\nevacuated\ndownloaded system\n", "/etc/pve/pvegen-upgrade": None},
    ),
    UpdateCase("unreachable node", REFUSED, state="unreachable_nodes=pve2"),
    UpdateCase("older node", REFUSED, state="older_nodes=pve2"),
    UpdateCase("older node, guests off", DONE, EVACUATION, "older_nodes=pve2 off=yes"),
    UpdateCase("offline node", REFUSED, state=answer(list_offline_nodes="pve2")),
    UpdateCase("unknown tasks", REFUSED, state=failing("list_running_tasks")),
    UpdateCase("backup", REFUSED, state=answer(list_running_tasks="vzdump")),
    UpdateCase("pending NIC name", REFUSED, state=answer(list_pending_nic_renames="eno1")),
    UpdateCase("unknown memory", REFUSED, state=failing("has_memory_reports")),
    UpdateCase("download", FAILED, EVACUATION[:1], failing="apt-get"),
    UpdateCase("upgrade", DONE, ["try_next_release", *EVACUATION], "kind=upgrade"),
    UpdateCase("resumed upgrade", DONE, EVACUATION, 'kind=upgrade upgrade_started="$lock"'),
    UpdateCase("upgrade marker", FAILED, ["try_next_release"], "kind=upgrade upgrade_marker=/etc/missing/marker"),
    UpdateCase(
        "guest stays", FAILED, EVACUATION, answer(list_running_guests="qm 100 512") + succeeding("get_guest_lock")
    ),
)
def test_guests_move_only_after_all_checks_and_the_download(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("survey_nodes", "predict_next_kernel", "describe_kernel_space_problem", "has_memory_reports")
    healthy += succeeding("plan_guests", "confirm_plan", "pin_nic_names", "list_pending_network_changes")
    healthy += trace("move_guests_away", "try_next_release") + "unreachable_nodes='' older_nodes=''"
    case.check(create_node(tmp_path), "run_guests", healthy)


@pytest.mark.parametrize(("reply", "status"), [("YES", DONE), ("no", REFUSED), ("y\nyes", REFUSED)])
def test_only_yes_confirms_without_a_terminal(tmp_path: Path, reply: str, status: int) -> None:
    assert create_node(tmp_path).run("confirm Question", f"{reply}\n").status == status


HAS_HA = succeeding("has_ha") + trace("suspend_ha")
HAS_CEPH = succeeding("has_ceph") + answer(list_osd_map="flags sortbitwise")
NEW_PINS = succeeding("has_outdated_link_files")
# A directory cannot be read, even by root.
UNREADABLE = ': >"$lock_dir/../.members"; watch_queries; {}() {{ query_file "$lock_dir"; }}\n'


@for_cases(
    UpdateCase("quorum stays", DONE, ["systemctl reboot"], HAS_HA + answer(read_votes="total 3\nquorum 2\nown 1")),
    UpdateCase("last vote", DONE, ["suspend_ha", "reboot"], HAS_HA + answer(read_votes="total 2\nquorum 2\nown 1")),
    UpdateCase("unknown votes", DONE, ["suspend_ha", "reboot"], HAS_HA, "corosync-quorumtool"),
    UpdateCase("single node", DONE, ["reboot"], HAS_HA + answer(list_nodes="pve1")),
    UpdateCase("unknown Ceph flags", FAILED, state=HAS_CEPH + failing("list_osd_map"), files=STILL_LOCKED),
    UpdateCase("unknown HA", FAILED, state=UNREADABLE.format("has_ha"), text="Is a directory"),
    UpdateCase("noout", FAILED, ["set noout"], HAS_CEPH, "ceph"),
    UpdateCase("new pins", DONE, ["update-initramfs", "reboot"], NEW_PINS),
    UpdateCase("initramfs", FAILED, ["update-initramfs"], NEW_PINS, "systemd-run"),
    UpdateCase("reboot", FAILED, ["reboot"], failing="systemctl reboot"),
)
def test_a_reboot_follows_its_preparations(tmp_path: Path, case: UpdateCase) -> None:
    case.check(create_node(tmp_path), "run_reboot", succeeding("get_next_kernel", "require_ceph_can_spare_node"))


CEPH_READERS = ("list_host_osds", "list_ceph_monitors", "list_ceph_daemons")


@for_cases(
    UpdateCase("healthy", DONE),
    UpdateCase("no OSD", DONE, state="list_host_osds() { return 2; }"),
    *(UpdateCase(reader, REFUSED, state=failing(reader)) for reader in CEPH_READERS),
    UpdateCase("Ceph is down", DONE, state=failing("list_ceph_status", *CEPH_READERS)),
    UpdateCase("single node", DONE, state=failing(*CEPH_READERS) + answer(list_nodes="pve1")),
)
def test_a_failed_query_skips_no_ceph_check(tmp_path: Path, case: UpdateCase) -> None:
    case.check(
        create_node(tmp_path), "require_ceph_ok_to_stop", succeeding("has_ceph", "list_ceph_status", *CEPH_READERS)
    )


RETURN = ["start_local_guests", "bring_guests_back"]
DEGRADED_CEPH = note("evacuated") + answer(describe_ceph_problem="Ceph is degraded")
UNRETURNED = answer(list_unreturned_guests="qm 100")
SHUTTING_DOWN = answer(list_pending_shutdowns="qm 100")
STOPPED = answer(list_stopped_guests="qm 100")


@for_cases(
    UpdateCase("healthy", DONE, RETURN),
    UpdateCase("partly installed", REFUSED, state="kind=repair"),
    UpdateCase("booting", FAILED, state=answer(systemctl="starting")),
    UpdateCase("no quorum", FAILED, state=failing("is_quorate")),
    UpdateCase("noout", DONE, ["unset noout", *RETURN], HAS_CEPH + note("changed noout"), "ceph", "Run later"),
    UpdateCase("migration", FAILED, state=answer(list_running_tasks="qmigrate")),
    UpdateCase("unknown tasks", FAILED, state=failing("list_running_tasks")),
    UpdateCase("degraded Ceph", FAILED, RETURN[:1], DEGRADED_CEPH),
    UpdateCase("offline Ceph node", DONE, RETURN, DEGRADED_CEPH + answer(list_offline_nodes="pve2")),
    UpdateCase("guest elsewhere", FAILED, RETURN, UNRETURNED),
    UpdateCase("pending shutdown", FAILED, RETURN, SHUTTING_DOWN),
    UpdateCase("stopped guest", FAILED, RETURN, STOPPED),
    UpdateCase(
        "force", DONE, RETURN, failing("list_running_tasks") + DEGRADED_CEPH + UNRETURNED + SHUTTING_DOWN + "force=yes"
    ),
    UpdateCase("off", DONE, RETURN, SHUTTING_DOWN + STOPPED + "off=yes"),
    UpdateCase(
        "upgrade marker", FAILED, RETURN, failing("has_mixed_releases") + ': >"$upgrade_marker"', "rm *-upgrade"
    ),
    UpdateCase("unread notes", FAILED, RETURN, UNREADABLE.format("list_noted_guests"), text="back force"),
    UpdateCase("unread notes with force", DONE, RETURN, UNREADABLE.format("list_noted_guests") + "force=yes"),
    UpdateCase("lock", FAILED, RETURN, failing="rm *-update"),
)
def test_back_keeps_the_notes_until_it_has_finished(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    case.check(node, "run_back", succeeding("require_no_new_failures") + trace(*RETURN))
    assert (node.read(LOCK) is None) == (case.status == DONE)


OLD_PIN = "/etc/systemd/network/90-pvegen-old.link"
FUNCTION_ONLY = succeeding("list_nics") + answer(list_used_virtual_functions="eno1v0 pci-1")


@for_cases(
    UpdateCase("healthy", DONE),
    UpdateCase("alternative names", FAILED, state=failing("ip")),
    UpdateCase("write", FAILED, failing="sync"),
    UpdateCase("rename", FAILED, failing="mv"),
    UpdateCase("virtual function", FAILED, state=FUNCTION_ONLY, failing="mv"),
    UpdateCase("pin of an old release", FAILED, state=answer(list_old_link_files=OLD_PIN), failing="mv *old.link"),
)
def test_a_nic_keeps_its_old_pin_until_the_new_one_is_written(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    node.write(OLD_PIN, "MACAddress=02:00:00:00:00:01\n")
    case.check(node, "pin_nic_names", succeeding("ip") + answer(list_nics="eno1 02:00:00:00:00:01"))
    assert (node.read(OLD_PIN) is None) == (case.status == DONE)
