"""The lab that a scenario works with: the nodes of one description, their switches and their built scripts."""

import contextlib
import os
import re
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any, ClassVar, Self

from sandbox import Switch, keys, waiting, workdir
from sandbox import network as installer
from sandbox.harness import hash_password
from sandbox.systems import System, load_system
from scripts import support
from scripts.nodes import PASSWORD, Nodes, get_root_key, is_quorate, read_members

from . import addressing, container, real, rootfs, system
from .container import qemu
from .installer import build_installer_files
from .node import Node

# As the Proxmox VE installer writes it. pmxcfs does not start unless the host name resolves to an address of the node.
HOSTS = """\
127.0.0.1 localhost.localdomain localhost
{address} {fqdn} {name}

# The following lines are desirable for IPv6 capable hosts
::1     ip6-localhost ip6-loopback
ff02::1 ip6-allnodes
ff02::2 ip6-allrouters
"""


class FreshInstallation:
    """A freshly installed node: system, host name, NICs with their addresses, and the default route."""

    def __init__(self, name: str, system: System, nics: Mapping[str, Sequence[str]], gateway: str | None) -> None:
        self.hostname, self.system, self.nics, self.gateway = name, system, nics, gateway

    def files(self) -> dict[str, tuple[bytes, int]]:
        """Returns {path: (content, mode)} of the files that are unique to this node."""
        files = {
            "/etc/hostname": (f"{self.hostname}\n".encode(), 0o644),
            "/etc/machine-id": (generate_machine_id(), 0o444),
        }
        files |= {path: (text.encode(), 0o644) for path, text in installer.build_files(self).items()}
        made = keys.make(2048).files
        return files | {f"{self.system.settings['ssh-dir']}/{name}": file for name, file in made.items()}


def _render_name_files(node: Any, nameservers: Sequence[object]) -> dict[str, tuple[bytes, int]]:
    """Returns /etc/hosts and /etc/resolv.conf of a Proxmox VE node, from the answers that its installer would get."""
    address = (node.main.address or node.main.address6).ip
    resolver = [f"search {node.fqdn.partition('.')[2]}", *(f"nameserver {server}" for server in nameservers)]
    return {
        "/etc/hosts": (HOSTS.format(address=address, fqdn=node.fqdn, name=node.name).encode(), 0o644),
        "/etc/resolv.conf": ("".join(f"{line}\n" for line in resolver).encode(), 0o644),
    }


def allow_root_password(layers: Sequence[Path]) -> dict[str, tuple[bytes, int]]:
    """Returns the sshd_config of the uppermost layer that has one, changed to accept root's password."""
    path = "etc/ssh/sshd_config"
    text = next(layer / path for layer in layers if (layer / path).is_file()).read_text()
    return {f"/{path}": (re.sub(r"(?m)^#?PermitRootLogin .*", "PermitRootLogin yes", text).encode(), 0o644)}


def make_base_layers(name: str) -> list[Path]:
    """Returns the two layers that all nodes of a system share: the lab's own, and the root file system below it."""
    root = real.find_root()
    if root is None:
        return [system.make_layer(name), rootfs.root()]
    if name.partition(":")[0] != root.target:
        raise real.BadRoot(f"ROOT={root.path} has {root.target}, not {name}. Mark the test with its target.")
    return [container.make_layer(), root.path]


def _list_saved_layers(saved: Path) -> list[Path]:
    """Returns the layers of a saved node, the uppermost first. `base` links to the saved node that it started from."""
    base = saved / "base"
    return [saved / "upper", *(_list_saved_layers(base.resolve()) if base.is_symlink() else [saved / "own"])]


def generate_machine_id() -> bytes:
    return f"{os.urandom(16).hex()}\n".encode()


