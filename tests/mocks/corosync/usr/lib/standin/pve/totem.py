"""Mock of corosync: determines which nodes of the nodelist are online, and whether they have quorum.

Nodes exchange real datagrams on UDP 5405, separately on each link, so a cut cable, a wrong address or a different
authkey is detected. As with knet's pings, a link is up if both ends hear each other. A node is online while one of
its links is up. The state is published in a file that corosyncd.py reads. SIGHUP reloads the configuration, and
SIGUSR1 the expected votes.

The setting "token" is how long a silent node counts as online (0.6 s; facts: "A cut cable shows after 7 s").
To save processor time, a node sends datagrams only ten times in that period, unless a link or
the configuration has changed.
"""

import contextlib
import json
import os
import select
import signal
import socket
import sys
import time
from collections.abc import Callable
from pathlib import Path

from .corosyncconf import Conf, parse
from .daemon import daemonize, on_signal
from .settings import RUNNING, complain, replace, seconds
from .wire import is_local, load_key, resolve, seal, unseal

CONF = Path("/etc/corosync/corosync.conf")
VIEW = RUNNING / "corosync.json"  # corosync's view of the cluster
CMAP = RUNNING / "corosync.cmap"  # the process ID, and the keys for corosync-cmapctl
EXPECTED = RUNNING / "corosync.expected"  # `pvecm expected` writes its number here, then signals corosync
PORT = 5405
IP_FREEBIND = 15


