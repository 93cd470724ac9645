"""How update.sh plans the evacuation of a node, before any guest moves."""

from __future__ import annotations

import json

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick

BLOCKED = {"blocking-ha-resources": [{"sid": "vm:200", "cause": "resource-affinity"}]}


def plan_guests(node: ScriptedNode, before: str = "") -> list[str]:
    done = node.run(f"{before}\nplan_guests")
    assert done.stderr == ""
    return done.stdout.splitlines()


def test_guests_are_placed_by_free_memory(node: ScriptedNode) -> None:
    node.set_memory(pve2=10, pve3=8)
    for number, memory in ((100, 6000), (101, 6000), (102, 6000), (103, 1000)):
        node.add_guest(number, memory=memory)
    node.add_guest(104, status="stopped")
    assert [line.split()[1:4] for line in plan_guests(node)] == [
        ["100", "migrate", "pve2,pve3"],
        ["101", "migrate", "pve3"],
        ["102", "shutdown", "-"],
        ["103", "migrate", "pve2,pve3"],
    ]
    assert "pve2 has less than 6000 MB of free memory" in plan_guests(node)[2]


@pytest.mark.parametrize(
    ("config", "reason"),
    [
        (
            "ide2: local:iso/a b.iso,media=cdrom",
            "local:iso/a b.iso is inserted (to migrate instead: qm set 100 --ide2 none,media=cdrom)",
        ),
        ("scsi1: /dev/sdb", "local device /dev/sdb (if all nodes have it, add shared=1 to scsi1)"),
        ("[before]\nscsi0: zfs:vm-100-disk-0", "qm delsnapshot 100"),
        ("scsi1: zfs:base-900-disk-0/vm-100-disk-0", "is a local linked clone"),
        ("usb0: host=1-2", "it uses the local resource usb0"),
        ("scsi1: zfs:vm-100-disk-0", ""),
        ("ide2: zfs:vm-100-cloudinit,media=cdrom", ""),
        ("[before]\nvmstate: zfs:vm-100-state-before", ""),
    ],
)
def test_a_local_resource_that_prevents_the_migration_is_named_with_its_fix(
    node: ScriptedNode, config: str, reason: str
) -> None:
    node.write("etc/pve/storage.cfg", "zfspool: zfs\n\tpool tank\n")
    node.add_guest(100, config=f"scsi0: zfs:vm-100-disk-9\n{config}\n")
    (line,) = plan_guests(node)
    assert line.split()[2] == ("shutdown" if reason else "migrate") and reason in line


@pytest.mark.parametrize(
    ("precondition", "method"),
    [({"local_resources": []}, "migrate"), ({"local_resources": ["clipboard=vnc"]}, "shutdown"), ({}, "shutdown")],
)
def test_the_api_decides_whether_the_vnc_clipboard_prevents_a_migration(
    node: ScriptedNode, precondition: dict[str, object], method: str
) -> None:
    node.add_guest(100, config="vga: std,clipboard=vnc\n")
    node.set_api("/nodes/pve1/qemu/100/migrate", precondition)
    assert [line.split()[2] for line in plan_guests(node)] == [method]


def test_a_replicated_vm_goes_to_its_replica_with_its_snapshots(node: ScriptedNode) -> None:
    node.write("etc/pve/storage.cfg", "zfspool: zfs\n\tpool tank\n")
    node.add_guest(100, config="scsi0: zfs:vm-100-disk-0\n[before]\nscsi0: zfs:vm-100-disk-0\n")
    node.write("etc/pve/replication.cfg", "local: 1000-0\n\ttarget pve2\n\nlocal: 100-0\n\ttarget pve3\n")
    assert plan_guests(node) == ["qm 100 migrate pve3 live migration to pve3"]


