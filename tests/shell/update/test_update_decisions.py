"""Both outcomes of the decisions that update.sh makes only in rare states."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.update_cases import DONE, FAILED, UpdateCase, answer, create_node, for_cases, note, trace

pytestmark = pytest.mark.not_quick

GUEST = answer(find_guest_node="pve2", get_guest_status="running", get_requested_ha_state="started")
GUEST += succeeding("is_ha_guest", "is_ha_active", "get_ha_status", "get_guest_lock")
OFFLINE = failing("is_node_online")
NO_SSH = failing("on_node")
QUIET_NODE = succeeding("get_next_kernel", "answer_running") + failing("is_partly_installed", "is_installing")


@pytest.mark.parametrize(
    ("command", "state", "change"),
    [
        ("is_guest_running pve2 qm 100", "", OFFLINE),
        ("identify_guest_process qm 100", "", NO_SSH),
        ("is_shutdown_pending qm 100", NO_SSH, OFFLINE),
        ("have_ha_guests_started 'qm 100'", "", answer(get_guest_status="stopped")),
        ("have_nodes_booted", answer(on_node="degraded"), answer(on_node="starting")),
        ("report_preview", succeeding("has_memory_reports", "plan_guests"), failing("has_memory_reports")),
        ("report_guest_locations", "", failing("list_nodes")),
        ("is_allowed_early", "action=back", 'rm "$lock"'),
        ("is_ha_armed", succeeding("get_disarm_mode", "read_ha_status"), failing("read_ha_status")),
        (
            "will_ha_ignore_guests",
            succeeding("has_ha") + answer(get_disarm_mode="ignore"),
            answer(get_disarm_mode="freeze"),
        ),
        ("verify_started_nodes", answer(ask_nodes="failure text") + "PVEGEN_MARKERS=yes", "PVEGEN_MARKERS=''"),
        (
            "clear_noout",
            note("osd 0") + succeeding("list_noout_osds") + failing("call_ceph"),
            answer(list_noout_osds="0"),
        ),
    ],
    ids=lambda code: code.partition("(")[0],
)
def test_one_change_makes_a_function_fail(tmp_path: Path, command: str, state: str, change: str) -> None:
    node = create_node(tmp_path)
    UpdateCase("before", DONE).check(node, command, GUEST + succeeding("on_node") + state)
    UpdateCase("after", FAILED, state=change).check(node, command, GUEST + succeeding("on_node") + state)


@pytest.mark.parametrize(
    ("command", "change", "text"),
    [
        ("say 'qm 100' | list_shutdown_obstacles", failing("is_ha_active"), "cannot stop VM 100"),
        ("answer_assessment", failing("list_running_tasks"), 'obstacle pve1: "pvesh'),
        ("list_boot_warnings", succeeding("is_partly_installed"), "may not boot"),
        ("list_boot_warnings", succeeding("has_outdated_boot_files"), "may not boot"),
        ("confirm_plan '' ''", succeeding("would_lose_quorum"), "no quorum"),
        ("report_guests_elsewhere", OFFLINE, "which is offline"),
        ("describe_reboot_reason", answer(list_reboot_reasons="iommu"), "settings have changed"),
        ("get_evacuated_state pve1", "here=pve2", "migrated"),
        ("get_returned_state", "off=yes", "unknown"),
        ("wait_for_noted_nodes", NO_SSH, "still booting"),
        ("request_migration pve2 pct 100 pve1", answer(get_shutdown_timeout="600"), "--timeout"),
    ],
    ids=lambda code: code.partition("(")[0],
)
def test_one_change_adds_a_text(tmp_path: Path, command: str, change: str, text: str) -> None:
    state = GUEST + QUIET_NODE + note("qm 100") + answer(on_node="running", get_shutdown_timeout="180")
    state += succeeding("list_loaded_libraries") + failing("would_lose_quorum")
    node = create_node(tmp_path)
    assert text not in UpdateCase("before", DONE).check(node, command, state).output
    UpdateCase("after", DONE, state=change, text=text).check(node, command, state)


@for_cases(
    UpdateCase("online", DONE, ["start_cluster", "start_node"]),
    UpdateCase("offline", DONE, ["start_cluster"], OFFLINE, text="stopped separately"),
)
def test_the_start_of_the_cluster_does_not_wait_for_a_separately_stopped_node(tmp_path: Path, case: UpdateCase) -> None:
    state = succeeding("require_no_shutdown", "ask_nodes") + trace("start_cluster", "start_node")
    case.check(create_node(tmp_path), 'touch "$lock_dir/all_nodes.stop" "$lock_dir/pve2.stop"; run_start', state)


def test_ceph_monitors_power_off_last_even_without_the_noout_flag(tmp_path: Path) -> None:
    state = succeeding("has_ceph", "shut_down_all_guests", "ask_nodes", "unmount_cephfs", "are_nodes_offline")
    state += answer(list_nodes="pve1\npve2\npve3", list_ceph_monitors="pve2 10.0.0.2") + failing("set_noout")
    case = UpdateCase("monitor", DONE, ["ssh pve3", "ssh pve2", "systemctl poweroff"], state)
    node = create_node(tmp_path)
    case.check(node, 'touch "$lock_dir/all_nodes.stop" "$stop_unfinished"; shut_down_cluster')
    assert "could not set the noout flag" in (node.read("/var/log/pvegen-stop.log") or "")


ENTERPRISE_FILE = "/etc/apt/sources.list.d/pve-enterprise.sources"
ENTERPRISE = "Types: deb\nURIs: https://enterprise.proxmox.com/debian/pve\nSuites: trixie\nComponents: pve-enterprise\n"


@for_cases(
    UpdateCase("no subscription", DONE, files={ENTERPRISE_FILE: f"{ENTERPRISE}Enabled: no\n"}),
    UpdateCase(
        "subscription", DONE, state=answer(pvesubscription="status: active"), files={ENTERPRISE_FILE: ENTERPRISE}
    ),
    UpdateCase(
        "edited",
        DONE,
        state=f"say 'Enabled: yes' >>{ENTERPRISE_FILE}",
        files={ENTERPRISE_FILE: f"{ENTERPRISE}Enabled: yes\n"},
    ),
    UpdateCase("full disk", FAILED, state=failing("disable_apt_sources"), files={ENTERPRISE_FILE: ENTERPRISE}),
)
def test_an_upgrade_disables_only_an_unusable_enterprise_repository(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path)
    node.write(ENTERPRISE_FILE, ENTERPRISE)
    node.write("/etc/apt/trixie/begun.save")
    case.check(node, "activate_staged_sources", answer(pvesubscription="status: notfound"))


def test_an_upgrade_without_staged_files_replaces_none(tmp_path: Path) -> None:
    node = create_node(tmp_path)
    node.get_path("/etc/apt/sources.list.d").mkdir(parents=True)
    UpdateCase("empty", DONE, files={"/etc/apt/trixie": None}).check(
        node, 'mkdir "$staged_sources"; activate_staged_sources'
    )


@for_cases(
    UpdateCase("old branch", DONE),
    UpdateCase("both branches", FAILED, state="export branches='p10 p11'"),
    UpdateCase(
        "interrupted change", DONE, state='export branches=p11; mkdir -p "$staged_sources"; : >"$final_repositories"'
    ),
    UpdateCase("not upgraded by this script", FAILED, state=': >"$priority_file"'),
    UpdateCase("during the update", FAILED, state=note("evacuated")),
)
def test_alt_repositories_are_stale_only_after_an_upgrade(tmp_path: Path, case: UpdateCase) -> None:
    node = create_node(tmp_path, "alt-p11")
    node.mock("apt-repo", r"printf 'rpm http://mirror %s/branch/noarch classic\n' ${branches:-p10}")
    case.check(node, "has_stale_repositories", 'rm "$lock"; prefer_new_branch')
