"""Disks for lab nodes: sparse files behind loop devices, which the kernel releases when the test's process ends."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

SIZE = 6 << 30  # ceph-volume rejects disks below 5 GB.
FIRST_EXTENT = 1 << 20  # LVM's default data alignment


class Disk(NamedTuple):
    """Two loop devices on one file.

    device: the disk. volume: the disk from LVM's first extent on. It replaces the disk's only logical volume, because
    the machine's kernel may lack device-mapper, and because device-mapper's devices would outlive the lab.
    """

    device: str
    volume: str


@contextmanager
def make_disk(file: Path) -> Iterator[Disk]:
    """Creates an empty disk in FILE."""
    with file.open("xb") as opened:
        opened.truncate(SIZE)
    with _attach(file, 0) as device, _attach(file, FIRST_EXTENT) as volume:
        yield Disk(device, volume)


@contextmanager
def _attach(file: Path, offset: int) -> Iterator[str]:
    words = ["losetup", "--find", "--show", "--offset", str(offset), str(file)]
    device = subprocess.run(words, check=True, capture_output=True, text=True).stdout.strip()
    handle = os.open(device, os.O_RDONLY)
    try:
        # Detaching a device that is open only marks it: it is released when its last user closes it.
        subprocess.run(["losetup", "--detach", device], check=True)
        yield device
    finally:
        os.close(handle)
