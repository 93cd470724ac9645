"""ZFS datasets and extra devices, with real Proxmox VE and ZFS in a virtual machine (docs/development/lab-vm.md).

The tests run in order on one node.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterator

import pytest
from scripts import support
from scripts.disks_support import format_dataset_table, format_pool_table, get_disk_path, import_description
from scripts.support import Run

from lab.test_local_disks import describe_node, run_script
from lab.vm.pve_node import PveNode
from lab.vm.requirements import require_vm
from pvegen.pve.disks import COMPRESSIONS
from pvegen.tables.datasets.model import PROPERTIES

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("zfs")]

MEDIA = {
    "compression": "zstd", "recordsize": "1M", "special_small_blocks": "16K", "quota": "2T", "refquota": "1500M",
    "atime": False, "sync": "always", "xattr": "sa", "acltype": "posix",
}  # fmt: skip
OTHER_VALUES = {
    "compression": "gzip", "recordsize": 512, "special_small_blocks": 0, "quota": "none", "refquota": "none",
    "atime": True, "sync": "disabled", "xattr": "dir", "acltype": "off",
}  # fmt: skip
TANK = format_pool_table("zfs", "tank", "ab", raidlevel="mirror", special="cd", log="ef", cache="g", spare="h")
DATASETS = format_dataset_table("tank", atime=False) + format_dataset_table("tank/shares/media", **MEDIA)
READ_SIGNATURES = "udevadm trigger --sysname-match='sd*' && udevadm settle --timeout=900"
STORAGE = '[[storage]]\nid = "guests"\ntype = "zfspool"\npool = "tank/guests"\n'


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PveNode]:
    require_vm()
    with PveNode(tmp_path_factory.mktemp("zfs"), "abcdefghijklmnop") as booted:
        # udev rereads a partition table after each write. On a slow machine, zpool then misses its new partitions.
        booted.put("/etc/udev/rules.d/99-lab.rules", 'KERNEL=="sd*", OPTIONS:="nowatch"\n')
        booted.run(f"udevadm control --reload && {READ_SIGNATURES}").check()
        yield booted


def run_step(node: PveNode, tables: str, arguments: str, step: str) -> Run:
    return run_script(node, describe_node(tables), arguments, step)


def list_failures(run: Run) -> list[str]:
    return [failure.partition("|")[0] for failure in run.failure_ids]


def describe_parity(**extra_devices: str) -> str:
    return format_pool_table("zfs", "parity", "ijk", raidlevel="raidz", add_storage=False, **extra_devices)


def test_one_plan_creates_a_pool_with_its_devices_datasets_and_storage(node: PveNode) -> None:
    node.put("/root/pve1.sh", support.build(describe_node(TANK + DATASETS + STORAGE))["pve1"])
    planned = node.run("sh /root/pve1.sh plan /root/plan --from disks")
    assert planned.status == 2, planned.stdout
    assert node.run("grep -c '^disk .*serial number' /root/plan").stdout == "8\n"
    node.run("sh /root/pve1.sh apply --plan /root/plan --from disks").check()
    assert "\tmountpoint /tank/guests\n" in node.run("cat /etc/pve/storage.cfg").stdout
    node.run("sh /root/pve1.sh check --from disks").check()


def test_the_imported_description_has_the_same_devices_and_datasets(node: PveNode) -> None:
    node.run("""set -e
        zfs create -o mountpoint=/srv/moved tank/moved
        zfs create tank/guests/subvol-100-disk-0
        zfs set org.example:token=hunter2 tank/guests
        echo passphrase | zfs create -o encryption=on -o keyformat=passphrase tank/private""").check()
    node.run(READ_SIGNATURES).check()
    node.start_network()
    imported = import_description(lambda probe: node.run("sh -s", probe))
    found, described = tomllib.loads(imported), tomllib.loads(describe_node(TANK + DATASETS))
    assert described["node"][0]["zfs"][0].items() <= found["node"][0]["zfs"][0].items(), imported
    top, media = described["dataset"]
    assert found["dataset"] == [top, {"name": "tank/guests"}, {"name": "tank/shares"}, media], imported
    assert all(name in imported for name in ("tank/moved", "tank/private", "org.example:token")), imported
    assert "hunter2" not in imported and "subvol-100" not in imported
    for step in ("disks", "datasets"):
        run_script(node, imported, "check", step).expect(0)


def test_each_value_reads_back_as_described(node: PveNode) -> None:
    assert MEDIA.keys() == OTHER_VALUES.keys() == set(PROPERTIES)
    tables = format_dataset_table("tank/shares/media", **OTHER_VALUES) + format_dataset_table(
        "tank/new", **OTHER_VALUES
    )
    tables += format_dataset_table("tank/shares", xattr="off", sync="standard", atime=False)
    tables += "".join(format_dataset_table(f"tank/{name}", compression=name) for name in COMPRESSIONS)
    assert run_step(node, tables, "apply", "datasets").expect(0).changes == len(PROPERTIES) + 4 + len(COMPRESSIONS)
    run_step(node, tables, "verify", "datasets").expect(0)


def test_no_dataset_hides_files_or_changes_the_pool_that_grub_reads(node: PveNode) -> None:
    node.run("mkdir /tank/full && touch /tank/full/file && zfs create -V 1M tank/volume").check()
    tables = "".join(map(format_dataset_table, ("tank/full", "tank/volume", "void/a")))
    refused = run_step(node, tables, "apply", "datasets").expect(78)
    assert list_failures(refused) == ["datasets.mount_point", "datasets.volume", "datasets.no_pool"]
    node.run("zfs create -o mountpoint=/boot tank/boot").check()
    tables = TANK + DATASETS + format_dataset_table("tank/boot")
    devices, datasets = (run_step(node, tables, "apply", step) for step in ("disks", "datasets"))
    node.run("zfs destroy tank/boot").check()
    assert list_failures(devices.expect(78)) == ["disks.root_vdev"] * 4
    assert list_failures(datasets.expect(78)) == ["datasets.system", "datasets.system", "datasets.grub"]


def test_an_existing_pool_gets_devices_on_empty_disks_only(node: PveNode) -> None:
    data = " ".join(map(get_disk_path, "ijk"))
    node.run(f"zpool create parity raidz {data} cache {get_disk_path('p')} && mkswap {get_disk_path('o')}").check()
    refused = run_step(node, describe_parity(special="lm", log="o"), "apply", "disks").expect(78)
    assert list_failures(refused) == ["disks.used"]
    assert run_step(node, describe_parity(special="lm", log="n"), "apply", "disks").expect(0).changes == 2
    # The undescribed cache is no drift, and the deleted special device stays.
    assert run_step(node, describe_parity(log="n"), "apply", "disks").expect(0).changes == 0
    run_step(node, describe_parity(special="ml", log="n", cache="p"), "verify", "disks").expect(0)


def test_the_special_device_of_an_exported_pool_is_recognized(node: PveNode) -> None:
    node.run(f"zpool export parity && {READ_SIGNATURES}").check()
    refused = run_step(node, describe_parity(special="lm"), "apply", "disks").expect(78)
    assert list_failures(refused) == ["disks.not_imported"] * 5


def test_a_spare_in_use_and_a_lost_cache_fail_verify_but_not_apply(node: PveNode) -> None:
    tank = TANK + "add_storage = false\n"
    node.run(f"zpool replace -w tank {get_disk_path('a')} {get_disk_path('h')}").check()
    assert run_step(node, tank, "apply", "disks").expect(0).changes == 0
    assert list_failures(run_step(node, tank, "verify", "disks").expect(1)) == ["disks.zfs_spares"]
    node.run(f"""set -e
        zpool detach tank {get_disk_path("h")}
        zpool export tank
        echo 1 >/sys/block/$(lsblk -ndo KNAME {get_disk_path("g")})/device/delete
        udevadm settle
        zpool import -d /dev/disk/by-id tank""").check()
    assert run_step(node, tank, "apply", "disks").expect(0).changes == 0
    assert list_failures(run_step(node, tank, "verify", "disks").expect(1)) == ["disks.vdev"]
