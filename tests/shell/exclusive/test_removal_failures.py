"""No object is removed unless everything that may use it could be read."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_cases import Case, Files, write_files
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick


SETUP = """
step=exclusive maker=pve1 makes=yes exclusive_kinds=storage removal_sources=storage
exclusive_rules='kind storage storage/ storage.cfg dir\nexclusive storage\ncommand storage pvesm remove old'
plan_from=plan approved_plan='change exclusive removal storage/old'
require_planned() { :; }
in_utf8() { "$@"; }
"""
STORAGES = "/etc/pve/storage.cfg"
GUEST = "/etc/pve/nodes/pve1/qemu-server/100.conf"
FILES = {
    "/etc/pve/local": "-> nodes/pve1",
    "/etc/pve/nodes/pve1/config": "",
    "/etc/vzdump.conf": "",
    STORAGES: "dir: old\n\tpath /mnt/old\n",
    GUEST: "memory: 512\n",
}
IN_USE: Files = {GUEST: "scsi0: old:100/disk.raw\n"}
REMOVE = ["pvesm remove old"]
READERS = (
    "awk *print SectionType, SectionId, Key, Value*",
    "grep *100.conf",
    "awk *vmstatestorage*",
    "awk *print_use*",
    "sed *acmedomain*",
    "awk *vzdump.conf",
    "awk *IsApplying*",
)
LEAVE_GROUP = "removal_name=member/ops:anna@pve; run_removal_command 'pvesm <GROUPS>'; [ -n \"$is_batch_over\" ]"

CASES = {
    "removed": Case("want_exclusive", 0, "exclusive.same", calls=REMOVE, changes={STORAGES: ""}, prints="-path"),
    **{f"{reader} fails": Case("want_exclusive", 0, "exclusive.unreadable", fails=reader) for reader in READERS},
    "the disks are not parsed": Case(
        "parse_guest_disks() { false; }; want_exclusive", 0, "exclusive.unreadable", given=IN_USE
    ),
    "/etc/pve is not mounted": Case("want_exclusive", 0, "exclusive.unreadable", given={"/etc/pve/local": None}),
    "/etc/pve goes during a removal": Case(
        "pvesm() { rm /etc/pve/local; }; want_exclusive", 0, "exclusive.unreadable", changes={"/etc/pve/local": None}
    ),
    "the removal fails": Case("want_exclusive", 0, "exclusive.not_removed", fails="pvesm", calls=REMOVE),
    "requirements": Case("phase=need; want_exclusive"),
    "unreadable in the requirements": Case("phase=need; want_exclusive", 0, "exclusive.unreadable", fails=READERS[0]),
    "requirements without /etc/pve": Case("phase=need; want_exclusive", given={"/etc/pve/local": None}),
    "in use": Case("want_exclusive", 0, "exclusive.in_use", given=IN_USE, prints="# blocked: storage/old"),
    "irreplaceable key": Case(
        "want_exclusive", 0, "exclusive.irreplaceable", given={"/etc/pve/priv/storage/old.enc": ""}
    ),
    "nothing was deleted": Case("exclusive_kinds=''; want_no_deleted_objects", 0, "exclusive.same"),
    "already leaving": Case(
        "removals='object leaving replication.cfg/100-0'; for_each_removal report_removal", 0, "exclusive.leaving"
    ),
    "a revocation": Case(
        "call=check removals='object remove user/anna@pve'; for_each_removal report_removal",
        prints="# revocation: pve1",
    ),
    "no plan": Case("plan_from=''; want_exclusive", 0, "exclusive.needs_plan", prints="TODO by plan"),
    "check": Case("call=check; want_exclusive", prints="storage/old # TODO remove"),
    "verify": Case("call=verify; want_exclusive", 0, "exclusive.undescribed"),
    "another member": Case("node=pve2; is_member() { :; }; want_exclusive", 0, "exclusive.of_other"),
    "before the join": Case("node=pve2; want_exclusive", prints=r"\A.*# SKIP.*\n\Z"),
    "the other groups are unknown": Case(LEAVE_GROUP, given={"/etc/pve/local": None}),
}


def check(folder: Path, case: Case) -> None:
    shell = ShellRunner(folder)
    write_files(shell, FILES)
    shell.record("perl")
    shell.mock("pvesm", f": >{STORAGES}")
    case.check(shell, SETUP, ["pvesm"])


@pytest.mark.parametrize("name", CASES)
def test_a_storage_is_removed_only_if_it_is_known_to_be_unused(tmp_path: Path, name: str) -> None:
    check(tmp_path, CASES[name])
