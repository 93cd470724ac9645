"""A node and a cluster lose their system disks, and come back by the commands in docs/dead-cluster.md."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.account_support import declare_account
from scripts.support import replace_each

from lab import states
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, describe_cluster, description
from lab.guest_support import add_to_ha, running, wait_for_service
from lab.offboarding import get_address
from lab.recovery.guide_reader import PASSWORD, SECRET, GuideReader, read_guide_commands
from lab.runbook.test_node_replacement import apply, follow_change, run

pytestmark = [pytest.mark.lab, pytest.mark.real]

# A file system in memory takes the place of the data disk, and of the server that keeps the copies.
MOUNT_DATA_DISK = (
    "mkdir -p /srv/tank && mount -t tmpfs tank /srv/tank && mkdir -p /srv/tank/images/100 && "
    "truncate -s 1M /srv/tank/images/100/vm-100-disk-0.raw"
)
CREATE_GUEST = (
    "qm create 100 --name web --kvm 0 --memory 64 --scsi0 tank:100/vm-100-disk-0.raw,cache=writeback,aio=threads"
)
# The root volume of this container is on the system disk. Its second volume and its backup are on the data disk.
CREATE_CONTAINER = """
    set -e
    mkdir -p /root/template/etc && echo saved >/root/template/etc/data
    tar -c -z -f /root/template.tar.gz -C /root/template .
    pct create 102 /root/template.tar.gz --ostype unmanaged --arch amd64 --unprivileged 0 --rootfs system:0
    pct set 102 --net0 name=eth0,bridge=vmbr0 --mp0 tank:0,mp=/srv --protection 1
    echo survives >/srv/tank/images/102/subvol-102-disk-0.subvol/data
    vzdump 102 --storage tank --mode stop
"""
COPIES = """
[[storage]]
id = "tank"
type = "dir"
path = "/srv/tank"
is_mountpoint = true
content = ["images", "rootdir", "backup"]

[copies]
storage = "tank"
"""
ACCESS = """
[[user]]
name = "anna@pve"

[[token]]
user = "anna@pve"
name = "ci"
privsep = false

[[acl]]
path = "/"
users = ["anna@pve"]
roles = ["PVEAuditor"]
"""
CONTAINER_TABLES = """
[[storage]]
id = "system"
type = "dir"
path = "/srv/system"
content = ["rootdir"]

[[acl]]
path = "/vms/102"
users = ["anna@pve"]
roles = ["PVEVMUser"]
"""
# Sends the signal of Ctrl+C to the step and its children as soon as pve2 has left corosync.conf.
INTERRUPTED_REMOVAL = """setsid -w sh -c '
    (while grep -q pve2 /etc/corosync/corosync.conf; do sleep 0.1; done; kill -INT 0) &
    exec sh change.sh 4 anyway'"""
DELETED_USER = '[[user]]\nname = "eve@pve"\nneeds_password = false\n'


def describe(count: int, tables: str) -> str:
    return describe_cluster(PVE, count, tables=COPIES + tables)


def test_a_single_node_comes_back_from_its_description_and_its_last_copy(lab: MakeLab, tmp_path: Path) -> None:
    tables = ACCESS + CONTAINER_TABLES + declare_account("anna", needs_password=True)
    nodes = lab(describe(1, tables + DELETED_USER), password_login=True)
    reader, pve1 = GuideReader(nodes, tmp_path), nodes["pve1"]
    run(pve1, MOUNT_DATA_DISK)
    apply(reader, 4)
    reader.run(0, "secret", "copies", given=f"{SECRET}\n")
    reader.run(0, "secret", "user/anna@pve", given=f"{PASSWORD}\n")
    token = reader.run(0, "secret", "token/anna@pve!ci").stdout.strip()
    reader.run(0, "secret", "account/anna", given=f"{PASSWORD}\n")
    run(pve1, CREATE_CONTAINER)
    reader.run_shell(f"scp -r root@{get_address(1)}:/srv/tank .")
    apply(reader, 0)
    run(pve1, f"{CREATE_GUEST} && pveum user add manual@pve && pvesm add dir manual --path /srv/manual")
    restored_files = "cd /etc/pve; cat qemu-server/100.conf storage.cfg priv/shadow.cfg priv/token.cfg"
    configuration = run(pve1, restored_files)
    (tmp_path / "ca.pem").write_text(pve1.read("/etc/pve/pve-root-ca.pem"))
    run(pve1, "mkdir /etc/pve/pvegen-firewall && touch /etc/pve/pvegen-firewall/pending")
    reader.fetch_new_copy(pve1)

    # After the copy, a user leaves the description, and the workstation gets a key that the copy does not have.
    text = describe(1, tables)
    (tmp_path / "cluster.toml").write_text(text)
    reader.run_shell("rm key key.pub && /usr/bin/ssh-keygen -q -t ed25519 -N '' -C new -f key")
    pve1.cut_power()
    nodes.reinstall("pve1", text)
    pve1 = nodes["pve1"]
    steps = read_guide_commands("Restore a single node")
    reader.follow(pve1, steps.pop(2))
    run(pve1, MOUNT_DATA_DISK)
    reader.run_shell(f"scp -r tank/dump tank/images root@{get_address(1)}:/srv/tank/")
    output = reader.follow(pve1, steps.pop(4) + steps.pop(5))
    assert "can log in as root again" in output and SECRET not in output
    assert not pve1.exists("/etc/pve/pvegen-firewall")
    assert run(pve1, restored_files) == configuration
    assert run(pve1, "ls /run/pvegen; readlink .ssh/authorized_keys").split() == [
        "lock",
        "/etc/pve/priv/authorized_keys",
    ]
    assert pve1.read("/etc/ssh/ssh_host_rsa_key.pub").split()[1] in pve1.read("/etc/pve/local/ssh_known_hosts")
    assert reader.get_api_status("access/ticket", "-d", f"username=anna@pve&password={PASSWORD}") == "200"
    # Only Proxmox's build of QEMU can save and restore the disks of a VM.
    steps[8] = [line.replace("local-lvm", "system") for line in steps[8] if "101" not in line]
    steps[8] = [line.replace("BACKUP", "/srv/tank/dump/*.tar") for line in steps[8]]
    reader.follow(pve1, [line for lines in steps.values() for line in lines])

    assert run(pve1, "cat /srv/system/images/102/*/etc/data /srv/tank/images/102/*/data") == "saved\nsurvives\n"
    assert "unused0: tank:102/subvol-102-disk-0.subvol" in run(pve1, "pct rescan && pct config 102")
    assert reader.get_api_status("access/ticket", "-d", f"username=anna@pve&password={PASSWORD}") == "200"
    assert reader.get_api_status("access/ticket", "-d", "username=anna@pve&password=wrong") == "401"
    assert reader.get_api_status("nodes/pve1/qemu/100/config", "-H", f"Authorization: PVEAPIToken={token}") == "200"
    assert run(pve1, restored_files) == configuration
    users = pve1.read("/etc/pve/user.cfg")
    assert "manual@pve" in users and "eve@pve" not in users

    # The same copy also reverts this installation, but not under a running guest.
    run(pve1, "qm start 100")
    refused = pve1.run("cd /root; sh dead_cluster.sh restore FILE.copy", stdin=SECRET)
    assert refused.status == 78 and "these guests are running: 100." in refused.stderr
    run(pve1, "qm stop 100 && qm set 100 --name changed")
    reader.follow(pve1, ["pve1# sh dead_cluster.sh restore FILE.copy", "$ pvegen apply", "$ pvegen verify"])
    assert run(pve1, restored_files) == configuration


