"""A lab of plain Debian nodes, and the workstation from which pvegen installs Proxmox VE on them."""

import subprocess
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from helpers.terminal import Terminal
from sandbox import keys
from sandbox.machine import Machine
from sandbox.switch import derive_mac
from scripts.nodes import get_root_key
from scripts.workstation import SSHWorkstation

from .. import addressing, container, real, system
from ..cluster import Lab, generate_machine_id
from ..node import Node
from . import boot, services
from .layouts import HOSTER_GATEWAY6, BuildLayout, Server
from .services import MIRROR, SUITE, WORKSTATION

PACKAGES_TABLE = f'[packages]\nproxmox = "http://{MIRROR}/proxmox"\nproxmox_key = "proxmox.gpg"\n'
# No service starts before the layout's files are in place. The container layer masks networkd, and Debian does not.
_ADD_PACKAGES = """
set -e
ip link set {server.nic} up
ip address add {server.address} dev {server.nic}
ip route add default via {server.gateway}
systemctl unmask systemd-networkd.service systemd-networkd.socket systemd-networkd-wait-online.service
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends {packages}
rm /usr/sbin/policy-rc.d
"""


class DebianLab(Lab):
    """The nodes of a description, with plain Debian. layouts: the layout of each node."""

    def __init__(self, text: str, layouts: Mapping[str, BuildLayout]) -> None:
        super().__init__(text)
        self.servers = {name: self._derive_server(name) for name in layouts}
        self.layouts = {name: build(self.servers[name]) for name, build in layouts.items()}

    def _derive_server(self, name: str) -> Server:
        view = self.view_of(name)
        (nic,) = addressing.derive_nics(view)
        return Server(name, view.fqdn, nic, view.main.address, str(view.base.gateway), get_root_key("desk")[1])

    def install(self, name: str, **more: Any) -> Node:
        """Creates a node that is powered off, and has no network configuration before `apply_layout`."""
        folder = self.folder / name
        layers = [folder / "own", container.make_layer(), real.get_debian_folder() / "root"]
        nics = {self.servers[name].nic: self.switch}
        self.node[name] = node = Node(name, folder, layers, nics, f"{self.folder.name}-{name}", is_real=True)
        self._stack.callback(node.discard)
        texts = boot.FILES | {
            "/etc/hostname": f"{name}\n",
            "/etc/resolv.conf": "",
            "/etc/apt/sources.list": f"deb http://{MIRROR}/debian {SUITE} main\n",
        }
        files = {path: (text.encode(), 0o644) for path, text in texts.items()}
        files |= {path: (text.encode(), 0o755) for path, text in boot.PROGRAMS.items()}
        files |= {f"/etc/ssh/{key}": file for key, file in keys.make(2048).files.items()}
        system.write_files(folder / "own", files | {"/etc/machine-id": (generate_machine_id(), 0o444)})
        return node

    def apply_layout(self, name: str, debian_key: bytes) -> None:
        """Adds the packages and files of the node's layout, and boots it with them."""
        node, layout = self.node[name], self.layouts[name]
        node.put("/etc/apt/trusted.gpg.d/lab-debian.gpg", debian_key)
        script = _ADD_PACKAGES.format(server=self.servers[name], packages=" ".join(layout.packages))
        node.run(script + boot.ACTIVATE, timeout=600).check()
        for path, text in layout.files.items():
            node.put(path, text)
        node.reboot()


class Site(SSHWorkstation):
    """A workstation beyond the nodes' gateway. It logs in as the user that each node's layout provides."""

    def __init__(self, nodes: DebianLab, folder: Path, proxmox_key: bytes) -> None:
        super().__init__(nodes, folder, lambda number: str(nodes.servers[f"pve{number}"].address.ip))
        self.nodes = nodes
        with (folder / "config").open("a") as config:
            config.write(f"BindAddress {WORKSTATION}\n")
        (folder / "proxmox.gpg").write_bytes(proxmox_key)
        (folder / "cluster.toml").write_text(nodes.text + PACKAGES_TABLE)

    def authorize_on(self, box: Machine, address: str) -> None:
        """Only records the host key, because the layout has authorized the workstation."""
        self.record_host_key(box, address)

    def _get_destination(self, name: str) -> str:
        return f"{self.nodes.layouts[name].user}@{self.nodes.servers[name].address.ip}"

    def type_command(self, *words: str) -> Terminal:
        """Starts a pvegen command that connects to the nodes."""
        sudo_nodes = [name for name, layout in self.nodes.layouts.items() if layout.user != "root"]
        hosts = [f"--host={name}={self._get_destination(name)}" for name in sudo_nodes]
        print("$ pvegen", *words, *hosts)
        return Terminal(self.words(*words, *hosts), self.folder, self.env, timeout=1200)

    def can_log_in(self, name: str) -> bool:
        """Returns whether a new SSH login to the node succeeds."""
        ssh = ["ssh", "-n", "-oBatchMode=yes", "-oConnectTimeout=5", self._get_destination(name), "true"]
        done = subprocess.run([*self.nodes.switch.enter(), *ssh], env=self.env, capture_output=True, check=False)
        return done.returncode == 0

    def wait_for_login(self, name: str) -> None:
        self.nodes.until(lambda: self.can_log_in(name), f"{name} accepts a login", 120, every=1)


@contextmanager
def start_site(folder: Path, text: str, layouts: Mapping[str, BuildLayout]) -> Iterator[Site]:
    """Starts the nodes and their services. The workstation's description is TEXT with a [packages] table."""
    packages, served = real.get_debian_folder(), folder / "served"
    debian_key = services.write_repository(served / "debian", packages / "debian", "main")
    proxmox_key = services.write_repository(served / "proxmox", packages / "proxmox", "pve-no-subscription")
    nodes = DebianLab(text, layouts)
    leases = {derive_mac(name, server.nic): server.address for name, server in nodes.servers.items()}
    with nodes, closing(services.start_services(nodes.switch, served, leases)):
        nodes.switch.ip(f"address add {HOSTER_GATEWAY6}/64 dev sw0 nodad")
        site = Site(nodes, folder, proxmox_key)
        for name in layouts:
            nodes.apply_layout(name, debian_key)
            site.wait_for_login(name)
        yield site
