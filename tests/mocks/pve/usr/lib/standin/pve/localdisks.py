"""Proxmox VE's disk API (PVE::API2::Disks::{ZFS,LVMThin,Directory}), and what ZFS shows of its pools.

The disks are those of `blockdevices`. tests/contracts/in_sandbox/test_disks.py compares these mocks with the real programs, and
tests/lab/test_local_disks.py cuts the power of a real node at the stages that INTERRUPT can name.
"""

import json
import subprocess
from pathlib import Path
from typing import Any

from . import command, zfsdatasets
from .blockdevices import DISKS, list_disks, read_disk, split_device, write_disk
from .settings import Failure, complain, die, nodename

POOLS = Path("/var/lib/standin/zpools")
"""{name: {"vdevs": {vdev: [device]}, "extras": {class: [[device]]}, "ashift", "health"}} of the imported pools."""
INTERRUPT = Path("/var/lib/standin/interrupt-pool-create")
"""If this file exists, the creation of a pool ends after the stage that it names."""
_OPTIONS = {"name", "raidlevel", "devices", "device", "ashift", "compression", "filesystem"}
_UNIT = """\
[Install]
WantedBy=multi-user.target

[Mount]
Type={filesystem}
What={partition}
Where={path}

# The mock of systemd runs commands only.
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/mount -t tmpfs {partition} {path}
ExecStop=/usr/bin/umount {path}
"""


def create_pool(path: str, words: list[str]) -> None:
    """pvesh create /nodes/PATH. A task that fails does not change the exit status of pvesh."""
    _, options = command.options(words, _OPTIONS, "pvesh create <api_path> [OPTIONS]")
    kind = path.removeprefix(f"{nodename()}/disks/")
    disks = (options.get("devices") or options["device"]).split(",")
    for disk in disks:
        if read_disk(disk):
            die(f"device '{Path(disk).resolve()}' is already in use\n", 25)
    try:
        {"zfs": _create_zfs_pool, "lvmthin": _create_thin_pool, "directory": _create_directory}[kind](options, disks)
    except Failure as failure:
        complain(str(failure))
    print(f"UPID:{nodename()}:00000233:00002684:6B2FC507:{kind}create:{options['name']}:root@pam:")


def _finish_stage(stage: str) -> None:
    if INTERRUPT.exists() and INTERRUPT.read_text() == stage:
        die("interrupted")


def _read_pools() -> dict[str, Any]:
    return dict(json.loads(POOLS.read_text())) if POOLS.exists() else {}


def _update_pool(name: str, **values: Any) -> None:
    pools = _read_pools()
    pools.setdefault(name, {}).update(values)
    POOLS.write_text(json.dumps(pools))


def _create_zfs_pool(options: dict[str, str], disks: list[str]) -> None:
    name, level = options["name"], options["raidlevel"]
    for stage, first in (
        ("partitioned", {}),
        ("labelled", {"fstype": "zfs_member", "label": name, "host": nodename()}),
    ):
        for disk in disks:
            write_disk(disk, {"partitions": {"1": first, "9": {}}})
        _finish_stage(stage)
    vdevs: dict[str, list[str]] = {}
    for number, disk in enumerate(disks):
        vdev = {"raid10": f"mirror-{number // 2}", "raidz": "raidz1-0", "single": ""}.get(level, f"{level}-0")
        vdevs.setdefault(vdev, []).append(f"{disk}-part1")
    _update_pool(name, vdevs=vdevs, ashift=options.get("ashift", "12"), extras={}, health="ONLINE")
    zfsdatasets.store_properties(name, {})
    _finish_stage("created")
    zfsdatasets.store_properties(name, {"compression": options.get("compression", "on")})


def _create_thin_pool(options: dict[str, str], disks: list[str]) -> None:
    write_disk(disks[0], {"group": options["name"]})
    _finish_stage("group")
    write_disk(disks[0], {"group": options["name"], "spare": True})
    _finish_stage("spare")
    write_disk(disks[0], {"group": options["name"], "thinpool": options["name"], "host": nodename()})