class Corosync:
    """One running corosync."""

    def __init__(self) -> None:
        self.load()
        self.expected: int | None = None  # set by `pvecm expected`
        self.heard: dict[tuple[int, int], float] = {}  # time of the last datagram, by node ID and link number
        self.answered: dict[tuple[int, int], float] = {}  # the same, for peers that had heard this node
        self.todo: list[Callable[[], None]] = []  # actions requested by signals, in order
        self.shown = ""
        self.token = seconds("token", 0.6)
        self.next_send = 0.0

    def load(self) -> None:
        """Reads the configuration, and exits if it is unusable."""
        if not CONF.exists():
            complain(f"Can't read file {CONF} reason = (No such file or directory)")
            raise SystemExit(8)
        self.conf: Conf = parse(CONF.read_text())
        self.me = next((n for n in self.conf.nodes.values() if self._is_local_node(n.addresses)), None)
        if self.conf.nodes and self.me is None:
            # corosync 3 exits with this error, which is the worst case. Version 2 would bind to any interface in the network.
            complain("No valid name found for local host")
            raise SystemExit(8)
        self.expected = None
        self.addresses = {
            (node.nodeid, link): address
            for node in self.conf.nodes.values()
            for link, name in node.addresses.items()
            if node is not self.me and (address := resolve(name))
        }

    def _is_local_node(self, addresses: dict[int, str]) -> bool:
        own = resolve(addresses.get(0, ""))
        return own is not None and not own.startswith("127.") and is_local(own)

    def serve(self) -> None:
        """Sends and receives datagrams until the process exits."""
        signals, signal_writer = os.pipe2(os.O_NONBLOCK)
        signal.set_wakeup_fd(signal_writer)
        with contextlib.ExitStack() as stack:
            wires = {
                link: stack.enter_context(self._open_socket(name)) for link, name in self._get_own_addresses().items()
            }
            while True:
                # Read the datagrams that arrived while this process was not scheduled before declaring a node offline.
                while ready := select.select(wires.values(), [], [], 0)[0]:
                    for wire in ready:
                        self._receive(wire.recv(65536))
                while self.todo:
                    self.todo.pop(0)()
                    self.next_send = 0.0
                # The configuration may have new links.
                for link in self._get_own_addresses().keys() - wires.keys():
                    wires[link] = stack.enter_context(self._open_socket(self._get_own_addresses()[link]))
                if time.monotonic() >= self.next_send:
                    self._send(wires)
                    self._publish_state()
                    self.next_send = time.monotonic() + self.token / 10
                pause = max(0.0, self.next_send - time.monotonic())
                if signals in select.select([signals, *wires.values()], [], [], pause)[0]:
                    os.read(signals, 64)

    def _get_own_addresses(self) -> dict[int, str]:
        return self.me.addresses if self.me else {0: "127.0.0.1"}

    def _open_socket(self, name: str) -> socket.socket:
        """Returns a socket bound to a local address. It receives nothing if no interface has that address."""
        own = resolve(name)
        wire = socket.socket(socket.AF_INET6 if own and ":" in own else socket.AF_INET, socket.SOCK_DGRAM)
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        wire.setsockopt(socket.SOL_IP, IP_FREEBIND, 1)  # as in knet's _configure_transport_socket
        with contextlib.suppress(OSError):
            wire.bind((own or "127.0.0.1", PORT))
        return wire

    def _send(self, wires: dict[int, socket.socket]) -> None:
        if self.me is None:
            return
        now = time.monotonic()
        for (nodeid, link), address in self.addresses.items():
            heard = now - self.heard.get((nodeid, link), -1e9) < self.token
            message = seal({"cluster": self.conf.cluster, "nodeid": self.me.nodeid, "link": link, "heard": heard})
            with contextlib.suppress(OSError, KeyError):  # no route, the cable is cut: the others will notice
                wires[link].sendto(message, (address, PORT))

    def _receive(self, data: bytes) -> None:
        message = unseal(data)
        if message is None or message["cluster"] != self.conf.cluster:
            return
        if message.get("kill") and self.me is not None and message["kill"] == self.me.nodeid:
            # As with `corosync-cfgtool -k`, the service fails (exec/cfg.c: message_handler_req_exec_cfg_killnode).
            complain("corosync was killed by a node of its cluster")
            VIEW.unlink(missing_ok=True)
            os._exit(1)
        if message["nodeid"] in {nodeid for nodeid, _ in self.addresses}:
            link, now = (message["nodeid"], message["link"]), time.monotonic()
            for times in (self.heard, self.answered) if message["heard"] else (self.heard,):
                if now - times.get(link, -1e9) >= self.token:
                    self.next_send = 0.0
                times[link] = now

    def _publish_state(self) -> None:
        now = time.monotonic()
        links = {key: int(now - self.answered.get(key, -1e9) < self.token) for key in self.addresses}
        members = {nodeid for (nodeid, _), works in links.items() if works}
        if self.me is not None:
            members.add(self.me.nodeid)
        votes = sum(node.votes for node in self.conf.nodes.values() if node.nodeid in members)
        expected = max(self.expected or self.conf.votes, votes)
        view = {
            "pid": os.getpid(),
            "cluster": self.conf.cluster,
            "version": self.conf.version,
            "nodeid": self.me.nodeid if self.me else 0,
            "members": sorted(members),
            "votes": votes,
            "expected": expected,
            "quorum": expected // 2 + 1,
            "quorate": bool(self.conf.nodes) and votes >= expected // 2 + 1,
            "links": [[nodeid, link, works] for (nodeid, link), works in sorted(links.items())],
            "nodelist": [node.addresses for node in self.conf.nodes.values()],
        }
        text = json.dumps(view)
        if text != self.shown:
            self.shown = text
            replace(CMAP, self._format_cmap(links))
            replace(VIEW, text)

    def _format_cmap(self, links: dict[tuple[int, int], int]) -> str:
        lines = [str(os.getpid())]
        for position, node in enumerate(self.conf.nodes.values()):
            for link, address in node.addresses.items():
                lines.append(f"nodelist.node.{position}.ring{link}_addr (str) = {address}")
        for (nodeid, link), works in sorted(links.items()):
            lines.append(f"stats.knet.node{nodeid}.link{link}.connected (u8) = {works}")
            lines.append(f"stats.knet.node{nodeid}.link{link}.enabled (u8) = 1")
        return "".join(f"{line}\n" for line in lines)


def start() -> int:
    """Starts corosync in the background and returns the exit status."""
    corosync = Corosync()
    load_key()

    def set_expected() -> None:
        corosync.expected = int(EXPECTED.read_text())

    def stop() -> None:
        VIEW.unlink(missing_ok=True)
        sys.exit(0)

    def serve(ready: object) -> None:
        on_signal(signal.SIGHUP, lambda: corosync.todo.append(corosync.load))
        on_signal(signal.SIGUSR1, lambda: corosync.todo.append(set_expected))
        on_signal(signal.SIGTERM, stop)
        corosync._publish_state()
        ready()  # type: ignore[operator]
        corosync.serve()

    return daemonize("corosync", serve)


def send_kill_request(nodeid: int) -> None:
    """Asks corosync on another node to terminate."""
    conf = parse(CONF.read_text())
    message = seal({"cluster": conf.cluster, "kill": nodeid, "nodeid": 0})
    for node in conf.nodes.values():
        address = resolve(node.addresses.get(0, "")) if node.nodeid == nodeid else None
        if address:
            with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as wire:
                wire.sendto(message, (address, PORT))
