"""The order in which update.sh stops and starts guests, and its commands `stop` and `start`."""

from __future__ import annotations

import json
import random
import re
from pathlib import Path

import pytest
from helpers.update_support import LOCK, Result, ScriptedNode

pytestmark = pytest.mark.not_quick
NODE_NOTES, CLUSTER_NOTES = f"{LOCK}.stop", "etc/pve/pvegen-update/all_nodes.stop"
STOPPED = "format 2\nnode pve1\nnode pve2\nnode pve3\n"
DEVICE = "usb0: host=1-2\n"


@pytest.fixture
def node(node: ScriptedNode) -> ScriptedNode:
    """The other nodes have no guests, and go offline when they are powered off."""
    node.set_version("9.0.3")
    node.mock("systemctl", 'case $1 in is-active) [ "$3" = pve-ha-lrm ] ;; is-system-running) echo running ;; esac')
    node.mock(
        "ssh",
        f"""case $* in
            *is-active*) exit 3 ;;
            *is-system-running) echo running ;;
            *poweroff) sed -i -E 's/1(, "ip": "10.0.0.[23])/0\\1/g' {node.root}/etc/pve/.members ;;
        esac""",
    )
    node.mock("systemd-run", ":")
    for name in ("pve2", "pve3"):
        node.set_api(f"/nodes/{name}/tasks", [])
    return node


def break_command(node: ScriptedNode, program: str, pattern: str) -> None:
    first, record, rest = (node.bin / program).read_text().split("\n", 2)
    (node.bin / program).write_text(f"{first}\n{record}\ncase $* in {pattern}) exit 1 ;; esac\n{rest}")


def stop_cluster(node: ScriptedNode) -> Result:
    """Confirm the stop, and then do the work of its systemd unit."""
    asked = node.call("main", "stop", "--all", answer="yes\n")
    assert node.list_calls("^systemd-run .* shutdown$"), asked
    return node.call("main", "shutdown")


def add_ceph(node: ScriptedNode, *flagged: int) -> None:
    """pve1 has the OSDs 0 and 1. Ceph does not report its health."""
    node.write("etc/pve/ceph.conf", "[global]\nmon_host = 10.0.0.2\n")
    osds = [{"osd": number, "state": ["exists", *["noout"] * (number in flagged)]} for number in range(3)]
    node.mock("ceph", f"case $* in *ls-tree*) seq 0 1 ;; *'osd dump --f'*) echo '{json.dumps({'osds': osds})}' ;; esac")


def test_guests_are_sorted_like_proxmox_ve_does(node: ScriptedNode) -> None:
    chance, orders = random.Random(1), {}
    for number in range(990, 1010):
        order = chance.choice([None, 0, 2, 10])
        parts = ["up=7", "down=1"] + [f"{chance.choice(['', 'order=', 'order=0'])}{order}"] * (order is not None)
        chance.shuffle(parts)
        node.add_guest(number, node="pve2", config=f"startup: {','.join(parts)}\n[old]\nstartup: order=1\n")
        orders[f"qm {number}"] = 99 if order is None else order
    assert node.call("sort_for_start", answer="\n".join([*orders, ""])).stdout.splitlines() == sorted(
        orders, key=orders.__getitem__
    )


def test_one_order_covers_vms_containers_and_ha_guests(node: ScriptedNode) -> None:
    node.add_guest(100, config="startup: order=1,up=40,down=600\n")
    node.add_guest(101, tool="pct", config="startup: 2,down=5\n")
    node.add_guest(102)
    node.set_ha("vm: 100\n\tstate stopped\n")
    node.write(LOCK, "format 2\nqm 102\npct 101\nqm 100\n")
    assert node.run('off=yes; evacuate_guests "$(plan_guests)"; off=; return_guests').returncode == 0
    assert node.list_calls(r"(shutdown|start) 10.*|sleep 40") == [
        *("shutdown 102 --timeout 180", "shutdown 101 --timeout 180", "shutdown 100 --timeout 600"),
        *("start 100", "sleep 40", "start 101", "start 102"),
    ]


def test_later_groups_follow_an_ha_guest_before_the_checks(node: ScriptedNode) -> None:
    for number, order in ((100, 1), (101, 2), (102, 2), (103, 3)):
        node.add_guest(number, config=f"startup: {order}\n", status="stopped")
    node.set_ha("vm: 101\n\tstate stopped\n", node_status={"pve1": "maintenance"})
    node.write(LOCK, "changed maintenance\nqm 100\nqm 101\nqm 102\nqm 103\n")
    assert node.run("is_online_for_ha() { :; }; start_local_guests").returncode == 0
    assert node.list_calls("(?<=qm start ).*|disable") == ["100", "102", "disable", "101", "103"]


