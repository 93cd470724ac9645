"""Helpers for network change scenarios: a node with its address on its NIC, SSH logins to it, and state checks."""

import contextlib
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

from sandbox.patience import LONGEST
from sandbox.trees import Tree
from sandbox.waiting import wait_until
from scripts import nodes as made
from scripts import support
from scripts.network_support import read_addresses, read_default_routes

from .cluster import Lab
from .conftest import MakeLab
from .descriptions import description
from .node import Node

ADDRESS, GATEWAY, SILENT = "10.0.0.11", made.GATEWAY, "10.0.0.9"
DIRECTORY = "/etc/pvegen-switch"
ON_THE_NIC = f"""\
auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
\taddress {ADDRESS}/24
\tgateway {GATEWAY}
\tdns-nameservers {GATEWAY}
"""


def start_without_bridge(lab: MakeLab, target: str) -> Lab:
    """Starts pve1 alone, with its address directly on eth0 and no bridge yet."""
    nodes = lab(description(target, 1))
    node = nodes["pve1"]
    if target != "alt-p8":
        # Take the installer's bridge down first: ifupdown2 treats an interface that is not in the file as unmanaged.
        node.run("ifdown vmbr0").check()
        node.put("/etc/network/interfaces", ON_THE_NIC)
        node.run("ifreload -a").check()
    assert read_addresses(node) == {"eth0": [f"{ADDRESS}/24"]}
    return nodes


def use_unreachable_gateway(nodes: Lab) -> None:
    """Rebuilds the script with a gateway address that no host has."""
    nodes.rebuild(support.replace_each(nodes.text, (f'gateway = "{GATEWAY}"', f'gateway = "{SILENT}"')))


def use_reachable_gateway(nodes: Lab) -> None:
    """Rebuilds the script with the gateway that responds."""
    nodes.rebuild(support.replace_each(nodes.text, (f'gateway = "{SILENT}"', f'gateway = "{GATEWAY}"')))


def set_gateway_responding(nodes: Lab, *, responding: bool = True) -> None:
    """Makes the unreachable gateway respond, or stop responding."""
    nodes.switch.ip(f"address {'add' if responding else 'del'} {SILENT}/24 dev sw0")


def run_bridge_step(nodes: Lab, *words: str, call: str = "apply") -> support.Run:
    """Runs only the network step."""
    return nodes.call("pve1", call, "--only", "bridge", *words, timeout=150)


def read_network(node: Node) -> object:
    """Returns the active addresses and default routes."""
    return read_addresses(node), read_default_routes(node)


OLD = ({"eth0": [f"{ADDRESS}/24"]}, [(GATEWAY, "eth0")])


def has_old_network(node: Node) -> bool:
    return read_network(node) == OLD


def has_new_network(node: Node, gateway: str = GATEWAY) -> bool:
    return read_network(node) == ({"eth0": [], "vmbr0": [f"{ADDRESS}/24"]}, [(gateway, "vmbr0")])


def snapshot_network_files(node: Node) -> Tree:
    """Returns a snapshot of the network configuration files and the systemd units."""
    return node.tree("/etc/net", "/etc/network", "/etc/systemd/system", skip=("/etc/network/ifstatenew",))


def assert_no_leftovers(node: Node) -> None:
    """Asserts that a network change has left no unit and no file behind."""
    # systemd releases a scope only some time after the last process in it has ended.
    scopes = "systemctl list-units --all --plain --no-legend 'pvegen*.scope'"
    wait_until(lambda: node.run(scopes).stdout == "", "no command of the network runs", 10)
    assert node.run("systemctl list-units --all --plain --no-legend 'pvegen*'").stdout == ""
    assert "pvegen" not in node.run("systemctl list-timers --all; systemctl --failed").stdout
    found = "find /run/systemd/transient /run/systemd/system /etc/systemd -name '*pvegen*' 2>/dev/null; ls /run/pvegen"
    # The network state from before the first change is kept for a rollback, until the next boot.
    assert {*node.run(found).stdout.split()} - {"mypve.ran"} == {"lock"}
    trash = "find /etc /root /var/lib/pvegen -name '*.pvegen' -o -name '*#pvegen' -o -name '*.new' -o -name '*.next'"
    assert node.run(f"{trash}; ls -d {DIRECTORY} 2>/dev/null").stdout == ""


