"""The interface of pmxcfs, pvecm and pveproxy to corosync, implemented with the real corosync.

pmxcfs polls the quorum state ten times a second, so that state comes from corosync's library (votequorum.py). All
other operations run corosync's own programs, so their messages and exit statuses are the real ones.
"""

import functools
import subprocess
import sys
from pathlib import Path
from typing import Any

from .corosyncconf import parse
from .settings import die, era
from .votequorum import Unavailable, Votequorum
from .wire import AUTHKEY

CONF = Path("/etc/corosync/corosync.conf")


@functools.cache
def _votequorum() -> Votequorum:
    return Votequorum()


def view() -> dict[str, Any] | None:
    """Returns the state of the running corosync, or None if it is not running.

    The keys are "cluster" (name), "version" (of the configuration), "nodeid" (of this node), "members" (IDs of the
    online nodes), "votes" (their total), "expected" (expected votes), "quorum" (required votes) and "quorate".
    """
    try:
        votes = _votequorum().votes()
        conf = parse(CONF.read_text())
        members = sorted(n.nodeid for n in conf.nodes.values() if _votequorum().is_member(n.nodeid))
    except (Unavailable, OSError):
        return None
    return {
        "cluster": conf.cluster,
        "version": conf.version,
        "nodeid": votes.nodeid,
        "members": members,
        "votes": votes.votes,
        "expected": votes.expected,
        "quorum": votes.quorum,
        "quorate": votes.quorate,
    }


def reload() -> None:
    """Makes corosync reload its configuration on all nodes."""
    _run("corosync-cfgtool", "-R")


def expect(votes: str) -> int:
    """Sets the expected votes until the configuration changes. Returns the exit status."""
    return _run("corosync-quorumtool", "-e", votes)


def kill(nodeid: int) -> bool:
    """Terminates corosync on a member. Returns False if the node is not a member."""
    return _run("corosync-cfgtool", "-k", str(nodeid)) == 0


def make_key() -> None:
    """Writes a new AUTHKEY, and dies if that fails."""
    size = ["-s", "128"] if era() < (6,) else []
    if _run("corosync-keygen", "-l", "-k", str(AUTHKEY), *size) != 0:
        die("no authentication key available\n")  # facts: create: "no authentication key available"


def quorumtool(option: str) -> int:
    """Runs corosync-quorumtool with -siH or -l, and returns its exit status."""
    return _run("corosync-quorumtool", option)


def _run(*words: str) -> int:
    sys.stdout.flush()
    return subprocess.run(words, check=False).returncode
