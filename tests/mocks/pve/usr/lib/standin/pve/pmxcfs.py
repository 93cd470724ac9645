"""Mock of pmxcfs: the cluster file system on /etc/pve, replicated between all connected nodes.

A change is sent to the other members immediately over TCP 5406, a port that only the mock uses. The members also
compare versions periodically (scale.COMPARE), and a member with a lower version copies all files from one with a
higher version. The first online member creates all directories, so only one of two concurrent mkdir calls succeeds.
With scale.ORDERED_WRITES it makes every change, so concurrent writes are all kept. A node that gains quorum must
synchronize with all online members before it may write.

The setting "quorum-delay" (0.3 s) is how long pmxcfs waits before it retries to connect to corosync. The real delay
is 5 s (pmxcfs/loop.c: service_start_job). pmxcfs starts before corosync, so it is unaware of the cluster for that
long after a boot or a create (facts: "for 4.7-5.1 s after create, `pvecm status` already says Quorate: Yes while
/etc/pve is not yet writable").
"""

import base64
import contextlib
import errno
import select
import signal
import socket
import sys
import time
from pathlib import Path
from typing import Any

from . import corosyncd, fuse, scale
from .clusterfs import ClusterFiles
from .corosyncconf import Conf, parse
from .daemon import alive, daemonize, on_signal
from .database import FILE, Database, Item
from .settings import RUNNING, complain, era, nodename, seconds
from .wire import resolve, seal, unseal

MOUNTPOINT = "/etc/pve"
HOST_CONF = corosyncd.CONF
HUNG = RUNNING / "hung"  # while this file exists, a cluster member is not quorate, regardless of corosync
PORT = 5406
LOCK_WAIT = 30.0  # seconds to wait for another pmxcfs to exit; really 10, but parallel tests can delay it


def own_address() -> str:
    """Returns the address of the host name. Like pmxcfs, it exits if there is only a loopback address.

    Facts: "pve-cluster starts only if the short host name's FIRST getaddrinfo answer is not 127.* or ::1"; "4.x looks
    only at the FIRST getaddrinfo answer, 8.0.2+ at all".
    """
    name = nodename()
    try:
        found = [str(answer[4][0]) for answer in socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)]
    except OSError:
        found = []
    all_answers = era() >= (8, 0, 2)
    for address in found if all_answers else found[:1]:
        if not address.startswith("127.") and address != "::1":
            return address
    if all_answers:
        text = (
            f"Unable to resolve node name '{name}' to a non-loopback IP address - missing entry in '/etc/hosts' or DNS?"
        )
    else:
        text = "Unable to get local IP address"
    complain(f"[main] crit: {text}")
    raise SystemExit(255)