def has_failed_probe(node: Node) -> bool:
    """Returns whether the new network was brought up and has failed a test at least once."""
    return node.run(f"[ -s {DIRECTORY}/missing ]").status == 0


def has_change_started(node: Node) -> bool:
    """Returns whether the new network may already be active."""
    return node.exists(f"{DIRECTORY}/is-trying")


def has_outcome(node: Node, how: str) -> bool:
    """Returns whether the network change has ended as "kept" or "restored", and none of its processes still runs."""
    ends = f"[ -e {DIRECTORY}/is-{how} ] && ! pgrep -f '[n]etwork-(try|back|boot)'"
    return node.run(ends).status == 0


def is_idle(node: Node) -> bool:
    """Returns whether no script is running."""
    return node.run("flock -n /run/pvegen/lock true && ! pgrep -f '[p]ve1.sh apply'").status == 0


def kill_run(node: Node) -> None:
    """Kills the running apply and its process group."""
    node.run("for pid in $(pgrep -f '[p]ve1.sh apply'); do kill -s KILL -- -$pid; done")
    wait_until(lambda: is_idle(node), "the run is dead")


@contextlib.contextmanager
def apply_in_background(nodes: Lab, *words: str) -> Iterator[list[support.Run]]:
    """Runs the network step in the background. Once the change has started, yields a list that receives the result."""
    done: list[support.Run] = []

    def call() -> None:
        with contextlib.suppress(OSError, AssertionError, subprocess.SubprocessError):  # the node may be cut off
            done.append(run_bridge_step(nodes, *words))

    thread = threading.Thread(target=call)
    thread.start()
    try:
        nodes.until(lambda: has_change_started(nodes["pve1"]), "the network change has started")
        yield done
    finally:
        thread.join()


class Administrator:
    """An SSH client on the node's gateway, with a key for root on pve1."""

    def __init__(self, nodes: Lab) -> None:
        self._nodes = nodes
        self._folder = tempfile.TemporaryDirectory()
        private, public = made.get_root_key("administrator")
        self._key = Path(self._folder.name, "key")
        self._key.write_text(private)
        self._key.chmod(0o600)
        node = nodes["pve1"]
        node.put("/root/.ssh/authorized_keys", public, 0o600)
        node.run("chmod 700 /root /root/.ssh").check()

    def __enter__(self) -> "Administrator":
        return self

    def __exit__(self, *_: object) -> None:
        self._folder.cleanup()

    def build_ssh_command(self, command: str, *options: str) -> list[str]:
        """Returns the command line that runs COMMAND on the node through ssh."""
        words = ["BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "ConnectTimeout=20"]
        words = [word for option in words for word in ("-o", option)]
        return [*self._nodes.switch.enter(), "ssh", "-q", "-F", "none", "-i", str(self._key), *words, *options,
                f"root@{ADDRESS}", command]  # fmt: skip

    def can_log_in(self) -> bool:
        """Returns whether a new login succeeds."""
        done = subprocess.run(
            self.build_ssh_command("hostname"), capture_output=True, text=True, timeout=60 * LONGEST, check=False
        )
        return done.stdout == "pve1\n"

    def start(self, command: str, *options: str) -> "subprocess.Popen[str]":
        """Starts COMMAND in a new login, with pipes for its input and output."""
        pipe = subprocess.PIPE
        return subprocess.Popen(
            self.build_ssh_command(command, *options),
            stdin=pipe,
            stdout=pipe,
            stderr=subprocess.STDOUT,
            text=True,
            bufsize=1,
        )

    @contextlib.contextmanager
    def session(self) -> "Iterator[subprocess.Popen[str]]":
        """Keeps a login open that echoes its input."""
        with self.start("cat") as login:
            try:
                assert is_session_alive(login)
                yield login
            finally:
                login.kill()


def is_session_alive(login: "subprocess.Popen[str]") -> bool:
    """Returns whether an open session still passes data in both directions."""
    assert login.stdin is not None and login.stdout is not None
    login.stdin.write("there?\n")
    return login.stdout.readline() == "there?\n"
