"""Generates answer files for the Proxmox VE installer, in the format of the target's major version."""

from typing import Any, NamedTuple

lazy import tomli_w

from pvegen.describe.checks.names import is_installer_timezone
from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables.install.derivation import LVM, Installation, derive_installation, list_pinned_names
from pvegen.tables.install.uplink import build_uplink_sections
from pvegen.targets import Target


class RootLogin(NamedTuple):
    """The root credentials of a newly installed node. They are never part of a description.

    `password` is a crypt(5) hash, and `keys` are public ssh keys.
    """

    password: str
    keys: list[str]


def render_answer_file(view: View, target: Target, node: NodeView, login: RootLogin) -> str:
    """Returns the text of one node's answer file."""
    settings = derive_installation(view, node)
    # Section names and udev properties are spelled the same in all installer versions.
    sections = {
        "global": _convert_key_separators(
            _build_answer_file_global_section(view, target, node, settings, login), target
        ),
        "network": _build_network_section(view, node, settings),
        "disk-setup": _convert_key_separators(_build_disk_section(settings), target),
    }
    if settings.first_boot:
        sections["first-boot"] = {"source": "from-iso", "ordering": settings.first_boot}

    cluster = view.description.cluster.name
    head = (
        f"# Answers for the installer: {node.name} of the cluster {cluster}. It erases {', '.join(settings.disks)}.\n"
    )
    return f"{head}\n{tomli_w.dumps(sections)}"


def _convert_key_separators(section: dict[str, Any], target: Target) -> dict[str, Any]:
    """Rewrites the keys of an answer file section with hyphens or underscores, as the installer version expects."""
    return {name.replace("-", target.release["answer_keys"]): value for name, value in section.items()}


def _build_answer_file_global_section(
    view: View, target: Target, node: NodeView, settings: Installation, login: RootLogin
) -> dict[str, Any]:
    zone = view.description.cluster.timezone or "UTC"
    # If the installer does not know the time zone, the node script sets it later.
    section = {
        "country": settings.country,
        "fqdn": node.fqdn,
        "keyboard": settings.keyboard,
        "mailto": settings.mailto,
        "timezone": zone if is_installer_timezone(zone) else "UTC",
        "root-password-hashed": login.password,
        "root-ssh-keys": login.keys,
    }

    # Powering off prevents a second installation from the same medium. The 8.3 installer lacks this option.
    # `answer_keys` is the separator in the installer's keys. It is "_" only for the target that includes 8.3.
    has_reboot_mode = target.release["answer_keys"] == "-"
    if has_reboot_mode:
        section["reboot-mode"] = "power-off"
    return section


def _build_network_section(view: View, node: NodeView, settings: Installation) -> dict[str, Any]:
    """Returns the [network] section of an answer file.

    The filter has exactly one property, because the installer takes the first NIC that matches any of them
    (get_single_udev_index).
    """
    by_mac = {"ID_NET_NAME_MAC": f"*{settings.nic.replace(':', '')}"}
    section: dict[str, Any] = {
        "source": "from-answer",
        "cidr": str(node.main.address),
        "dns": str(view.description.network.nameservers[0]),
        "gateway": str(node.main.gateway),
        "filter": by_mac if ":" in settings.nic else {"INTERFACE": settings.nic},
    }
    if pinned := list_pinned_names(node, settings):
        mapping = {nic.mac: nic.name for nic in pinned}
        section["interface-name-pinning"] = {"enabled": True, "mapping": mapping}
    section |= build_uplink_sections(node, settings)
    if "bond" in section:
        del section["filter"]
    return section


def _build_disk_section(settings: Installation) -> dict[str, Any]:
    """Returns the [disk-setup] section. The installer uses every disk that matches any property of the filter."""
    section: dict[str, Any] = {"filesystem": settings.filesystem}
    if "=" in settings.disks[0]:
        section["filter"] = dict(disk.split("=", 1) for disk in settings.disks)
    else:
        section["disk-list"] = list(settings.disks)

    options = {"raid": settings.raid} if settings.raid else {}
    options |= settings.disk_options
    if options:
        section["lvm" if settings.filesystem in LVM else settings.filesystem] = options
    return section
