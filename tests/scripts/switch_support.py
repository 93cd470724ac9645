"""Helpers that test_switch.py shares with other tests."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from sandbox import Sandbox, Tree
from sandbox.patience import LONGEST

from . import support
from .join_support import wait
from .network_support import addresses, default_routes, links, one
from .nodes import Nodes, trash
from .support import Run

SILENT = ('gateway = "10.0.0.1"', 'gateway = "10.0.0.9"')
"""Turns a description's gateway into one that nobody has."""
DIRECTORY = "/etc/pvegen-switch"
UNITS = "/etc/systemd/system/pvegen-"
# How a network is switched: by etcnet, by ifupdown2, by classic ifupdown.
MANNERS = ("etcnet", "reload", "restart")
BRIDGED = {"reload": "alt-p11", "restart": "pve-6"}
"""Where the installer has put the address on vmbr0 already: another address is to come."""
IFACES = "/etc/net/ifaces"


def system(manner: str) -> str:
    return BRIDGED.get(manner, "alt-p8")


def within(seconds: int) -> tuple[str, str]:
    """The option for a proof within that time, more on a busy machine, where the new network takes longer to come up."""
    return "--confirm-within", str(seconds * LONGEST)


@contextlib.contextmanager
def node(manner: str, *, silent: bool = False, **options: object) -> Iterator[Nodes]:
    """pve1 with its address on eth0, whose network is switched in that manner; with a silent gateway in vain."""
    text = one(system(manner))
    if manner in BRIDGED:
        text = one(system(manner), 'address = "10.0.0.77/24"')
    options.setdefault("system", system(manner))
    with Nodes(support.changed(text, SILENT) if silent else text, ["pve1"], key=False, **options) as nodes:
        yield nodes


def bridge(nodes: Nodes, *words: str, call: str = "apply", **options: object) -> Run:
    return nodes.call("pve1", call, "--only", "bridge", *words, **options)


def network(box: Sandbox) -> tuple[object, object, object]:
    return addresses(box), default_routes(box), links(box)


def files(box: Sandbox) -> Tree:
    """All below /etc but what the system's daemons write."""
    return box.tree("/etc", skip=("/etc/resolv.conf", "/etc/iproute2", "/etc/pve", "/etc/network/ifstatenew"))


def clean(box: Sandbox) -> None:
    """Nothing of a switch is left: no unit, no temporary file."""
    assert trash(box) == []
    assert [path for path in box.changes() if path.startswith((DIRECTORY, UNITS))] == []
    # What ran before the first switch is for a rollback, until the next boot.
    left = box.run("ls /run/systemd/transient /run/pvegen 2>/dev/null").stdout.split()
    assert {*left} <= {"/run/systemd/transient:", "/run/pvegen:", "lock", "mypve.ran"}, left


@contextlib.contextmanager
def under_way(nodes: Nodes, *words: str, **options: object) -> Iterator[list[Run]]:
    """A run of apply in the background, once what runs may be the new network; gives its end in the list."""
    done: list[Run] = []
    box = nodes["pve1"]

    def call() -> None:
        with contextlib.suppress(OSError, AssertionError):  # the node may go away under it
            done.append(bridge(nodes, *words, tap=False, **options))

    thread = threading.Thread(target=call)
    thread.start()
    try:
        wait(box, f"[ -e {DIRECTORY}/is-trying ]", 30)
        yield done
    finally:
        thread.join()


def taken_back(nodes: Nodes, seen: str, **options: object) -> str:
    """What a run says whose time is over as soon as the new network was SEEN to fail for this."""
    box = nodes["pve1"]
    with under_way(nodes, "--confirm-within", "600", **options) as done:
        wait(box, f"grep -q '{seen}' {DIRECTORY}/missing", 30)
        box.run("systemctl stop pvegen-switch").check()  # as when its time is over
    return done[0].expect(1).stdout
