"""Derives a node's installer settings from `[install]` and the node's own `[node.install]` table."""

import re
from typing import Any, NamedTuple

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.document.source import Path
from pvegen.pve.disks import convert_to_path_tag
from pvegen.pve.versions import parse_version
from pvegen.tables.install.kinds import SERIAL_PREFIXES, NicName
from pvegen.tables.install.model import ZFS_OPTIONS, Install

LVM = ("ext4", "xfs")
"""The file systems that the installer puts on LVM."""
BOND_AND_VLAN_SINCE = "9.3"
"""The first ISO whose installer, 9.2.13, sets up a bond and a VLAN. It also reserves their names."""
_RAID_BY_DISK_COUNT = {1: "raid0", 2: "raid1"}
# get_min_disks of proxmox-installer-common.
LEAST_DISKS = {"raid0": 1, "raid1": 2, "raid10": 4, "raidz-1": 3, "raidz-2": 4, "raidz-3": 5}


def has_install_settings(table: Install | None) -> bool:
    """Return whether an install table sets any key."""
    return table is not None and bool(table.list_explicit_keys())


def is_installation_described(view: View) -> bool:
    """Return whether the description has installer settings for any node."""
    return any(map(has_install_settings, (view.description.install, *(node.node.install for node in view.nodes))))


class Installation(NamedTuple):
    """The Proxmox VE installer settings of one node.

    - `nic`: the name or MAC address of the NIC that has the node's IP address until the node's setup script has run.
    - `disks`: device names or PROPERTY=VALUE filters.
    - `raid`: the RAID level; None if the description must set it, and "" if the file system has no RAID.
    - `disk_options`: the described options of the file system.
    """

    country: str | None
    keyboard: str
    mailto: str | None
    filesystem: str
    raid: str | None
    disks: tuple[str, ...]
    nic: str
    nic_names: tuple[Any, ...]
    first_boot: str | None
    disk_options: dict[str, Any]
    iso_version: str | None

    @property
    def has_bond_and_vlan(self) -> bool:
        """Whether the ISO is known to accept the sections [network.bond] and [network.vlan]."""
        return parse_version(self.iso_version or "") >= parse_version(BOND_AND_VLAN_SINCE)


def derive_installation(view: View, node: NodeView) -> Installation:
    """Return a node's installer settings with the defaults filled in."""
    values = {name: _get_install_value(view, node, name) for name in Install.KEYS}
    filesystem = values["filesystem"] or "ext4"
    default_raid = "" if filesystem in LVM else _RAID_BY_DISK_COUNT.get(len(values["disks"]))
    return Installation(
        country=values["country"],
        keyboard=values["keyboard"] or "en-us",
        mailto=values["mailto"],
        filesystem=filesystem,
        raid=values["raid"] or default_raid,
        disks=values["disks"],
        nic=_select_installer_nic(node, values["nic_names"]),
        nic_names=values["nic_names"],
        first_boot=values["first_boot"],
        disk_options={name: values[name] for name in ("hdsize", *ZFS_OPTIONS) if values[name] is not None},
        iso_version=values["iso_version"],
    )


def locate_install_key(view: View, node: NodeView, key: str) -> Path:
    """Return the description key path at which a node's installer setting is defined, or should be added."""
    if has_install_settings(node.node.install):
        is_set_by_node = getattr(node.node.install, key) not in (None, ())
        if is_set_by_node or not has_install_settings(view.description.install):
            return (*node.path, "install", key)
    return ("install", key)


def _get_install_value(view: View, node: NodeView, key: str) -> Any:
    table = node.node.install if locate_install_key(view, node, key)[0] == "node" else view.description.install
    return getattr(table, key) if table is not None else Install.KEYS[key].default


def get_slot_tag(disk: str) -> str | None:
    """Return the ID_PATH_TAG of the slot that an item of `disks` selects, or None if it selects no slot."""
    key, _, value = disk.partition("=")
    return convert_to_path_tag(value) if key in ("ID_PATH", "ID_PATH_TAG") else None


def fits_any_machine(settings: Installation) -> bool:
    """Return whether the answer file also installs, and so erases, another machine of the same model.

    The installer stops before it writes if no NIC has the MAC address (get_network_settings), or if it finds too few
    disks for the RAID level.
    """
    has_mac = ":" in settings.nic
    found_anywhere = [disk for disk in settings.disks if not disk.startswith(SERIAL_PREFIXES)]
    return not has_mac and len(found_anywhere) >= LEAST_DISKS[settings.raid or "raid0"]


def has_data_disks(view: View, node: NodeView) -> bool:
    """Return whether the description gives the node disks or LUNs besides its system disks."""
    own = node.node
    if own.ceph_disks or own.osd or own.zfs or own.lvmthin or own.directory:
        return True
    for storage in view.description.storage:
        if not storage.is_enabled_on(node.name):
            continue
        # The installer creates the volume group pve, or the pool rpool.
        if storage.type in ("lvm", "lvmthin") and storage.vgname not in (None, "pve"):
            return True
        if storage.type == "zfspool" and (storage.pool or "rpool").partition("/")[0] != "rpool":
            return True
        # An iSCSI adapter shows LUNs to the installer. A mount point that is not shared is usually a disk.
        if storage.type == "iscsi" or (storage.is_mountpoint and not storage.shared):
            return True
    return False


def list_lower_interfaces(node: NodeView) -> list[Interface]:
    """Return the stack of interfaces that carries a node's main IP address, such as bridge, bond, first NIC.

    The list ends early if an invalid description stacks the interfaces in a loop.
    """
    stack: list[Interface] = []
    interface: Interface | None = node.main
    while interface is not None and interface not in stack:
        stack.append(interface)
        lower = interface.bond_primary or next(iter(interface.lowers), "")
        interface = node.interface(lower)
    return stack


def list_named_nics(node: NodeView) -> list[str]:
    """Return the NICs that the description refers to by name, not by MAC address."""
    return [interface.name for interface in node.interfaces if interface.kind == "nic" and ":" not in interface.name]


def is_positional_name(name: str) -> bool:
    """Return whether this is a name such as nic0, which exists only after pinning.

    The installer then gives one to each unmapped NIC, by its position (NetworkOptions::defaults_from).
    """
    return re.fullmatch(r"nic[0-9]+", name) is not None


def list_pinned_names(node: NodeView, settings: Installation) -> tuple[NicName, ...]:
    """Return the NIC names that the answer file assigns: `nic_names`, or else a positional name for the NIC with `mac`.

    `mac` is not enough for a bond, where it can be that of any member, or if pinning would rename a described NIC.
    """
    if settings.nic_names or not node.node.mac:
        return settings.nic_names
    stack = list_lower_interfaces(node)
    name = stack[-1].name
    has_bond = any(interface.kind == "bond" for interface in stack)
    are_names_positional = all(map(is_positional_name, [name, *list_named_nics(node)]))
    if has_bond or not are_names_positional:
        return ()
    return (NicName(name, node.node.mac),)


def _select_installer_nic(node: NodeView, names: tuple[Any, ...]) -> str:
    """Return the installer's NIC, preferably as a MAC address because the installer may use other names."""
    if node.node.mac:
        return node.node.mac
    name = list_lower_interfaces(node)[-1].name
    return next((nic.mac for nic in names if nic.name == name), name)
