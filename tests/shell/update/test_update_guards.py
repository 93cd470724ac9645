"""update.sh calls each guard that stands before a power-off or a reboot.

Each fault is shell code that replaces a reader. It appears at a moment when only one guard can notice it.
"""

from __future__ import annotations

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick
REFUSED, FAILED = 78, 1

# The slow readers are replaced by the answers of an idle cluster.
HEALTHY = """
online='pve1 pve10' stop_node=''
list_nodes() { say $online; }
list_offline_nodes() { :; }
is_quorate() { :; }
would_lose_quorum() { false; }
list_running_guests() { :; }
list_running_tasks() { :; }
list_boot_warnings() { :; }
has_memory_reports() { :; }
plan_guests() { :; }
move_guests_away() { :; }
pin_nic_names() { :; }
wait_for() { shift 2; "$@" >/dev/null; }
ssh() { case $* in *is-active*) false ;; *poweroff) echo 'ssh poweroff' >>"$calls"; online=pve1 ;; esac; }
confirm() { echo question >>"$calls"; during_question; }
during_question() { :; }
add_lock() { mkdir -p "$lock_dir"; echo 'format 2' >"$lock_dir/$1"; }
"""
GUEST = "list_running_guests() { echo qm 100 512; }"
TASK = "list_running_tasks() { echo vzdump; }"
NO_QUORUM = "is_quorate() { false; }"
NEEDED_BY_CEPH = "has_ceph() { :; }; list_host_osds() { echo 0; }; call_ceph() { [ $2 != ok-to-stop ]; }"
NO_HA_MANAGER = "has_ha() { :; }"
LAST_VOTE = "would_lose_quorum() { :; }"
WATCHDOG = "are_watchdogs_released() { false; }"
HA_KEEPS_RUNNING = "stop_ha_services() { false; }"
OTHER_SHUTDOWN = "ssh() { :; }"


def run_with_fault(node: ScriptedNode, fault: str, command: str) -> tuple[int, list[str]]:
    """Returns the exit status, and the questions and disruptive commands in their order."""
    node.mock("systemd-run", ":")
    done = node.run(f"calls={node.root}/calls\n{HEALTHY}\n{fault}\n{command}")
    return done.returncode, node.list_calls(r"^(question|systemd-run|\w+ (poweroff|reboot|shutdown))")


def stop_node(node: ScriptedNode, fault: str) -> tuple[int, list[str]]:
    return run_with_fault(node, f"stop_node=pve1\n{fault}", "run_stop")


def shut_down_cluster(node: ScriptedNode, fault: str) -> tuple[int, list[str]]:
    return run_with_fault(node, f'add_lock all_nodes.stop; : >"$stop_unfinished"\n{fault}', "shut_down_cluster")


def test_a_node_without_faults_is_powered_off(node: ScriptedNode) -> None:
    assert stop_node(node, "") == (0, ["question", "systemctl poweroff"])


NODE_FAULTS = {
    "wrong node": "stop_node=pve10",
    "update": "add_lock pve10",
    "other stop": "add_lock pve10.stop",
    "no quorum": NO_QUORUM,
    "task": TASK,
    "installation": "is_installing() { :; }",
    "locked guest": f"{GUEST}; get_guest_option() {{ echo backup; }}",
    "no HA manager": NO_HA_MANAGER,
    "no memory reports": f"{GUEST}; has_memory_reports() {{ false; }}",
    "guest despite suspended HA": f"{GUEST}; is_ha_suspended() {{ :; }}",
    "unchecked migration": "plan_guests() { echo qm 100 unknown - text; }",
}


@pytest.mark.parametrize("name", NODE_FAULTS)
def test_the_stop_of_a_node_is_refused_before_the_question(node: ScriptedNode, name: str) -> None:
    assert stop_node(node, NODE_FAULTS[name]) == (REFUSED, [])


LATE_NODE_FAULTS = {
    "update": ("add_lock pve10", REFUSED),
    "other stop": ("add_lock pve10.stop", REFUSED),
    "guest": (GUEST, FAILED),
    "unknown guests": ("list_running_guests() { echo qm '?' 0; }", FAILED),
    "Ceph": (NEEDED_BY_CEPH, FAILED),
    "watchdog": (f"{LAST_VOTE}; {WATCHDOG}", FAILED),
}


@pytest.mark.parametrize("name", LATE_NODE_FAULTS)
def test_a_fault_that_appears_after_the_first_checks_keeps_the_node_on(node: ScriptedNode, name: str) -> None:
    fault, status = LATE_NODE_FAULTS[name]
    assert stop_node(node, f"during_question() {{ {fault}; }}") == (status, ["question"])


