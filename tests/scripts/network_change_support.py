"""Helpers for tests of network changes."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from sandbox import Sandbox, Tree
from sandbox.patience import LONGEST

from . import support
from .join_support import wait
from .network_support import describe_single_node, read_addresses, read_default_routes, read_links
from .nodes import Nodes, list_leftover_files
from .support import Run

UNREACHABLE_GATEWAY = ('gateway = "10.0.0.1"', 'gateway = "10.0.0.9"')
"""The replacement that gives a description an unreachable gateway."""
DIRECTORY = "/etc/pvegen-switch"
UNITS = "/etc/systemd/system/pvegen-"
# The methods that apply a network change: by etcnet, by ifupdown2, by classic ifupdown.
NETWORK_METHODS = ("etcnet", "reload", "restart")
BRIDGED = {"reload": "alt-p11", "restart": "pve-6"}
"""The systems whose installer has already put the address on vmbr0. Their description sets another address."""
IFACES = "/etc/net/ifaces"


def get_system(manner: str) -> str:
    return BRIDGED.get(manner, "alt-p8")


def format_confirm_option(seconds: int) -> tuple[str, str]:
    """Returns the --confirm-within option, scaled for a busy machine, where the new network takes longer to come up."""
    return "--confirm-within", str(seconds * LONGEST)


@contextlib.contextmanager
def boot_node_for_change(manner: str, *, silent: bool = False, **options: object) -> Iterator[Nodes]:
    """Yields pve1 with its address on eth0, on a system with this network method. silent makes the gateway
    unreachable.
    """
    text = describe_single_node(get_system(manner))
    if manner in BRIDGED:
        text = describe_single_node(get_system(manner), 'address = "10.0.0.77/24"')
    options.setdefault("system", get_system(manner))
    with Nodes(
        support.replace_each(text, UNREACHABLE_GATEWAY) if silent else text, ["pve1"], key=False, **options
    ) as nodes:
        yield nodes


def run_network_change(nodes: Nodes, *words: str, call: str = "apply", **options: object) -> Run:
    return nodes.call("pve1", call, "--only", "bridge", *words, **options)


def read_network_state(box: Sandbox) -> tuple[object, object, object]:
    return read_addresses(box), read_default_routes(box), read_links(box)


def snapshot_etc(box: Sandbox) -> Tree:
    """Returns the files below /etc, except for those that the system's daemons write."""
    return box.tree("/etc", skip=("/etc/resolv.conf", "/etc/iproute2", "/etc/pve", "/etc/network/ifstatenew"))


def assert_no_leftovers(box: Sandbox) -> None:
    """Asserts that a network change has left no unit and no temporary file behind."""
    assert list_leftover_files(box) == []
    assert [path for path in box.changes() if path.startswith((DIRECTORY, UNITS))] == []
    # The running state from before the first network change is kept for a rollback until the next boot.
    left = box.run("ls /run/systemd/transient /run/pvegen 2>/dev/null").stdout.split()
    assert {*left} <= {"/run/systemd/transient:", "/run/pvegen:", "lock", "mypve.ran"}, left


@contextlib.contextmanager
def apply_in_background(nodes: Nodes, *words: str, **options: object) -> Iterator[list[Run]]:
    """Starts apply in the background, and yields once the new network may be active. The list receives the result."""
    done: list[Run] = []
    box = nodes["pve1"]

    def call() -> None:
        with contextlib.suppress(OSError, AssertionError):  # the node may be powered off meanwhile
            done.append(run_network_change(nodes, *words, tap=False, **options))

    thread = threading.Thread(target=call)
    thread.start()
    try:
        wait(box, f"[ -e {DIRECTORY}/is-trying ]", 30)
        yield done
    finally:
        thread.join()


def run_until_reverted(nodes: Nodes, seen: str, **options: object) -> str:
    """Returns the output of a run whose confirmation timeout expires as soon as the new network fails with SEEN."""
    box = nodes["pve1"]
    with apply_in_background(nodes, "--confirm-within", "600", **options) as done:
        wait(box, f"grep -q '{seen}' {DIRECTORY}/missing", 30)
        box.run("systemctl stop pvegen-switch").check()  # same effect as the timeout
    return done[0].expect(1).stdout
