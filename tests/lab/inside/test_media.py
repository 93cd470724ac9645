"""Media that carry the bundle to nodes, a FAT USB stick and a CD, as Debian's kernel reads and writes them."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox import Sandbox
from scripts import support
from scripts.receipt_support import get_receipt_value, read_receipt_lines

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]

CARRIED = Path("/run/lab/carried")
"""The bundle of examples/mypve.toml, which the host has made."""
MEDIUM = "/mnt/medium"
# A sandbox mounts /dev with nodev, so the device files need a file system of their own.
ADD_LOOP_DEVICES = """set -e
mkdir /run/loop
mount -t tmpfs loop /run/loop
cd /run/loop
mknod loop-control c 10 237
for number in 0 1 2 3; do mknod loop$number b 7 $number; done
for device in *; do
    touch /dev/$device
    mount --bind $device /dev/$device
done
"""


@pytest.fixture
def box() -> Iterator[Sandbox]:
    """pve1 of the example, with the loop devices of the virtual machine."""
    assert os.environ.get("PVEGEN_IN_VM"), "a sandbox must not get the loop devices of the host"
    with Sandbox("alt-p8", "pve1", held=["pve-cluster", "pveproxy"]) as node:
        node.run(ADD_LOOP_DEVICES).check()
        node.run(f"mkdir {MEDIUM}").check()
        yield node


def mount(box: Sandbox, image: str, *options: str) -> None:
    box.run(f"mount -o {','.join(['loop', *options])} {image} {MEDIUM}").check()


def test_scripts_run_from_a_fat_usb_stick_and_write_receipts_to_it(box: Sandbox) -> None:
    """A bundle unpacked on a FAT stick is intact and runs read-only; a writable stick takes a receipt."""
    box.run("mkfs.vfat -C /tmp/stick 16384").check()
    box.put("/tmp/mypve.tar", (CARRIED / "mypve.tar").read_bytes())
    mount(box, "/tmp/stick")
    assert box.run(f"stat -f -c %T {MEDIUM}").stdout == "msdos\n"
    assert box.run(f"cd {MEDIUM} && tar -xf /tmp/mypve.tar").check().stderr == ""
    box.run(f"umount {MEDIUM}").check()

    mount(box, "/tmp/stick", "ro")
    script, receipt = f"{MEDIUM}/mypve/pve1.sh", f"{MEDIUM}/pve1.receipt"
    assert box.run(f"cd {MEDIUM}/mypve && sha256sum -c SHA256SUMS").check().stdout.count(": OK\n") >= 4
    support.run(box, "check", path=script).expect(2)
    support.run(box, "apply", "--only", "names", path=script).expect(0)
    refused = support.run(box, "verify", "--only", "names", "--receipt", receipt, path=script).expect(0)
    assert f"# No receipt: {receipt}" in refused.stdout
    box.run(f"umount {MEDIUM}").check()
    mount(box, "/tmp/stick")
    support.run(box, "verify", "--only", "names", "--receipt", receipt, path=script).expect(0)
    box.run(f"umount {MEDIUM}").check()

    mount(box, "/tmp/stick")
    found = read_receipt_lines(box, receipt)
    assert (get_receipt_value(found, "call"), get_receipt_value(found, "status"), "step names ok" in found) == (
        "verify",
        "0",
        True,
    )
    assert sorted(box.run(f"ls {MEDIUM}").stdout.split()) == ["mypve", "pve1.receipt"]
    box.run(f"umount {MEDIUM}").check()


def test_scripts_run_from_the_iso_image_of_a_bundle(box: Sandbox) -> None:
    """The bundle's ISO image, mounted as a CD, is intact and keeps the file names, and its scripts run."""
    box.put("/tmp/mypve.iso", (CARRIED / "mypve.iso").read_bytes())
    mount(box, "/tmp/mypve.iso", "ro")
    assert box.run(f"stat -f -c %T {MEDIUM}").stdout == "isofs\n"
    (sums,) = box.run(f"find {MEDIUM} -name SHA256SUMS").stdout.split()
    folder = sums.rpartition("/")[0]
    assert box.run(f"cd {folder} && sha256sum -c SHA256SUMS").check().stdout.count(": OK\n") >= 4
    support.run(box, "check", path=f"{folder}/pve1.sh").expect(2)
    support.run(box, "apply", "--only", "names", path=f"{folder}/pve1.sh").expect(0)
    box.run(f"umount {MEDIUM}").check()
