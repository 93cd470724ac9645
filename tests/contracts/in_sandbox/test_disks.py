"""Proxmox VE's disk API, ZFS, LVM, lsblk and wipefs, as the node scripts and the probe interpret them.

Each test runs against the mocks in a sandbox, and against the real programs in a virtual machine (docs/development/lab-vm.md).
"""

import re
from collections.abc import Iterator

import pytest
from lab.vm.pve_node import PveNode
from lab.vm.requirements import require_vm
from sandbox import Sandbox
from scripts.disks_support import INTERRUPT, get_disk_path, install_mock_disks

Node = Sandbox | PveNode
A, B, C, D, E, F, G, H, J = map(get_disk_path, "abcdefghj")
CREATE = "pvesh create /nodes/pve1/disks"
pytestmark = pytest.mark.xdist_group("disk-contracts")


@pytest.fixture(
    scope="module",
    params=[
        pytest.param("mock", marks=[pytest.mark.sandbox, pytest.mark.core]),
        pytest.param("real", marks=[pytest.mark.vm, pytest.mark.real]),
    ],
)
def node(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    """Yields a node with the ZFS mirror `tank` on disks A and B, and the thin pool `thin-a` on C.

    The directory `dir-a` is on D. The other disks are empty.
    """
    made: Node
    if request.param == "real":
        require_vm()
        made = PveNode(tmp_path_factory.mktemp("disks"), "abcdefghj")
    else:
        made = Sandbox("pve-9", hostname="pve1")
    with made:
        if isinstance(made, Sandbox):
            install_mock_disks(made, "abcdefghj")
        made.run(f"""set -e
            {CREATE}/zfs --name tank --raidlevel mirror --devices {A},{B}
            {CREATE}/lvmthin --name thin-a --device {C}
            {CREATE}/directory --name dir-a --device {D}
            udevadm settle""").check()
        yield made


def read_rows(node: Node, command: str) -> list[list[str]]:
    return [line.split() for line in node.run(command).check().stdout.splitlines()]


def get_kernel_name(node: Node, disk: str) -> str:
    return node.run(f"readlink -f {disk}").check().stdout.strip().removeprefix("/dev/")


def test_an_empty_disk_has_no_signature_and_one_row(node: Node) -> None:
    assert read_rows(node, f"wipefs -n -p {E}") == []
    assert read_rows(node, f"lsblk -n -r -o NAME,TYPE,MOUNTPOINT {E}") == [[get_kernel_name(node, E), "disk"]]
    assert node.run(f"lsblk -n -d -r -o TYPE,RO {E}").stdout == "disk 0\n"


def test_a_missing_disk_gives_an_error_message(node: Node) -> None:
    for program in ("wipefs -n -p", "lsblk -n -r -o NAME"):
        done = node.run(f"{program} /dev/disk/by-id/none")
        assert done.status != 0 and done.stdout == "" and done.stderr.startswith(f"{program.split()[0]}: ")


def test_wipefs_prints_the_offset_first_and_the_type_last(node: Node) -> None:
    for disk, types in ((A, ["gpt", "gpt", "PMBR"]), (C, ["LVM2_member"])):
        assert re.findall(r"(?m)^0x.*,(.*)$", node.run(f"wipefs -n -p {disk}").stdout) == types


def test_lsblk_lists_partitions_mounts_and_holders(node: Node) -> None:
    name = get_kernel_name(node, D)
    columns = "lsblk -n -r -o NAME,TYPE,MOUNTPOINT"
    assert read_rows(node, f"{columns} {D}") == [[name, "disk"], [f"{name}1", "part", "/mnt/pve/dir-a"]]
    assert ["thin--a-thin--a_tdata", "lvm"] in read_rows(node, f"{columns} {C}")
    assert read_rows(node, f"lsblk -n -d -r -o KNAME,PKNAME {D}-part1") == [[f"{name}1", name]]
    assert read_rows(node, f"lsblk -n -d -r -o KNAME,PKNAME {D}") == [[name]]


def test_lsblk_prints_the_identity_of_a_disk_with_escaped_blanks(node: Node) -> None:
    model, serial, _, size = node.run(f"lsblk -n -d -r -b -o MODEL,SERIAL,WWN,SIZE {E}").stdout.strip().split(" ")
    assert model.startswith(r"QEMU\x20HARDDISK") and serial and int(size) > 0


def test_a_zfs_pool_is_on_labelled_first_partitions(node: Node) -> None:
    assert "zfs_member tank" in node.run(f"lsblk -n -r -o FSTYPE,LABEL {A}").stdout.splitlines()
    rows = re.findall(r"(?m)^\t( *\S+)", node.run("zpool status -P tank").check().stdout)
    assert rows[:5] == ["NAME", "tank", "  mirror-0", f"    {A}-part1", f"    {B}-part1"]
    assert read_rows(node, "zpool list -H -o name") == [["tank"]]
    assert node.run("zpool list -H -o name other").status == 1


def test_a_zfs_pool_has_the_defaults_of_the_api(node: Node) -> None:
    assert ["ashift:", "12"] in read_rows(node, f"zdb -l {A}-part1")
    command = "zfs get -H -o value compression tank"
    assert read_rows(node, f"{command}; zfs set compression=lz4 tank; {command}") == [["on"], ["lz4"]]


def test_a_dataset_shows_its_own_and_its_inherited_properties(node: Node) -> None:
    node.run("zfs create -o recordsize=16384 -o acltype=posixacl -o xattr=sa tank/a && zfs create tank/a/b").check()
    get = "zfs get -H -p -o property,value,source"
    assert read_rows(node, f"{get} recordsize,acltype,xattr,quota tank/a") == [
        ["recordsize", "16384", "local"], ["acltype", "posix", "local"], ["xattr", "on", "local"], ["quota", "0", "default"],
    ]  # fmt: skip
    assert read_rows(node, f"{get} type,recordsize,canmount,mounted,mountpoint tank/a/b") == [
        ["type", "filesystem", "-"], ["recordsize", "16384", "inherited", "from", "tank/a"], ["canmount", "on", "default"],
        ["mounted", "yes", "-"], ["mountpoint", "/tank/a/b", "default"],
    ]  # fmt: skip
    own = node.run("zfs get -H -s local,received -o property all tank/a").check().stdout.split()
    assert sorted(own) == ["acltype", "recordsize", "xattr"]
    assert read_rows(node, "zfs list -H -o name -t filesystem,volume") == [["tank"], ["tank/a"], ["tank/a/b"]]
    assert [node.run(command).status for command in (f"{get} type tank/c", "zfs create tank/c/d")] == [1, 1]


def test_extra_devices_are_listed_below_the_heading_of_their_class(node: Node) -> None:
    node.run(f"zpool add -o ashift=12 tank spare {J} && zpool add -o ashift=12 tank log mirror {G} {H}").check()
    status = node.run("zpool status -P tank").check().stdout
    rows = re.findall(r"(?m)^\t( *\S+)", status)
    assert rows[5:] == ["logs", "  mirror-1", f"    {G}-part1", f"    {H}-part1", "spares", f"  {J}-part1"]
    assert re.search(f"{J}-part1 +AVAIL", status)


def test_a_mirror_with_an_offline_disk_is_degraded(node: Node) -> None:
    assert node.run("zpool list -H -o health,capacity tank").stdout == "ONLINE\t0%\n"
    health = "zpool list -H -o health tank"
    assert read_rows(node, f"{health}; zpool offline tank {B}; {health}") == [["ONLINE"], ["DEGRADED"]]


def test_a_thin_pool_has_the_name_of_its_volume_group(node: Node) -> None:
    assert read_rows(node, "lvs --noheadings -o vg_name,lv_name,segtype") == [["thin-a", "thin-a", "thin-pool"]]
    usage = node.run("lvs --noheadings --separator : -o lv_health_status,data_percent,metadata_percent thin-a/thin-a")
    assert re.fullmatch(r" *:0\.00:\d+\.\d\d\n", usage.stdout)
    assert read_rows(node, "vgs --noheadings -o pv_name thin-a") == [[f"/dev/{get_kernel_name(node, C)}"]]
    assert node.run("vgs --noheadings -o pv_name other").stdout == ""


def test_a_directory_has_an_enabled_mount_unit(node: Node) -> None:
    unit = "'mnt-pve-dir\\x2da.mount'"
    node.run(f"systemctl is-enabled {unit}").check()
    settings = dict(re.findall(r"(?m)^(\w+)=(.*)", node.run(f"cat /etc/systemd/system/{unit}").stdout))
    assert settings["Where"] == "/mnt/pve/dir-a"
    assert get_kernel_name(node, settings["What"]) == f"{get_kernel_name(node, D)}1"
    assert read_rows(node, f"lsblk -n -d -r -o FSTYPE {settings['What']}") == [["ext4"]]


def test_the_api_refuses_a_used_disk(node: Node) -> None:
    done = node.run(f"{CREATE}/lvmthin --name other --device {A}")
    assert done.status != 0 and "is already in use" in done.stderr


def test_pvesh_succeeds_although_the_task_fails_and_leaves_partitions(node: Node) -> None:
    # The real zpool refuses this name after it has partitioned the disk.
    node.put(INTERRUPT, "partitioned")
    done = node.run(f"{CREATE}/zfs --name mirrors --raidlevel single --devices {F}")
    assert done.status == 0 and done.stderr != ""
    assert node.run("zpool list -H -o name mirrors").status == 1
    node.run(f"udevadm settle; wipefs -a {F}-part1 {F}-part9 {F}; udevadm settle").check()
    assert len(read_rows(node, f"wipefs -n -p {F}; lsblk -n -r -o NAME {F}")) == 1
