"""The advice for a missing DKMS module lets an update finish on the running kernel."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import LOCK, build_script
from sandbox import Sandbox

pytestmark = pytest.mark.sandbox

RUNNING, NEWEST = "6.8.12-9-pve", "6.99.1-1-pve"
PROGRAMS = {
    "uname": f'[ "$1" != -r ] || exec echo {RUNNING}; exec /usr/bin/uname "$@"',
    "lsmod": "echo 'fast_nic 4096 0'",
    "pvesh": "echo '[]'",
    "qm": ":",
    "pct": ":",
    "apt-get": ":",
    "apt-cache": ":",
}


def test_the_advised_pin_makes_the_reboot_unnecessary(tmp_path: Path) -> None:
    programs = {f"/usr/sbin/{name}": (f"#!/bin/sh\n{code}\n".encode(), 0o755) for name, code in PROGRAMS.items()}
    with Sandbox("pve-8:iso-lvm", "pve1", files=programs) as node:
        node.put("/root/update.sh", build_script(tmp_path, target="pve-8", nodes=["pve1"]))
        node.put(f"/lib/modules/{RUNNING}/updates/dkms/fast-nic.ko", "module")
        for release in (RUNNING, NEWEST):
            node.put(f"/boot/vmlinuz-{release}", "kernel")
            node.put(f"/boot/initrd.img-{release}", "initramfs")
        node.put(f"/{LOCK}", "format 2\nevacuated\n")

        refusal = node.run("sh /root/update.sh reboot")
        assert refusal.status == 78 and "fast_nic" in refusal.stdout, refusal
        (pin_command,) = (line for line in refusal.stdout.splitlines() if "proxmox-boot-tool" in line)
        node.run(pin_command).check()

        status = node.run("sh /root/update.sh").stdout
        assert status.endswith("update.sh back\n"), status
        assert "fast_nic" in status and "unpin" not in status
