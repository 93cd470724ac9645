"""Answer files of Proxmox VE's installer: what a description says, in the spelling of the target's series."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.checks.names import is_installer_timezone
from pvegen.describe.derivation.installation import Installation, derive_installation
from pvegen.describe.derivation.views import NodeView, View
from pvegen.targets import Target


class RootLogin(NamedTuple):
    """How root gets into a node that is just installed; neither stands in a description.

    password: its hash, as crypt(5) has it; keys: public ssh keys.
    """

    password: str
    keys: list[str]


def render_answer_file(view: View, target: Target, node: NodeView, login: RootLogin) -> str:
    """The text of one node's answer file."""
    import tomli_w

    found = derive_installation(view, node)
    # Sections and the properties of udev have one spelling, whatever the installer.
    sections = {
        "global": _apply_key_spelling(_build_global_section(view, target, node, found, login), target),
        "network": _build_network_section(view, node, found),
        "disk-setup": _apply_key_spelling(_build_disk_section(found), target),
    }
    if found.first_boot:
        sections["first-boot"] = {"source": "from-iso", "ordering": found.first_boot}
    cluster = view.description.cluster.name
    head = f"# Answers for the installer: {node.name} of the cluster {cluster}. It erases {', '.join(found.disks)}.\n"
    return f"{head}\n{tomli_w.dumps(sections)}"


def _apply_key_spelling(section: dict[str, Any], target: Target) -> dict[str, Any]:
    return {name.replace("-", target.release["answer_keys"]): value for name, value in section.items()}


def _build_global_section(
    view: View, target: Target, node: NodeView, found: Installation, login: RootLogin
) -> dict[str, Any]:
    zone = view.description.cluster.timezone or "UTC"
    # What another installer lacks the node's script sets.
    made = {
        "country": found.country,
        "fqdn": node.fqdn,
        "keyboard": found.keyboard,
        "mailto": found.mailto,
        "timezone": zone if is_installer_timezone(zone) else "UTC",
        "root-password-hashed": login.password,
        "root-ssh-keys": login.keys,
    }
    # The medium would install the node anew at each boot that finds it. 8.3 knows no such answer.
    return made | ({"reboot-mode": "power-off"} if target.release["answer_keys"] == "-" else {})


def _build_network_section(view: View, node: NodeView, found: Installation) -> dict[str, Any]:
    """One exact property: the installer takes the first NIC that any of them fits (get_single_udev_index)."""
    by_mac = {"ID_NET_NAME_MAC": f"*{found.nic.replace(':', '')}"}
    made: dict[str, Any] = {
        "source": "from-answer",
        "cidr": str(node.main.address),
        "dns": str(view.description.network.nameservers[0]),
        "gateway": str(node.main.gateway),
        "filter": by_mac if ":" in found.nic else {"INTERFACE": found.nic},
    }
    if found.nic_names:
        mapping = {one.mac: one.name for one in found.nic_names}
        made["interface-name-pinning"] = {"enabled": True, "mapping": mapping}
    return made


def _build_disk_section(found: Installation) -> dict[str, Any]:
    """Several properties, each of another name, are several disks: one that fits any of them is taken."""
    made: dict[str, Any] = {"filesystem": found.filesystem}
    if "=" in found.disks[0]:
        made["filter"] = dict(disk.split("=", 1) for disk in found.disks)
    else:
        made["disk-list"] = list(found.disks)
    if found.raid:
        made[found.filesystem] = {"raid": found.raid}
    return made
