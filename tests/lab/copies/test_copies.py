"""Scheduled copies on two members of real Proxmox VE, with the real timer. Each node has a directory storage."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.copies_support import SECRET, decrypt
from helpers.terminal import Terminal
from scripts.workstation import SSHWorkstation

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real]

WITHOUT = (
    description(PVE, 2)
    + """
[watch]
patience = 0

[[storage]]
id = "nas"
type = "dir"
path = "/mnt/nas"
is_mountpoint = true
content = ["backup"]
"""
)
TABLE = '\n[copies]\nstorage = "nas"\nkeep = 2\n'
FOLDER = "/mnt/nas/pvegen-copies/mypve/$(hostname -s)"
NEW_SECRET = "a second secret, after a leak"
EARLIER_INSTALLATION = "2020-01-01T000000Z_00000000.copy"
# Nobody reads /dev/fuse, so every access blocks, as with a dead NFS server.
DEAD_SERVER = """exec 3<>/dev/fuse
mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead /mnt/nas && exec sleep infinity"""


def list_copies(node: Node) -> list[str]:
    return node.run(f"ls -A {FOLDER}").check().stdout.split()


def list_failures(nodes: Lab, name: str) -> list[str]:
    return nodes.call(name, "verify", "--only", "copy").failure_ids


def run_service(node: Node) -> str:
    """Runs the timer's service, and returns its output."""
    read_journal = "journalctl --sync && journalctl -u pvegen-copy -o cat"
    earlier = node.run(read_journal).check().stdout
    node.run("systemctl start pvegen-copy", timeout=240)
    return node.run(read_journal).check().stdout.removeprefix(earlier)


