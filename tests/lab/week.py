"""The everyday events of a cluster's guests, on mocked or real nodes."""

from __future__ import annotations

import random
import re
import uuid

from .cluster import Lab
from .guest_support import guest, running, wait_for_service


class Guests:
    """Acts on the guests as their owners do. An event does nothing if it does not apply to the guest.

    `nodes` has the node of each existing guest, and `originals` the numbers that still have their first guest.
    """

    def __init__(self, lab: Lab, chance: random.Random, numbers: list[int]) -> None:
        self._lab, self._chance = lab, chance
        self.nodes: dict[int, str] = {}
        self.originals = set(numbers)
        for number in numbers:
            self.create(number)

    def list_running(self) -> set[int]:
        return {int(number) for numbers in running(self._lab).values() for number in numbers}

    def read_ha_states(self) -> dict[int, str]:
        """Return the requested state of each HA resource."""
        sections = re.findall(
            r"vm: (\d+)\n((?:\t.*\n)*)", self._lab["pve1"].run("cat /etc/pve/ha/resources.cfg").stdout
        )
        return {int(number): [*re.findall(r"\tstate (\w+)", text), "started"][0] for number, text in sections}

    def wait_for_ha(self) -> None:
        """Wait until HA has brought each resource into its requested state."""
        for number, state in self.read_ha_states().items():
            self._wait_for_resource(number, state)

    def create(self, number: int) -> None:
        if number not in self.nodes:
            identity = f"smbios1: uuid={uuid.UUID(int=self._chance.getrandbits(128))}\n"
            guest(self._lab, "pve1", number, identity, memory=64, start=False)
            self.nodes[number] = "pve1"

    def start_or_stop(self, number: int) -> None:
        if number in self.nodes:
            verb, state = ("stop", "stopped") if number in self.list_running() else ("start", "started")
            self._run(number, f"qm {verb} {number}")
            self._wait_for_resource(number, state)

    def migrate(self, number: int) -> None:
        if number in self.nodes:
            target = self._chance.choice([name for name in self._lab.node if name != self.nodes[number]])
            self._run(number, f"qm migrate {number} {target} --online")
            self.nodes[number] = target
            self.wait_for_ha()

    def destroy(self, number: int, options: str = "") -> None:
        if number in self.list_running():
            self.start_or_stop(number)
        if number in self.nodes:
            self._run(number, f"qm destroy {number} {options}")
            del self.nodes[number]
            self.originals.discard(number)

    def purge(self, number: int) -> None:
        self.destroy(number, "--purge")

    def remove_from_ha(self, number: int) -> None:
        if number in self.read_ha_states():
            self._run(number, f"ha-manager remove vm:{number}")
            wait_for_service(self._lab, f"vm:{number}", state=None)

    def revoke(self, number: int) -> None:
        self._lab["pve1"].run(f"pveum acldel /vms/{number} --groups owners --roles PVEVMAdmin").check()

    def _run(self, number: int, command: str) -> None:
        self._lab[self.nodes[number]].run(command, timeout=300).check()

    def _wait_for_resource(self, number: int, state: str) -> None:
        if number in self.read_ha_states():
            is_running = 1 if state == "started" else None
            wait_for_service(self._lab, f"vm:{number}", state=state, node=self.nodes[number], running=is_running)
