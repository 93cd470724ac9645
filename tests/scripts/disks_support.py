"""Helpers for tests of local disks: mock disks for a sandbox, and the tables that describe pools on them."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from typing import Any

from sandbox.machine import Machine, Result

from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.pve.disks import VDEV_CLASSES
from pvegen.targets import get_builtin_targets

from .import_cluster_support import PROBE

INTERRUPT = "/var/lib/standin/interrupt-pool-create"
_PROGRAM = """\
#!/usr/bin/python3 -ISB
import sys
sys.path.insert(0, '/usr/lib/standin')
from pve import {module}, command
sys.exit(command.run({name!r}, {module}.{name}))
"""
_BLOCK_MOCKS = {
    "blockdevices": ("sbin/wipefs", "bin/lsblk", "lib/standin/dd"),
    "lvm": ("sbin/lvs", "sbin/vgs", "sbin/pvs", "sbin/lvremove", "sbin/vgremove"),
}
# A sandbox cannot open device files. /usr/sbin comes first in the PATH.
_DD = '#!/bin/sh\ncase $* in *=/dev/disk/*) exec /usr/lib/standin/dd "$@" ;; *) exec /bin/dd "$@" ;; esac\n'


def _install_programs(box: Machine, module: str, paths: Sequence[str]) -> None:
    for path in paths:
        box.put(f"/usr/{path}", _PROGRAM.format(module=module, name=path.rpartition("/")[2]), 0o755)


def install_block_programs(box: Machine) -> None:
    """Installs the mocks of LVM and of the programs that read disks."""
    for module, paths in _BLOCK_MOCKS.items():
        _install_programs(box, module, paths)
    box.put("/usr/sbin/dd", _DD, 0o755)


def get_disk_path(serial: str) -> str:
    """Returns the name under which udev lists the QEMU disk with this serial number."""
    return f"/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{serial}"


def format_pool_table(kind: str, name: str, serials: Sequence[str], **keys: object) -> str:
    """Returns the TOML table of a pool on the disks with these serial numbers. Extra devices are given likewise."""
    disks = [get_disk_path(serial) for serial in serials]
    for key in keys.keys() & set(VDEV_CLASSES):
        keys[key] = [get_disk_path(serial) for serial in str(keys[key])]
    values = {"name": name, **({"devices": disks} if kind == "zfs" else {"device": disks[0]}), **keys}
    return f"[[node.{kind}]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in values.items())


def format_dataset_table(name: str, **keys: object) -> str:
    """Returns the TOML table of a ZFS dataset."""
    return "[[dataset]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in {"name": name, **keys}.items())


def install_mock_disks(box: Machine, serials: str) -> None:
    """Installs the mocks of ZFS, LVM and util-linux, and an empty disk sdX for each letter X of SERIALS."""
    install_block_programs(box)
    _install_programs(box, "localdisks", ("sbin/zpool", "sbin/zdb"))
    _install_programs(box, "zfsdatasets", ("sbin/zfs",))
    for path in ("bin/udevadm", "sbin/lvcreate", "sbin/mkfs.ext4", "sbin/mkfs.xfs"):
        box.put(f"/usr/{path}", "#!/bin/sh\n", 0o755)
    # Linux reserves the major number 60 for local use.
    commands = ["mkdir -p /dev/disk/by-id /var/lib/standin/disks", "mknod /dev/zfs c 60 0"]
    for serial in serials:
        commands += [f"mknod /dev/sd{serial} b 60 0", f"ln -s ../../sd{serial} {get_disk_path(serial)}"]
        commands.append(f"echo {{}} >/var/lib/standin/disks/sd{serial}")
    box.run(" && ".join(commands)).check()


def read_mock_disk(box: Machine, serial: str) -> dict[str, Any]:
    """Returns what is on a mock disk; see the mock `blockdevices`."""
    return dict(json.loads(box.read(f"/var/lib/standin/disks/sd{serial}")))


def write_mock_disk(box: Machine, serial: str, content: dict[str, Any]) -> None:
    box.put(f"/var/lib/standin/disks/sd{serial}", json.dumps(content))


def import_description(run_script: Callable[[str], Result]) -> str:
    """Returns the description that `pvegen import` writes for the single node on which RUN_SCRIPT runs the probe."""
    done = run_script(PROBE).check()
    assert done.stderr == ""
    return dump_commented_toml(*import_cluster([parse_facts("pve1", done.stdout.encode())], get_builtin_targets()))
