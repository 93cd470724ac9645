"""Gives a joining node SSH access to an existing member, for the duration of the join only."""

import contextlib
import re
import secrets
import threading
from collections.abc import Callable, Iterator

from pvegen.remote import run_error, run_message
from pvegen.remote.monitor import RoutineMessage
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.script_run import RETRY_DELAYS
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import DryRunSsh

_KEY_TYPE = "ssh-[a-z0-9-]+|ecdsa-sha2-nistp[0-9]+"
_BASE64 = "[A-Za-z0-9+/]+={0,3}"
_KEY = re.compile(f"^({_KEY_TYPE}) ({_BASE64})(?= |$)", re.MULTILINE)
_READY_MARKER = b"pvegen-open\n"
_CLOSE_TIMEOUT = 30.0


@contextlib.contextmanager
def grant_temporary_ssh_access(
    node: Node, member: Node, cluster: Cluster, print_line: Callable[[str], None]
) -> Iterator[None]:
    """Temporarily let root on a joining node log in to a cluster member by SSH key, for use in a `with` block.

    `print_line` receives the messages about the member. If root has no key yet, the node's script creates one. Raises
    UserError if either node cannot be prepared.
    """
    key = _fetch_root_key(node)
    _add_to_known_hosts(node, member)
    access = _TemporaryAccess(node, member, cluster, key, print_line)
    if isinstance(member.ssh, DryRunSsh):
        member.ssh.run(access.build_authorize_key_command(), source=run_message("key_of", node=node.name))
        yield
        return

    access.open()
    print_line(RoutineMessage(run_message("open", node=node.name)))
    try:
        yield
    finally:
        is_key_removed = access.close()
        if is_key_removed:
            print_line(RoutineMessage(run_message("closed", node=node.name)))
        else:
            print_line(run_message("still_open", node=node.name))


def _fetch_root_key(node: Node) -> str:
    """Return root's public key as "TYPE DATA"."""
    result = node.run_with_uploads("own_key", arguments=node.plan_options)
    key = _KEY.search(result.out)
    if result.status or key is None:
        raise run_error("no_key", node=node.name, why=(result.out + result.err).strip())
    return key[0]


def _add_to_known_hosts(node: Node, member: Node) -> None:
    """Make the node trust the member's host keys."""
    host_keys = member.ssh.run(build_remote_command("host_keys")).out
    lines = "".join(f"{member.address or member.name} {kind} {data}\n" for kind, data in _KEY.findall(host_keys))
    source = run_message("host_keys_of", member=member.name)
    result = node.ssh.run(build_remote_command("know"), lines.encode(), source=source)
    if result.status:
        raise run_error("not_known", node=node.name, member=member.name, why=result.err.strip())


class _TemporaryAccess:
    """Keeps a joining node's SSH key authorized on a cluster member.

    The authorization lasts while an ssh connection to the member is open, so a lost connection is reopened.
    """

    def __init__(self, node: Node, member: Node, cluster: Cluster, key: str, print_line: Callable[[str], None]) -> None:
        self._node, self._member, self._cluster, self._key, self._print_line = node, member, cluster, key, print_line
        self._closing = threading.Event()
        # The member removes the key whenever there is no connection.
        self._is_lost = False
        self._holder = threading.Thread(target=self._keep_connected, daemon=True)

    def build_authorize_key_command(self) -> str:
        """Return the shell command that authorizes the joining node's SSH key on a cluster member.

        Each connection gets its own ID.
        """
        return build_remote_command(
            "keys",
            "admit",
            id=secrets.token_hex(4),
            node=self._node.name,
            join_minutes=self._cluster.join_minutes,
            minutes=self._cluster.apply_minutes,
        )

    def open(self) -> None:
        """Authorize the joining node's SSH key on the cluster member. Raises UserError if that fails."""
        error = self._connect()
        if error:
            raise run_error("not_open", node=self._node.name, member=self._member.name, why=error)
        self._holder.start()

    def close(self) -> bool:
        """End the joining node's temporary SSH access, and return whether its key was removed from the cluster member.

        The member removes the key once no join is in progress.
        """
        self._closing.set()
        with contextlib.suppress(OSError):
            self._process.stdin.close()  # type: ignore[union-attr]
        self._holder.join(_CLOSE_TIMEOUT)
        if self._is_lost:
            return True
        has_exited_cleanly = self._process.poll() == 0
        self._member.ssh.close_process(self._process)
        return has_exited_cleanly

    def _connect(self) -> str:
        """Connect to the cluster member and authorize the joining node's SSH key. Return an error message, or ""."""
        self._process = process = self._member.ssh.start(self.build_authorize_key_command())
        assert process.stdin and process.stdout and process.stderr
        with contextlib.suppress(OSError):
            process.stdin.write(self._key.encode() + b"\n")
            process.stdin.flush()
        while (line := process.stdout.readline()) != _READY_MARKER:
            if not line:
                why = process.stderr.read().decode("utf-8", "replace").strip()
                self._member.ssh.close_process(process)
                return why or run_message("no_answer")
        return ""

    def _keep_connected(self) -> None:
        """Reopen the ssh connection to the cluster member whenever it is lost, until `close` is called."""
        while True:
            assert self._process.stdout
            self._process.stdout.read()
            self._process.wait()
            if self._closing.is_set():
                return
            self._print_line(run_message("way_lost", node=self._node.name))
            self._is_lost = True
            self._member.ssh.close_process(self._process)
            is_connected = self._reconnect()
            if not is_connected:
                return
            self._is_lost = False

    def _reconnect(self) -> bool:
        """Reconnect to the cluster member, and return whether the joining node's SSH key is authorized again."""
        for pause in RETRY_DELAYS:
            if self._closing.wait(pause):
                return False
            error = self._connect()
            if not error:
                return True
        self._print_line(run_message("way_gone", node=self._node.name, member=self._member.name))
        return False
