"""The interface of pmxcfs, pvecm and pveproxy to corosync, implemented with the mock (totem.py).

They use corosync only through this module. To use another corosync, replace it with a module that defines CONF,
view, reload, expect, kill, make_key and quorumtool.
"""

import contextlib
import json
import os
import signal
from typing import Any

from . import quorumtool as imitation
from .settings import complain, die, era, say
from .totem import CONF, EXPECTED, VIEW, send_kill_request
from .wire import AUTHKEY

__all__ = ["CONF", "expect", "kill", "make_key", "quorumtool", "reload", "view"]


def view() -> dict[str, Any] | None:
    """Returns the state of the running corosync, or None if it is not running.

    The keys are "cluster" (name), "version" (of the configuration), "nodeid" (of this node), "members" (IDs of the
    online nodes), "votes" (their total), "expected" (expected votes), "quorum" (required votes) and "quorate".
    """
    found = _read_state()
    internal = ("pid", "links", "nodelist")
    return None if found is None else {key: value for key, value in found.items() if key not in internal}


def reload() -> None:
    """Makes a running corosync reload its configuration."""
    _send(signal.SIGHUP)


def expect(votes: str) -> int:
    """Sets the expected votes until the configuration changes. Returns the exit status."""
    if view() is None:
        die("Cannot initialize CMAP service\n", 1)
    EXPECTED.write_text(votes)
    _send(signal.SIGUSR1)
    return 0


def kill(nodeid: int) -> bool:
    """Terminates corosync on a member. Returns False for a non-member (tools/corosync-cfgtool.c: killnode_do)."""
    say(f"Killing node {nodeid}")
    seen = view()
    if seen is None or nodeid not in seen["members"]:
        complain("Could not kill node (error = CS_ERR_NOT_EXIST)")
        return False
    send_kill_request(nodeid)
    return True


def make_key() -> None:
    """Writes a new AUTHKEY and prints the messages of corosync-keygen."""
    size = 128 if era() < (6,) else 256
    say("Corosync Cluster Engine Authentication key generator.")
    say(f"Gathering {size * 8} bits for key from /dev/urandom.")
    say(f"Writing corosync key to {AUTHKEY}.")
    AUTHKEY.touch(0o400)
    AUTHKEY.write_bytes(os.urandom(size))


def quorumtool(option: str) -> int:
    """Runs corosync-quorumtool with -siH or -l, and returns its exit status."""
    return imitation.run(option, CONF, view())


def _read_state() -> dict[str, Any] | None:
    try:
        found: dict[str, Any] = json.loads(VIEW.read_text())
        os.kill(int(found["pid"]), 0)
    except (OSError, ValueError):
        return None
    return found


def _send(number: signal.Signals) -> None:
    found = _read_state()
    if found is not None:
        with contextlib.suppress(ProcessLookupError):  # it has exited in the meantime
            os.kill(int(found["pid"]), number)