def test_ha_guests_are_frozen_on_a_node_without_maintenance_mode(node: ScriptedNode) -> None:
    stop_node(node, "is_ha_active() { :; }")
    assert node.list_calls("stop pve-ha-lrm|poweroff") == ["stop pve-ha-lrm", "poweroff"]


CLUSTER_FAULTS = {
    "none": ("", ["question", "systemd-run"]),
    "task": (TASK, []),
    "node without SSH": ("ssh() { false; }", []),
    "declined": ("during_question() { exit 78; }", ["question"]),
    "other shutdown": (OTHER_SHUTDOWN, []),
    "other shutdown during the question": (f"during_question() {{ {OTHER_SHUTDOWN}; }}", ["question"]),
}


@pytest.mark.parametrize("name", CLUSTER_FAULTS)
def test_the_stop_of_the_cluster_begins_only_without_faults(node: ScriptedNode, name: str) -> None:
    fault, events = CLUSTER_FAULTS[name]
    assert run_with_fault(node, fault, "run_stop")[1] == events


def test_the_driving_node_is_powered_off_last(node: ScriptedNode) -> None:
    assert shut_down_cluster(node, "") == (0, ["ssh poweroff", "systemctl poweroff"])


SHUTDOWN_FAULTS = {
    "cancelled": ('rm "$lock_dir/all_nodes.stop"', REFUSED),
    "not confirmed here": ('rm "$stop_unfinished"', REFUSED),
    "unknown guests on another node": (f"{GUEST}; ssh() {{ false; }}", FAILED),
    "failed shutdown": ("shut_down_in_order() { false; }", FAILED),
    "HA": (HA_KEEPS_RUNNING, FAILED),
    "guest that starts during the last wait": (f"are_watchdogs_released() {{ {GUEST}; }}", FAILED),
    "node that stays online": ("ssh() { :; }", FAILED),
}


@pytest.mark.parametrize("name", SHUTDOWN_FAULTS)
def test_a_fault_ends_the_shutdown_of_the_cluster(node: ScriptedNode, name: str) -> None:
    fault, status = SHUTDOWN_FAULTS[name]
    node.add_guest(100)
    assert shut_down_cluster(node, fault) == (status, [])


REBOOT_FAULTS = {
    "none": ("", 0),
    "HA that may keep running": (f"has_ha() {{ :; }}; {HA_KEEPS_RUNNING}", 0),
    "HA that would fence": (f"has_ha() {{ :; }}; {HA_KEEPS_RUNNING}; {LAST_VOTE}", FAILED),
    "no noout flag": ("set_noout() { false; }", FAILED),
}


@pytest.mark.parametrize("name", REBOOT_FAULTS)
def test_a_node_reboots_only_if_ha_and_ceph_are_prepared(node: ScriptedNode, name: str) -> None:
    fault, status = REBOOT_FAULTS[name]
    assert run_with_fault(node, fault, "run_reboot") == (status, [] if status else ["systemctl reboot"])


EVACUATION_GUARDS = (
    *("require_other_nodes", "require_quiet_cluster", "require_ceph_can_spare_node", "require_working_ha"),
    *("require_stable_nic_names", "confirm_plan"),
)


def test_all_guards_of_an_evacuation_run_before_its_first_change(node: ScriptedNode) -> None:
    mocks = "".join(f"{guard}() {{ echo {guard}; }}\n" for guard in EVACUATION_GUARDS)
    done = node.run(f"{HEALTHY}{mocks}take_update_lock() {{ exit; }}; run_guests")
    assert set(done.stdout.split()) >= set(EVACUATION_GUARDS)


def test_the_flag_of_an_osd_is_not_taken_for_that_of_a_longer_number(node: ScriptedNode) -> None:
    node.write(LOCK, "format 2\n")
    ceph = (
        "has_ceph() { :; }; call_ceph() { :; }; list_host_osds() { say 1 2 20; }; list_noout_osds() { say $flagged; }"
    )
    done = node.run(f"{ceph}; flagged='2 10'; set_noout_of_node; flagged='1 2 10 20' force=yes; clear_noout")
    assert done.stdout.splitlines() == ["+ ceph osd set-group noout 1 20", "+ ceph osd unset-group noout 1 20"]


def test_a_guest_is_noted_beside_one_with_a_longer_number(node: ScriptedNode) -> None:
    notes = node.write(LOCK, "qm 1001\n")
    node.call("add_notes", "qm", "100")
    assert notes.read_text() == "qm 1001\nqm 100\n"


def test_the_lock_of_a_node_with_a_longer_name_is_not_the_own_one(node: ScriptedNode) -> None:
    node.write(f"{LOCK}0")
    assert node.call("require_no_other_update").returncode == REFUSED
