"""Switches for a node whose NICs may all be ports of one bridge, and which may get its address by DHCP."""

from __future__ import annotations

import subprocess
import tempfile
from pathlib import Path

from sandbox import Switch

CONFIG = """\
interface sw0
start 10.0.0.251
end 10.0.0.251
max_leases 1
lease_file {folder}/leases
pidfile {folder}/pid
option subnet 255.255.255.0
option router 10.0.0.1
"""


class IsolatingSwitch(Switch):
    """Gives each NIC except the first its own switch, because two ports of one bridge on one switch would form a
    loop.
    """

    def plug(self, node: str, pid: int, nics: list[str]) -> None:
        super().plug(node, pid, nics)
        commands = []
        for port in (self._ports[node, nic] for nic in nics[1:]):
            commands += [f"link add sw-{port} type bridge forward_delay 0", f"link set sw-{port} up"]
            commands += [f"link set {port} master sw-{port}"]
        if commands:
            self.ip(*commands)

    def unplug(self, node: str) -> None:
        super().unplug(node)
        if self._holder is not None:
            self._batch([f"link delete sw-{port}" for port in self._ports.values()], "-force")


class DHCPSwitch(IsolatingSwitch):
    """Runs busybox's udhcpd on the first switch."""

    def open(self) -> None:
        super().open()
        self._folder = tempfile.TemporaryDirectory()
        config = Path(self._folder.name, "udhcpd.conf")
        config.write_text(CONFIG.format(folder=self._folder.name))
        words = [*self.enter(), "busybox", "udhcpd", "-f", str(config)]
        self._server = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def close(self) -> None:
        self._server.terminate()
        self._server.wait()
        self._folder.cleanup()
        super().close()
