"""The reports of LVM, for the disks of `blockdevices`. Only a DB or WAL device has several logical volumes."""

from pathlib import Path
from typing import Any

from .blockdevices import SIZE, list_disks, write_disk
from .settings import die

GROUP_SIZE = SIZE - (4 << 20)
"""The metadata leaves no room for the last extent."""


def get_free_bytes(disk: dict[str, Any]) -> int:
    """Returns the free space in the volume group of a DB or WAL device."""
    return int(GROUP_SIZE - sum(volume["gib"] << 30 for volume in disk.get("shared", {}).values()))


def _list_rows() -> list[dict[str, str]]:
    """Returns the columns of each logical volume, and of each volume group without one."""
    rows = []
    for device, disk in list_disks():
        if group := disk.get("group"):
            volume = disk.get("thinpool") or disk.get("volume", "")
            row = {
                "pv_name": device, "devices": f"{device}(0)", "vg_name": group, "lv_count": str(int(bool(volume))),
                "lv_name": volume, "lv_path": f"/dev/{group}/{volume}", "lv_tags": disk.get("tags", ""),
                "segtype": "thin-pool" if "thinpool" in disk else "linear", "lv_host": disk.get("host", ""),
                "lv_health_status": disk.get("health", ""),
                "data_percent": "0.00" * ("thinpool" in disk), "metadata_percent": "1.57" * ("thinpool" in disk),
                "pv_count": "1", "vg_free": str(0 if volume else get_free_bytes(disk)), "lv_size": str(GROUP_SIZE),
            }  # fmt: skip
            shared = disk.get("shared", {})
            for name, one in shared.items():
                rows.append(row | {
                    "lv_name": name, "lv_path": f"/dev/{group}/{name}", "lv_tags": one["tags"],
                    "lv_size": str(one["gib"] << 30), "lv_count": str(len(shared)),
                })  # fmt: skip
            if not shared:
                rows.append(row)
    return rows


def _report(words: list[str], rows: list[dict[str, str]], column: str, prefix: str = "") -> None:
    """Prints the rows. A name after the options selects those that have it in COLUMN."""
    assert words[0] == "--noheadings", words
    separator = words[2] if words[1] == "--separator" else " "
    columns, *names = words[words.index("-o") + 1 :]
    for name in names:
        if not (rows := [row for row in rows if row[column] in (name, prefix + name)]):
            die(f'  Failed to find "{name}"\n', 5)
    if "lv_name" not in columns and column != "lv_path":
        rows = list({row["pv_name"]: row for row in rows}.values())
    for row in rows:
        print(" ", separator.join(row[name] for name in columns.split(",")))


def lvs(words: list[str]) -> None:
    _report(words, [row for row in _list_rows() if row["lv_name"]], "lv_path", "/dev/")


def vgs(words: list[str]) -> None:
    _report(words, _list_rows(), "vg_name")


def pvs(words: list[str]) -> None:
    """A thin pool's extents belong to hidden volumes, whose names are in brackets (_lvname_disp in report.c)."""
    rows, disks = [], dict(list_disks())
    for row in _list_rows():
        disk = disks[row["pv_name"]]
        hidden = ["lvol0_pmspare"] if "spare" in disk or "thinpool" in disk else []
        hidden += [f"{disk['thinpool']}_{part}" for part in ("tdata", "tmeta") if "thinpool" in disk]
        rows += [row | {"lv_name": f"[{name}]"} for name in hidden] or [row]
    # A physical volume without a group is listed too.
    orphan = {"vg_name": "", "lv_name": "", "lv_count": "0", "pv_count": "0", "vg_free": "0"}
    rows += [orphan | {"pv_name": device} for device, disk in disks.items() if disk.get("other") == "LVM2_member"]
    _report([*words[:-1], str(Path(words[-1]).resolve())], rows, "pv_name")


def lvremove(words: list[str]) -> None:
    """Removes a DB or WAL volume. The volume group stays."""
    assert words[0] == "-y", words
    for device, disk in list_disks():
        if disk.get("shared", {}).pop(Path(words[1]).name, None):
            return write_disk(device, disk)
    return die(f'  Failed to find logical volume "{words[1]}"\n', 5)


def vgremove(words: list[str]) -> None:
    for device, disk in list_disks():
        if disk.get("group") == words[0]:
            write_disk(device, {"other": "LVM2_member"})