def test_two_members_write_prune_and_verify_their_copies(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(WITHOUT + TABLE)
    for node in nodes.node.values():
        node.run("mkdir -p /mnt/nas /srv/nas && mount -t tmpfs nas /srv/nas && mount --bind /srv/nas /mnt/nas").check()
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    check_first_apply(nodes, workstation)
    check_timer_and_pruning(nodes)
    check_age(nodes)
    check_new_secret(nodes, workstation)
    check_unusable_storage(nodes)
    check_lost_quorum(nodes)
    check_deletion_and_rollback(nodes)


def check_first_apply(nodes: Lab, workstation: SSHWorkstation) -> None:
    """One confirmation and one secret take two fresh nodes to their first copies."""
    with Terminal(workstation.words("apply"), workstation.folder, workstation.env, timeout=600) as terminal:
        terminal.answer("Type yes: ", "yes\n")
        terminal.answer("key of copies: ", f"{SECRET}\n")
        terminal.answer("Type it again: ", f"{SECRET}\n")
        assert terminal.finish() == 0
    assert [len(list_copies(node)) for node in nodes.node.values()] == [1, 1]

    pve2 = nodes["pve2"]
    copy = bytes.fromhex(pve2.run(f"od -A n -v -t x1 {FOLDER}/*").check().stdout)
    status, archive = decrypt(workstation.folder, copy)
    assert status == 0
    pve2.put("/root/archive", archive)
    unpacked = pve2.run("""mkdir /root/open && cd /root/open && tar -xzf ../archive && ls &&
        sqlite3 config.db 'PRAGMA quick_check' "SELECT data FROM tree WHERE name = 'storage.cfg'" """).check()
    assert unpacked.stdout.split()[:6] == ["authkey", "config.db", "corosync.conf", "origin", "pve2.sh", "ok"]
    assert "dir: nas" in unpacked.stdout


def check_timer_and_pruning(nodes: Lab) -> None:
    pve1 = nodes["pve1"]
    (first,) = list_copies(pve1)
    local_copies = pve1.run("ls -l -R --full-time /var/lib/pvegen/mypve/copies").check().stdout
    pve1.run(f"touch {FOLDER}/{EARLIER_INSTALLATION}").check()
    drop_in = "/run/systemd/system/pvegen-copy.timer.d/often.conf"
    pve1.put(drop_in, "[Timer]\nOnCalendar=*:*:0/10\nRandomizedDelaySec=0\nAccuracySec=1\n")
    pve1.run("systemctl daemon-reload && systemctl restart pvegen-copy.timer").check()
    nodes.until(lambda: first not in list_copies(pve1), "the timer has pruned the first copy", 180)
    pve1.run(f"rm {drop_in} && systemctl daemon-reload && systemctl start pvegen-copy").check()
    earlier, *own = list_copies(pve1)
    assert (earlier, len(own)) == (EARLIER_INSTALLATION, 2)
    assert pve1.run("ls -l -R --full-time /var/lib/pvegen/mypve/copies").stdout == local_copies


def check_age(nodes: Lab) -> None:
    """All nodes share the machine's clock, so the record is dated back."""
    pve1, record = nodes["pve1"], "/var/lib/pvegen/mypve/copy/newest"
    name, time, *checksums = pve1.read(record).split()
    pve1.put(record, " ".join([name, str(int(time) - 2 * 86400 - 1), *checksums]) + "\n")
    assert list_failures(nodes, "pve1") == ["copy.old|hours=48"]
    drift = pve1.run("sh /root/pve1.sh watch now", timeout=300)
    assert drift.status == 1 and "is not from the last 48 hours" in " ".join(drift.stdout.split())
    assert "The copy of /etc/pve is in" in run_service(pve1)
    assert list_failures(nodes, "pve1") == []


def check_new_secret(nodes: Lab, workstation: SSHWorkstation) -> None:
    weak = workstation.pvegen("secret", "copies", given="password\n")
    assert weak.returncode == 1 and "at least 20" in weak.stderr
    changed = workstation.pvegen("secret", "copies", given=f"{NEW_SECRET}\n")
    print(changed.stderr)
    assert changed.returncode == 0 and "earlier secret" in " ".join(changed.stderr.split())
    assert (list_failures(nodes, "pve1"), list_failures(nodes, "pve2")) == ([], ["copy.earlier_secret"])
    assert nodes.apply("pve2", "--only", "copy").expect(0).changes == 1
    for node in nodes.node.values():
        assert node.run(["grep", "-r", "-l", "-e", SECRET, "-e", NEW_SECRET, "/var/log", "/run/pvegen"]).stdout == ""


def check_unusable_storage(nodes: Lab) -> None:
    pve2 = nodes["pve2"]
    before = list_copies(pve2)
    pve2.run("umount /mnt/nas").check()
    assert "/mnt/nas is not a mountpoint" in run_service(pve2)
    assert list_failures(nodes, "pve2") == ["copy.storage|id=nas"]
    pve2.run("pvesm set nas --is_mountpoint 0").check()
    assert "/mnt/nas is on the system disk" in run_service(pve2)
    assert not pve2.exists("/mnt/nas/pvegen-copies")

    pve2.run(["systemd-run", "--unit=dead-server", "sh", "-c", DEAD_SERVER]).check()
    nodes.until(lambda: "dead /mnt/nas" in pve2.read("/proc/1/mounts"), "the dead server is mounted")
    try:
        assert "did not respond" in run_service(pve2)
        pve2.run("flock -n /run/pvegen/lock true").check()
    finally:
        pve2.run("systemctl stop dead-server && umount -l /mnt/nas && mount --bind /srv/nas /mnt/nas").check()
    assert list_copies(pve2) == before


def check_lost_quorum(nodes: Lab) -> None:
    pve1 = nodes["pve1"]
    before = list_copies(pve1)
    nodes["pve2"].run("systemctl stop corosync").check()
    nodes.until(lambda: re.search(r'"quorate": *0', pve1.read("/etc/pve/.members")), "pve1 has lost quorum")
    assert "pve1 has no quorum" in run_service(pve1)
    assert list_copies(pve1) == before
    nodes["pve2"].run("systemctl start corosync").check()
    nodes.until_whole()


def check_deletion_and_rollback(nodes: Lab) -> None:
    before = [list_copies(node) for node in nodes.node.values()]
    nodes.call("pve2", "rollback", "--only", "copy").expect(0)
    nodes.rebuild(WITHOUT)
    assert "stops the timer pvegen-copy" in nodes.apply("pve1", "--only", "watch").expect(0).stdout
    nodes["pve1"].run("systemctl start pvegen-copy").check()
    for node in nodes.node.values():
        assert node.run("systemctl is-active pvegen-copy.timer").status != 0
        assert node.run("find /etc/systemd /var/lib/pvegen/mypve/copy -name 'pvegen-copy*' -o -name look").stdout == ""
    assert [list_copies(node) for node in nodes.node.values()] == before