@pytest.mark.parametrize(("state", "status"), [("started", 0), ("recovery", 1)])
def test_ha_is_not_disarmed_while_a_guest_awaits_recovery(node: ScriptedNode, state: str, status: int) -> None:
    node.set_ha("vm: 7\n", service_status={"vm:7": {"node": "pve3", "state": state}})
    for program in ("ssh", "ha-manager"):
        node.mock(program, "echo disarm-ha")
    assert node.call("can_disarm_ha").returncode == status


def test_start_verifies_with_the_script_that_was_applied_last(node: ScriptedNode) -> None:
    node.write("var/lib/pvegen/small/newest.sh", "printf '# Subtest: names\\n    not ok 1 - broken\\n'; exit 1")
    done = node.call("main", "start")
    assert done.returncode == 1 and "pve1: names: broken" in done.stderr


@pytest.mark.parametrize("words", ["stop", "stop --node", "stop --all --node pve1", "start --all", "stop --all force"])
def test_stop_needs_exactly_one_scope(node: ScriptedNode, words: str) -> None:
    assert node.call("main", *words.split(), answer="yes\n").returncode == 64


def test_a_node_is_stopped_despite_a_degraded_ceph_and_only_its_own_flags_change(node: ScriptedNode) -> None:
    node.add_guest(100, config=DEVICE)
    add_ceph(node, 0)
    assert node.call("main", "stop", "--node", "pve1").returncode == 78 and not (node.root / NODE_NOTES).exists()
    done = node.call("main", "stop", "--node", "pve1", answer="yes\n")
    assert done.returncode == 0 and "Warning: Ceph" in done.stdout
    assert (node.root / "root/update.sh").read_text().startswith(node.script)
    for action in ("guests", "back"):
        assert "planned stop" in node.call("main", action).stderr
    add_ceph(node, 0, 1, 2)
    assert node.call("main", "start").returncode == 0 and not (node.root / NODE_NOTES).parent.exists()
    assert node.list_calls("(shutdown|start) 100|osd (un)?set.*|poweroff") == [
        *("shutdown 100", "osd set-group noout 1", "poweroff", "start 100", "osd unset-group noout 1")
    ]


def test_a_node_that_ceph_needs_is_not_stopped(node: ScriptedNode) -> None:
    add_ceph(node)
    break_command(node, "ceph", "*ok-to-stop*")
    assert node.call("main", "stop", "--node", "pve1", answer="yes\n").returncode == 78


def test_a_failed_migration_keeps_the_node_and_its_file_server_on(node: ScriptedNode) -> None:
    node.add_guest(100, config=f"{DEVICE}startup: 1\n")
    node.add_guest(101)
    assert node.call("main", "stop", "--node", "pve1", answer="yes\n").returncode == 1
    assert node.list_calls("qm migrate 101|shutdown|poweroff") == ["qm migrate 101"]


def test_ha_is_suspended_before_the_others_lose_quorum(node: ScriptedNode) -> None:
    node.set_members(pve1=1, pve2=1, pve3=0)
    node.set_memory(pve2=10)
    node.mock("corosync-quorumtool", "printf '%s\\n' 'Total votes: 2' 'Quorum: 2' '1 1 10.0.0.1 (local)'")
    node.set_ha("vm: 7\n", node_status={"pve1": "maintenance"})
    assert "no quorum" in node.call("main", "stop", "--node", "pve1", answer="yes\n").stdout
    assert node.list_calls("(?<=stop pve-ha-).*|poweroff") == ["lrm", "lrm", "crm", "crm", "poweroff"]


def test_a_guest_that_ignores_the_shutdown_keeps_its_file_server_and_all_nodes_on(node: ScriptedNode) -> None:
    node.add_guest(100, config="startup: 1\n")
    node.add_guest(101)
    break_command(node, "qm", "'shutdown 101'*")
    assert stop_cluster(node).returncode == 1
    assert node.list_calls(r"qm (shutdown|stop) \d+|poweroff") == ["qm shutdown 101"]


def test_no_node_powers_off_while_another_has_its_watchdog(node: ScriptedNode) -> None:
    break_command(node, "ssh", "*10.0.0.3*watchdog-mux.active")
    assert stop_cluster(node).returncode == 1 and node.list_calls("poweroff") == []


