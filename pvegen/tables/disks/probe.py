"""Imports a node's ZFS pools, thin pools, directories and ZFS ARC limit from the "disk" lines of its facts.

The facts are the lines that the probe, a shell script, has printed on the node. `lines` has them as lists of words,
without "disk". The first word is the topic. Most topics are explained where they are read; the others are:

- "arc BYTES": the ARC limit.
- "lvmthin-host GROUP POOL HOST": the host that created a thin pool, which may be another node.
- "zfs-extra POOL vdev|property|dataset NAME": a part of a pool that no key can describe.
- "zfs-option NAME": an option of the kernel module.
"""

from collections.abc import Iterator
from typing import Any

from pvegen.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.devices import SYSTEM, find_other_member, find_whole_disk, list_devices
from pvegen.probe.facts import Facts, Notes
from pvegen.pve.disks import MIRRORED_CLASSES, VDEV_CLASSES, is_storage_on_pool

Table = dict[str, Any]
_Pool = tuple[str, str, Table | None]
"""The kind of a pool, its name, and its table, which is None if the pool cannot be described."""
_RAID_LEVELS = {"single": "single", "mirror": "mirror", "raidz1": "raidz", "raidz2": "raidz2", "raidz3": "raidz3"}


def import_table(context: ImportContext) -> Notes:
    """Adds the pools of each node to its table, and returns the comments."""
    notes: Notes = {}
    storages = context.data.get("storage", [])
    for number, facts in enumerate(context.nodes):
        node_notes = import_local_disks(facts, context.data["node"][number], storages)
        for path, comments in node_notes.items():
            notes["node", number, *path] = comments
    return notes


def import_local_disks(facts: Facts, node: Table, storages: list[Table]) -> dict[Path, list[str]]:
    """Adds the node's pools to its table. Returns comments about those that no table can describe, by relative path.

    A pool on partitions gets a table with the partitions' names, which validation later turns into a comment.
    """
    lines = [line.split() for line in facts.lines["disk"]]
    notes: dict[Path, list[str]] = {}
    for (size,) in _select_lines(lines, "arc", count=1):
        if size.isdecimal() and len(size) < 20:
            node["zfs_arc_max"] = _format_size(int(size))

    for group, pool, host in _select_lines(lines, "lvmthin-host", count=3):
        if owner := find_other_member(facts, host):
            lines = [words for words in lines if words[:3] != ["lvmthin", group, pool]]
            comment = import_message("disks_lvmthin_of_other_node", name=f"{group}/{pool}", owner=owner)
            notes.setdefault(("lvmthin",), []).append(comment)

    pools = [*_read_zfs_pools(facts, lines), *_read_thin_pools(lines), *_read_directories(facts, lines)]
    for kind, name, table in pools:
        if table is None:
            notes.setdefault((kind,), []).append(import_message(f"disks_{kind}_left", name=name))
            continue
        if not any(is_storage_on_pool(storage, kind, name, facts.node) for storage in storages):
            table["add_storage"] = False
        if kind == "zfs":
            skipped_devices = _import_extra_devices(facts, lines, name, table)
            if skipped_devices:
                comment = import_message("disks_zfs_vdev", name=name, names=", ".join(skipped_devices))
                notes.setdefault((kind,), []).append(comment)
        node.setdefault(kind, []).append({"name": name, **table})

    for comment in _list_zfs_comments(lines, node):
        notes.setdefault(("zfs",), []).append(comment)
    for comment in _list_device_comments(facts):
        notes.setdefault(("disks",), []).append(comment)
    return notes


def _list_zfs_comments(lines: list[list[str]], node: Table) -> Iterator[str]:
    """Yields comments on the parts of ZFS pools, and on the options of the kernel module, that no key describes."""
    extras: dict[tuple[str, str], list[str]] = {}
    for words in lines:
        if len(words) < 4:
            continue
        topic, pool, kind, *details = words
        if topic == "zfs-extra" and kind in ("vdev", "property", "dataset"):
            extras.setdefault((pool, kind), []).append(" ".join(details))
    for (pool, kind), names in extras.items():
        yield import_message(f"disks_zfs_{kind}", name=pool, names=", ".join(names))

    if options := [name for (name,) in _select_lines(lines, "zfs-option", count=1) if name not in node]:
        yield import_message("disks_zfs_options", names=", ".join(options))


