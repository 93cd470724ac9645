"""Pools on a node's own disks, and the limit of the ZFS cache."""

from pvegen.tables.keys import Deletion, Outline, TableKeys

_KEYS = ("node.zfs", "node.lvmthin", "node.directory", "node.zfs_arc_max")


class Keys(TableKeys):
    OUTLINE = Outline(
        deletions=tuple(Deletion(key, fate="stays") for key in _KEYS),
        further_keys=_KEYS,
        # No disk may be used twice, by a pool, an OSD or the installer.
        also_used_by=("node.ceph_disks", "node.osd"),
    )
