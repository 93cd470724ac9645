"""A workstation that runs `pvegen run` against the real sshd of each node."""

from __future__ import annotations

import os
import string
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from sandbox.machine import Machine
from sandbox.patience import LONGEST

from scripts.nodes import Nodes, get_node_address, get_root_key
from scripts.support import ROOT


class SSHWorkstation:
    """A workstation on the nodes' network, with its own ssh configuration and a folder with the built scripts."""

    def __init__(self, nodes: Nodes, folder: Path, address: Callable[[int], str] = get_node_address) -> None:
        self.folder, self._nodes = folder, nodes
        private, self._public = get_root_key("desk")
        (folder / "key").write_text(private)
        (folder / "key").chmod(0o600)
        for name, box in nodes.node.items():
            self.authorize_on(box, address(int(name.lstrip(string.ascii_letters))))
        config = f"IdentityFile {folder}/key\nIdentitiesOnly yes\nUserKnownHostsFile {folder}/known\n"
        (folder / "config").write_text(config)
        (folder / "bin").mkdir()
        (folder / "bin" / "ssh").write_text(f'#!/bin/sh\nexec /usr/bin/ssh -F {folder}/config "$@"\n')
        (folder / "bin" / "ssh").chmod(0o755)
        (folder / "cluster.toml").write_text(nodes.text, "utf-8")
        self.pvegen("build", "--no-lint").check_returncode()

    def authorize_on(self, box: Machine, address: str) -> None:
        """Authorizes the workstation's key for root on the node, and records the node's host key."""
        box.run("mkdir -p -m 700 /root/.ssh && cat >>/root/.ssh/authorized_keys", stdin=self._public).check()
        self.record_host_key(box, address)

    def record_host_key(self, box: Machine, address: str) -> None:
        with (self.folder / "known").open("a") as known:
            known.write(f"{address} {box.read(f'{self._nodes.ssh_dir}/ssh_host_rsa_key.pub')}")

    def can_connect(self, address: str, port: int) -> bool:
        program = f"import socket; socket.create_connection(({address!r}, {port}), 3)"
        words = [*self._nodes.switch.enter(), sys.executable, "-c", program]
        return subprocess.run(words, capture_output=True, check=False).returncode == 0

    def words(self, *arguments: str) -> list[str]:
        return [*self._nodes.switch.enter(), sys.executable, "-m", "pvegen", *arguments]

    @property
    def env(self) -> dict[str, str]:
        path = f"{self.folder}/bin:{os.environ['PATH']}"
        return {**os.environ, "PATH": path, "PYTHONPATH": str(ROOT)}

    def pvegen(self, *arguments: str, given: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.words(*arguments), cwd=self.folder, env=self.env, capture_output=True, text=True, check=False,
            timeout=300 * LONGEST, input=given,
        )  # fmt: skip

    def begin(self, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            self.words(*arguments), cwd=self.folder, env=self.env, text=True, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )  # fmt: skip
