"""A node script reports the guests that belong to no existing node."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files

from pvegen.shell.runtime import END

pytestmark = pytest.mark.not_quick

SETUP = """
line_break='
' call=verify phase=want log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 shown=0 changes_left=0
timeout() { case $* in *"pvesm list "*) cat "$T/volumes" ;; *) cat "$T/status" ;; esac; }
is_up() { [ -e "$T/snapshots-$1" ] && [ ! -e "$T/offline-$1" ]; }
ssh_to() { cat "$T/snapshots-${1%=*}"; }
date() { echo 1800000000; }
subtest manager
"""
GUEST = "scsi0: tank:vm-100-disk-0,size=8G\nide2: nas:iso/a.iso,media=cdrom\n"


@pytest.fixture(scope="module")
def functions(tmp_path_factory: pytest.TempPathFactory) -> str:
    """The functions of pve1, whose description also has pve2 and pve3."""
    text = workstation.describe_small_cluster(target="pve-9")
    view = workstation.load_view_from_text(text, tmp_path_factory.mktemp("orphans"))
    return workstation.render_scripts(view)[0].text.partition("\nset -u\n")[2].removesuffix(END)


def verify(functions: str, folder: Path, *members: str, code: str = "report_orphaned_guests") -> str:
    if members:
        nodes = "".join(f"node {{\nname: {name}\n}}\n" for name in members)
        write_files(folder, {"pve/corosync.conf": f"{nodes}totem {{\ncluster_name: small\n}}\n"})
    functions = re.sub(r"/etc/(?=pve|corosync)", f"{folder}/", functions)
    script = f"set -u; T={folder}\n{functions}{SETUP}{code}\n"
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.stdout.replace(str(folder), "/etc")


@pytest.mark.parametrize("kind", ["qemu-server", "lxc"])
def test_an_orphan_fails_a_single_node_and_is_a_task_in_a_cluster(functions: str, tmp_path: Path, kind: str) -> None:
    write_files(tmp_path, {f"pve/nodes/old/{kind}/100.conf": GUEST})
    alone, member = verify(functions, tmp_path), verify(functions, tmp_path, "pve1", "pve2")
    for output in (alone, member):
        assert "# id: guest.orphaned" in output and "no other machine" in output
        assert f"mv -n /etc/pve/nodes/old/{kind}/100.conf /etc/pve/nodes/pve1/{kind}/\n" in output
    assert "TODO" not in alone and "# TODO by hand" in member


def test_an_orphan_with_onboot_is_started_after_its_move(functions: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"pve/nodes/old/lxc/100.conf": "onboot: 1\n"})
    assert "/etc/pve/nodes/pve1/lxc/ && pct start 100\n" in verify(functions, tmp_path)


def test_guests_of_members_and_other_files_are_not_reported(functions: str, tmp_path: Path) -> None:
    paths = ("pve1/lxc/100.conf", "undescribed/lxc/101.conf", "old/lxc/102-copy.conf", "old/pve-ssl.pem")
    write_files(tmp_path / "pve/nodes", dict.fromkeys(paths, GUEST))
    assert "not ok" not in verify(functions, tmp_path, "pve1", "undescribed")


def test_a_saved_guest_moves_back_once_its_storage_is_active(functions: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"pve/nodes/pve1-saved/qemu-server/100.conf": GUEST, "status": "tank zfspool inactive 0\n"})
    output = verify(functions, tmp_path, "pve2", "pve1")
    assert "make storage tank active on pve1" in output and "mv " not in output
    write_files(tmp_path, {"status": "tank zfspool disabled 0\n", "pve/ha/resources.cfg": "vm: 100\n\tstate ignored\n"})
    assert "mv " not in verify(functions, tmp_path, "pve2", "pve1")
    write_files(tmp_path, {"status": "tank zfspool active 1\nnas nfs inactive 0\n"})
    output = verify(functions, tmp_path, "pve2", "pve1")
    assert re.search(
        r"mv -n \S+ /etc/pve/nodes/pve1/qemu-server/\. .*: ha-manager set vm:100 --state started\n", output
    )


DISKS = ("tank:vm-100-disk-0", "tank:vm-100-disk-1")
MOVE = "mv -n /etc/pve/nodes/pve1-saved/qemu-server/100.conf /etc/pve/nodes/{}/qemu-server/"


def advise_on_replicated_guest(functions: str, folder: Path, volumes: Sequence[str] | None, **ages: int) -> str:
    """Returns the advice if the storage has these volumes, and these nodes have replicas that are so many hours old."""
    files = {
        "pve/nodes/pve1-saved/qemu-server/100.conf": f"scsi0: {DISKS[0]}\nscsi1: {DISKS[1]}\nscsi2: nas:100/a.raw\n",
        "pve/storage.cfg": "zfspool: tank\n\tpool tank\n\nnfs: nas\n\tserver 10.0.0.9\n",
        "pve/replication.cfg": "local: 100-0\n\ttarget pve2\n\nlocal: 100-1\n\ttarget pve3\n",
        "status": "tank zfspool active 1\nnas nfs active 1\n",
    }
    if volumes is not None:
        files["volumes"] = "Volid Format Type Size VMID\n" + "".join(f"{name} raw images 8 100\n" for name in volumes)
    for name, hours in ages.items():
        files[f"snapshots-{name}"] = f"tank/vm-100-disk-0@__replicate_100-0_{1800000000 - hours * 3600}__\n"
    write_files(folder, files)
    return verify(functions, folder, "pve1", "pve2", "pve3")


@pytest.mark.parametrize(
    "volumes", [DISKS, ("tank:base-9-disk-0/vm-100-disk-0", DISKS[1]), None], ids=["intact", "clone", "not listable"]
)
def test_a_replicated_guest_returns_to_disks_that_are_not_known_to_be_lost(
    functions: str, tmp_path: Path, volumes: Sequence[str] | None
) -> None:
    output = advise_on_replicated_guest(functions, tmp_path, volumes, pve2=3)
    assert MOVE.format("pve1") in output and "replica" not in output


def test_a_guest_whose_disks_are_lost_moves_to_its_newest_replica(functions: str, tmp_path: Path) -> None:
    output = advise_on_replicated_guest(functions, tmp_path, ["tank:vm-100-disk-10"], pve2=30, pve3=3)
    assert MOVE.format("pve3") in output and "The replica on pve3 is 3 hours old." in output
    assert "pvesr disable 100-0; pvesr disable 100-1" in output


def test_a_guest_without_a_replication_job_gets_no_advice_about_replicas(functions: str, tmp_path: Path) -> None:
    advise_on_replicated_guest(functions, tmp_path, [], pve2=3)
    write_files(tmp_path, {"pve/replication.cfg": ""})
    output = verify(functions, tmp_path, "pve1", "pve2", "pve3")
    assert "100" in output and "replica" not in output


def test_a_guest_is_not_sent_to_a_replica_on_a_node_that_is_offline(functions: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"offline-pve3": ""})
    output = advise_on_replicated_guest(functions, tmp_path, [], pve2=30, pve3=3)
    assert MOVE.format("pve2") in output


@pytest.mark.parametrize(("volumes", "ages"), [(DISKS[:1], {"pve2": 3}), ((), {})], ids=["one lost", "no replica"])
def test_a_guest_with_a_surviving_disk_or_without_a_replica_keeps_waiting(
    functions: str, tmp_path: Path, volumes: Sequence[str], ages: dict[str, int]
) -> None:
    output = advise_on_replicated_guest(functions, tmp_path, volumes, **ages)
    assert "mv " not in output and "pvesr disable 100-0" in output and DISKS[1] in output


def test_the_saved_guest_of_another_node_is_left_to_that_node(functions: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"pve/nodes/pve2-saved/qemu-server/100.conf": GUEST})
    output = verify(functions, tmp_path, "pve1")
    assert "let pve2 join" in output and "mv " not in output
    assert "not ok" not in verify(functions, tmp_path, "pve1", "pve2")


def test_the_console_does_not_break_the_command(functions: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"pve/nodes/old/qemu-server/100.conf": GUEST})
    output = verify(
        functions, tmp_path, code="report_orphaned_guests | { text=all again=pve1.sh; convert_tap_to_text; }"
    )
    assert "\nmv -n /etc/pve/nodes/old/qemu-server/100.conf /etc/pve/nodes/pve1/qemu-server/\n" in output
