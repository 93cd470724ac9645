"""The requirements of DB and WAL devices, on the text of LVM's reports. Shell functions replace the programs."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply
from helpers.messages import has_script_message

pytestmark = pytest.mark.not_quick

CHAPTERS = ("ceph", "cluster", "disk-identity", "empty-disks", "osd-devices")
GIB = 1 << 30
# The files "volumes" and "group" have the reports of lvs and pvs. Each data disk has 4000 GiB, and /ssd has 1000 GiB.
# Ceph has osd.0, which has run, and osd.1, which has not.
NODE = rf"""
PATH=$PWD:$PATH phase=need call=check ceph_maker=pve1 other_nodes=pve2=10.0.0.2
osd_map='osd 0 up in started u-0
osd 1 down out new u-1'
lvs() {{
    case $* in
        *lv_host*) echo "${{creator:-pve1}}" ;;
        *lv_size*) echo '  /ssd(0) {300 * GIB + 4096}' ;;
        *) cat volumes ;;
    esac
}}
pvs() {{
    case $* in
        *vg_free*/ssd) cat group ;;
        *lv_name*) awk -F '[;/(]' -v disk="$4" '"/" $2 == disk {{ print $7, $8 }}' volumes ;;
    esac
}}
lsblk() {{
    case $* in
        *SIZE*/ssd) echo {1000 * GIB} ;;
        *SIZE*) echo {4000 * GIB} ;;
        *NAME,TYPE\ /dev/*) if [ -n "${{is_encrypted:-}}" ]; then echo "luks-${{5##*/}} crypt"; fi ;;
        *PARTTYPE*) echo "${{partitions:-}}" ;;
        *KNAME*) echo "$6" ;;
    esac
}}
test() {{ [ "$1" = -b ] || [ "$@" ]; }}
has_osd_device() {{ [ "$osd_device" != /missing ]; }}
is_disk_claimed() {{ [ "$1" = "${{claimed:-}}" ]; }}
is_disk_readable() {{ :; }}
list_disk_data() {{ if [ "$1" = /ssd ]; then printf %s "${{signature:-}}"; fi; }}
list_disk_devices() {{ :; }}
get_ceph_setting() {{ echo our-fsid; }}
read_osd_map() {{ :; }}
list_ceph_daemons() {{ echo osd pve1 0; }}
look_member() {{ member_nodes=''; }}
is_member() {{ false; }}
systemctl() {{ false; }}
zdb() {{ :; }}
point() {{ :; }}
need_failed() {{ echo "${{2%%|*}}: $3. $4"; }}
"""
JOINING = "step_names='join ceph' osd_map=''; get_ceph_setting() { :; }; "
NEW_OSD = "want_osd_with_devices /a --db_dev /ssd"


def format_volume(disk: str, role: str, osd: int | None, cluster: str = "our-fsid") -> str:
    """Returns a line of lvs. A volume without an OSD has no tags."""
    name = f"osd-{role}-v{osd}"
    tags = f"ceph.cluster_fsid={cluster},ceph.osd_fsid=u-{osd},ceph.osd_id={osd},ceph.type={role}"
    return f"  /{disk}(0);{name};/dev/ceph-{disk}/{name};{'' if osd is None else tags}\n"


IN_USE = format_volume("ssd", "db", 0) + format_volume("z", "block", 0)


def run_node(folder: Path, commands: str, volumes: str = "", group: str | None = None) -> list[str]:
    """Returns the refusals. By default, /ssd has a volume group with 700 GiB free if it has a volume."""
    if group is None:
        group = f"ceph-ssd 1 {700 * GIB}" if "/ssd(" in volumes else ""
    (folder / "volumes").write_text(volumes)
    (folder / "group").write_text(group)
    (tool := folder / "ceph-bluestore-tool").write_text("#!/bin/sh\ntest -e labelled\n")
    tool.chmod(0o755)
    return run_during_apply(folder, NODE + commands, *CHAPTERS)


def list_keys(refusals: list[str]) -> list[str]:
    return [line.partition(":")[0] for line in refusals]


@pytest.mark.parametrize(("volumes", "fitting", "free"), [("", 2, 999), (IN_USE, 1, 700)], ids=["empty", "shared"])
def test_the_volumes_of_all_new_osds_must_fit(tmp_path: Path, volumes: str, fitting: int, free: int) -> None:
    """An existing OSD needs no further room."""
    osds = [f"want_osd_with_devices /{disk} --db_dev /ssd" for disk in "abc"[: fitting + 1]]
    existing = ["want_osd_with_devices /z --db_dev /ssd"] if volumes else []
    (refusal,) = run_node(tmp_path, "\n".join(existing + osds), volumes)
    assert refusal.startswith("ceph.device_room") and f"need {400 * (fitting + 1)} GiB, and {free} GiB" in refusal


def test_one_device_may_hold_the_db_of_one_osd_and_the_wal_of_another(tmp_path: Path) -> None:
    commands = f"{NEW_OSD} --db_dev_size %d\nwant_osd_with_devices /b --wal_dev /ssd"
    assert run_node(tmp_path, commands % 959) == []
    assert list_keys(run_node(tmp_path, commands % 960)) == ["ceph.device_room"]


@pytest.mark.parametrize(
    ("setting", "volume", "key", "repair"),
    [
        ("", format_volume("ssd", "db", None), "ceph.unused_volume", "lvremove -y /dev/ceph-ssd/osd-db-vNone"),
        ("", format_volume("ssd", "wal", 5), "ceph.old_volume", "lvremove -y /dev/ceph-ssd/osd-wal-v5"),
        ("", format_volume("ssd", "db", 5, "other-fsid"), "ceph.old_volume", "lvremove -y /dev/ceph-ssd/osd-db-v5"),
        (
            JOINING + "member_said='ceph-fsid our-fsid'",
            format_volume("ssd", "db", 5, "other-fsid"),
            "ceph.old_volume",
            "lvremove -y /dev/ceph-ssd/osd-db-v5",
        ),
        (
            "is_encrypted=yes claimed=/dev/ceph-ssd/osd-db-v5",
            format_volume("ssd", "db", 5),
            "ceph.old_volume",
            "cryptsetup close luks-osd-db-v5 && lvremove -y /dev/ceph-ssd/osd-db-v5",
        ),
    ],
    ids=["untagged", "purged", "other cluster", "reinstalled", "encrypted"],
)
def test_the_advice_removes_only_the_abandoned_volume(
    tmp_path: Path, setting: str, volume: str, key: str, repair: str
) -> None:
    (refusal,) = run_node(tmp_path, f"{setting}\n{NEW_OSD}", IN_USE + volume)
    assert refusal.startswith(key) and refusal.endswith(f": {repair}")
    assert has_script_message(refusal, "ceph.old_volume_unjoined_do") == (JOINING in setting)


@pytest.mark.parametrize("member", ["", "member_said='ceph-fsid our-fsid'"], ids=["unasked", "asked"])
@pytest.mark.parametrize("osd", [5, None], ids=["tagged", "untagged"])
def test_the_volume_of_a_lost_osd_does_not_prevent_a_join(tmp_path: Path, member: str, osd: int | None) -> None:
    volumes = IN_USE + format_volume("ssd", "db", osd)
    assert run_node(tmp_path, f"{JOINING}{member}\n{NEW_OSD}", volumes, group=f"ceph-ssd 1 {GIB}") == []


@pytest.mark.parametrize(
    ("commands", "volumes", "key"),
    [
        (NEW_OSD, IN_USE + "  /ssd(9);vm-100-disk-0;/dev/ceph-ssd/vm-100-disk-0;\n", "ceph.device_used"),
        (NEW_OSD, format_volume("ssd", "block", 0), "ceph.device_used"),
        (f": >labelled; {NEW_OSD}", format_volume("ssd", "db", None), "ceph.device_used"),
        (f"signature=gpt partitions='ssd1 30cd0809-c2b2-499c'; {NEW_OSD}", "", "ceph.device_used"),
        (f"claimed=/dev/ceph-ssd/osd-db-v5; {NEW_OSD}", format_volume("ssd", "db", 5), "ceph.old_volume"),
        (f"is_encrypted=1 claimed=/dev/mapper/luks-osd-db-v5; {NEW_OSD}", format_volume("ssd", "db", 5), "ceph.old_volume"),
        (f"creator=pve2; {NEW_OSD}", format_volume("ssd", "db", 5), "ceph.other_node"),
        ("want_osd_with_devices /a --db_dev /missing", "", "ceph.no_device"),
        ("want_ceph_disk /ssd", IN_USE, "ceph.shared_device"),
        ("want_ceph_disk /ssd", format_volume("ssd", "db", 5, "other-fsid"), "ceph.shared_device"),
    ],
    ids=[
        "guest volume", "data volume", "added manually", "db partition", "open", "open and encrypted", "other node",
        "missing", "as data disk", "old, as data disk",
    ],
)  # fmt: skip
def test_a_device_is_refused_without_a_destructive_command(
    tmp_path: Path, commands: str, volumes: str, key: str
) -> None:
    (refusal,) = run_node(tmp_path, commands, volumes)
    assert refusal.startswith(key)
    assert not any(command in refusal for command in ("wipefs", "zap", "lvremove -y"))


@pytest.mark.parametrize(
    ("group", "keys"), [("ceph-ssd 1", []), ("ceph-ssd 2", ["ceph.device_used"]), ("data 1", ["ceph.device_used"])]
)
def test_an_empty_volume_group_must_be_cephs_and_have_one_disk(tmp_path: Path, group: str, keys: list[str]) -> None:
    assert list_keys(run_node(tmp_path, f"signature=LVM2_member; {NEW_OSD}", group=f"{group} {999 * GIB}")) == keys


@pytest.mark.parametrize(("osd", "key"), [(5, "ceph.old_osd"), (1, "ceph.unfinished")])
def test_the_repair_of_a_data_disk_also_removes_its_db_volume(tmp_path: Path, osd: int, key: str) -> None:
    """The description no longer has db_dev."""
    volumes = IN_USE + format_volume("a", "block", osd) + format_volume("ssd", "db", osd)
    (refusal,) = run_node(tmp_path, "want_ceph_disk /a", volumes)
    assert refusal.startswith(key) and refusal.endswith(f"conv=fsync; lvremove -y /dev/ceph-ssd/osd-db-v{osd}")
    assert " /ssd" not in refusal


def test_an_abandoned_volume_does_not_matter_while_no_osd_is_created(tmp_path: Path) -> None:
    assert run_node(tmp_path, "want_osd_with_devices /z --db_dev /ssd", IN_USE + format_volume("ssd", "db", None)) == []


def test_the_device_is_examined_again_right_before_an_osd_is_created(tmp_path: Path) -> None:
    applying = """phase=want call=apply
        can_use_ceph() { :; }
        conditionally() { :; }
        make_so() { shift; run osd "$@"; }
    """
    commands = f"{applying}{NEW_OSD}"
    assert run_node(tmp_path, commands, IN_USE) == ["run pveceph osd create /a --db_dev /ssd --db_dev_size 400"]
    assert run_node(tmp_path, f"signature=gpt; {commands}") == [
        "stop the DB or WAL device /ssd has other contents: gpt"
    ]


@pytest.mark.parametrize(
    ("described", "is_same"),
    [("db /ssd", True), ("db /ssd 300", True), ("db /ssd 30", False), ("db /ss", False), ("wal /ssd", False)],
)
def test_the_volume_of_an_existing_osd_is_compared(tmp_path: Path, described: str, is_same: bool) -> None:
    verifying = 'phase=want call=verify\nsame() { echo same; }\nfailed() { echo "${2%%|*}"; }\ndetail() { :; }\n'
    results = run_node(tmp_path, f"{verifying}expect_osd_device /z {described}", IN_USE)
    assert results == ["same" if is_same else "ceph.osd_device"]