class Pmxcfs:
    """A running pmxcfs. In local mode it ignores corosync, regardless of the configuration."""

    def __init__(self, *, local: bool) -> None:
        self.address = own_address()
        self.database = Database()
        if self.database.created:
            self._first_start(local)
        self.clustered = not local and self._conf() is not None
        self.files = ClusterFiles(self.database, self.quorate, self.members, self.publish_change, self.forward)
        self.quorum_since: float | None = None
        self.heard: dict[str, int] = {}  # versions of the others, since quorum was lost
        self.synced = False
        self.delay = seconds("quorum-delay", scale.QUORUM_DELAY)
        self.last_poll = -self.delay  # time of the last attempt to connect to corosync
        self.view: dict[str, Any] | None = None
        self.seen: tuple[object, ...] = ()  # the cluster state that .members last showed
        self.changes = 0  # how often that has changed
        self.found = False  # whether corosync has ever been reached
        self.addresses = {nodename(): self.address}  # announced by the nodes since this pmxcfs started
        if self.clustered:
            self._copy_conf(wake=False)

    def _first_start(self, local: bool) -> None:
        """Facts: "pmxcfs, when it creates its database for the first time (not -l), IMPORTS corosync.conf"."""
        if HOST_CONF.exists() and not local:
            self.database.items["corosync.conf"] = Item(HOST_CONF.read_bytes(), int(time.time()))
        self.database.version = 1
        self.database.save()

    # The cluster ------------------------------------------------------------------------------------------------

    def _read_conf(self) -> bytes | None:
        item = self.database.items.get("corosync.conf")
        return (item.data or b"") if item else None

    def _conf(self) -> Conf | None:
        data = self._read_conf()
        return None if data is None else parse(data.decode())

    def _copy_conf(self, *, wake: bool) -> None:
        """Copies corosync.conf to the host if it differs and is not older (dcdb.c: dcdb_sync_corosync_conf).

        Corosync is notified only if an old local file existed (facts: "calls corosync-cfgtool -R ONLY IF an old local
        file existed (`notify_corosync && old_version`)").
        """
        conf = self._conf()
        if conf is None:
            return
        old = parse(HOST_CONF.read_text()).version if HOST_CONF.exists() else 0
        data = self._read_conf() or b""
        if HOST_CONF.exists() and HOST_CONF.read_bytes() == data:
            return
        if old > conf.version:
            complain("local corosync.conf is newer")
            return
        HOST_CONF.parent.mkdir(exist_ok=True)
        new = HOST_CONF.with_suffix(".conf.new")
        new.write_bytes(data)
        new.rename(HOST_CONF)
        if wake and old:
            corosyncd.reload()

    def quorate(self) -> bool:
        if not self.clustered:
            return True
        return self.quorum_since is not None and self.synced and not HUNG.exists()

    def poll_corosync(self) -> None:
        """Updates the membership and quorum state from corosync."""
        if not self.clustered or (self.view is None and time.monotonic() - self.last_poll < self.delay):
            return
        self.last_poll = time.monotonic() if self.view is None else self.last_poll
        self.view = corosyncd.view()
        self.found = self.found or self.view is not None
        if self.view is None or not self.view["quorate"]:
            self.quorum_since = None
            self.synced = False
            self.heard.clear()
            return
        if self.quorum_since is None:
            self.quorum_since = time.monotonic()
        if not self.synced:
            versions = [self.heard.get(name) for name in self._others()]
            self.synced = all(v is not None and v <= self.database.version for v in versions)

    def members(self) -> str:
        """Returns the content of .members (pmxcfs/status.c: cfs_create_memberlist_msg)."""
        conf = self._conf() if self.clustered else None
        if conf is not None and self.view is not None:
            seen = (conf, tuple(self.view["members"]), self.quorate(), tuple(self.addresses.items()))
            self.changes += seen != self.seen
            self.seen = seen
        head = f'{{\n"nodename": "{nodename()}",\n"version": {self.changes}'
        if conf is None or not conf.nodes or not self.found:
            return f"{head}\n}}\n"
        online = self.view["members"] if self.view else []
        cluster = f'"name": "{conf.cluster}", "version": {conf.version}, "nodes": {len(conf.nodes)}'
        nodes = []
        for node in conf.nodes.values():
            address = f', "ip": "{self.addresses[node.name]}"' if node.name in self.addresses else ""
            nodes.append(f'  "{node.name}": {{ "id": {node.nodeid}, "online": {int(node.nodeid in online)}{address}}}')
        return (
            f'{head},\n"cluster": {{ {cluster}, "quorate": {int(self.quorate())} }},\n'
            '"nodelist": {\n' + ",\n".join(nodes) + "\n  }\n}\n"
        )

    # The other nodes --------------------------------------------------------------------------------------------

    def _others(self) -> dict[str, str]:
        """Returns the other online nodes as {name: ring address or host name}."""
        conf = self._conf()
        if conf is None or self.view is None:
            return {}
        online = [n for n in conf.nodes.values() if n.nodeid in self.view["members"] and n.name != nodename()]
        return {node.name: node.addresses.get(0, "") for node in online}

    def _peers(self) -> list[str]:
        return [address for name in self._others().values() if (address := resolve(name))]

    def _send(self, address: str, message: dict[str, Any]) -> None:
        with contextlib.suppress(OSError), socket.create_connection((address, PORT), timeout=0.3) as wire:
            wire.sendall(seal(message))

    def _files_message(self) -> dict[str, Any]:
        items = {
            path: [None if item.data is None else base64.b64encode(item.data).decode(), item.mtime]
            for path, item in self.database.items.items()
        }
        return {"version": self.database.version, "items": items}

    def publish_change(self, path: str) -> None:
        """Sends a local change to the other members, and copies a changed corosync.conf to the host."""
        if not self.clustered:
            return
        message = self._files_message()
        for address in self._peers():
            self._send(address, message)
        if path == "corosync.conf":
            self._copy_conf(wake=True)

    def forward(self, operation: str, *arguments: Any) -> bool:
        """Have the first quorate member make a change. Return False if that is this node; raise its OSError.

        Using one member orders all changes, as corosync does (pmxcfs/dcdb.c: dcdb_send_fuse_message).
        """
        if operation != "mkdir" and not scale.ORDERED_WRITES:
            return False
        encoded = [{"bytes": base64.b64encode(one).decode()} if isinstance(one, bytes) else one for one in arguments]
        request = {"operation": operation, "arguments": encoded, "version": self.database.version}
        for address in self._list_preceding_members():
            answer = _request(address, request)
            if answer is not None and "error" in answer:
                self._adopt_newer_files(answer)
                if answer["error"]:
                    raise OSError(answer["error"], arguments[0])
                return True
        return False

    def _list_preceding_members(self) -> list[str]:
        """Returns the addresses of the online members with a lower node ID."""
        conf = self._conf() if self.clustered else None
        if conf is None:
            return []
        own = conf.nodes[nodename()].nodeid if nodename() in conf.nodes else 0
        ids = {node.name: node.nodeid for node in conf.nodes.values()}
        others = sorted(self._others().items(), key=lambda other: ids[other[0]])
        return [address for name, where in others if ids[name] < own and (address := resolve(where))]

    def _answer(self, request: dict[str, Any]) -> dict[str, Any]:
        """Make a change for another node and return the answer, which is empty while this node is catching up."""
        if not self.quorate() or request["version"] > self.database.version:
            return {}
        arguments = [base64.b64decode(one["bytes"]) if isinstance(one, dict) else one for one in request["arguments"]]
        error = 0
        try:
            getattr(self.files, request["operation"])(*arguments)
        except OSError as why:
            error = why.errno or errno.EIO
        return {"error": error, **self._files_message()}

    def compare(self) -> None:
        """Announces the local version. A member with a higher version responds with its files."""
        for address in self._peers():
            self._send(address, {"version": self.database.version, "reply": self.address, "node": nodename()})

    def receive(self, listener: socket.socket) -> None:
        connection, _ = listener.accept()
        connection.settimeout(0.3)
        message = None
        with contextlib.suppress(OSError), connection:
            message = unseal(_read_all(connection))
            if message is not None and "operation" in message:
                connection.sendall(seal(self._answer(message)))
                return
        if message is None:
            return
        if "items" in message:
            self._adopt_newer_files(message)
            return
        self.heard[message["node"]] = message["version"]
        self.addresses[message["node"]] = message["reply"]
        if message["version"] < self.database.version and self.quorate():
            self._send(message["reply"], self._files_message())

    def _adopt_newer_files(self, message: dict[str, Any]) -> None:
        if message["version"] <= self.database.version:
            return
        old_conf = self._read_conf()
        self.database.version = message["version"]
        self.database.items.clear()
        for path, (data, mtime) in message["items"].items():
            self.database.items[path] = Item(None if data is None else base64.b64decode(data), mtime)
        self.database.save()
        # Every change arrives as a full copy here. The real one copies after a synchronization or a write to that file.
        if not self.synced or self._read_conf() != old_conf:
            self._copy_conf(wake=True)

    # Main loop --------------------------------------------------------------------------------------------------

    def serve(self, fd: int, listener: socket.socket) -> None:
        """Answers the kernel and the other nodes until the file system is unmounted."""
        server = fuse.Server(fd, self.files)
        poll = compare = 0.0
        while True:
            now = time.monotonic()
            settled = self.synced or not self.clustered
            if now >= poll:
                self.poll_corosync()
                poll = now + (0.1 if settled else 0.03)
            if now >= compare:
                if self.clustered:
                    self.compare()
                compare = now + (scale.COMPARE if settled else scale.COMPARE / 3)
            ready = select.select([fd, listener], [], [], max(0.0, min(poll, compare) - now))[0]
            if listener in ready:
                self.receive(listener)
            if fd in ready:
                try:
                    server.handle()
                except OSError as error:
                    if error.errno == errno.ENODEV:
                        return
                    raise


