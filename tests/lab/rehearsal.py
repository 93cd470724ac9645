"""Prepares a running lab for a manual rehearsal of an update, `stop` and `start`."""

import re
import tempfile
from pathlib import Path

from pvegen.compose.update import has_update_script
from pvegen.targets import get_builtin_targets

from . import guest_support, updating
from .cluster import Lab
from .node import Node
from .update_ha_support import MEMORY, build_kernel, install_old_version

FIRST_VMID = 9001
PREPARED = "/var/lib/lab-rehearsal"
VERSION_SETTING = "/var/lib/standin/settings/pve-version"


def prepare_rehearsal(lab: Lab) -> None:
    """Gives each node a running VM, a pending kernel update and update.sh. Raises ValueError if the lab is unfit."""
    nodes = list(lab.node.values())
    if not has_update_script(lab.view, get_builtin_targets().load(lab.system)):
        raise ValueError(f"this description has no update.sh (target {lab.system})")
    if not all(node.on for node in nodes):
        raise ValueError("a node is off: start it first")
    if lab.view.is_cluster and not lab.is_healthy():
        raise ValueError("the cluster is incomplete: form it first, or start the lab with FORMED=yes")
    if any(node.exists(PREPARED) for node in nodes):
        raise ValueError("this lab has been prepared already")
    guest_support.stand_in(lab)
    for vmid, node in enumerate(nodes, FIRST_VMID):
        node.put(PREPARED, "")
        if lab.system.startswith("alt-"):
            _offer_alt_kernel(lab, node)
        else:
            _offer_debian_kernel(lab, node)
        guest_support.guest(lab, node.name, vmid, memory=MEMORY)
    updating.carry(lab)


def _offer_alt_kernel(lab: Lab, node: Node) -> None:
    branch = lab.system.removeprefix("alt-")
    updating.install_alt_packages(node, branch)
    index = f"/srv/branches/{branch}/packages"
    node.put(index, re.sub(r"(?m)^(kernel-image-.*-alt)\d+$", r"\g<1>99", node.read(index)))
    node.run("uname -r").check()  # the mock records the running kernel at its first call


def _offer_debian_kernel(lab: Lab, node: Node) -> None:
    if not lab.is_real:
        version = node.read(VERSION_SETTING)
        updating.install_initial_packages(node, int(lab.system.removeprefix("pve-")))
        node.put(VERSION_SETTING, version)
    with tempfile.TemporaryDirectory() as folder:
        install_old_version(node, Path(folder), "proxmox-kernel-lab")
        updating.offer_packages(node, build_kernel(Path(folder)))