def test_a_stop_needs_quorum_only_until_the_watchdogs_are_released(node: ScriptedNode) -> None:
    node.set_members(quorate=0, pve1=1, pve2=0, pve3=0)
    assert node.call("main", "stop", "--all", answer="yes\n").returncode == 78
    node.set_members(pve1=1, pve2=1, pve3=1)
    stop_cluster(node)
    assert node.list_calls(r"^\w+(?= .*poweroff)") == ["ssh", "ssh", "systemctl"]
    notes = (node.root / CLUSTER_NOTES).read_text()
    node.set_members(quorate=0, pve1=1, pve2=0, pve3=0)
    stop_cluster(node)
    assert len(node.list_calls("^systemctl poweroff")) == 2 and (node.root / CLUSTER_NOTES).read_text() == notes


def test_a_guest_waits_only_for_its_own_storage_and_a_failure_keeps_no_other_off(node: ScriptedNode) -> None:
    configs = ["startup: 1\nscsi0: dead:a", "scsi0: nas:a", "unused0: nas:b\n[old]\nscsi0: nas:c"]
    for number, config in enumerate(configs, 100):
        node.add_guest(number, config=f"{config}\n", status="stopped")
    node.add_guest(103)
    node.mock("pvesm", f"[ $2 = nas ] && grep -q running {node.root}/guests/pve1/qm/102")
    break_command(node, "qm", "'start 100'")
    notes = node.write(CLUSTER_NOTES, f"{STOPPED}qm 100\nqm 101\nqm 102\nqm 103\nqm 104\n")
    assert "not running: VM 100\n" in node.call("main", "start").stderr and notes.exists()
    assert node.list_calls("(?<=qm start ).*") == ["100", "102", "101"]
    assert node.call("main", "start", "--force").returncode == 0 and not notes.exists()


def test_start_finishes_without_a_lost_node_only_on_request(node: ScriptedNode) -> None:
    node.set_members(pve1=1, pve2=1, pve3=0)
    add_ceph(node, 2)
    notes = node.write("etc/pve/pvegen-update/pve3.stop", "format 2\nnode pve3\nosd 2\nchanged maintenance\n")
    assert node.call("main", "start").returncode == 1 and node.list_calls("unset|disable") == []
    assert node.call("main", "start", "--force").returncode == 0 and not notes.exists()
    assert node.list_calls("(unset|disable).*") == ["disable pve3", "unset-group noout 2"]


def run_after_sleep(node: ScriptedNode, command: str) -> None:
    with (node.bin / "sleep").open("a") as sleep:
        sleep.write(f"{command}\n")


def test_start_waits_for_a_shutdown_on_another_node(node: ScriptedNode) -> None:
    node.add_guest(100, node="pve2")
    node.write(CLUSTER_NOTES, f"{STOPPED}qm 100\n")
    node.set_api("/nodes/pve2/tasks", [{"type": "qmshutdown", "status": "RUNNING"}])
    state = node.write("state", "status: running\n")
    run_after_sleep(node, f"echo status: stopped >{state}; echo [] >{node.root}/api/nodes/pve2/tasks.json")
    answers = f"*'qm status'*) cat {state} ;; *'qm start'*) echo status: running >{state} ;; *) echo running ;;"
    node.mock("ssh", f"case $* in {answers} esac")
    assert node.call("start_cluster").returncode == 0
    assert node.list_calls("qm start.*") == ["qm start 100"]


@pytest.mark.parametrize("has_local_lrm", [True, False])
def test_start_waits_for_a_shutdown_that_ha_has_queued(node: ScriptedNode, has_local_lrm: bool) -> None:
    if not has_local_lrm:
        break_command(node, "systemctl", "is-active*")
        node.mock("ssh", "case $* in *is-system-running) echo running ;; esac")
    node.write(CLUSTER_NOTES, STOPPED)
    node.set_ha("vm: 100\n")
    queue = node.write("etc/pve/ha/crm_commands", "stop vm:100 180\n")
    run_after_sleep(node, f": >{queue}")
    assert node.run(f"start_in_order() {{ wc -l <{queue}; exit; }}; start_cluster").stdout == "0\n"


@pytest.mark.parametrize("path", [CLUSTER_NOTES, NODE_NOTES])
def test_start_does_not_finish_during_a_shutdown(node: ScriptedNode, path: str) -> None:
    notes = node.write(path, STOPPED)
    node.set_api("/nodes/pve1/tasks", [{"type": "vzshutdown", "status": "RUNNING"}])
    done = node.run('wait_for() { shift 2; "$@"; }; run_start')
    assert done.returncode == 1 and "vzshutdown" in done.stdout and notes.exists()


