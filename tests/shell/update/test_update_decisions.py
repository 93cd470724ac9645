"""Both outcomes of the decisions that update.sh makes only in rare states."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_cases import DONE, FAILED, Case, answer, create_node, deny, for_cases, note, succeed, trace

pytestmark = pytest.mark.not_quick

GUEST = answer(find_guest_node="pve2", get_guest_status="running", get_requested_ha_state="started")
GUEST += succeed("is_ha_guest", "is_ha_active", "get_ha_status", "get_guest_lock")
OFFLINE = deny("is_node_online")
NO_SSH = deny("on_node")
QUIET_NODE = succeed("get_next_kernel", "answer_running") + deny("is_partly_installed", "is_installing")


@pytest.mark.parametrize(
    ("command", "state", "change"),
    [
        ("is_guest_running pve2 qm 100", "", OFFLINE),
        ("identify_guest_process qm 100", "", NO_SSH),
        ("is_shutdown_pending qm 100", NO_SSH, OFFLINE),
        ("have_ha_guests_started 'qm 100'", "", answer(get_guest_status="stopped")),
        ("have_nodes_booted", answer(on_node="degraded"), answer(on_node="starting")),
        ("report_preview", succeed("has_memory_reports", "plan_guests"), deny("has_memory_reports")),
        ("report_guest_locations", "", deny("list_nodes")),
        ("is_allowed_early", "action=back", 'rm "$lock"'),
        ("is_ha_armed", succeed("get_disarm_mode", "read_ha_status"), deny("read_ha_status")),
        (
            "will_ha_ignore_guests",
            succeed("has_ha") + answer(get_disarm_mode="ignore"),
            answer(get_disarm_mode="freeze"),
        ),
        ("verify_started_nodes", answer(ask_nodes="failure text") + "PVEGEN_MARKERS=yes", "PVEGEN_MARKERS=''"),
        ("clear_noout", note("osd 0") + succeed("list_noout_osds") + deny("call_ceph"), answer(list_noout_osds="0")),
    ],
    ids=lambda code: code.partition("(")[0],
)
def test_one_change_makes_a_function_fail(tmp_path: Path, command: str, state: str, change: str) -> None:
    node = create_node(tmp_path)
    Case("before", DONE).check(node, command, GUEST + succeed("on_node") + state)
    Case("after", FAILED, state=change).check(node, command, GUEST + succeed("on_node") + state)


@pytest.mark.parametrize(
    ("command", "change", "text"),
    [
        ("say 'qm 100' | list_shutdown_obstacles", deny("is_ha_active"), "cannot stop VM 100"),
        ("answer_assessment", deny("list_running_tasks"), 'obstacle pve1: "pvesh'),
        ("list_boot_warnings", succeed("is_partly_installed"), "may not boot"),
        ("list_boot_warnings", succeed("has_outdated_boot_files"), "may not boot"),
        ("confirm_plan '' ''", succeed("would_lose_quorum"), "no quorum"),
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
    state += succeed("list_loaded_libraries") + deny("would_lose_quorum")
    node = create_node(tmp_path)
    assert text not in Case("before", DONE).check(node, command, state).output
    Case("after", DONE, state=change, text=text).check(node, command, state)


@for_cases(
    Case("online", DONE, ["start_cluster", "start_node"]),
    Case("offline", DONE, ["start_cluster"], OFFLINE, text="stopped separately"),
)
def test_the_start_of_the_cluster_does_not_wait_for_a_separately_stopped_node(tmp_path: Path, case: Case) -> None:
    state = succeed("require_no_shutdown", "ask_nodes") + trace("start_cluster", "start_node")
    case.check(create_node(tmp_path), 'touch "$lock_dir/all_nodes.stop" "$lock_dir/pve2.stop"; run_start', state)


def test_ceph_monitors_power_off_last_even_without_the_noout_flag(tmp_path: Path) -> None:
    state = succeed("has_ceph", "shut_down_all_guests", "ask_nodes", "unmount_cephfs", "are_nodes_offline")
    state += answer(list_nodes="pve1\npve2\npve3", list_ceph_monitors="pve2 10.0.0.2") + deny("set_noout")
    case = Case("monitor", DONE, ["ssh pve3", "ssh pve2", "systemctl poweroff"], state)
    node = create_node(tmp_path)
    case.check(node, 'touch "$lock_dir/all_nodes.stop" "$stop_unfinished"; shut_down_cluster')
    assert "could not set the noout flag" in (node.read("/var/log/pvegen-stop.log") or "")


ENTERPRISE_FILE = "/etc/apt/sources.list.d/pve-enterprise.sources"
ENTERPRISE = "Types: deb\nURIs: https://enterprise.proxmox.com/debian/pve\nSuites: trixie\nComponents: pve-enterprise\n"


@for_cases(
    Case("no subscription", DONE, files={ENTERPRISE_FILE: f"{ENTERPRISE}Enabled: no\n"}),
    Case("subscription", DONE, state=answer(pvesubscription="status: active"), files={ENTERPRISE_FILE: ENTERPRISE}),
    Case(
        "edited",
        DONE,
        state=f"say 'Enabled: yes' >>{ENTERPRISE_FILE}",
        files={ENTERPRISE_FILE: f"{ENTERPRISE}Enabled: yes\n"},
    ),
    Case("full disk", FAILED, state=deny("disable_apt_sources"), files={ENTERPRISE_FILE: ENTERPRISE}),
)
def test_an_upgrade_disables_only_an_unusable_enterprise_repository(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path)
    node.write(ENTERPRISE_FILE, ENTERPRISE)
    node.write("/etc/apt/trixie/begun.save")
    case.check(node, "activate_staged_sources", answer(pvesubscription="status: notfound"))


def test_an_upgrade_without_staged_files_replaces_none(tmp_path: Path) -> None:
    node = create_node(tmp_path)
    node.get_path("/etc/apt/sources.list.d").mkdir(parents=True)
    Case("empty", DONE, files={"/etc/apt/trixie": None}).check(node, 'mkdir "$staged_sources"; activate_staged_sources')


@for_cases(
    Case("old branch", DONE),
    Case("both branches", FAILED, state="export branches='p10 p11'"),
    Case("interrupted change", DONE, state='export branches=p11; mkdir -p "$staged_sources"; : >"$final_repositories"'),
    Case("not upgraded by this script", FAILED, state=': >"$priority_file"'),
    Case("during the update", FAILED, state=note("evacuated")),
)
def test_alt_repositories_are_stale_only_after_an_upgrade(tmp_path: Path, case: Case) -> None:
    node = create_node(tmp_path, "alt-p11")
    node.mock("apt-repo", r"printf 'rpm http://mirror %s/branch/noarch classic\n' ${branches:-p10}")
    case.check(node, "has_stale_repositories", 'rm "$lock"; prefer_new_branch')