def _list_device_comments(facts: Facts) -> Iterator[str]:
    """Yields a comment on each device with data, unless it belongs to the system, or to a pool or OSD of the facts."""
    lines = (line.split() for line in (*facts.lines["disk"], *facts.lines["ceph"]))
    mentioned = {*words for words in lines if words[:1] != ["device"]}
    for device in list_devices(facts):
        if device.type != SYSTEM and mentioned.isdisjoint(device.names):
            yield import_message("disks_device_left", name=device.names[0], type=device.type)


def _select_lines(lines: list[list[str]], topic: str, *, count: int) -> list[list[str]]:
    """Returns the values of the lines that consist of TOPIC and COUNT more words."""
    return [words[1:] for words in lines if words[:1] == [topic] and len(words) == count + 1]


def _format_size(size: int) -> int | str:
    """Returns a number of bytes in the largest unit that divides it."""
    for shift, unit in ((30, "GiB"), (20, "MiB")):
        if size % (1 << shift) == 0:
            return f"{size >> shift}{unit}"
    return size


def _read_zfs_pools(facts: Facts, lines: list[list[str]]) -> Iterator[_Pool]:
    """Reads "zfs POOL COMPRESSION ASHIFT" and "vdev POOL VDEV DEVICE". A pool on a whole disk uses its partition 1."""
    for name, compression, ashift in _select_lines(lines, "zfs", count=3):
        vdevs: dict[str, list[str]] = {}
        for pool, vdev, device in _select_lines(lines, "vdev", count=3):
            if pool == name:
                vdevs.setdefault(vdev, []).append(find_whole_disk(facts, device))

        level = _find_raid_level(vdevs)
        if level is None:
            yield "zfs", name, None
            continue
        table: Table = {"raidlevel": level, "devices": [*devices for devices in vdevs.values()]}
        if ashift.isdecimal() and len(ashift) < 3:
            table["ashift"] = int(ashift)
        yield "zfs", name, table | {"compression": compression}


def _import_extra_devices(facts: Facts, lines: list[list[str]], name: str, table: Table) -> list[str]:
    """Adds the lines "zfs-device POOL CLASS VDEV DEVICE" to a pool's table. Returns those that no key can describe."""
    classes: dict[str, dict[str, str]] = {}
    for pool, key, vdev, device in _select_lines(lines, "zfs-device", count=4):
        if pool == name:
            classes.setdefault(key, {})[find_whole_disk(facts, device)] = vdev

    skipped = []
    for key, vdev_by_disk in classes.items():
        is_single_vdev = len(set(vdev_by_disk.values())) == 1
        if key in VDEV_CLASSES and (key not in MIRRORED_CLASSES or is_single_vdev):
            table[key] = list(vdev_by_disk)
        else:
            skipped += [f"{key} {disk}" for disk in vdev_by_disk]
    return skipped


def _find_raid_level(vdevs: dict[str, list[str]]) -> str | None:
    """Returns the API's name for this arrangement of vdevs, or None if the API cannot create it."""
    types = [vdev.rpartition("-")[0] for vdev in vdevs]
    if len(types) == 1:
        return _RAID_LEVELS.get(types[0])
    return "raid10" if set(types) == {"mirror"} and all(len(devices) == 2 for devices in vdevs.values()) else None


def _read_thin_pools(lines: list[list[str]]) -> Iterator[_Pool]:
    """Reads "lvmthin GROUP POOL DEVICE", of which there is one line for each disk of the volume group."""
    pools: dict[tuple[str, str], list[str]] = {}
    for group, pool, device in _select_lines(lines, "lvmthin", count=3):
        pools.setdefault((group, pool), []).append(device)
    for (group, pool), devices in pools.items():
        if group == pool and len(devices) == 1:
            yield "lvmthin", pool, {"device": devices[0]}
        else:
            yield "lvmthin", f"{group}/{pool}", None


def _read_directories(facts: Facts, lines: list[list[str]]) -> Iterator[_Pool]:
    """Reads "directory NAME FILESYSTEM DEVICE"."""
    for name, filesystem, device in _select_lines(lines, "directory", count=3):
        yield "directory", name, {"device": find_whole_disk(facts, device), "filesystem": filesystem}