def test_an_ha_container_with_a_snapshot_on_lvm_thin_is_shut_down(node: ScriptedNode) -> None:
    node.write("etc/pve/storage.cfg", "lvmthin: thin\n\tvgname pve\n")
    node.add_guest(100, tool="pct", config="rootfs: thin:vm-100-disk-0\n\n[before]\nrootfs: thin:vm-100-disk-0\n")
    node.set_ha("ct: 100\n")
    (line,) = plan_guests(node)
    assert line.split()[2] == "ha-shutdown" and "pct delsnapshot 100 before" in line


def test_ha_is_told_the_target_before_the_maintenance_mode_if_a_node_lacks_the_storage(node: ScriptedNode) -> None:
    node.write("etc/pve/storage.cfg", "lvm: san\n\tnodes pve1,pve3\n\tshared\n")
    node.add_guest(100, tool="pct", config="rootfs: san:vm-100-disk-0\n")
    node.set_ha("ct: 100\n")
    node.write(LOCK)
    node.run('evacuate_guests "$(plan_guests)"')
    assert node.list_calls("^pct migrate .*|node-maintenance enable") == [
        "pct migrate 100 pve3 --restart",
        "node-maintenance enable",
    ]


def test_a_container_that_ha_has_stopped_but_cannot_move_is_still_on_the_node(node: ScriptedNode) -> None:
    node.add_guest(100, tool="pct", status="stopped")
    services = {"ct:100": {"node": "pve1", "state": "started"}, "ct:101": {"node": "pve2", "state": "started"}}
    node.set_ha("ct: 100\n\nct: 101\n", node_status={"pve1": "maintenance"}, service_status=services)
    node.write(LOCK, "format 2\nevacuated\n")
    done = node.call("evacuate_guests", "pct 100 ha-migrate - text")
    assert done.returncode == 1 and "this node: CT 100\n" in done.stderr
    assert node.call("select_next_action", "reboot").stdout == "guests\n"
    node.run('off=yes; evacuate_guests "$(plan_guests)"')
    assert node.list_calls("^ha-manager set.*") == ["ha-manager set ct:100 --state stopped"]
    node.write("etc/pve/ha/resources.cfg", "ct: 100\n\tstate stopped\n")
    assert node.call("select_next_action", "reboot").stdout == "reboot\n"


@pytest.mark.parametrize(
    ("node_state", "guest_state", "command"),
    [
        ("maintenance", "started", "qm shutdown 100 --timeout 600"),
        ("maintenance", "migrate", "ha-manager set vm:100 --state stopped"),
        ("maintenance", "relocate", "ha-manager set vm:100 --state stopped"),
        ("online", "migrate", "qm shutdown 100 --timeout 600"),
    ],
)
def test_an_ha_guest_gets_its_down_time_or_the_plan_warns(
    node: ScriptedNode, node_state: str, guest_state: str, command: str
) -> None:
    node.add_guest(100, config="startup: down=600\n")
    services = {"vm:100": {"node": "pve1", "state": guest_state}}
    node.set_ha("vm: 100\n", node_status={"pve1": node_state}, service_status=services)
    (line,) = plan_guests(node, "off=yes")
    node.call("shut_down_guest", "qm", "100")
    assert node.list_calls("^qm shutdown.*|^ha-manager set.*") == [command]
    assert ("node-maintenance disable pve1" in line) == ("--timeout" not in command)


def test_a_locked_guest_is_refused(node: ScriptedNode) -> None:
    node.add_guest(100, config="lock: backup\n")
    (line,) = plan_guests(node)
    assert line.split()[2] == "unknown" and "qm unlock 100" in line


@pytest.mark.parametrize(
    ("tool", "config"), [("qm", "scsi0: san:vm-100-disk-0\n"), ("pct", "rootfs: san:vm-100-disk-0,size=8G\n")]
)
def test_a_guest_does_not_migrate_to_a_node_without_its_storage(node: ScriptedNode, tool: str, config: str) -> None:
    node.write("etc/pve/storage.cfg", "lvm: san\n\tnodes pve1,pve3\n\tshared 1\n\ndir: sa\n\tnodes pve1\n")
    node.add_guest(100, tool=tool, config=config)
    assert plan_guests(node)[0].split()[2:4] == ["migrate", "pve3"]


