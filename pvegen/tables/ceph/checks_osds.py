"""Checks the DB and WAL devices of [[node.osd]]. The checks of local disks report a disk that has another use too."""

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path
from pvegen.tables.ceph.model import OSD_DEVICE_KEYS, Osd

# Early versions of Proxmox VE 6 have other names for the size options.
_SINCE = "7.0"


def check_osd_devices(context: CheckContext) -> None:
    """Checks the DB and WAL keys of each OSD."""
    for node in context.view.nodes:
        for number, osd in enumerate(node.node.osd):
            _check_osd(context, (*node.path, "osd", number), osd)


def _check_osd(context: CheckContext, here: Path, osd: Osd) -> None:
    devices = osd.get_devices()
    for key in OSD_DEVICE_KEYS:
        size_key = f"{key}_size"
        if not context.is_valid((*here, key), (*here, size_key)):
            return
        if key in devices and context.target_lacks_feature(_SINCE):
            context.report("target_lacks_option", (*here, key), underline="key", key=key, since=_SINCE)
        elif key not in devices and getattr(osd, size_key):
            context.report("key_requires_other_key", (*here, size_key), underline="key", key=size_key, keys=[key])
    if osd.wal_dev and osd.wal_dev == osd.db_dev:
        context.report("osd_wal_on_db_device", (*here, "wal_dev"))
