"""Checks whether this host can run the virtual machine, and explains why not."""

from __future__ import annotations

import os
import shutil

from sandbox import workdir
from sandbox.requirements import require

PROGRAMS = {
    "qemu-system-x86_64": "qemu-system-x86",
    "mmdebstrap": "mmdebstrap",
    "mke2fs": "e2fsprogs",
    "setpriv": "util-linux",
}
ROOM = 1500  # MB needed to build the image, of which 400 stay in use


def find_missing_requirement() -> str | None:
    """Returns a message about the first missing requirement of the virtual machine, or else None."""
    if os.geteuid() != 0:
        return "the virtual machine's image is made by root"
    path = f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin"
    lacking = {package for program, package in PROGRAMS.items() if shutil.which(program, path=path) is None}
    if lacking:
        return f"the virtual machine needs the Debian packages: {', '.join(sorted(lacking))}"
    lab = workdir.get_folder()
    free = shutil.disk_usage(lab).free >> 20
    if free < ROOM and not any(lab.glob("vm-*/root.ext4")):
        return f"{lab} has room for {free} MB, the virtual machine's image needs {ROOM}: make room, or set PVEGEN_LAB"
    return None


def require_vm() -> None:
    """Skips the test if the virtual machine cannot run. In CI it fails the test instead."""
    require("the virtual machine", find_missing_requirement())