def _request(address: str, request: dict[str, Any]) -> dict[str, Any] | None:
    """Return a member's answer, or None if it is unreachable. A request that it dropped unread is sent again."""
    for _ in range(5):
        try:
            with socket.create_connection((address, PORT), timeout=5) as wire, contextlib.suppress(ConnectionError):
                wire.sendall(seal(request))
                wire.shutdown(socket.SHUT_WR)
                if (answer := unseal(_read_all(wire))) is not None:
                    return answer
        except OSError:
            break
    return None


def _read_all(wire: socket.socket) -> bytes:
    """Reads from a socket until the peer closes it."""
    data = b""
    while piece := wire.recv(65536):
        data += piece
    return data


def _listen() -> socket.socket:
    """Listens on IPv4 and IPv6, because corosync links and the nodes' names can have either."""
    if socket.has_dualstack_ipv6():
        return socket.create_server(("", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    return socket.create_server(("", PORT))


def start(*, local: bool) -> int:
    """Mounts /etc/pve and serves it in the background. Returns the exit status."""
    if alive("pmxcfs"):
        complain("[main] notice: unable to acquire pmxcfs lock - trying again")
        end = time.monotonic() + LOCK_WAIT  # facts: "unable to acquire pmxcfs lock" after 10 s
        while alive("pmxcfs"):
            if time.monotonic() > end:
                complain("[main] crit: unable to acquire pmxcfs lock: Resource temporarily unavailable")
                return 255
            time.sleep(0.02)
    fuse.unmount_stale(MOUNTPOINT)
    HUNG.unlink(missing_ok=True)
    Path(MOUNTPOINT).mkdir(exist_ok=True)
    filesystem = Pmxcfs(local=local)
    listener = _listen()

    def stop() -> None:
        fuse.unmount(MOUNTPOINT)
        sys.exit(0)

    def serve(ready: Any) -> None:
        on_signal(signal.SIGTERM, stop)
        fd = fuse.mount(MOUNTPOINT, "pmxcfs")
        filesystem.poll_corosync()
        ready()
        filesystem.serve(fd, listener)

    return daemonize("pmxcfs", serve)


def running() -> bool:
    """Returns whether pmxcfs is running."""
    return alive("pmxcfs") != 0


__all__ = ["FILE", "HOST_CONF", "MOUNTPOINT", "own_address", "running", "start"]
