"""examples/company.toml on three fresh nodes with real Proxmox VE, set up from the workstation alone.

The tests run in order on one cluster. They run no command on a node, apart from the logins that they test.
The fixture only authorizes the workstation's key, as ssh-copy-id would. The lab forces these differences:

- The kernel has no bonds: the bridge's port is eno1.
- The kernel has no NFS client: the storage "guests" is a directory.
- The backup server and its client are mocks (backup_server.py), so the fingerprint differs and no backup is made.
- There is no domain controller and no time server, and the DNS servers are mocks. The description is unchanged.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

import pytest
from sandbox.holder import Holder
from sandbox.waiting import wait_until
from scripts import support
from scripts.nodes import get_root_key
from scripts.workstation import SSHWorkstation

from . import backup_server
from .cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("company")]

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
LOCKOUT = '[[firewall.rule]]\ntype = "in"\naction = "DROP"\nmacro = "SSH"\nsource = "10.0.5.0/24"\n'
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
# (source, port): the result on each node. Nothing listens on 9100, so a node refuses what its firewall lets in.
PORTS = {
    (WORKSTATION, 22): ["open"] * 3,
    (WORKSTATION, 8006): ["open"] * 3,
    (WORKSTATION, 3128): ["refused"] * 3,
    (WORKSTATION, 111): ["open", "open", "dropped"],
    (WORKSTATION, 9100): ["dropped"] * 3,
    (MONITOR, 9100): ["refused"] * 3,
    (OUTSIDER, 22): ["dropped"] * 3,
    (OUTSIDER, 8006): ["dropped"] * 3,
}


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

    def run(self, *words: str) -> str:
        """Runs a program on the workstation and returns its output."""
        command = [*self.nodes.switch.enter(), *words]
        return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=True).stdout

    def connect(self, source: str, port: int) -> list[str]:
        return [self.run(sys.executable, "-c", CONNECT, source, node, str(port)).strip() for node in NODES]

    def scan_ports(self) -> dict[tuple[str, int], list[str]]:
        return {target: self.connect(*target) for target in PORTS}


def describe(fingerprint: str) -> str:
    text = support.replace_each(
        (support.EXAMPLES / "company.toml").read_text("utf-8"),
        ('nic = "bond0"', 'nic = "eno1"'),
        ('[[network.bond]]\nname = "bond0"\nnics = ["eno1", "eno2"]\nmode = "802.3ad"\n', ""),
        ('type = "nfs"\nserver = "10.10.10.9"\nexport =', 'type = "dir"\npath ='),
        (THIRD_NODE, THIRD_NODE + THIRD_NODE_RULE),
    )
    text = re.sub(r'(?m)^fingerprint = ".*"', f'fingerprint = "{fingerprint}"', text)
    return text + ADDITIONS.format(key=get_root_key("anna", 2048)[1].strip())


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    certificate = tmp_path_factory.mktemp("backup-server") / "server.pem"
    with Lab(describe(backup_server.create_certificate(certificate))) as nodes:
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
            folder = tmp_path_factory.mktemp("workstation")
            yield Site(nodes, SSHWorkstation(nodes, folder, lambda number: NODES[number - 1]))


def test_all_ports_of_the_fresh_nodes_are_reachable(site: Site) -> None:
    assert site.scan_ports() == {(source, port): ["refused" if port == 9100 else "open"] * 3 for source, port in PORTS}


def test_run_apply_forms_the_cluster_and_confirms_the_firewall(site: Site) -> None:
    output = site.pvegen(0, "run", "apply")
    assert "has confirmed the firewall change" in output
    assert "pvegen run secret storage/pbs" in output and ".sh secret" not in output


def test_run_secret_refuses_a_wrong_password_and_sets_the_missing_secrets(site: Site) -> None:
    assert site.pvegen(4, "run", "secret").count("\n  pvegen run secret ") == 2
    wrong = site.workstation.pvegen("run", "secret", "storage/pbs", given="wrong password\n")
    assert wrong.returncode == 1 and "401" in wrong.stderr, wrong.stderr
    right = site.workstation.pvegen("run", "secret", "storage/pbs", given=f"{BACKUP_PASSWORD}\n")
    assert right.returncode == 0, right.stderr
    token = site.workstation.pvegen("run", "secret", TOKEN)
    assert token.returncode == 0, token.stderr
    (site.workstation.folder / "header").write_text(f"Authorization: PVEAPIToken={token.stdout}")
    site.pvegen(0, "run", "secret")


def test_the_cluster_is_complete_after_a_second_apply(site: Site) -> None:
    site.pvegen(0, "run", "apply")
    assert "Cluster complete" in site.pvegen(0, "run", "verify")


def test_the_token_sees_the_backup_storage_on_the_last_node(site: Site) -> None:
    url = f"https://{NODES[2]}:8006/api2/json/nodes/pve3/storage/pbs/status"
    answer = site.run("curl", "-qfsSk", "--noproxy", "*", "-H", f"@{site.workstation.folder}/header", url)
    assert json.loads(answer)["data"]["active"] == 1


def test_the_described_key_opens_root_and_the_account_on_each_node(site: Site, tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text(get_root_key("anna", 2048)[0])
    key.chmod(0o600)
    options = ["BatchMode=yes", "IdentitiesOnly=yes", f"UserKnownHostsFile={site.workstation.folder}/known"]
    ssh = ["ssh", "-F", "/dev/null", "-i", str(key), *(f"-o{option}" for option in options)]
    for user in ("root", "anna"):
        assert [site.run(*ssh, f"{user}@{node}", "id -un") for node in NODES] == [f"{user}\n"] * 3


def test_the_firewall_blocks_and_admits_connections_as_described(site: Site) -> None:
    assert site.scan_ports() == PORTS


def test_a_rule_that_locks_out_the_workstation_is_reverted(site: Site) -> None:
    site.build(site.nodes.text + LOCKOUT)
    output = site.pvegen(1, "run", "apply")
    assert re.search(r"The new login to pve\d failed", output) and ".sh confirm" not in output
    wait_until(lambda: site.connect(WORKSTATION, 22) == ["open"] * 3, "all nodes accept SSH again", every=1)
    assert site.scan_ports() == PORTS
    site.build(site.nodes.text)
    assert "Cluster complete" in site.pvegen(0, "run", "verify")


def test_the_import_has_nothing_to_do(site: Site) -> None:
    logins = [word for node in NODES for word in ("--ssh", f"root@{node}")]
    site.pvegen(0, "import", *logins, "--host", "accounts,root-keys", "--output", "imported.toml")
    imported = (site.workstation.folder / "imported.toml").read_text("utf-8")
    print(imported)
    for table in ("firewall.rule", "node.firewall.rule", "firewall.group", "realm", "token", "backup", "account"):
        assert f"[[{table}]]" in imported
    site.build(imported)
    site.pvegen(0, "run", "check")
