"""A join keeps the storage that the node's installer made, unless the description decides otherwise."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.membership_support import MEMBER, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing
from helpers.shell_runner import ShellRunner
from scripts.join_storages_support import LOCAL, LVM, ZFS

from pvegen.compose.membership import plan_cluster_join
from pvegen.targets import load_builtin_target

pytestmark = pytest.mark.not_quick

RECORD = '"$state_dir/join-storages"'
DESCRIBED = '[[storage]]\nid = "{id}"\ntype = "zfspool"\npool = "rpool/data"\nnodes = ["{node}"]\n'
EXCLUSIVE = '[exclusive]\ntables = ["storage"]\n'


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    runner = ShellRunner(tmp_path)
    runner.write("/etc/pve/storage.cfg", LOCAL + ZFS)
    return runner


def give_cluster(*storages: str) -> str:
    text = "\n".join(storages)
    return f"echo '{text}' >/etc/pve/storage.cfg\n"


def test_the_storage_is_added_for_this_node_unless_an_equal_one_can_take_it(shell: ShellRunner) -> None:
    setup = f'mkdir -p "$state_dir"; record_installer_storages\n{MEMBER}'
    setup += 'run() { shift; "$@"; }; pvesm() { trace pvesm; echo "$*;"; }\n'
    options = "--pool rpool/data --sparse 1 --content images,rootdir --nodes pve1;"
    added = Outcome(0, "pvesm", f"add zfspool local-zfs {options}")
    renamed = Outcome(0, "pvesm", f"add zfspool local-zfs-pve1 {options}")
    limited, other_id = f"{ZFS}\tnodes pve2\n", ZFS.replace("local-zfs", "fast")
    table = {
        give_cluster(LVM): added,
        give_cluster(ZFS): Outcome(),
        give_cluster(other_id): Outcome(),
        give_cluster(f"{ZFS}\tnodes pve2,pve1\n"): Outcome(),
        give_cluster(f"{ZFS}\tnodes pve11\n"): Outcome(0, "pvesm", "set local-zfs --nodes pve11,pve1;"),
        give_cluster(limited, other_id): Outcome(),
        give_cluster(f"{other_id}\tnodes pve3\n", limited): Outcome(0, "pvesm", "set local-zfs --nodes pve2,pve1;"),
        give_cluster(f"{other_id}\tnodes pve3\n"): Outcome(0, "pvesm", "set fast --nodes pve3,pve1;"),
        give_cluster(f"{other_id}\tnodes pve3\n") + "described_storages=fast": added,
        give_cluster(ZFS.replace("rpool", "tank")): renamed,
        give_cluster(LVM) + "unwanted_storages=local-zfs": Outcome(),
        give_cluster(LVM) + "described_storages=local-zfs": Outcome(),
        give_cluster(LVM) + "described_locations=zfspool:::rpool/data:": Outcome(),
        give_cluster(LVM) + failing("pvesm"): Outcome(1, "record", "join.storage_failed"),
    }
    remains = f"[ ! -e {RECORD} ] || trace record"
    assert_node_outcomes(shell, "keep_installer_storages", table, setup=setup, afterwards=remains)


def test_a_plan_says_whether_the_storage_stays(shell: ShellRunner) -> None:
    table = {
        "": Outcome(0, "", "join.storage_kept"),
        "unwanted_storages=local-zfs": Outcome(0, "", "join.storage_lost"),
        "unwanted_storages=local-zfs call=apply": Outcome(0, "", "join.storage_lost"),
        "unwanted_storages=local-lvm": Outcome(0, "", "join.storage_kept"),
        "unwanted_storages=local-zfs described_locations=zfspool:::rpool/data:": Outcome(),
        "described_storages=local-zfs": Outcome(),
        MEMBER: Outcome(),
    }
    assert_node_outcomes(shell, "explain_installer_storages", table, setup="call=check")


def test_a_storage_that_this_node_gets_without_its_disks_is_named(shell: ShellRunner) -> None:
    table = {
        "member_said='storage local-lvm -'": Outcome(0, "", "join.storage_foreign"),
        "member_said='storage local-lvm -' described_storages=local-lvm": Outcome(),
        "member_said='storage local-lvm pve2'": Outcome(),
        "member_said='storage local-zfs -'": Outcome(),
    }
    assert_node_outcomes(shell, "warn_of_foreign_storages", table)


@pytest.mark.parametrize(
    ("tables", "expected"),
    [
        ("", ("", "", "")),
        (DESCRIBED.format(id="fast", node="pve2"), ("fast", "zfspool:::rpool/data:", "")),
        (DESCRIBED.format(id="local-zfs", node="pve1"), ("local-zfs", "", "local-zfs")),
        (EXCLUSIVE, ("", "", "local-lvm local-zfs local-btrfs")),
        (f'{EXCLUSIVE}except = ["storage/*-zfs"]\n', ("", "", "local-lvm local-btrfs")),
    ],
)
def test_the_description_decides_which_storages_are_unwanted(
    tmp_path: Path, tables: str, expected: tuple[str, str, str]
) -> None:
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + tables
    view = workstation.load_view_from_text(text, tmp_path)
    storages = plan_cluster_join(view, load_builtin_target("pve-9"), view.nodes[1]).values["storages"]
    assert (storages["described"], storages["locations"], storages["unwanted"]) == expected
