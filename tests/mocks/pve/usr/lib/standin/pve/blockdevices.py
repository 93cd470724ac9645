"""Mock disks, and what wipefs, lsblk and dd show of them. tests/contracts/in_sandbox/test_disks.py compares them with the real programs.

A disk is a device node, and a JSON file of the same name in /var/lib/standin/disks. Its keys:

    other        the type of a signature on the disk itself
    partitions   {number: {"fstype": ..., "label": ...}}; the disk then has a GPT
    group        its LVM volume group; "thinpool" and "health" describe a thin pool in it
    spare        whether the group has only the hidden spare volume of an unfinished thin pool
    host         the node that created its logical volume; in a partition, the node that has imported its ZFS pool
    data         whether its first MiB has data without a signature
    unreadable   whether reading it fails
    partlabel    the label of a partition of ceph-disk
    volume, tags, formatted   the stages of an OSD; see cephdisks
    shared       {name: {"gib": ..., "tags": ...}}: the DB and WAL volumes in its group
"""

import json
import os
import stat
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .settings import die

DISKS = Path("/var/lib/standin/disks")
BY_ID = Path("/dev/disk/by-id")
SIZE = 100 << 30
LOCAL_MAJOR = 60
"""Linux reserves this number for local use, so a mock device never leads to a real one."""


def split_device(path: str) -> tuple[str, str]:
    """Returns the name of the disk that a path leads to, and the number of the partition or ""."""
    name = Path(path).resolve().name
    return (name, "") if (DISKS / name).exists() else (name[:-1], name[-1])


def read_disk(path: str) -> dict[str, Any]:
    return dict(json.loads((DISKS / split_device(path)[0]).read_text() or "{}"))


def write_disk(path: str, content: dict[str, Any]) -> None:
    """Stores a disk's content, and creates or removes the devices of its partitions as the kernel and udev would."""
    name = split_device(path)[0]
    (DISKS / name).write_text(json.dumps(content))
    links = [link for link in BY_ID.parent.glob("by-*/*") if link.is_symlink() and link.resolve().name == name]
    for number in "19":
        partition = Path(f"/dev/{name}{number}")
        partition_links = [Path(f"{link}-part{number}") for link in links]
        for old in (partition, *partition_links):
            old.unlink(missing_ok=True)
        if number in content.get("partitions", ()):
            os.mknod(partition, stat.S_IFBLK | 0o600, os.makedev(LOCAL_MAJOR, 0))
            for link in partition_links:
                link.symlink_to(partition)


def list_disks() -> Iterator[tuple[str, dict[str, Any]]]:
    """Yields the device and the content of each disk that is connected."""
    for file in sorted(DISKS.iterdir()):
        for device in (Path("/dev", file.name), BY_ID / file.name):
            if device.is_block_device():
                yield str(device), read_disk(str(device))


def wipefs(words: list[str]) -> None:
    if words[0] == "-a":
        for path in words[1:]:
            if not split_device(path)[1]:
                write_disk(path, {"data": True})
        return
    assert words[:2] == ["-n", "-p"], words
    if not Path(words[2]).exists():
        # Not every partition and volume that lsblk lists has a device file here.
        rows = [row for device, _ in list_disks() for row in _list_rows(device)]
        if listed := [row for row in rows if row["NAME"] == Path(words[2]).name]:
            if listed[0].get("FSTYPE"):
                print(f"0x438,fsckvb-VIyd,,{listed[0]['FSTYPE']}")
            return
        die(f"wipefs: error: {words[2]}: probing initialization failed: No such file or directory\n", 1)
    disk = read_disk(words[2])
    if "partitions" in disk:
        print("0x200,,,gpt\n0xfffffe00,,,gpt\n0x1fe,,,PMBR")
    elif disk.keys() - {"data", "unreadable"}:
        print(f"0x218,fsckvb-VIyd,,{disk.get('other', 'LVM2_member')}")


def dd(words: list[str]) -> None:
    """Reads a MiB of a disk, or overwrites the first one with zeros."""
    operands = dict(word.split("=", 1) for word in words)
    if "of" in operands:
        write_disk(operands["of"], {})
    elif (disk := read_disk(operands["if"])).get("unreadable"):
        die(f"dd: error reading '{operands['if']}': Input/output error\n", 1)
    else:
        sys.stdout.write(("x" if disk else "\0") * (1 << 20))


def lsblk(words: list[str]) -> None:
    """Prints the raw format, in which a blank separates the columns even if they are empty."""
    columns, *paths = words[words.index("-o") + 1 :]
    for path in paths or [device for device, _ in list_disks()]:
        if not Path(path).is_block_device():
            die(f"lsblk: {path}: not a block device\n", 32)
        rows = _list_rows(path)
        for row in rows[:1] if "-d" in words else rows:
            if "-p" in words:
                row |= {column: _get_path(row[column]) for column in ("NAME", "KNAME", "PKNAME") if column in row}
            print(*(row.get(column, "") for column in columns.split(",")))


def _get_path(name: str) -> str:
    return str(BY_ID / name) if (BY_ID / name).is_block_device() else f"/dev/{name}"


def _list_rows(path: str) -> list[dict[str, str]]:
    """Returns lsblk's columns for a device and for all devices that are built on it."""
    (name, wanted), disk = split_device(path), read_disk(path)
    mounts = dict(line.split()[:2] for line in Path("/proc/self/mounts").read_text().splitlines())
    rows = [{"NAME": name, "TYPE": "disk", "FSTYPE": disk.get("other", ""), "PARTLABEL": disk.get("partlabel", "")}]
    rows[0] |= {"MODEL": r"QEMU\x20HARDDISK", "SERIAL": name}
    for number, partition in disk.get("partitions", {}).items():
        columns = {"FSTYPE": partition.get("fstype", ""), "LABEL": partition.get("label", "")}
        rows.append({"NAME": name + number, "TYPE": "part", "PKNAME": name, **columns})
    if disk.get("thinpool"):
        volume = "-".join([disk["group"].replace("-", "--")] * 2)
        rows += [{"NAME": volume + suffix, "TYPE": "lvm"} for suffix in ("_tmeta", "", "_tdata", "")]
    rows = [row for row in rows if not wanted or row["NAME"] == name + wanted]
    return [
        row | {"KNAME": row["NAME"], "RO": "0", "SIZE": str(SIZE), "MOUNTPOINT": mounts.get(f"/dev/{row['NAME']}", "")}
        for row in rows
    ]