def create_cluster_guests(nodes: Lab) -> None:
    """Creates the HA guests 100 and 101, and two ordered guests, of which 103 starts before 102."""
    run(nodes["pve1"], CREATE_GUEST)
    run(nodes["pve2"], "qm create 101 --kvm 0 --memory 64")
    for number, order in ((102, 2), (103, 1)):
        run(nodes["pve3"], f"qm create {number} --kvm 0 --memory 64 --onboot 1 --startup order={order}")
    add_to_ha(nodes, "vm:100", "vm:101")


@pytest.mark.release
def test_a_cluster_with_ha_comes_back_from_the_copy_of_another_member(lab: MakeLab, tmp_path: Path) -> None:
    # An HA guest needs its disk on a shared storage.
    text = replace_each(describe(3, ""), ("is_mountpoint = true", "is_mountpoint = true\nshared = true"))
    nodes = lab(description(PVE, 3), states.formed_by_pvecm, password_login=True)
    nodes.until_whole()
    reader = GuideReader(nodes, tmp_path)
    (tmp_path / "cluster.toml").write_text(text)
    for node in nodes.node.values():
        run(node, MOUNT_DATA_DISK)
    apply(reader, 4)
    reader.run(0, "secret", "copies", given=f"{SECRET}\n")
    create_cluster_guests(nodes)
    run(nodes["pve2"], "pvenode config set --description 'New PSU'")
    run(nodes["pve2"], "pvesh create /nodes/pve2/firewall/rules --type in --action DROP --source 192.0.2.66")
    print_settings = "cat /etc/pve/local/config /etc/pve/local/host.fw"
    settings = run(nodes["pve2"], print_settings)
    reader.fetch_new_copy(nodes["pve2"])

    for node in nodes.node.values():
        node.cut_power()
    nodes.reinstall("pve1", text)
    pve1 = nodes["pve1"]
    preparation = read_guide_commands("Restore a single node")
    reader.follow(pve1, preparation[2] + preparation[4])
    run(pve1, MOUNT_DATA_DISK)
    reader.follow(pve1, read_guide_commands("Restore a whole cluster")[3])
    for number in (2, 3):
        nodes.reinstall(f"pve{number}", text)
        reader.run_shell(f"ssh-keygen -R {get_address(number)} && ssh-copy-id root@{get_address(number)}")
        run(nodes[f"pve{number}"], MOUNT_DATA_DISK)
    assert "change.sh 4 anyway" in apply(reader, 4)
    nodes.until(lambda: running(nodes)["pve1"] == ["100", "101"], "HA has started its guests", 400, every=5)
    print_process_ids = "cat /run/qemu-server/10[01].pid"
    process_ids = run(pve1, print_process_ids)

    assert "+ pvecm expected 1" in run(pve1, INTERRUPTED_REMOVAL)
    follow_change(nodes, "pve1", run(pve1, "sh change.sh"))
    apply(reader, 0)
    for command in re.findall(r"(?m)^  (cp .*)", run(pve1, "cat pve2-removed-*/README")):
        run(pve1, command)
    # The command that change.sh has printed keeps the startup order.
    assert run(pve1, "cd /run/qemu-server && ls -t -r 10[23].pid").split() == ["103.pid", "102.pid"]
    assert "Starting" not in run(pve1, "pvenode startall")
    reader.follow(pve1, preparation[9])

    for sid in ("vm:100", "vm:101"):
        wait_for_service(nodes, sid, state="started", node="pve1")
    assert run(nodes["pve2"], print_settings) == settings
    assert running(nodes) == {"pve1": ["100", "101", "102", "103"], "pve2": [], "pve3": []}
    assert run(pve1, print_process_ids) == process_ids
