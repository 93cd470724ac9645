"""How a node is installed: `[install]` with what the node's own table states instead, and what follows from both."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.document.source import Path
from pvegen.describe.model.install import Install

LVM = ("ext4", "xfs")
# get_min_disks of proxmox-installer-common.
LEAST_DISKS = {"raid0": 1, "raid1": 2, "raid10": 4, "raidz-1": 3, "raidz-2": 4, "raidz-3": 5}


def has_install_settings(table: Install | None) -> bool:
    """Whether a table says anything."""
    return table is not None and bool(table.list_explicit_keys())


def is_installation_described(view: View) -> bool:
    """Whether the description says how nodes are installed."""
    return any(map(has_install_settings, (view.description.install, *(node.node.install for node in view.nodes))))


class Installation(NamedTuple):
    """What the installer is told of one node.

    nic: the NIC that has the address until the node's script has run, by its name or its MAC address; disks: names, or
    PROPERTY=VALUE; raid: None where it has to be stated, "" where the file system has none.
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


def derive_installation(view: View, node: NodeView) -> Installation:
    """What is stated for a node, and what holds where nothing is."""
    found = {name: _get_install_value(view, node, name) for name in Install.KEYS}
    filesystem = found["filesystem"] or "ext4"
    usual = "" if filesystem in LVM else {1: "raid0", 2: "raid1"}.get(len(found["disks"]))
    return Installation(
        found["country"],
        found["keyboard"] or "en-us",
        found["mailto"],
        filesystem,
        found["raid"] or usual,
        found["disks"],
        _select_installer_nic(node, found["nic_names"]),
        found["nic_names"],
        found["first_boot"],
    )


def locate_install_key(view: View, node: NodeView, key: str) -> Path:
    """Where a node's value of a key stands, or should."""
    own = node.node.install
    if has_install_settings(own) and (
        getattr(own, key) not in (None, ()) or not has_install_settings(view.description.install)
    ):
        return (*node.path, "install", key)
    return ("install", key)


def _get_install_value(view: View, node: NodeView, key: str) -> Any:
    table = node.node.install if locate_install_key(view, node, key)[0] == "node" else view.description.install
    return getattr(table, key) if table is not None else Install.KEYS[key].default


def list_lower_interfaces(node: NodeView) -> list[Interface]:
    """What the node's own address stands on, from above: the first NIC is the last of them.

    In a wrong description it may stand on itself.
    """
    found: list[Interface] = []
    interface: Interface | None = node.main
    while interface is not None and interface not in found:
        found.append(interface)
        lower = interface.bond_primary or next(iter(interface.lowers), "")
        interface = node.interface(lower)
    return found


def _select_installer_nic(node: NodeView, names: tuple[Any, ...]) -> str:
    """By its MAC address where one is stated: names may be others in the installer."""
    if node.node.mac:
        return node.node.mac
    name = list_lower_interfaces(node)[-1].name
    return next((one.mac for one in names if one.name == name), name)