@pytest.mark.parametrize(
    "device",
    ["dev0: /dev/dri/card0,gid=44", "dev0: path=/dev/dri/card0", "lxc.mount.entry: /dev/dri/card0 dev none bind"],
)
def test_a_container_with_a_local_path_is_shut_down(node: ScriptedNode, device: str) -> None:
    node.add_guest(100, tool="pct", config="mp0: /srv,mp=/srv,shared=1\n[before]\nmp1: /old,mp=/old\n")
    node.add_guest(101, tool="pct", config=f"{device}\n")
    assert plan_guests(node) == [
        "pct 100 migrate pve2,pve3 restart migration to pve2",
        "pct 101 shutdown - shutdown: it uses the local path /dev/dri/card0",
    ]


@pytest.mark.parametrize(
    ("state", "has_maintenance", "method"),
    [("started", True, "ha-migrate"), ("started", False, "migrate"), ("ignored", True, "migrate")],
)
def test_ha_moves_its_guests_only_with_a_maintenance_mode(
    node: ScriptedNode, state: str, has_maintenance: bool, method: str
) -> None:
    node.add_guest(100)
    node.set_ha(f"vm: 99\n\tstate ignored\n\nvm: 100\n\tstate {state}\n\nct: 101\n\tstate ignored\n")
    if not has_maintenance:
        node.mock("ha-manager", "echo 'ha-manager crm-command migrate <sid> <node>'")
    assert plan_guests(node)[0].split()[2] == method


@pytest.mark.parametrize(
    ("precondition", "file", "text", "reason"),
    [
        (
            {"not_allowed_nodes": {"pve2": BLOCKED, "pve3": BLOCKED}},
            "rules",
            "",
            "pve2 is excluded by an HA rule for vm:200",
        ),
        ({"config": "hostpci0: 0000:01:00\n"}, "rules", "", "hostpci0"),
        (
            {},
            "rules",
            "node-affinity: a\n\tnodes pve1:2\n\tresources ct:7,vm:100\n\tstrict 1\n",
            "pve3 is outside its strict HA rule",
        ),
        ({}, "groups", "group: g\n\tnodes pve1\n\trestricted 1\n", "pve3 is outside its strict HA rule or group"),
        ({}, "rules", "node-affinity: a\n\tdisable\n\tnodes pve1\n\tresources vm:100\n\tstrict 1\n", ""),
        ({}, "groups", "group: g\n\tnodes pve1\n\trestricted 0\n", ""),
    ],
)
def test_only_the_ha_guest_that_cannot_migrate_is_shut_down(
    node: ScriptedNode, precondition: dict[str, object], file: str, text: str, reason: str
) -> None:
    node.add_guest(100, **precondition)  # type: ignore[arg-type]
    node.add_guest(1000)
    node.set_ha("vm: 100\n\tgroup g\n\nvm: 1000\n")
    node.write(f"etc/pve/ha/{file}.cfg", text)
    lines = plan_guests(node)
    assert [line.split()[2] for line in lines] == [
        "ha-shutdown" if reason else "ha-migrate",
        "ha-migrate",
    ] and reason in lines[0]


@pytest.mark.parametrize(
    ("line", "asks"),
    [
        ("qm 1 migrate", False),
        ("qm 1 shutdown", True),
        ("pct 1 migrate", True),
        ("pct 1 ha-migrate", False),
        ("pct 1 ha-shutdown", True),
    ],
)
def test_the_plan_needs_confirmation_if_the_script_stops_a_guest(node: ScriptedNode, line: str, asks: bool) -> None:
    assert node.call("confirm_plan", f"{line} - text", "").returncode == (78 if asks else 0)


def test_a_node_in_maintenance_is_not_a_migration_target(node: ScriptedNode) -> None:
    node.add_guest(100)
    node.set_ha("vm: 7\n", node_status={"pve1": "online", "pve2": "maintenance"})
    assert plan_guests(node)[0].split()[3] == "pve3"


