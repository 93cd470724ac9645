"""Helpers that test_update_ha.py shares with other tests."""

from __future__ import annotations

from pathlib import Path

from . import packages, states, updating
from .cluster import Lab
from .conftest import MakeLab
from .descriptions import description
from .guest_support import set_mock_setting, stand_in
from .node import Node
from .updating import carry, offer_packages

MEMORY = 64


def build_kernel(folder: Path) -> Path:
    """Builds a package that requires a reboot and restarts corosync. Its Perl file makes Proxmox VE restart its
    daemons.
    """
    script = "touch /run/reboot-required; systemctl try-restart corosync"
    return packages.build(
        folder, "proxmox-kernel-lab", "2", {"/usr/share/perl5/PVE/Lab.pm": "1;\n"}, {"postinst": script}
    )


def install_old_version(node: Node, folder: Path, name: str) -> None:
    node.put("/root/old.deb", packages.build(folder, name, "1", {}).read_bytes())
    node.run("dpkg -i /root/old.deb", timeout=120).check()


def prepare(make: MakeLab, folder: Path, count: int = 3) -> Lab:
    """Return nodes on which a kernel update is available. A cluster is formed by pvecm, as in the web interface."""
    lab = make(description("pve-9", count), states.formed_by_pvecm if count > 1 else states.fresh)
    if count > 1:
        lab.until_whole()
    kernel = build_kernel(folder)
    for node in lab.node.values():
        if not lab.is_real:
            updating.install_initial_packages(node, 9)
        install_old_version(node, folder, "proxmox-kernel-lab")
        offer_packages(node, kernel)
    set_mock_setting(lab, "pve-version", "9.2.11/0")
    stand_in(lab)
    carry(lab)
    return lab
