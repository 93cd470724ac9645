"""ceph-volume, and what ceph-bluestore-tool shows of its disks, which are those of `blockdevices`.

tests/lab/test_ceph.py interrupts the real programs at the same stages.
"""

import json
import re
import subprocess
import uuid
from pathlib import Path
from typing import Any, NamedTuple

from .blockdevices import list_disks, read_disk, write_disk
from .cephmon import Ceph
from .lvm import get_free_bytes
from .settings import die, nodename

INTERRUPT = Path("/var/lib/standin/interrupt-osd-create")
"""If this file exists, the creation of an OSD ends after the stage that it names."""
LOCAL_SETTINGS = Path("/etc/ceph/ceph.conf")


def install_unit(name: str, daemon: str = "") -> None:
    """Writes the unit of a daemon, such as "osd.1". The mock of systemd has no templates."""
    hooks = f"ExecStart=/usr/bin/ceph mock start {daemon} {nodename()}\nExecStop=/usr/bin/ceph mock stop {daemon}\n"
    text = f"[Service]\nType=oneshot\nRemainAfterExit=yes\n{hooks if daemon else ''}[Install]\nWantedBy=multi-user.target\n"
    Path(f"/usr/lib/systemd/system/{name}.service").write_text(text)


def systemctl(*words: str) -> None:
    subprocess.run(["systemctl", *words], check=True, stdin=subprocess.DEVNULL)


class SharedVolume(NamedTuple):
    """A DB or WAL volume."""

    device: str
    role: str
    name: str


def _end_stage(stage: str) -> None:
    if INTERRUPT.exists() and INTERRUPT.read_text() == stage:
        die("interrupted\n")


def create_shared_volume(device: str, role: str, gib: int) -> SharedVolume:
    """$create_part_or_lv of createosd in PVE/API2/Ceph/OSD.pm, which runs before ceph-volume. It sets no tags."""
    disk = read_disk(device)
    if "partitions" in disk:
        raise AssertionError(f"pveceph would add a partition to {device}")
    if not disk:
        # lvm_create_volume_group in PVE::Storage::LVMPlugin runs pvcreate, and then vgcreate.
        write_disk(device, {"other": "LVM2_member"})
        _end_stage("shared-pv")
        disk = {"group": f"ceph-{uuid.uuid4()}", "shared": {}, "host": nodename()}
        write_disk(device, disk)
        _end_stage("shared-group")
    if not disk.get("group", "").startswith("ceph-"):
        die(f"no ceph vg found on '{device}'\n")
    if get_free_bytes(disk) < gib << 30:
        die(f"lvcreate '{disk['group']}' error: insufficient free space\n")
    name = f"osd-{role}-{uuid.uuid4()}"
    disk["shared"][name] = {"gib": gib, "tags": ""}
    write_disk(device, disk)
    _end_stage("shared-volume")
    return SharedVolume(device, role, name)


def create_osd(path: str, fsid: str, volumes: list[SharedVolume]) -> None:
    """ceph_volume/devices/lvm/prepare.py, prepare; then activate. setup_device tags the DB and WAL volumes first."""
    ceph, osd_uuid = Ceph(), str(uuid.uuid4())
    number = ceph.register_osd(osd_uuid)["id"]
    ceph.save()
    tags = f"ceph.cluster_fsid={fsid},ceph.osd_fsid={osd_uuid},ceph.osd_id={number},ceph.type="
    stages: dict[str, Any] = {
        "registered": None,
        "group": f"ceph-{uuid.uuid4()}",
        "volume": f"osd-block-{osd_uuid}",
        "shared-tags": None,
        "tags": "".join(f"ceph.{volume.role}_uuid={volume.name}," for volume in volumes) + f"{tags}block",
        "formatted": True,
    }
    for stage, value in stages.items():
        if value:
            write_disk(path, read_disk(path) | {stage: value, "host": nodename()})
        elif stage == "shared-tags":
            for volume in volumes:
                disk = read_disk(volume.device)
                disk["shared"][volume.name]["tags"] = tags + volume.role
                write_disk(volume.device, disk)
        _end_stage(stage)
    activate_osd(str(number), osd_uuid)


def activate_osd(number: str, osd_uuid: str) -> None:
    """ceph_volume/devices/lvm/activate.py, activate_bluestore."""
    disks = [disk for _, disk in list_disks()]
    data = next((disk for disk in disks if disk.get("formatted") and osd_uuid in disk["tags"]), None)
    if data is None:
        die("-->  RuntimeError: command returned non-zero exit status: 1\n", 1)
    if not LOCAL_SETTINGS.exists():
        die(f"-->  ConfigurationError: Unable to load expected Ceph config at: {LOCAL_SETTINGS}\n", 1)
    Path(f"/var/lib/ceph/osd/ceph-{number}").mkdir(parents=True, exist_ok=True)
    for role, name in re.findall(r"ceph\.(db|wal)_uuid=([^,]*)", data["tags"]):
        if not any(name in disk.get("shared", {}) for disk in disks):
            die(f"-->  RuntimeError: could not find {role} with uuid {name}\n", 1)
    install_unit(f"ceph-volume@lvm-{number}-{osd_uuid}")
    install_unit(f"ceph-osd@{number}", f"osd.{number}")
    systemctl("enable", f"ceph-volume@lvm-{number}-{osd_uuid}")
    systemctl("start", f"ceph-osd@{number}")


def remove_volumes(osd_uuid: str) -> bool:
    """`ceph-volume lvm zap --destroy` for one OSD. Returns whether it had any volume."""
    disks = [(device, disk) for device, disk in list_disks() if osd_uuid in json.dumps(disk)]
    for device, disk in disks:
        kept = {name: volume for name, volume in disk.get("shared", {}).items() if osd_uuid not in volume["tags"]}
        write_disk(device, disk | {"shared": kept} if kept else {"data": True})
    return bool(disks)


def ceph_volume(words: list[str]) -> None:
    if words[:2] == ["lvm", "activate"]:
        activate_osd(*words[2:])
    elif words[:3] == ["lvm", "zap", "--destroy"]:
        write_disk(words[3], {"data": True} if "volume" in read_disk(words[3]) else {"other": "LVM2_member"})
    else:
        die("ceph-volume: invalid arguments\n", 2)


def ceph_bluestore_tool(words: list[str]) -> None:
    assert words[:2] == ["show-label", "--dev"], words
    if not any(disk.get("formatted") and words[2].endswith(disk["volume"]) for _, disk in list_disks()):
        die(f"unable to read label for {words[2]}: (2) No such file or directory\n", 1)
    print(json.dumps({words[2]: {"mkfs_done": "yes", "ready": "ready"}}, indent=4))
