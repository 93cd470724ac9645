"""Imports a node's OSDs into `ceph_disks` and `[[node.osd]]`, with comments on what a new OSD would lack.

An OSD has a data volume, whose role is "block", and may have "db" and "wal" volumes. Each is in an LVM volume group.

The parameter `ceph` has the lines ("facts") that probe.sh has printed on the node, by topic:

- "volume": the fields of `_Volume`, such as "block 3 /dev/disk/by-id/ata-X ceph-UUID 0 ssd 931".
- "osd-host", "osd-class": the number of an OSD, and the node that last ran it or its present device class.
- "partition": the data partition of an OSD that the old tool ceph-disk has created.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.describe.model.kinds_cluster import CEPH_DISK
from pvegen.probe import import_message
from pvegen.probe.devices import find_other_member, find_whole_disk
from pvegen.probe.facts import Facts


class _Volume(NamedTuple):
    """The words of a "ceph volume" fact: one device of a logical volume. A missing value is "-"."""

    role: str
    osd: str
    device: str
    group: str
    encrypted: str
    device_class: str
    gib: str = "-"  # Older probes printed no size.


def import_osds(facts: Facts, ceph: dict[str, list[str]]) -> tuple[dict[str, Any], list[str]]:
    """Returns the keys `ceph_disks` and `osd` for the node's table, and comments for the description."""
    volumes = [_Volume(*words) for words in map(str.split, ceph.get("volume", ())) if len(words) in (6, 7)]
    hosts = _index_by_osd(ceph.get("osd-host", []))
    classes = _index_by_osd(ceph.get("osd-class", []))

    # Older probes printed only "disk".
    disks = list(ceph.get("disk", ()))
    comments = []
    settings: dict[str, dict[str, Any]] = {}
    for partition in ceph.get("partition", ()):
        disks.append(find_whole_disk(facts, partition))
        comments.append(import_message("osd_of_ceph_disk", node=facts.node, device=partition))

    for volume in volumes:
        if owner := find_other_member(facts, hosts.get(volume.osd, "")):
            comments.append(import_message("osd_of_other_node", node=facts.node, owner=owner, **volume._asdict()))
            continue
        if volume.role != "block":
            if not _is_describable_device(volume, volumes):
                comments.append(import_message("osd_auxiliary", node=facts.node, **volume._asdict()))
            continue
        differences = list(_list_differences(volume, volumes))
        comments += [import_message(key, node=facts.node, **volume._asdict()) for key in differences]
        if "osd_in_group" not in differences:
            disks.append(volume.device)
            settings[volume.device] = _get_settings(volume, classes) | _get_device_settings(volume.osd, volumes)

    keys: dict[str, list[Any]] = {"ceph_disks": [], "osd": []}
    for disk in dict.fromkeys(disks):
        if not is_valid_for_value_type(CEPH_DISK, disk):
            comments.append(import_message("osd_unstable", node=facts.node, device=disk))
        elif settings.get(disk):
            keys["osd"].append({"dev": disk, **settings[disk]})
        else:
            keys["ceph_disks"].append(disk)
    return {key: value for key, value in keys.items() if value}, comments


def _index_by_osd(lines: list[str]) -> dict[str, str]:
    """Parses lines of the form "OSD VALUE"."""
    return dict(words for words in map(str.split, lines) if len(words) == 2)


def _get_settings(volume: _Volume, classes: dict[str, str]) -> dict[str, Any]:
    """Returns the settings that were chosen for an OSD. Its class may have changed since, which CLASSES shows."""
    settings: dict[str, Any] = {}
    if volume.device_class not in ("-", "None"):
        settings["crush_device_class"] = classes.get(volume.osd, volume.device_class)
    return settings | ({"encrypted": True} if volume.encrypted == "1" else {})


def _get_device_settings(osd: str, volumes: list[_Volume]) -> dict[str, Any]:
    """Returns the keys for an OSD's DB and WAL volumes."""
    settings: dict[str, Any] = {}
    for volume in volumes:
        if volume.osd == osd and _is_describable_device(volume, volumes):
            settings[f"{volume.role}_dev"] = volume.device
            if volume.gib.isdigit() and int(volume.gib):
                settings[f"{volume.role}_dev_size"] = int(volume.gib)
    return settings


def _is_describable_device(volume: _Volume, volumes: list[_Volume]) -> bool:
    """Returns whether the volume is a DB or WAL volume that `db_dev` or `wal_dev` would create in this form."""
    if volume.role not in ("db", "wal") or not _has_standard_group(volume, volumes):
        return False

    data_volumes = [other for other in volumes if other.role == "block" and other.osd == volume.osd]
    if not data_volumes or any(_list_differences(data_volumes[0], volumes)):
        return False

    on_same_device = [other for other in volumes if other.device == volume.device and other != volume]
    if any(other.role not in ("db", "wal") for other in on_same_device):
        return False
    # The WAL of an OSD cannot be described on its DB device.
    if any(other.osd == volume.osd and other.role == "db" for other in on_same_device):
        return False
    return is_valid_for_value_type(CEPH_DISK, volume.device)


def _has_standard_group(volume: _Volume, volumes: list[_Volume]) -> bool:
    """Returns whether its group has one disk and a name like ceph-UUID (create_vg in ceph_volume/api/lvm.py)."""
    devices = {other.device for other in volumes if other.group == volume.group}
    return volume.group.startswith("ceph-") and len(devices) == 1


def _list_differences(volume: _Volume, volumes: list[_Volume]) -> Iterator[str]:
    """Yields the message key of each way in which a data volume differs from one of `pveceph osd create DEVICE`."""
    if not _has_standard_group(volume, volumes):
        yield "osd_in_group"
    elif any(other.device == volume.device and other.osd != volume.osd for other in volumes):
        yield "osd_shares_disk"