class Lab(Nodes):
    """The running nodes of one description, either freshly installed or in the state of a saved cluster.

    text: the description. names: the nodes to create, all by default. state: {node: its saved layer}, see `states`.
    systems: {node: system} for nodes that run a system other than the target's. Root's password is PASSWORD on all
    nodes. password_login: whether sshd on Proxmox VE accepts it, as after an installation from the ISO; otherwise it
    has Debian's default, and accepts only keys. active: the labs that currently exist, for saving their logs.
    """

    active: ClassVar[list["Lab"]] = []

    def __init__(
        self,
        text: str,
        names: Sequence[str] = (),
        *,
        state: Mapping[str, Path] | None = None,
        systems: Mapping[str, str] | None = None,
        key: bool = True,
        password_login: bool = False,
    ) -> None:
        super().__init__(text, names, key=key)
        self._state = state or {}
        self._systems = systems or {}
        self._password_login = password_login
        self._view = support.load_view(text)
        self._reinstalled: list[str] = []
        self._networks: dict[int, Switch] = {}
        self.node: dict[str, Node] = {}
        self.is_real = real.is_real()

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            self._stack = stack
            self.folder = Path(tempfile.mkdtemp(prefix=f"{os.getpid()}-", dir=workdir.get_folder("nodes")))
            stack.callback(shutil.rmtree, self.folder, ignore_errors=True)
            self.active.append(self)
            stack.callback(self.active.remove, self)
            self.switch = self._get_switch(0)
            self.serve_dns()
            for name in self._names:
                self.install(name)
            self.start(*self._names)
            self._stack = stack.pop_all()
        return self

    def __getitem__(self, name: str) -> Node:
        return self.node[name]

    # Set-up -----------------------------------------------------------------------------------------------------

    def _get_switch(self, number: int) -> Switch:
        """Returns the switch with that number. The first switch has the gateways."""
        if number not in self._networks:
            gateways = addressing.list_gateways(self._view) if number == 0 else []
            self._networks[number] = self._stack.enter_context(Switch(*gateways))
        return self._networks[number]

    def connect_workstation(self) -> list[str]:
        """Gives the main switch an address in each network of the nodes, and returns the prefix that enters it."""
        addresses = addressing.list_workstation_addresses(self._view)
        self.switch.ip(*(f"address replace {one} dev sw0{' nodad' if ':' in one else ''}" for one in addresses))
        return self.switch.enter()

    def install(self, name: str, **more: Any) -> Node:
        """Creates a node, powered off. MORE is for tests of the lab: further lower layers or another group of NICs."""
        view = self.view_of(name)
        here = load_system(self._systems.get(name, self.system))
        installed = addressing.derive_nics(view)
        nics = {nic: one.addresses for nic, one in installed.items()}
        switches = {nic: self._get_switch(one.switch) for nic, one in installed.items()}
        gateway = addressing.derive_gateway(self._view, view)
        folder = self.folder / name
        own = folder / "own"
        base = make_base_layers(here.name)
        disk = _list_saved_layers(self._state[name]) if name in self._state else [own]
        layers = [*disk, *qemu.make_layers(base[-1]), *base]
        node = Node(name, folder, layers, switches, f"{self.folder.name}-{name}", is_real=self.is_real)
        if name not in self._state:
            files = FreshInstallation(name, here, nics, gateway).files() | self._render_root_account(name, base[-1])
            if here.name.startswith("pve-"):
                servers = self._view.description.network.nameservers or [gateway or view.base.gateway6 or "127.0.0.1"]
                files |= _render_name_files(view, servers)
                files |= allow_root_password(base) if self._password_login else {}
            if root := real.find_root():
                files |= build_installer_files(root, view.fqdn, nics)
            system.write_files(own, files)
        self.node[name] = node
        self._stack.callback(node.discard)
        return node

    def list_data_disks(self, name: str) -> list[Path]:
        """Returns the files with a node's data disks, which a saved state includes."""
        return []

    def _render_root_account(self, name: str, root: Path) -> dict[str, tuple[bytes, int]]:
        """Returns root's key pair, and the shared root file system's /etc/shadow with root's password set."""
        lines = (root / "etc/shadow").read_text().splitlines(keepends=True)
        rest = "".join(line for line in lines if not line.startswith("root:"))
        found = {"/etc/shadow": (f"root:{hash_password(PASSWORD)}:17000:0:99999:7:::\n{rest}".encode(), 0o640)}
        if self._key:
            private, public = get_root_key(name + "-new" * self._reinstalled.count(name), 2048)
            found |= {"/root/.ssh/id_rsa": (private.encode(), 0o600), "/root/.ssh/id_rsa.pub": (public.encode(), 0o644)}
        return found

    @property
    def view(self) -> Any:
        """The description with all derived values."""
        return self._view

    def view_of(self, name: str) -> Any:
        """Returns the named node of the description, with all derived values."""
        return next(node for node in self._view.nodes if node.name == name)

    def member(self, name: str) -> str:
        """Returns the cluster member that the named node joins."""
        found: str = self.view_of(name).member
        return found

    def rebuild(self, text: str) -> None:
        super().rebuild(text)
        self._view = support.load_view(text)

    def start(self, *names: str) -> None:
        """Powers nodes on in parallel, waits until they are up, and copies their scripts to them."""
        for name in names:
            self.node[name].start(wait=False)
        for name in names:
            self.node[name].until_up()
            self.carry(name)

    def stop(self, *names: str) -> None:
        """Shuts nodes down cleanly, one after the other."""
        for name in names:
            self.node[name].stop()

    def carry(self, name: str) -> None:
        """Copies the node's script to /root/NAME.sh."""
        self.node[name].put(f"/root/{name}.sh", self.scripts[name])

    def call(self, name: str, *words: str, **options: Any) -> support.Run:
        """Runs a node's script on it, with a timeout that suits real services. OPTIONS are those of support.run."""
        return super().call(name, *words, **{"timeout": 400, **options})

    def add(self, name: str, **options: Any) -> Node:
        """Creates and starts one more node of the description."""
        node = self.install(name)
        self.start(name)
        return node

    def reinstall(self, name: str, text: str) -> None:
        """Replaces a node with a freshly installed one, or adds a new node, according to this description."""
        view = support.load_view(text)
        if name not in [node.name for node in view.nodes]:
            raise ValueError(f"the description has no node {name}")
        self.text, self.scripts, self._view = text, support.build(text), view
        if name in self.node:
            self.node.pop(name).discard()
            self._reinstalled.append(name)  # root gets a new key, which the cluster does not know
        self._state = {other: layer for other, layer in self._state.items() if other != name}
        self.add(name)

    # Status -----------------------------------------------------------------------------------------------------

    def is_healthy(self, *names: str) -> bool:
        """Returns whether each of the nodes (all by default) has quorum and sees all of them online."""
        wanted = {name: True for name in names or self.node}
        return all(self._sees_online(self.node[name], wanted) for name in wanted)

    def _sees_online(self, node: Node, wanted: Mapping[str, bool]) -> bool:
        with contextlib.suppress(OSError):
            seen = read_members(node)
            return is_quorate(node) and all(seen.get(name) for name in wanted)
        return False

    until = staticmethod(waiting.wait_until)

    def until_whole(self, *names: str, limit: float = 90) -> None:
        waiting.wait_until(lambda: self.is_healthy(*names), "the cluster is healthy", limit)
