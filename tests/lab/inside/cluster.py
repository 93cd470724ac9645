"""The nodes of a test network with their scripts, on a switch that is configured for it."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import TypeVar

from sandbox import Sandbox
from sandbox.systems import load_system
from scripts import support
from scripts.nodes import get_node_address

from . import actual_network
from .networks import NETWORKS
from .trunk import Trunk

Value = TypeVar("Value")


class Cluster:
    """The sandboxes pve1, ... of a network, each installed with its address on eth0, and the switch between them.

    name: the network's name. manager: etcnet, ifupdown2 or ifupdown. Only the network runs in the sandboxes; all
    other units are held.
    """

    def __init__(self, name: str) -> None:
        self.name = name
        self.network = network = NETWORKS[name]
        self.manager = load_system(network.target).network
        self.text = network.text
        self.switch = Trunk(network.lags, network.vlans, network.isolated)
        self.node: dict[str, Sandbox] = {}
        self._stack = ExitStack()

    def __enter__(self) -> Cluster:
        network = self.network
        held = [unit for unit in load_system(network.target).units if unit not in ("network", "networking")]
        with ExitStack() as stack:
            stack.enter_context(self.switch)
            for number, (name, script) in enumerate(sorted(support.build(network.text).items()), 1):
                nics: dict[str, list[str]] = {f"eth{nic}": [] for nic in range(network.nics)}
                nics["eth0"] = [f"{get_node_address(number)}/24"]
                box = Sandbox(network.target, name, nics, switch=self.switch, held=held, real_network=True)
                self.node[name] = stack.enter_context(box)
                box.put(f"/root/{name}.sh", script)
                box.run(network.prepare).check()
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def deploy_scripts(self, text: str) -> None:
        """Copies the scripts of another description to the nodes."""
        self.text = text
        for name, script in support.build(text).items():
            self.node[name].put(f"/root/{name}.sh", script)

    def call(self, name: str, *words: str) -> support.Run:
        """Runs only the network step of a node's script. An apply gets enough time for an emulated node."""
        more = ["--confirm-within", "600"] if words == ("apply",) else []
        return support.run(self.node[name], *words, "--only", "bridge", *more, path=f"/root/{name}.sh", timeout=800)

    def call_on_all(self, *words: str) -> list[support.Run]:
        """Runs the same command on all nodes in parallel."""
        return self.run_parallel(lambda name: self.call(name, *words))

    def reboot(self) -> None:
        """Reboots all nodes at once."""
        self.run_parallel(lambda name: self.node[name].reboot())

    def run_parallel(self, action: Callable[[str], Value]) -> list[Value]:
        """Calls ACTION with each node's name, in parallel."""
        with ThreadPoolExecutor() as pool:
            return list(pool.map(action, self.node))

    def assert_as_described(self, name: str) -> None:
        """Asserts that the kernel's network matches the description, and lists each difference."""
        actual_network.assert_as_described(self.node[name], self.text, name)

    def list_failed_pings(self) -> list[str]:
        """Returns the network's pings from pve1 that get no reply within a minute."""
        box = self.node["pve1"]
        return [ping for ping in self.network.pings if box.run(f"ping -c 1 -w 60 {ping}").status != 0]