def _create_directory(options: dict[str, str], disks: list[str]) -> None:
    filesystem, path = options.get("filesystem", "ext4"), f"/mnt/pve/{options['name']}"
    write_disk(disks[0], {"partitions": {"1": {"fstype": filesystem}}})
    _finish_stage("formatted")
    unit = "mnt-pve-" + options["name"].replace("-", "\\x2d") + ".mount"
    text = _UNIT.format(filesystem=filesystem, partition=f"{Path(disks[0]).resolve()}1", path=path)
    Path("/etc/systemd/system", unit).write_text(text)
    Path(path).mkdir(parents=True, exist_ok=True)
    _finish_stage("unit")
    for verb in ("enable", "start"):
        subprocess.run(["systemctl", verb, unit], check=True, stdin=subprocess.DEVNULL)


def _get_pool(name: str) -> dict[str, Any]:
    if name not in (pools := _read_pools()):
        die(f"cannot open '{name}': no such pool\n", 1)
    return dict(pools[name])


def zpool(words: list[str]) -> None:
    if words == ["list", "-H", "-o", "name"]:
        print(*(f"{name}\n" for name in _read_pools()), sep="", end="")
    elif words[:3] == ["list", "-H", "-o"]:
        row = {"capacity": "0%"} | _get_pool(words[4]) | {"name": words[4]}
        print(*(row[column] for column in words[3].split(",")), sep="\t")
    elif words == ["import"]:
        labels = {disk.get("partitions", {}).get("1", {}).get("label") for _, disk in list_disks()}
        print(*(f"  pool: {name}\n" for name in sorted(labels - {None, *_read_pools()})), sep="", end="")
    elif words[:2] == ["add", "-o"]:
        _add_vdev(words[3], words[4], [word for word in words[5:] if word != "mirror"])
    elif words[0] == "offline":
        _update_pool(words[1], health="DEGRADED")
    elif words[0] == "online":
        _update_pool(words[1], health="ONLINE")
    else:
        assert words[:2] == ["status", "-P"], words
        _print_status(words[2], _get_pool(words[2]))


def _add_vdev(name: str, kind: str, disks: list[str]) -> None:
    """zpool add -o ashift=N NAME KIND [mirror] DISK... (zpool_do_add in zpool_main.c)."""
    extras = _get_pool(name)["extras"]
    for disk in disks:
        write_disk(disk, {"partitions": {"1": {"fstype": "zfs_member", "label": name, "host": nodename()}, "9": {}}})
    extras.setdefault(kind, []).append([f"{disk}-part1" for disk in disks])
    _update_pool(name, extras=extras)


def _print_status(name: str, pool: dict[str, Any]) -> None:
    rows = [name]
    for vdev, devices in pool["vdevs"].items():
        rows += [f"  {vdev}", *(f"    {device}" for device in devices)] if vdev else [f"  {devices[0]}"]
    print(f"  pool: {name}\n state: {pool['health']}\nconfig:\n\n\tNAME  STATE     READ WRITE CKSUM")
    print(*(f"\t{row}  {pool['health']}       0     0     0\n" for row in rows), sep="", end="")
    number = len(pool["vdevs"])
    for kind, heading in (("special", "special"), ("log", "logs"), ("cache", "cache"), ("spare", "spares")):
        if kind in pool["extras"]:
            print(f"\t{heading}")
        for devices in pool["extras"].get(kind, ()):
            if len(devices) > 1:
                print(f"\t  mirror-{number}  ONLINE       0     0     0")
            for device in devices:
                print(f"\t{'    ' if len(devices) > 1 else '  '}{device}  {'AVAIL' if kind == 'spare' else 'ONLINE'}")
            number += 1
    print()
    print("errors: No known data errors")


def zdb(words: list[str]) -> None:
    assert words[0] == "-l", words
    name, number = split_device(words[1])
    # A logical volume has no file, and no label.
    disk = read_disk(words[1]) if (DISKS / name).exists() else {}
    partition = disk.get("partitions", {}).get(number, {})
    if partition.get("fstype") != "zfs_member":
        die("failed to unpack label 0\n", 2)
    print(f"    state: {0 if 'host' in partition else 1}\n    hostname: '{partition.get('host', nodename())}'")
    print(f"    vdev_tree:\n        ashift: {_read_pools().get(partition['label'], {}).get('ashift', 12)}")
