"""Lists a node's disks and partitions that are in use: they have a signature, such as that of LVM or ZFS.

The node's facts, the output of probe.sh, have a line "disk device DISK TYPE NAME..." for each, such as:

    disk device /dev/sda zfs_member /dev/disk/by-id/ata-X-part1 /dev/sda1
"""

from typing import NamedTuple

from pvegen.probe.corosync import parse_corosync_conf
from pvegen.probe.facts import Facts

SYSTEM = "system"
"""The type of a device that the node boots or runs from."""


class Device(NamedTuple):
    """A disk or a partition. `disk` is the kernel's name of the whole disk. The first of its `names` is preferred."""

    disk: str
    type: str
    names: list[str]


def list_devices(facts: Facts) -> list[Device]:
    """Returns the node's devices. The facts of older probes have none."""
    devices = []
    for line in facts.lines["disk"]:
        match line.split():
            case ["device", disk, device_type, *names] if names:
                devices.append(Device(disk, device_type, names))
    return devices


def find_whole_disk(facts: Facts, name: str) -> str:
    """Returns the disk of a first partition if nothing else is on that disk. Returns any other name unchanged.

    For example, "/dev/disk/by-id/ata-X-part1" becomes "/dev/disk/by-id/ata-X".
    """
    devices = list_devices(facts)
    disks = {device.disk for device in devices if name in device.names}
    is_shared = any(device.disk in disks and name not in device.names for device in devices)
    return name if is_shared else name.removesuffix("-part1")


def find_other_member(facts: Facts, host: str) -> str | None:
    """Returns the cluster member that has this host name, unless it is the node itself."""
    name = host.partition(".")[0]
    members = {member.name for member in parse_corosync_conf(facts.lines["corosync"]).members}
    return name if name != facts.node and name in members else None
