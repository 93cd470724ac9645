"""`pvegen apply` carries no lockout to a second node, and leaves none on the first."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.account_support import format_table
from scripts.workstation import SSHWorkstation

from lab import states
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.target(PVE)]

ADDRESSES = {"pve1": "10.0.0.11", "pve2": "10.0.0.12", "pve3": "10.0.0.13"}
PRINT_FILES = "cat /etc/pam.d/common-account /etc/hosts.deny /etc/ssh/ssh_config.d/*.conf 2>/dev/null; true"
PRINT_RUNS = "cat /var/log/pvegen/*.log 2>/dev/null; true"
CLIENT_FILE = "/etc/ssh/ssh_config.d/10-site.conf"
PAM_TYPO = """[[file]]
path = "/etc/pam.d/common-account"
lines = { "account required pam_ac" = "account required pam_acess.so" }
"""


def format_file(path: str, content: str) -> str:
    return format_table("[[file]]", path=path, content=content)


def list_failing_logins(nodes: Lab, folder: Path) -> list[str]:
    """Logs in from the workstation to each node, and from each node to the others as Proxmox VE does."""
    failing = []
    for target, address in ADDRESSES.items():
        words = [*nodes.switch.enter(), str(folder / "bin/ssh"), "-o", "BatchMode=yes", f"root@{address}", "true"]
        if subprocess.run(words, stdin=subprocess.DEVNULL, check=False).returncode:
            failing.append(f"workstation to {target}")
        options = f"-o HostKeyAlias={target} -o UserKnownHostsFile=/etc/pve/nodes/{target}/ssh_known_hosts"
        for source in ADDRESSES.keys() - {target}:
            if nodes[source].run(f"ssh -n -o BatchMode=yes {options} root@{address} true").status:
                failing.append(f"{source} to {target}")
    return failing


def test_a_lockout_is_put_back_and_reaches_no_other_node(lab: MakeLab, tmp_path: Path) -> None:
    text = description(PVE, 3)
    nodes = lab(text, states.formed_by_pvecm)
    nodes.until_whole()
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: ADDRESSES[f"pve{number}"])

    def apply(tables: str) -> tuple[int, str]:
        (tmp_path / "cluster.toml").write_text(text + tables)
        done = workstation.pvegen("apply", "--yes", "--no-lint")
        print(done.stdout, done.stderr)
        return done.returncode, done.stdout + done.stderr

    def read_state() -> list[str]:
        return [node.run(PRINT_FILES).stdout for node in nodes.node.values()] + [
            nodes[name].run(PRINT_RUNS).stdout for name in ("pve2", "pve3")
        ]

    assert apply(format_file("/etc/motd", "hello\n"))[0] == 0
    before = read_state()
    for tables, expected in (
        (PAM_TYPO, ("from the workstation: Connection closed", "Put back: /etc/pam.d/common-account")),
        (
            format_file("/etc/hosts.deny", "sshd: ALL EXCEPT 10.0.0.11 10.0.0.12 10.0.0.13\n"),
            ("Put back: /etc/hosts.deny",),
        ),
        (format_file(CLIENT_FILE, "ClientAliveInterval 60\n"), ("Bad configuration option",)),
        # Only the logins between the nodes notice these two.
        (format_file(CLIENT_FILE, "PubkeyAuthentication no\n"), ("from pve1 to pve2", f"Put back: {CLIENT_FILE}")),
        (format_file("/etc/hosts.deny", "sshd: 10.0.0.12 10.0.0.13\n"), ("from pve2 to pve1", "It works again")),
    ):
        status, output = apply(format_file("/etc/motd", "hello\n") + tables)
        assert status == 1 and [words for words in expected if words not in output] == []
        assert read_state() == before
        assert list_failing_logins(nodes, tmp_path) == []
