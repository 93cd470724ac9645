"""Replaces the report for `pvegen medium --first-visit`, when nothing is known about the nodes.

APT then sees nodes without any package, so it selects the described packages with all their dependencies.
"""

from collections.abc import Sequence
from pathlib import Path

from pvegen.describe.derivation.views import View
from pvegen.medium import medium_error
from pvegen.medium.package_data import NodeData, PackageState
from pvegen.openpgp import armor_public_keys, convert_to_binary
from pvegen.support.textfile import MAX_KEY_SIZE, read_limited
from pvegen.tables.packages.mirror_keys import is_proxmox_server
from pvegen.tables.packages.plan import get_debian_keyring, list_described_packages
from pvegen.targets import Target

WORKSTATION_KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")


def has_described_packages(view: View) -> bool:
    """Returns whether the description installs a package on any node."""
    return any(list_described_packages(view.description, node.node)[0] for node in view.nodes)


def assume_empty_nodes(view: View, target: Target, keyrings: Sequence[Path]) -> list[NodeData]:
    """Returns the data of the described nodes, without packages. Raises UserError if a keyring is invalid.

    The workstation's Debian keyring, `proxmox_key` and `keyrings` take the place of the vendors' keys on the nodes.
    """
    debian_keys = proxmox_keys = b"".join(map(_read_keyring, keyrings))
    if WORKSTATION_KEYRING.exists():
        debian_keys += WORKSTATION_KEYRING.read_bytes()
    stated = view.description.packages
    # The key of a mirror counts only for that mirror, as on the nodes.
    if stated.proxmox_key and is_proxmox_server(stated):
        proxmox_keys += convert_to_binary(stated.proxmox_key.data)

    # Older releases name no keyring in their APT entries.
    debian_path = get_debian_keyring(target) or "/etc/apt/trusted.gpg.d/debian.gpg"
    proxmox_path = target.packages["key"] or "/etc/apt/trusted.gpg.d/proxmox.gpg"
    state = PackageState(
        architectures=("amd64",),
        status="",
        automatic="",
        pins="",
        installs_recommends=False,
        default_release="",
        keys=((debian_path, debian_keys), (proxmox_path, proxmox_keys)),
    )
    return [NodeData(node.name, state, frozenset(), frozenset()) for node in view.nodes]


def _read_keyring(path: Path) -> bytes:
    data = read_limited(path, MAX_KEY_SIZE)
    if armor_public_keys(data) is None:
        raise medium_error("no_keyring", path=path)
    return convert_to_binary(data)
