"""Checks that the installer gets all the settings that it requires and none that it rejects.

A target's `answers_from` and `pins_nics_from` are the first installer versions that support pvegen's answer files and
fixed NIC names, or "" if none does. `node.main.keep` means that the description leaves the node's address as it is.
"""

import re
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.network import Network
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference, VerbatimText
from pvegen.pve.versions import parse_version
from pvegen.tables.install.derivation import (
    BOND_AND_VLAN_SINCE,
    LEAST_DISKS,
    LVM,
    Installation,
    derive_installation,
    get_slot_tag,
    has_install_settings,
    is_installation_described,
    list_named_nics,
    list_pinned_names,
    locate_install_key,
)
from pvegen.tables.install.kinds import SERIAL_PREFIXES, NicName
from pvegen.tables.install.model import ZFS_OPTIONS, Install

# NetworkInterfacePinningOptions::verify in proxmox-installer-common.
_RESERVED_NIC_NAME = re.compile(r"(bond|vlan|vmbr)[0-9]+")


def check_installer_settings(context: CheckContext) -> None:
    """Check that the nodes' OS has an automated installer, and that each node's installer settings are valid."""
    view = context.view
    if not is_installation_described(view) or context.target is None:
        return
    if not context.target.release["answers_from"]:
        tables: dict[Path, Install | None] = {("install",): view.description.install}
        tables |= {(*node.path, "install"): node.node.install for node in view.nodes}
        path = next(path for path, table in tables.items() if has_install_settings(table))
        context.report("target_lacks_answer_files", path, underline="key")
        return

    node_by_serial: dict[str, int] = {}
    macs: dict[str, Path] = {}
    for node in view.nodes:
        settings = derive_installation(view, node)
        _check_required_install_keys(context, node, settings)
        _check_installer_network(context, node)
        _check_install_disks(context, node, settings, node_by_serial)
        _check_zfs_options(context, node, settings)
        _check_nic_names(context, node, settings, macs)
        _check_iso_version(context, node, settings)


def _are_install_keys_valid(context: CheckContext, node: NodeView, *names: str) -> bool:
    """Return whether these installer settings were parsed without errors, in both [install] and [node.install]."""
    return all(context.is_valid(("install", name), (*node.path, "install", name)) for name in names)


def _check_required_install_keys(context: CheckContext, node: NodeView, settings: Installation) -> None:
    """Report the settings that the installer requires and the description lacks."""
    wanted: list[tuple[Path, object]] = [
        (locate_install_key(context.view, node, name), getattr(settings, name))
        for name in ("country", "mailto", "disks")
    ]
    wanted.append((("network", "gateway"), node.main.gateway or node.main.keep))
    wanted.append((("network", "nameservers"), context.description.network.nameservers))
    for path, value in wanted:
        if not value and context.is_valid(path):
            _report_missing_install_keys(context, path)


def _report_missing_install_keys(context: CheckContext, path: Path) -> None:
    key = str(path[-1])
    example = (Network if path[0] == "network" else Install).KEYS[key].example
    context.report(
        "missing_installer_key",
        path,
        key=key,
        table=format_table_name(path[:-1]),
        example=VerbatimText(f"{key} = {example}"),
    )


def _check_installer_network(context: CheckContext, node: NodeView) -> None:
    """Check that the Proxmox VE installer gets an address for the node."""
    path: Path = (*node.path, "address")
    if node.main.keep and context.is_valid(path):
        context.report("kept_address_for_installation", path, node=node.name)


def _check_install_disks(
    context: CheckContext, node: NodeView, settings: Installation, node_by_serial: dict[str, int]
) -> None:
    path = locate_install_key(context.view, node, "disks")
    if not settings.disks or not _are_install_keys_valid(context, node, "disks"):
        return

    properties = [disk.partition("=")[0] for disk in settings.disks if "=" in disk]
    slots = [tag for tag in map(get_slot_tag, settings.disks) if tag]
    if properties and len(properties) < len(settings.disks):
        context.report("disk_names_mixed_with_properties", path)
    elif len(set(properties)) < len(properties):
        repeated = next(name for number, name in enumerate(properties) if name in properties[:number])
        context.report("disk_property_used_twice", path, name=repeated)
    elif len(slots) == 2 and slots[0] == slots[1]:
        context.report("install_slot_used_twice", path)
    _check_raid_disk_count(context, node, settings, path)

    for number, disk in enumerate(settings.disks):
        if not disk.startswith(SERIAL_PREFIXES):
            continue
        first_node_index = node_by_serial.setdefault(disk, node.index)
        if first_node_index != node.index:
            context.report("install_disk_on_several_nodes", (*path, number), value=disk)


