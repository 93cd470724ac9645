"""The volumes and devices that tie a guest to its node."""

import re
from typing import Any

from .cluster import HERE, PVE, is_at_least, read_members, read_sections, read_text
from .guest import Guest

DRIVE = re.compile(r"(ide|sata|scsi|virtio|efidisk|tpmstate|unused)\d+|vmstate")
MOUNT_POINT = re.compile(r"rootfs|(mp|unused)\d+")
SHARED_TYPES = {"nfs", "cifs", "rbd", "cephfs", "iscsi", "iscsidirect", "nvmeof", "glusterfs", "zfs", "pbs"}
MAPPING_FILES = {"usb": "usb", "hostpci": "pci", "virtiofs": "directory"}


def parse_properties(text: str) -> dict[str, str]:
    """Parse "value,key=value,...". The value without a key is returned under ""."""
    return {key: value for key, _, value in (part.rpartition("=") for part in text.split(","))}


def read_storage(name: str) -> dict[str, str]:
    """Return the properties of a storage. One that storage.cfg lacks is local and available on all nodes."""
    for kind, key, values in read_sections("storage.cfg"):
        if key == name:
            return {"shared": str(int(kind in SHARED_TYPES)), **values, "type": kind}
    return {"shared": "0", "type": "dir"}


def list_volumes(guest: Guest) -> dict[str, dict[str, Any]]:
    """Return the attributes of each volume of a VM, also of its snapshots (PVE::QemuServer::foreach_volid)."""
    volumes: dict[str, dict[str, Any]] = {}
    for snapshot, config in guest.read_sections().items():
        for key in filter(DRIVE.fullmatch, config):
            drive = parse_properties(config[key])
            volid = drive.get("") or drive["file"]
            volume = volumes.setdefault(volid, {"volid": volid, "is_attached": 0})
            volume["cdrom"] = int(drive.get("media") == "cdrom")
            volume["shared"] = int(drive.get("shared") == "1")
            volume["replicate"] = int(drive.get("replicate") != "0")
            volume["is_unused"] = int(key.startswith("unused"))
            volume["is_vmstate"] = int(key == "vmstate")
            volume["is_tpmstate"] = int(key == "tpmstate0")
            if is_at_least(9):
                volume["is_cloudinit"] = int("cloudinit" in volid)
            if not volume["is_unused"] and not volume["is_vmstate"]:
                volume["drivename"] = key
            if size := re.fullmatch(r"(\d+)([KMGT]?)", drive.get("size", "")):
                volume["size"] = int(size[1]) << 10 * " KMGT".index(size[2] or " ")
            if snapshot:
                volume.setdefault("referenced_in_snapshot", {})[snapshot] = 1
            elif not volume["is_unused"]:
                volume["is_attached"] = 1
    return volumes


def find_storage_name(volid: str) -> str:
    """Return the storage of a volume ID; empty for a path, "cdrom" and "none"."""
    return volid.partition(":")[0] if re.match(r"[a-z][\w.-]*:", volid, re.I) else ""


def list_local_volumes(guest: Guest) -> list[dict[str, Any]]:
    """PVE::API2::Qemu, $check_vm_disks_local."""
    return [
        volume
        for volid, volume in list_volumes(guest).items()
        if volid != "none" and not volume["shared"] and read_storage(find_storage_name(volid))["shared"] != "1"
    ]


def list_unavailable_storages(guest: Guest, node: str) -> list[str]:
    """Return the guest's storages that NODE does not have (PVE::QemuServer::check_local_storage_availability)."""
    pattern = DRIVE if guest.kind == "vm" else MOUNT_POINT
    names = {find_storage_name(value) for key, value in guest.read_config().items() if pattern.fullmatch(key)} - {""}
    missing = ["san"] if guest.has_marker(f"not on {node}") else []
    for name in names:
        storage = read_storage(name)
        if storage.get("disable") == "1" or node not in storage.get("nodes", node).split(","):
            missing.append(name)
    return sorted(missing)


def list_mapped_devices(guest: Guest) -> dict[str, dict[str, Any]]:
    """Return the devices that use a cluster-wide mapping (PVE::QemuMigrate::Helpers::check_local_resources)."""
    mapped: dict[str, dict[str, Any]] = {}
    for key, value in guest.read_config().items():
        kind, device = key.rstrip("0123456789"), parse_properties(value)
        name = device.get("dirid", device.get("")) if kind == "virtiofs" else device.get("mapping")
        if kind in MAPPING_FILES and name:
            mapped[key] = {"name": name}
            if re.search(r"live-migration-capable( 1)?$", _read_mapping(key, name), re.M):
                mapped[key]["live-migration"] = 1
    return mapped


def _read_mapping(key: str, name: str) -> str:
    text = read_text(PVE / "mapping" / f"{MAPPING_FILES[key.rstrip('0123456789')]}.cfg")
    found = re.search(rf"^{re.escape(name)}\n((?:[ \t].*\n)*)", text, re.M)
    return found[1] if found else ""


def list_unmapped_devices(guest: Guest, node: str) -> list[str]:
    """Return the mapped devices whose mapping has no entry for NODE."""
    mapped = list_mapped_devices(guest)
    return [
        key for key in mapped if not re.search(rf"\bnode={node}(,|$)", _read_mapping(key, mapped[key]["name"]), re.M)
    ]


def list_local_devices(guest: Guest) -> list[str]:
    """Return the devices that prevent a migration, mapped ones included (check_local_resources)."""
    mapped = list_mapped_devices(guest)
    found = []
    for key, value in guest.read_config().items():
        if not re.fullmatch(r"(usb|hostpci|serial|parallel|virtiofs)\d+|ivshmem", key):
            continue
        if value == "socket" or re.match(r"(host=)?spice\b", value):
            continue
        if key.startswith("hostpci") and key in mapped and ("live-migration" in mapped[key] or not guest.is_running()):
            continue
        found.append(key)
    return found


def list_other_nodes() -> list[str]:
    return [node for node in read_members() if node != HERE]
