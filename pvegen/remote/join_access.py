"""The way in that a joining node needs to its member: there for as long as it joins, and no longer."""

from __future__ import annotations

import contextlib
import re
import secrets
import threading
from collections.abc import Callable, Iterator

from pvegen.remote import run_error, run_message
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.script_run import RETRY_DELAYS
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import DryRunSsh

_KEY = re.compile(r"^(ssh-[a-z0-9-]+|ecdsa-sha2-nistp[0-9]+) ([A-Za-z0-9+/]+={0,3})(?= |$)", re.MULTILINE)
_OPEN = b"pvegen-open\n"
_CLOSING = 30.0


@contextlib.contextmanager
def grant_temporary_ssh_access(
    node: Node, member: Node, cluster: Cluster, tell: Callable[[str], None]
) -> Iterator[None]:
    """Root of `node` gets into `member` by key, and knows its host key, until the block ends.

    tell: takes what is done on the member.
    Refused where one of the two does not do its part.
    """
    made = node.way.run(build_remote_command("own_key", file=node.script_path))
    key = _KEY.search(made.out)
    if made.status or key is None:
        raise run_error("no_key", node=node.name, why=(made.out + made.err).strip())
    hosts = member.way.run(build_remote_command("host_keys")).out
    lines = "".join(f"{member.address or member.name} {kind} {data}\n" for kind, data in _KEY.findall(hosts))
    known = node.way.run(
        build_remote_command("know"), lines.encode(), source=run_message("host_keys_of", member=member.name)
    )
    if known.status:
        raise run_error("not_known", node=node.name, member=member.name, why=known.err.strip())
    way = _TemporaryAccess(node, member, cluster, key[0], tell)
    if isinstance(member.way, DryRunSsh):
        member.way.run(way.build_program(), source=run_message("key_of", node=node.name))
        yield
        return
    way.open()
    tell(run_message("open", node=node.name))
    try:
        yield
    finally:
        tell(run_message("closed" if way.close() else "still_open", node=node.name, member=member.name))


class _TemporaryAccess:
    """A node's key on its member, held open by a connection of the desk's, and by the next one where that breaks."""

    def __init__(self, node: Node, member: Node, cluster: Cluster, key: str, tell: Callable[[str], None]) -> None:
        self._node, self._member, self._cluster, self._key, self._tell = node, member, cluster, key, tell
        self._closing = threading.Event()
        # While no connection holds the key there, the member takes it away.
        self._is_lost = False
        self._holder = threading.Thread(target=self._keep_connected, daemon=True)

    def build_program(self) -> str:
        """What lets the key in on the member, for as long as the connection lasts; each has an id of its own."""
        return build_remote_command(
            "keys",
            "admit",
            id=secrets.token_hex(4),
            node=self._node.name,
            join_minutes=self._cluster.join_minutes,
            minutes=self._cluster.apply_minutes,
        )

    def open(self) -> None:
        """Let the key in. Refused where the member does not."""
        if why := self._connect():
            raise run_error("not_open", node=self._node.name, member=self._member.name, why=why)
        self._holder.start()

    def close(self) -> bool:
        """The member takes the key away, by itself, as soon as nobody is joining any more; whether it has said so."""
        self._closing.set()
        with contextlib.suppress(OSError):
            self._opened.stdin.close()  # type: ignore[union-attr]
        self._holder.join(_CLOSING)
        if self._is_lost:
            return True
        done = self._opened.poll() == 0
        self._member.way.close_process(self._opened)
        return done

    def _connect(self) -> str:
        """Connect to the member; why the key is not let in, "" where it is."""
        self._opened = opened = self._member.way.start(self.build_program())
        assert opened.stdin and opened.stdout and opened.stderr
        with contextlib.suppress(OSError):
            opened.stdin.write(self._key.encode() + b"\n")
            opened.stdin.flush()
        while (line := opened.stdout.readline()) != _OPEN:
            if not line:
                why = opened.stderr.read().decode("utf-8", "replace").strip()
                self._member.way.close_process(opened)
                return why or run_message("no_answer")
        return ""

    def _keep_connected(self) -> None:
        """Wait for the connection's end; one that broke is made anew."""
        while True:
            assert self._opened.stdout
            self._opened.stdout.read()
            self._opened.wait()
            if self._closing.is_set():
                return
            self._tell(run_message("way_lost", node=self._node.name))
            self._is_lost = True
            self._member.way.close_process(self._opened)
            if not self._reconnect():
                return
            self._is_lost = False

    def _reconnect(self) -> bool:
        """Whether the key is let in again."""
        for pause in RETRY_DELAYS:
            if self._closing.wait(pause):
                return False
            if not self._connect():
                return True
        self._tell(run_message("way_gone", node=self._node.name, member=self._member.name))
        return False