@pytest.mark.parametrize("function", ["start_cluster", "return_guests"])
def test_a_stopped_vm_is_started_during_its_backup(node: ScriptedNode, function: str) -> None:
    node.add_guest(100, status="prelaunch", config="lock: backup\n")
    node.add_guest(101, status="prelaunch", config="freeze: 1\n")
    node.add_guest(102, config="lock: backup\n")
    node.write(CLUSTER_NOTES if function == "start_cluster" else LOCK, "format 2\nqm 100\nqm 101\nqm 102\n")
    assert node.call(function).returncode == 0
    assert node.list_calls("qm start.*") == ["qm start 100"]


@pytest.mark.parametrize(
    ("stop", "state", "started"),
    [
        ("stop_ha_services", "enabled", ["lrm"]),
        ("stop_ha_services", "disabled", ["lrm"]),
        ("stop_ha_services", "masked", []),
        # The notes of pvegen 0.10.0.
        ("add_notes changed ha-services", "enabled", ["crm", "lrm"]),
        ("add_notes changed ha-services", "disabled", []),
    ],
)
def test_only_ha_services_that_ran_are_started(node: ScriptedNode, stop: str, state: str, started: list[str]) -> None:
    node.write(LOCK, "format 2\n")
    node.mock("systemctl", f"case $1 in is-active) [ $3 = pve-ha-lrm ] ;; is-enabled) echo {state} ;; esac")
    assert node.run(f"{stop}; resume_ha").returncode == 0
    assert node.list_calls("(?<=^systemctl start pve-ha-).*") == started


@pytest.mark.parametrize("function", ["suspend_ha", "shut_down_cluster"])
def test_ha_is_stopped_if_a_node_without_an_lrm_keeps_it_from_disarming(node: ScriptedNode, function: str) -> None:
    node.set_ha("vm: 100\n")
    node.write(CLUSTER_NOTES, STOPPED)
    disarming = '"disarm": {"mode": "MODE", "state": "disarming"}'
    node.mock("ha-manager", f"sed -i -e 's/^{{/&{disarming}, /' -e s/MODE/$3/ {node.root}/etc/pve/ha/manager_status")
    assert node.run(f'output_contains() {{ :; }}; : >"$stop_unfinished"; {function}').returncode == 0
    assert node.list_calls("disarm-ha|(?<=^systemctl stop ).*") == ["disarm-ha", "pve-ha-lrm", "pve-ha-crm"]


def test_a_disarm_without_a_running_lrm_waits_for_nothing(node: ScriptedNode) -> None:
    done = node.run("get_disarm_mode() { echo ignore; }; list_lrm_nodes() { :; }; disarm_ha ignore")
    assert (done.returncode, node.list_calls("^sleep")) == (0, [])


def test_a_partial_disarm_waits_until_the_running_lrms_are_idle(node: ScriptedNode) -> None:
    status = node.write("etc/pve/nodes/pve1/lrm_status", '{"mode":"disarm","state":"active"}')
    run_after_sleep(node, f"sed -i s/active/wait_for_agent_lock/ {status}")
    done = node.run("get_disarm_mode() { echo ignore; }; has_new_ha_status() { :; }; disarm_ha ignore")
    assert done.returncode == 0 and "wait_for_agent_lock" in status.read_text()


@pytest.mark.parametrize(("can_disarm", "named"), [("true", ["VM 100", "CT 101"]), ("false", [])])
def test_the_question_names_the_stopped_ha_guests_that_will_boot(
    node: ScriptedNode, can_disarm: str, named: list[str]
) -> None:
    node.add_guest(100, config="onboot: 1\n")
    node.add_guest(101, tool="pct", node="pve2", config="onboot: 1\n")
    node.add_guest(102, config="onboot: 0\n[old]\nonboot: 1\n")
    node.add_guest(1001, config="onboot: 1\n")
    node.set_ha("vm: 100\n\tstate stopped\n\nct: 101\n\tstate disabled\n\nvm: 102\n\tstate stopped\n\nvm: 1001\n")
    done = node.run(f"can_disarm_ha() {{ {can_disarm}; }}; confirm_cluster_stop ''")
    assert re.findall(r"(?:VM|CT) \d+", done.stdout) == named


def request_slow_shutdown(node: ScriptedNode, notes: str, *, config: str = "") -> Path:
    """Kill the script while VM 100 shuts down. Return the VM's PID file, which is empty when it is off."""
    node.add_guest(100, config=config)
    node.write(notes, f"{STOPPED}qm 100\n")
    pid_file = node.write("pid", "pid: 77\n")
    node.mock(
        "qm",
        f"""case $1 in
            status) if grep . {pid_file}; then echo status: running; else echo status: stopped; fi ;;
            shutdown) kill "$script_pid" ;;
            start) echo pid: 78 >{pid_file} ;;
        esac""",
    )
    assert node.run(f"export script_pid=$$; lock={node.root / notes}; shut_down_in_order 'qm 100'").returncode < 0
    return pid_file


