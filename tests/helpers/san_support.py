"""A node with a SAN, as files below a folder.

tests/fixtures/san has the output of Linux 6.12, multipath-tools 0.11.1, util-linux 2.41, LVM and open-iscsi on Debian 13.
That node had three LUNs and one NVMe namespace, each with two paths: the volume group "guests", a file system on
"/mnt/san files", an unused LUN, and the volume group "fast".
"""

from __future__ import annotations

from helpers.workstation import ROOT

Files = dict[str, str]

GUESTS, FILES, UNUSED = (f"36001405000000{number:02}{'0' * 17}" for number in (1, 2, 3))
NQN = "nqn.2014-08.org.example:fast"
STORAGES = "etc/pve/storage.cfg"
ISCSI = "iscsi: san\n\ttarget iqn.2004-05.org.example:disks\n\tcontent none\n"
LVM = "lvm: guests\n\tvgname guests\n\tshared 1\n"
PROGRAMS = ("multipathd", "lsblk", "pvs", "iscsiadm")


def read_output(name: str) -> str:
    return (ROOT / f"tests/fixtures/san/{name}.txt").read_text()


def mock_output(program: str, text: str) -> Files:
    return {f"bin/{program}": f"#!/bin/sh\ncat <<'END'\n{text}END\n"}


def mock_paths(**states: str) -> Files:
    """Returns a multipathd whose paths have other states, such as sdb="failed|faulty". "" removes a path."""
    lines = []
    for line in read_output("multipathd").splitlines(keepends=True):
        state = states.get(line.split("|")[2], "active|ready")
        if state:
            lines.append(line.replace("active|ready", state))
    return mock_output("multipathd", "".join(lines))


def describe_controller(name: str, transport: str, nqn: str) -> Files:
    values = {"transport": transport, "subsysnqn": nqn, "state": "live"}
    return {f"sys/class/nvme/{name}/{key}": f"{value}\n" for key, value in values.items()}


def describe_local_disks() -> Files:
    """Returns the files in /sys of a node without a SAN."""
    return describe_controller("nvme0", "pcie", "nqn.2019-08.org.qemu:system") | {
        "sys/block/nvme0n1/device/subsysnqn": "nqn.2019-08.org.qemu:system\n",
        "sys/block/dm-3/dm/uuid": "LVM-fEQy8fLfPNztZmYLohxiinh3PetFe6FGsmlX3V0MeOsN0re9ReMZrjl5vjrbYH9I\n",
        "sys/block/dm-3/dm/name": "fast-vm--100--disk--0\n",
    }


def describe_san() -> Files:
    """Returns the files and programs of the healthy node, with the storages of the guide."""
    files = describe_local_disks() | describe_controller("nvme1", "tcp", NQN) | describe_controller("nvme2", "tcp", NQN)
    files |= {f"sys/block/{name}/device/subsysnqn": f"{NQN}\n" for name in ("nvme1n1", "nvme1c1n1", "nvme1c2n1")}
    for number, wwid in enumerate((GUESTS, FILES, UNUSED)):
        files |= {f"sys/block/dm-{number}/dm/uuid": f"mpath-{wwid}\n", f"sys/block/dm-{number}/dm/name": f"{wwid}\n"}
    for program in PROGRAMS:
        files |= mock_output(program, read_output(program))
    return files | {"proc/self/mountinfo": read_output("mountinfo"), STORAGES: f"{ISCSI}\n{LVM}"}
