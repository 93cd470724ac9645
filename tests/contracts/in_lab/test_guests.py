"""qm, pct and the migration preconditions, for guests that HA does not manage (PVE::API2::Qemu, PVE::API2::LXC).

A command that dies exits with Perl's last errno, which may be unrelated: a script can only rely on a non-zero status.
"""

import pytest
from lab.cluster import Lab
from lab.guest_support import guest, running

from .support import ON_CLUSTER, each_version, pvesh_get, read_version

pytestmark = ON_CLUSTER


def add_storage(lab: Lab, name: str, *options: str) -> None:
    """Define a directory storage, with lines of storage.cfg as OPTIONS."""
    lines = ["path /var/lib/" + name, "content images,iso,rootdir", *options]
    lab["pve1"].run(
        "cat >>/etc/pve/storage.cfg", stdin=f"\ndir: {name}\n" + "".join(f"\t{line}\n" for line in lines)
    ).check()


def test_lists_are_empty_without_guests_and_have_fixed_columns(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    assert pve1.run("qm list && pct list").check().stdout == ""
    guest(cluster, "pve1", 100, memory=256)
    guest(cluster, "pve1", 101, start=False)
    guest(cluster, "pve1", 102, tool="pct", start=False)
    guest(cluster, "pve2", 103, start=False)
    rows = [line.split() for line in pve1.run("qm list").check().stdout.splitlines()]
    # Proxmox VE 9.3 writes the units as MiB and GiB.
    assert [name.replace("iB)", "B)") for name in rows[0]] == [
        "VMID",
        "NAME",
        "STATUS",
        "MEM(MB)",
        "BOOTDISK(GB)",
        "PID",
    ]
    assert [row[:5] for row in rows[1:]] == [
        ["100", "g100", "running", "256", "0.00"],
        ["101", "g101", "stopped", "1024", "0.00"],
    ]
    rows = [line.split() for line in pve1.run("pct list").check().stdout.splitlines()]
    assert rows == [["VMID", "Status", "Lock", "Name"], ["102", "stopped", "g102"]]
    assert (
        pve1.run("qm status 100; qm status 101; pct status 102").stdout
        == "status: running\nstatus: stopped\nstatus: stopped\n"
    )
    elsewhere = pve1.run("qm status 103")
    assert (elsewhere.status, elsewhere.stderr) == (
        2,
        "Configuration file 'nodes/pve1/qemu-server/103.conf' does not exist\n",
    )


def test_verbose_status_has_a_new_pid_after_each_start(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    print_pid = "qm status 100 --verbose | grep '^pid: '"
    first = pve1.run(print_pid).check().stdout
    assert pve1.run(print_pid).stdout == first
    pve1.run("qm stop 100").check()
    assert pve1.run(print_pid).stdout == ""
    pve1.run("qm start 100").check()
    assert pve1.run(print_pid).check().stdout != first


def test_start_and_shutdown_wait_and_report_failure(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    guest(cluster, "pve1", 101, "# deaf\n")
    guest(cluster, "pve1", 102, tool="pct", start=False)
    again = pve1.run("qm start 100 2>&1")
    assert again.status != 0 and again.stdout == "VM 100 already running\n"
    ignored = pve1.run("qm shutdown 101 --timeout 1 2>&1")
    assert ignored.status != 0 and "VM quit/powerdown failed" in ignored.stdout
    pve1.run("qm shutdown 100 --timeout 50").check()
    assert running(cluster)["pve1"] == ["101"]
    # Only pct refuses to shut down a guest that is stopped.
    pve1.run("qm shutdown 100").check()
    stopped = pve1.run("pct shutdown 102 2>&1")
    assert stopped.status != 0 and stopped.stdout == "CT 102 not running\n"


def test_a_paused_vm_migrates_and_cannot_be_shut_down(cluster: Lab) -> None:
    pve1, pve2 = cluster["pve1"], cluster["pve2"]
    guest(cluster, "pve1", 100)
    pve1.run("qm suspend 100").check()
    assert pve1.run("qm status 100").stdout == "status: paused\n"
    assert pve1.run("qm list").stdout.splitlines()[1].split()[2] == "running"
    current = pvesh_get(pve1, "/nodes/pve1/qemu/100/status/current")
    assert (current["status"], current["qmpstatus"]) == ("running", "paused")
    refused = pve1.run("qm shutdown 100 2>&1")
    assert refused.status != 0 and refused.stdout == "VM is paused - cannot shutdown\n"
    refused = pve1.run("qm migrate 100 pve2 2>&1")
    assert refused.status != 0 and refused.stdout == "can't migrate running VM without --online\n"
    pve1.run("qm migrate 100 pve2 --online --with-local-disks", timeout=120).check()
    assert running(cluster) == {"pve1": [], "pve2": ["100"], "pve3": []}
    assert pve2.run("qm status 100; qm resume 100; qm status 100").check().stdout == "status: paused\nstatus: running\n"


@each_version
def test_conntrack_state_is_an_option_since_version_9(cluster: Lab, target: str) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100, start=False)
    known = target == "pve-9"
    assert ("--with-conntrack-state" in pve1.run("qm help migrate --verbose").check().stdout) == known
    assert pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate").get("has-dbus-vmstate") == (1 if known else None)
    done = pve1.run("qm migrate 100 pve2 --online --with-conntrack-state", timeout=120)
    assert (done.status == 0, "Unknown option: with-conntrack-state" in done.stderr) == (known, not known)


@each_version
def test_migration_preconditions_list_the_nodes_that_lack_a_storage(cluster: Lab, target: str) -> None:
    """An allowed node is also a key of not_allowed_nodes. Before 8.4, a running VM gets neither list."""
    pve1 = cluster["pve1"]
    add_storage(cluster, "san", "shared 1", "nodes pve1,pve2")
    guest(cluster, "pve1", 100, "scsi0: san:100/vm-100-disk-0.raw,size=1G\nide2: none,media=cdrom\nserial0: socket\n")
    found = pvesh_get(cluster["pve2"], "/nodes/pve1/qemu/100/migrate")
    assert (found["running"], found["local_disks"], found["local_resources"]) == (1, [], [])
    if read_version(pve1) >= (8, 4):
        assert found["allowed_nodes"] == ["pve2"]
        assert found["not_allowed_nodes"] == {"pve2": {}, "pve3": {"unavailable_storages": ["san"]}}
    else:
        assert not {"allowed_nodes", "not_allowed_nodes"} & found.keys()
    refused = pve1.run("qm migrate 100 pve3 --online 2>&1")
    assert refused.status != 0 and refused.stdout == "storage 'san' is not available on node 'pve3'\n"


SNAPSHOT = "scsi0: here:100/vm-100-disk-0.qcow2,size=1M\n\n[before]\nscsi0: here:100/vm-100-disk-0.qcow2,size=1M\n"
LOCAL_VOLUMES = {
    "iso": ("ide2: here:iso/a.iso,media=cdrom\n", {"volid": "here:iso/a.iso", "cdrom": 1}, "local cdrom image"),
    "drive": ("ide2: cdrom,media=cdrom\n", {"volid": "cdrom", "cdrom": 1}, "can't migrate local cdrom drive"),
    "device": (
        "scsi1: /dev/disk/by-id/x\n",
        {"volid": "/dev/disk/by-id/x", "cdrom": 0, "drivename": "scsi1"},
        "local file/device",
    ),
    "snapshot": (
        SNAPSHOT,
        {"size": 1 << 20, "referenced_in_snapshot": {"before": 1}},
        "online storage migration not possible",
    ),
}


@pytest.mark.parametrize("kind", LOCAL_VOLUMES)
def test_a_local_volume_blocks_migration_although_all_nodes_are_allowed(cluster: Lab, kind: str) -> None:
    pve1 = cluster["pve1"]
    text, attributes, fault = LOCAL_VOLUMES[kind]
    add_storage(cluster, "here")
    pve1.put("/var/lib/here/template/iso/a.iso", bytes(4096))
    pve1.run(
        "mkdir -p /var/lib/here/images/100; qemu-img create -f qcow2 /var/lib/here/images/100/vm-100-disk-0.qcow2 1M"
    )
    guest(cluster, "pve1", 100, text)
    found = pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")
    (volume,) = found["local_disks"]
    assert (attributes | {"shared": 0, "is_unused": 0}).items() <= volume.items()
    assert sorted(found["allowed_nodes"]) == ["pve2", "pve3"]
    refused = pve1.run("qm migrate 100 pve2 --online --with-local-disks 2>&1", timeout=120)
    assert refused.status != 0 and fault in refused.stdout and refused.stdout.endswith("migration aborted\n")
    assert running(cluster)["pve1"] == ["100"]


def test_local_and_mapped_devices_block_a_live_migration(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    mapping = "stick\n\tmap id=1234:5678,node=pve1\n\tmap id=1234:5678,node=pve2\n"
    pve1.run("mkdir -p /etc/pve/mapping && cat >/etc/pve/mapping/usb.cfg", stdin=mapping).check()
    guest(cluster, "pve1", 100, "usb0: host=1234:5678\nusb1: spice\n")
    guest(cluster, "pve1", 101, "usb0: mapping=stick\n")
    found = pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")
    assert (found["local_resources"], found["mapped-resources"], len(found["allowed_nodes"])) == (["usb0"], [], 2)
    found = pvesh_get(pve1, "/nodes/pve1/qemu/101/migrate")
    assert found["local_resources"] == found["mapped-resources"] == ["usb0"]
    assert found["mapped-resource-info"] == {"usb0": {"name": "stick"}}
    assert found["not_allowed_nodes"]["pve3"] == {"unavailable-resources": ["usb0"]}
    for arguments, fault in (
        ("100 pve2", "can't migrate VM which uses local devices: usb0"),
        ("101 pve2", "can't live migrate running VM which uses following mapped devices: usb0:stick"),
        ("101 pve3", "can't migrate to 'pve3': missing mapped devices usb0"),
    ):
        refused = pve1.run(f"qm migrate {arguments} --online 2>&1")
        assert refused.status != 0 and fault in refused.stdout


def test_a_replicated_vm_only_migrates_live_to_its_replica(cluster: Lab) -> None:
    """The preconditions do not report this."""
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    pve1.run("cat >/etc/pve/replication.cfg", stdin="local: 100-0\n\ttarget pve2\n\tdisable\n\tsource pve1\n").check()
    assert "pve3" in pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")["allowed_nodes"]
    refused = pve1.run("qm migrate 100 pve3 --online")
    assert refused.status != 0 and "not a replication target" in refused.stderr


def test_a_locked_vm_refuses_the_precondition_query_migration_and_start(cluster: Lab) -> None:
    guest(cluster, "pve1", 100, "lock: backup\n", start=False)
    for command in (
        "pvesh get /nodes/pve1/qemu/100/migrate --output-format json",
        "qm migrate 100 pve2",
        "qm start 100",
    ):
        refused = cluster["pve1"].run(f"{command} 2>&1")
        assert refused.status != 0 and refused.stdout == "VM is locked (backup)\n"


@each_version
def test_container_migration_preconditions_ignore_bind_mounts(cluster: Lab, target: str) -> None:
    """The path exists since version 9, and its keys have hyphens."""
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100, "mp0: /mnt/here,mp=/data\n", tool="pct", start=False)
    if target == "pve-9":
        found = pvesh_get(pve1, "/nodes/pve1/lxc/100/migrate")
        assert (sorted(found["allowed-nodes"]), found["not-allowed-nodes"], found["running"]) == (
            ["pve2", "pve3"],
            {},
            0,
        )
    else:
        refused = pve1.run("pvesh get /nodes/pve1/lxc/100/migrate --output-format json")
        assert refused.status != 0 and "No 'get' handler defined" in refused.stderr
    refused = pve1.run("pct migrate 100 pve2 --restart 2>&1")
    assert refused.status != 0 and "cannot migrate local bind mount point 'mp0'" in refused.stdout