def _check_raid_disk_count(context: CheckContext, node: NodeView, settings: Installation, disks: Path) -> None:
    """Check that the file system supports the RAID level and the number of disks."""
    path = locate_install_key(context.view, node, "raid")
    if not _are_install_keys_valid(context, node, "raid", "filesystem"):
        return

    count = len(settings.disks)
    facts: dict[str, Any] = {"filesystem": settings.filesystem, "raid": settings.raid, "count": count}
    if settings.filesystem in LVM:
        if settings.raid:
            context.report("raid_level_not_for_file_system", path, **facts)
        elif count > 1:
            context.report("single_disk_file_system_on_several_disks", disks, **facts)
    elif settings.raid is None:
        _report_missing_install_keys(context, (*disks[:-1], "raid"))
    elif settings.filesystem == "btrfs" and settings.raid.startswith("raidz"):
        context.report("raid_level_not_for_file_system", path, **facts)
    elif count < LEAST_DISKS[settings.raid] or (settings.raid == "raid10" and count % 2):
        context.report("wrong_install_disk_count", disks, least=LEAST_DISKS[settings.raid], **facts)


def _check_zfs_options(context: CheckContext, node: NodeView, settings: Installation) -> None:
    """Report the options of ZFS on a node that is installed on another file system."""
    if settings.filesystem == "zfs" or not _are_install_keys_valid(context, node, "filesystem"):
        return
    zfs_keys = [key for key in ZFS_OPTIONS if key in settings.disk_options]
    for key in zfs_keys:
        path = locate_install_key(context.view, node, key)
        context.report("installer_option_needs_zfs", path, underline="key", key=key, filesystem=settings.filesystem)


def _check_nic_names(context: CheckContext, node: NodeView, settings: Installation, macs: dict[str, Path]) -> None:
    """Check that nic_names covers every NIC that the node uses, with no duplicate names or MAC addresses."""
    path = locate_install_key(context.view, node, "nic_names")
    if not settings.nic_names or not _are_install_keys_valid(context, node, "nic_names"):
        return
    assert context.target is not None
    if not context.target.release["pins_nics_from"]:
        context.report("target_lacks_nic_naming", path, underline="key")
        return

    names: dict[str, Path] = {}
    for number, nic in enumerate(settings.nic_names):
        assert isinstance(nic, NicName)
        here: Path = (*path, number)
        for value, first_paths in ((nic.name, names), (nic.mac, macs)):
            if value in first_paths:
                context.report("duplicate_nic_name_or_mac", here, value=value, first=LineReference(first_paths[value]))
            first_paths.setdefault(value, here)
        if _RESERVED_NIC_NAME.fullmatch(nic.name):
            problem = "reserved_nic_name" if settings.has_bond_and_vlan else "nic_name_reserved_by_newer_iso"
            context.report(problem, here, name=nic.name, version=BOND_AND_VLAN_SINCE)

    if unnamed := [name for name in list_named_nics(node) if name not in names]:
        context.report("nic_missing_from_nic_names", path, node=node.name, names=unnamed)


def _check_iso_version(context: CheckContext, node: NodeView, settings: Installation) -> None:
    """Check that the ISO installs the target's major version, and accepts the node's answer file."""
    if not settings.iso_version:
        return
    assert context.target is not None
    release = context.target.release
    least = (list_pinned_names(node, settings) and release["pins_nics_from"]) or release["answers_from"]
    version, least_version = parse_version(settings.iso_version), parse_version(least)
    if version < least_version or version[0] != least_version[0]:
        path = locate_install_key(context.view, node, "iso_version")
        context.report("unsuitable_iso_version", path, version=settings.iso_version, least=least)
