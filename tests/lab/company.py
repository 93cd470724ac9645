"""Three fresh nodes for examples/company.toml, with their backup server and a workstation.

Only the workstation's key is authorized, as ssh-copy-id would. The lab forces these differences:

- The kernel has no bonds: the bridge's port is eno1.
- The kernel has no NFS client: the storage "guests" is a directory.
- The backup server and its client are mocks (backup_server.py), so the fingerprint differs and no backup is made.
- There is no domain controller and no time server, and the DNS servers are mocks. The description is unchanged.
"""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import NamedTuple

from sandbox.holder import Holder
from scripts import support
from scripts.nodes import get_root_key
from scripts.workstation import SSHWorkstation

from . import backup_server
from .cluster import Lab

NODES = ("10.0.0.11", "10.0.0.12", "10.0.0.13")
# The workstation is in the management network, not in the nodes' own, which Proxmox VE always admits.
WORKSTATION, MONITOR, OUTSIDER = "10.0.5.10", "10.0.0.20", "10.0.6.10"
BACKUP_SERVER, BACKUP_PASSWORD = "10.10.10.8", "correct: horse $x"
TOKEN = "token/monitor@pve!prometheus"
ADDITIONS = """
[[firewall.rule]]
type = "in"
action = "ACCEPT"
source = "+probes"
proto = "tcp"
dport = 111

[ssh]
root_keys = ["{key}"]

[[account]]
name = "anna"
keys = ["{key}"]
"""
THIRD_NODE = 'address = "10.0.0.13/24"\n'
THIRD_NODE_RULE = 'firewall.rule = [{ type = "in", action = "DROP", proto = "tcp", dport = 111 }]\n'
CONNECT = """
import socket, sys
try:
    socket.create_connection((sys.argv[2], sys.argv[3]), 3, (sys.argv[1], 0))
    print("open")
except ConnectionRefusedError:
    print("refused")
except TimeoutError:
    print("dropped")
"""


class Site(NamedTuple):
    nodes: Lab
    workstation: SSHWorkstation

    def pvegen(self, status: int, *arguments: str) -> str:
        """Runs pvegen, asserts its exit status and returns its output, which is printed as it arrives."""
        print("$ pvegen", *arguments)
        lines = []
        with self.workstation.begin(*arguments) as process:
            for line in process.stdout or ():
                print(line, end="")
                lines.append(line)
        assert process.returncode == status
        return "".join(lines)

    def build(self, text: str) -> None:
        (self.workstation.folder / "cluster.toml").write_text(text, "utf-8")
        self.pvegen(0, "build", "--no-lint")

    def run(self, *words: str, check: bool = True) -> str:
        """Runs a program on the workstation and returns its output."""
        command = [*self.nodes.switch.enter(), *words]
        return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=check).stdout

    def connect(self, source: str, port: int) -> list[str]:
        return [self.run(sys.executable, "-c", CONNECT, source, node, str(port)).strip() for node in NODES]

    def log_in_as_anna(self, user: str) -> list[str]:
        """Logs in to each node with anna's key, and returns the output of `id -un`. It is empty after a refusal."""
        key = self.workstation.folder / "anna"
        key.write_text(get_root_key("anna", 2048)[0])
        key.chmod(0o600)
        options = ["BatchMode=yes", "IdentitiesOnly=yes", f"UserKnownHostsFile={self.workstation.folder}/known"]
        ssh = ["ssh", "-F", "/dev/null", "-i", str(key), *(f"-o{option}" for option in options)]
        return [self.run(*ssh, f"{user}@{node}", "id -un", check=False).strip() for node in NODES]


def describe(fingerprint: str) -> str:
    text = support.replace_each(
        (support.EXAMPLES / "company.toml").read_text("utf-8"),
        ('nic = "bond0"', 'nic = "eno1"'),
        ('[[network.bond]]\nname = "bond0"\nnics = ["eno1", "eno2"]\nmode = "802.3ad"\n', ""),
        ('type = "nfs"\nserver = "10.10.10.9"\nexport =', 'type = "dir"\npath ='),
        ('\nservers = ["10.0.0.5", "10.0.0.6"]', '\nservers = ["pve1"]'),  # the lab has no time server
        (THIRD_NODE, THIRD_NODE + THIRD_NODE_RULE),
    )
    text = re.sub(r'(?m)^fingerprint = ".*"', f'fingerprint = "{fingerprint}"', text)
    return text + ADDITIONS.format(key=get_root_key("anna", 2048)[1].strip())


@contextmanager
def start_site(folder: Path, edit: Callable[[str], str] = str) -> Iterator[Site]:
    """Boots the fresh nodes and the backup server. `edit` may change the description."""
    certificate = folder / "server.pem"
    with Lab(edit(describe(backup_server.create_certificate(certificate)))) as nodes:
        nodes.switch.ip(
            *(f"address add {address}/32 dev sw0" for address in (WORKSTATION, MONITOR, OUTSIDER)),
            f"route replace 10.0.0.0/24 dev sw0 src {WORKSTATION}",
        )
        storage_switch = nodes.node["pve1"].nics["eno3"]
        storage_switch.ip(f"address add {BACKUP_SERVER}/24 dev sw0", *(f"link set port{n} mtu 9000" for n in range(3)))
        for node in nodes.node.values():
            node.put(backup_server.CLIENT_PATH, backup_server.CLIENT, 0o755)
        server = [sys.executable, "-P", backup_server.__file__, BACKUP_SERVER, str(certificate)]
        with closing(Holder([*storage_switch.enter(), *server, "company", "pve@pbs", BACKUP_PASSWORD])):
            (folder / "workstation").mkdir()
            yield Site(nodes, SSHWorkstation(nodes, folder / "workstation", lambda number: NODES[number - 1]))
