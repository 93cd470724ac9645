"""The step `health`: verdicts on the paths to a SAN, from the output of the real programs."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime
from helpers.san_support import (
    FILES,
    GUESTS,
    ISCSI,
    LVM,
    NQN,
    STORAGES,
    UNUSED,
    Files,
    describe_local_disks,
    describe_san,
    mock_output,
    mock_paths,
    read_output,
)

pytestmark = pytest.mark.not_quick

DEAD = "failed|faulty"
CUT = mock_paths(sdb=DEAD, sde=DEAD, sdf=DEAD)
ABSENT = mock_paths(sdb="", sde="", sdf="")
CONNECTING = {"sys/class/nvme/nvme2/state": "connecting\n"}
MOUNTS, WWIDS = "proc/self/mountinfo", "etc/pve/multipath.cfg"
NVMEOF = f"nvmeof: fast\n\tsubsysnqn {NQN}\n\tportals 10.1.0.9,10.2.0.9"
MANAGED = {STORAGES: f"{ISCSI}\tmanaged-multipath 1\n\n{LVM}"}
ZFS = mock_output("lsblk", read_output("lsblk").replace(f"{UNUSED}  ", f"{UNUSED} zfs_member tank"))
BOOT_DISK = "/dev/dm-4 /dev/dm-2 254:4 /dev/mapper/lun-part3 LVM2_member \n/dev/dm-5 /dev/dm-4 254:5 /dev/mapper/pve-root ext4 \n"
RECORD = "var/lib/pvegen/small/san-paths"
TARGET, SECOND_TARGET = "iqn.2004-05.org.example:disks", "iqn.2004-05.org.example:second"
TWO_STORAGES = {
    STORAGES: f"{ISCSI.replace('none', 'images')}\n{ISCSI.replace('san', 'b').replace(TARGET, SECOND_TARGET)}"
}
# LVM holds the first path of a Fibre Channel LUN, so no LUN has a map.
BYPASSED = (
    {name: "" for name in describe_san() if name.startswith("sys/")}
    | {"sys/class/fc_host/host1/port_name": "0x21000024ff000001\n"}
    | mock_output("pvs", "  8 0 guests\n")
    | mock_output("multipathd", "".join(f"[orphan]|{GUESTS}|{path}|undef|undef|0x5006\n" for path in ("sda", "sdb")))
)


def mock_two_targets(*paths: tuple[str, str]) -> Files:
    """Returns a multipathd whose first LUN has these paths, each with its state and target."""
    lines = [f"{GUESTS}|{GUESTS}|sd{number}|{state}|{target}\n" for number, (state, target) in enumerate(paths)]
    return mock_output("multipathd", "".join(lines))


def mock_status(program: str, status: int) -> Files:
    return {f"bin/{program}": f"#!/bin/sh\nexit {status}\n"}


def list_faults(*devices: str) -> list[str]:
    return [f"health.san|device={device}" for device in devices]


def run_check(folder: Path, files: Files, setup: str = "", awk: str = AWKS[0]) -> list[str]:
    """Returns the ID of each failure of verify on pve1."""
    write_files(folder, mock_status("systemctl", 0) | files)
    for program in folder.glob("bin/*"):
        program.chmod(0o755)
    chapters = read_chapters("san-paths")
    for path in ("sys/", MOUNTS, "etc/pve", "var/lib/pvegen"):
        chapters = chapters.replace(f"/{path}", f"{folder}/{path}")
    commands = f"""{chapters}
        failed() {{ echo "$2"; }}
        same() {{ :; }}
        PATH={folder}/bin:$PATH node=pve1 phase=want step=health call=verify
        cluster=small state_dir={folder}/var/lib/pvegen/small
        {setup}
        set -u
        expect_san_paths
    """
    return run_runtime(commands, awk=awk).splitlines()


CASES: dict[str, tuple[Files, list[str]]] = {
    "healthy": ({}, []),
    "a cut path": (CUT, list_faults(GUESTS)),
    "a standby path": (mock_paths(sdb="active|ghost"), []),
    "a path that is being tested": (mock_paths(sdb="active|i/o pending"), []),
    "failed only in the kernel": (mock_paths(sdb="failed|ready"), list_faults(GUESTS)),
    "an unknown state": (mock_paths(sdb="active|shaky"), list_faults(GUESTS)),
    "a path outside the map": (
        mock_output("multipathd", read_output("multipathd") + f"[orphan]|{GUESTS}|sdg|undef|undef|[undef]\n"),
        [],
    ),
    "an alias": (CUT | {"sys/block/dm-0/dm/name": "mpatha\n"}, list_faults("mpatha")),
    "a map without paths": (mock_paths(sda="", sdb=""), list_faults(GUESTS)),
    "no storage": (CUT | CONNECTING | {STORAGES: ""}, []),
    "a disabled storage": (CUT | {STORAGES: LVM + "\tdisable\n"}, []),
    "a storage of another node": (CUT | {STORAGES: LVM + "\tnodes pve10\n"}, []),
    "a dead unused LUN": (mock_paths(sdd=DEAD, sdf=DEAD), []),
    "a dead unused LUN and a missing local group": (
        mock_paths(sdd=DEAD, sdf=DEAD) | {STORAGES: "lvmthin: local-lvm\n\tvgname pve\n"},
        [],
    ),
    "a dead LUN that LVM omits": (mock_paths(sda=DEAD, sdb=DEAD) | mock_output("pvs", ""), list_faults(GUESTS)),
    "LUNs as guest disks": (CUT | {STORAGES: ISCSI.replace("none", "images")}, list_faults(GUESTS, FILES, UNUSED)),
    "another target": (CUT | {STORAGES: "iscsi: other\n\ttarget iqn.2004-05.org.example:other\n"}, []),
    "a directory": (CUT | {STORAGES: "dir: files\n\tpath /mnt/san files//pve/\n"}, list_faults(FILES)),
    "a directory beside the mount": (CUT | {STORAGES: "dir: files\n\tpath /mnt/san files2\n"}, []),
    "btrfs": (
        CUT | {STORAGES: "btrfs: b\n\tpath /b\n", MOUNTS: f"9 1 0:40 / /b rw - btrfs /dev/mapper/{UNUSED} rw\n"},
        list_faults(UNUSED),
    ),
    "a ZFS pool": (CUT | ZFS | {STORAGES: "zfspool: z\n\tpool tank/data\n"}, list_faults(UNUSED)),
    "a directory on ZFS": (
        CUT | ZFS | {STORAGES: "dir: z\n\tpath /z\n", MOUNTS: "9 1 0:40 / /z rw - zfs tank/z rw\n"},
        list_faults(UNUSED),
    ),
    "a boot LUN": (
        CUT
        | mock_output("lsblk", read_output("lsblk") + BOOT_DISK)
        | {STORAGES: "", MOUNTS: "9 1 254:5 / / rw - ext4 /dev/root rw\n"},
        list_faults(UNUSED),
    ),
    "a path that was never seen": (ABSENT, []),
    "a path that has vanished": (ABSENT | {RECORD: f"{GUESTS} 2 -\n{UNUSED} 2 -\n"}, list_faults(GUESTS)),
    "a controller that has vanished": (
        {RECORD: f"{NQN} 3 fast\n", STORAGES: "lvm: fast\n\tvgname fast\n"},
        list_faults(NQN),
    ),
    "a LUN that was unmapped": ({RECORD: "36001405aa 2 guests\n"}, []),
    "two targets": (TWO_STORAGES | mock_two_targets(("active|ready", TARGET), ("active|ready", SECOND_TARGET)), []),
    "the first of two targets is dead": (
        TWO_STORAGES | mock_two_targets((DEAD, TARGET), ("active|ready", SECOND_TARGET)),
        list_faults(GUESTS),
    ),
    "the first of two targets has vanished": (
        TWO_STORAGES | mock_two_targets(("active|ready", SECOND_TARGET)) | {RECORD: f"{GUESTS} 2 san\n"},
        list_faults(GUESTS),
    ),
    "LVM bypasses multipath": (BYPASSED, list_faults(GUESTS)),
    "a local group on a disk with two ports": (BYPASSED | {STORAGES: "lvm: guests\n\tvgname guests\n"}, []),
    "a shared group on a LUN with one path": (
        BYPASSED | mock_output("multipathd", f"[orphan]|{GUESTS}|sda|undef|undef|0x5006\n"),
        [],
    ),
    "paths-expected is met": ({WWIDS: f"wwid: {GUESTS}\n\tpaths-expected 2\n"}, []),
    "paths-expected": (ABSENT | {WWIDS: f"wwid: {GUESTS}\n\tpaths-expected 2\n"}, list_faults(GUESTS)),
    "paths-expected of other nodes": ({WWIDS: f"wwid: {GUESTS}\n\tnodes pve2\n\tpaths-expected 4\n"}, []),
    "paths-expected of an unused LUN": ({WWIDS: f"wwid: {UNUSED}\n\tpaths-expected 4\n"}, []),
    "managed multipath": (MANAGED, []),
    "managed multipath lacks a portal": (MANAGED | ABSENT, list_faults(GUESTS)),
    "LVM on NVMe": ({STORAGES: "lvm: fast\n\tvgname fast\n"}, []),
    "LVM on NVMe with a lost controller": (CONNECTING | {STORAGES: "lvm: fast\n\tvgname fast\n"}, list_faults(NQN)),
    "nvmeof": ({STORAGES: NVMEOF + "\n"}, []),
    "nvmeof with a lost controller": (CONNECTING | {STORAGES: NVMEOF + "\n"}, list_faults(NQN)),
    "nvmeof lacks a portal": ({STORAGES: NVMEOF + ",10.3.0.9\n"}, list_faults(NQN)),
    "multipathd is stopped": (mock_status("systemctl", 3), ["health.san_unknown|program=multipathd"]),
    "multipathd fails": (mock_status("multipathd", 1), ["health.san_unknown|program=multipathd"]),
    "multipathd is not needed": (mock_status("systemctl", 3) | {STORAGES: NVMEOF + "\n"}, []),
    "lsblk fails": (mock_status("lsblk", 1), ["health.san_unknown|program=lsblk"]),
    "LVM hangs": (mock_status("pvs", 124), ["health.san_unknown|program=pvs"]),
    "no LVM and no iSCSI": (mock_status("pvs", 127) | mock_status("iscsiadm", 127) | {STORAGES: NVMEOF + "\n"}, []),
}


@pytest.mark.parametrize("case", CASES)
def test_verify_judges_the_paths_below_the_storages(tmp_path: Path, case: str) -> None:
    files, expected = CASES[case]
    assert run_check(tmp_path, describe_san() | files) == expected


@pytest.mark.parametrize("awk", AWKS)
def test_random_path_states_are_counted_in_any_order(tmp_path: Path, awk: str) -> None:
    generator = random.Random(awk)
    states = {
        "active|ready": True,
        "active|ghost": True,
        DEAD: False,
        "undef|undef": False,
        "failed|i/o timeout": False,
    }
    for _ in range(5):
        chosen = generator.choices(list(states), k=generator.randint(1, 6))
        lines = [f"{GUESTS}|{GUESTS}|sd{number}|{state}|0x50060e80\n" for number, state in enumerate(chosen)]
        lines += [line for line in read_output("multipathd").splitlines(keepends=True) if GUESTS not in line]
        generator.shuffle(lines)
        files = describe_san() | mock_output("multipathd", "".join(lines))
        (line,) = run_check(tmp_path, files, 'same() { echo "$1"; }; failed() { echo "$3"; }', awk)
        working = sum(states[state] for state in chosen)
        assert (f"({working})" if working == len(chosen) else f" {working} of {len(chosen)} ") in line


def test_the_failure_names_the_path_and_the_storage(tmp_path: Path) -> None:
    (line,) = run_check(tmp_path, describe_san() | CUT, 'failed() { echo "$*"; }')
    assert "sdb (failed, faulty)" in line and "guests" in line


def test_only_apply_records_the_paths_and_it_never_lowers_a_number(tmp_path: Path) -> None:
    applying = """call=apply line_break='\n'; save() { printf %s "$2" >"$1"; }; note_warning() { :; }"""
    record = tmp_path / RECORD
    run_check(tmp_path, describe_san() | {RECORD: f"{FILES} 4 files\n"})
    assert record.read_text() == f"{FILES} 4 files\n"
    for files in (describe_san(), ABSENT):
        run_check(tmp_path, files, applying)
        assert record.read_text() == f"{GUESTS} 2 guests\n{FILES} 4 files\n{UNUSED} 2 -\n{NQN} 2 -\n"


def test_the_advice_accepts_a_retired_path(tmp_path: Path) -> None:
    files = describe_san() | ABSENT | {RECORD: f"{GUESTS} 2 guests\n{FILES} 2 -\n"}
    (advice,) = run_check(tmp_path, files, 'failed() { printf "%s\\n" "$7"; }')
    assert run_check(tmp_path, {}, advice[advice.index("sed -i") :]) == []
    assert (tmp_path / RECORD).read_text() == f"{FILES} 2 -\n"


def test_a_node_without_a_san_starts_no_program(tmp_path: Path) -> None:
    assert run_check(tmp_path, describe_local_disks(), "PATH=/nonexistent; exec 2>&1") == []


def test_every_query_has_a_time_limit(tmp_path: Path) -> None:
    programs = ("grep", "lsblk", "pvs", "systemctl", "multipathd", "iscsiadm")
    files = describe_san() | {"bin/timeout": "#!/bin/sh\nexit 0\n"}
    files |= {f"bin/{program}": f"#!/bin/sh\necho {program} >>{tmp_path}/unlimited\n" for program in programs}
    run_check(tmp_path, files)
    assert not (tmp_path / "unlimited").exists()
