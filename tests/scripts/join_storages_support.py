"""Helpers that test_join_storages.py shares with other tests."""

from __future__ import annotations

import re

LOCAL = "dir: local\n\tpath /var/lib/vz\n\tcontent iso,vztmpl,backup\n\n"
LVM = "lvmthin: local-lvm\n\tthinpool data\n\tvgname pve\n\tcontent rootdir,images\n"
ZFS = "zfspool: local-zfs\n\tpool rpool/data\n\tsparse\n\tcontent images,rootdir\n"


def list_notes(output: str) -> list[str]:
    return re.findall(r"# also: (.*?)\r?\n", output)