CANCELLATIONS = [
    (CLUSTER_NOTES, "start_cluster"),
    (NODE_NOTES, "start_node pve1"),
    (LOCK, "start_local_guests; return_guests"),
]


@pytest.mark.parametrize(("notes", "command"), CANCELLATIONS)
def test_a_guest_that_outlives_its_shutdown_task_is_started_again(node: ScriptedNode, notes: str, command: str) -> None:
    pid_file = request_slow_shutdown(node, notes)
    run_after_sleep(node, f": >{pid_file}")
    assert node.run(command).returncode == 0
    assert node.list_calls("qm start.*") == ["qm start 100"]


@pytest.mark.parametrize(("notes", "command"), CANCELLATIONS[::2])
def test_a_pending_shutdown_is_accepted_only_on_request(node: ScriptedNode, notes: str, command: str) -> None:
    request_slow_shutdown(node, notes)
    done = node.run(command)
    assert done.returncode == 1 and "VM 100" in done.stderr
    assert node.run(f"force=yes; {command}").returncode == 0


@pytest.mark.parametrize(
    ("change", "pending"),
    [("qm start 100", ""), ("sed -i s/first-boot/earlier-boot/ $lock", ""), ("qm() { false; }", "qm 100\n")],
)
def test_a_shutdown_is_pending_until_its_process_has_ended(node: ScriptedNode, change: str, pending: str) -> None:
    request_slow_shutdown(node, LOCK)
    assert node.run(f"{change}; list_pending_shutdowns").stdout == pending


def test_an_ha_guest_has_no_pending_shutdown(node: ScriptedNode) -> None:
    node.set_ha("vm: 100\n\tstate started\n")
    request_slow_shutdown(node, LOCK)
    assert node.call("have_shutdowns_ended").returncode == 0


def test_a_locked_guest_has_no_pending_shutdown(node: ScriptedNode) -> None:
    request_slow_shutdown(node, LOCK, config="lock: backup\n")
    assert node.call("have_shutdowns_ended").returncode == 0


@pytest.mark.parametrize(("note", "status"), [("", 1), ("released\n", 0)])
def test_a_failed_task_query_blocks_only_after_an_unfinished_stop(node: ScriptedNode, note: str, status: int) -> None:
    node.write(CLUSTER_NOTES, STOPPED + note)
    break_command(node, "pvesh", "*pve2/tasks*")
    assert node.call("have_guest_tasks_ended", "pve2").returncode == 1
    assert node.call("start_cluster").returncode == status


def test_an_update_can_be_cancelled_by_force_without_the_task_list(node: ScriptedNode) -> None:
    lock = node.write(LOCK, "format 2\nevacuated\n")
    break_command(node, "pvesh", "*tasks*")
    refused = node.call("run_back")
    assert refused.returncode == 1 and refused.stderr.endswith("back force\n")
    assert node.run("force=yes; run_back").returncode == 0 and not lock.exists()


def test_a_stopped_vm_is_not_noted_during_its_backup(node: ScriptedNode) -> None:
    node.add_guest(100, status="prelaunch", config="lock: backup\n")
    node.add_guest(101, config="lock: backup\n")
    node.write(LOCK)
    assert node.run("(shut_down_all_guests) >&2; list_noted_guests").stdout == "qm 101\n"
    assert node.list_calls("qm resume.*") == []


def test_stop_keeps_a_foreign_update_script(node: ScriptedNode) -> None:
    saved = node.write("root/update.sh", "apt-get update\n")
    assert node.run("save_script; echo >>$saved_script; save_script").returncode == 0
    assert saved.read_text().startswith(node.script)
    assert [path.read_text() for path in saved.parent.glob("update.sh.*")] == ["apt-get update\n"]


def test_stop_names_each_node_that_it_checks(node: ScriptedNode) -> None:
    done = node.run("PVEGEN_MARKERS=yes; stop_cluster")
    assert re.findall(r"pvegen-progress (\w+):", done.stderr) == ["pve1", "pve2", "pve3"]


def test_start_names_each_node_and_asks_once_for_its_tasks(node: ScriptedNode) -> None:
    node.write(CLUSTER_NOTES, STOPPED)
    done = node.run("PVEGEN_MARKERS=yes; start_cluster")
    assert re.findall(r"pvegen-progress (\w+):", done.stderr) == ["pve1", "pve2", "pve3"]
    assert len(node.list_calls("pvesh .*/tasks.*")) == 3