def test_disarmed_ha_is_noticed_before_anything_moves(node: ScriptedNode) -> None:
    node.add_guest(100)
    node.set_ha("vm: 100\n", disarm={"mode": "freeze", "state": "disarmed"})
    done = node.call("require_working_ha")
    assert done.returncode == 78 and "VM 100" in done.stderr and "ha-manager crm-command arm-ha" in done.stderr
    node.set_ha("vm: 100\n", disarm={"mode": "ignore", "state": "disarmed"})
    assert node.call("require_working_ha").returncode == 0 and plan_guests(node)[0].split()[2] == "migrate"


def test_a_migration_that_ha_repeats_forever_ends_the_wait(node: ScriptedNode) -> None:
    node.set_ha(
        "vm: 100\n", service_status={"vm:100": {"node": "pve1", "state": "migrate", "target": "pve2", "uid": "1"}}
    )
    stuck = node.call("wait_for_ha")
    assert stuck.returncode == 1 and "vm:100 (migrate)" in stuck.stderr
    with (node.bin / "sleep").open("a") as sleep:
        sleep.write(f"""sed -i 's/"uid": "[0-9]*"/"uid": "'$now'"/' {node.root}/etc/pve/ha/manager_status\n""")
    assert node.call("wait_for_ha").returncode == 0


def test_a_paused_vm_counts_as_running_and_is_resumed_for_its_shutdown(node: ScriptedNode) -> None:
    node.add_guest(100, status="paused")
    node.write(LOCK, "qm 100\n")
    assert node.call("list_stopped_guests").stdout == ""
    assert plan_guests(node, "off=yes") == ["qm 100 shutdown - resume and shutdown: as requested"]
    assert node.call("shut_down_guest", "qm", "100").returncode == 0


@pytest.mark.parametrize("program", ["qm", "pvesh"])
def test_guests_that_cannot_be_checked_are_refused(node: ScriptedNode, program: str) -> None:
    node.add_guest(100)
    node.set_ha("vm: 100\n")
    node.mock(
        program,
        f"case $* in list | */migrate*) exit 1 ;; esac; echo '{json.dumps([{'type': 'node', 'node': 'pve2', 'status': 'online'}])}'",
    )
    done = node.run("plan=$(plan_guests); confirm_plan \"$plan\" ''", "yes\n")
    assert done.returncode == 78 and "cannot be checked" in done.stdout


@pytest.mark.parametrize("supported", [True, False])
def test_connection_tracking_is_migrated_where_both_nodes_support_it(node: ScriptedNode, supported: bool) -> None:
    node.mock("qm", "echo '--with-conntrack-state <boolean>'")
    node.mock("ssh", f"echo '{'--with-conntrack-state' if supported else '--online'} <boolean>'")
    node.call("migrate_guest", "pve1", "qm", "100", "pve2")
    assert node.list_calls("^qm migrate.*") == [
        "qm migrate 100 pve2 --online --with-local-disks" + " --with-conntrack-state" * supported
    ]


def test_a_failed_shutdown_does_not_keep_the_other_guests_running(node: ScriptedNode) -> None:
    node.add_guest(100)
    node.add_guest(101)
    node.mock("qm", "exit 1")
    assert node.call("shut_down_in_order", "qm 100\nqm 101").returncode == 1
    assert len(node.list_calls("qm shutdown")) == 2


def test_a_container_that_moved_but_did_not_start_is_not_migrated_again(node: ScriptedNode) -> None:
    old, new = (
        node.write("etc/pve/nodes/pve1/lxc/101.conf"),
        node.write("etc/pve/nodes/pve2/lxc/7.conf").with_name("101.conf"),
    )
    node.mock("pct", f"mv {old} {new}; exit 1")
    assert (
        "CT 101 has moved to pve2, but did not start"
        in node.call("migrate_to_first_target", "pct", "101", "pve2,pve3").stdout
    )
    assert len(node.list_calls("^pct migrate")) == 1
