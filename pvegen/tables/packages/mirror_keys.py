"""The keys of mirrors that a site signs itself, such as `system_key` of [packages].

A kind is "proxmox", "ceph", "system" or "security". A key also counts for that repository on a medium.
"""

from pvegen.describe.model.source_file import SourceFile
from pvegen.tables.packages.model import Packages
from pvegen.targets import Target

KINDS = ("proxmox", "ceph", "system", "security")
# The only Debian release on which install_pve.sh is known to work.
INSTALLATION_SUITE = "trixie"


def is_proxmox_server(packages: Packages) -> bool:
    """Return whether `proxmox` names a repository of Proxmox itself, and no mirror."""
    return packages.proxmox is not None and "/" not in packages.proxmox.at


def collect_mirror_keys(packages: Packages) -> dict[str, SourceFile]:
    """Return the described keys by kind. With Proxmox's own server, `proxmox_key` only serves the installation."""
    keys = {kind: getattr(packages, f"{kind}_key") for kind in KINDS}
    if is_proxmox_server(packages):
        del keys["proxmox"]
    return {kind: key for kind, key in keys.items() if key is not None}


def get_mirror_keyring(kind: str) -> str:
    """Return the path of a mirror's key on a node. The shell function print_medium_entries has the same rule."""
    return f"/etc/apt/keyrings/pvegen-{kind}.asc"


def allows_installation(packages: Packages, target: Target) -> bool:
    """Return whether pvegen may install Proxmox VE on a node with plain Debian."""
    has_repository = packages.proxmox is not None and packages.proxmox_key is not None
    return has_repository and target.packages["suite"] == INSTALLATION_SUITE
