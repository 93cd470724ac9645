"""Derives a node's files, NICs, commands and minimal description from its specification."""

from __future__ import annotations

import functools
from dataclasses import dataclass
from pathlib import Path

from sandbox.systems import UNPACKED, load_system

from . import etcnet, interfaces
from .words import SHORT, NodeSpec, load_additions

SHORT_DESCRIPTION = """\
format = 3
[cluster]
name = "alone"
target = "{system}"
domain = "example.org"
[network]
gateway = "10.0.0.1"
bridge_name = "{bridge}"
[[node]]
name = "pve1"
address = "10.0.0.251/{prefix}"
nic = "eth0"
"""


@dataclass(frozen=True)
class Node:
    """A generated node. main is the interface with its address. `whole` is true if all steps run, not only the
    network step.
    """

    words: NodeSpec

    @property
    def main(self) -> str:
        return next((form.address_on for form in self.words.forms if form.address_on), "eth0")

    @property
    def system(self) -> str:
        """The sandbox system. Proxmox VE nodes come from its installer, so their name resolves to their address."""
        return f"{self.words.system}:iso" if self.words.runs_pve else self.words.system

    @property
    def whole(self) -> bool:
        addition = load_additions().get(self.words.way)
        if self.imported and not self.words.runs_pve:
            return False  # its services would have to be started first
        return any(form.whole for form in self.words.forms) or (addition is not None and addition.whole)

    @property
    def reboots(self) -> bool:
        """Whether the node reboots between `apply` and `rollback`."""
        return all(form.reboots for form in self.words.forms)

    @property
    def nics(self) -> dict[str, list[str]]:
        """The NICs in the format of Sandbox. Their addresses are in the node's own files."""
        added = load_additions()[self.words.way].nics if self.imported else ()
        return {name: [] for name in ["eth0", *(nic for form in self.words.forms for nic in form.nics), *added]}

    @property
    def programs(self) -> set[str]:
        """The programs that the node needs from .debian."""
        added = load_additions()[self.words.way].programs if self.imported else ()
        return {*added, *(program for form in self.words.forms for program in form.programs)}

    @property
    def description(self) -> str:
        """The minimal description that a beginner would write."""
        prefix = next((form.prefix for form in self.words.forms if form.part == "address"), 24)
        bridge = self.main if self.main != "eth0" else "vmbr0"
        return SHORT_DESCRIPTION.format(system=self.words.system, prefix=prefix, bridge=bridge)

    def fill(self, text: str) -> str:
        """Substitutes the names of this node's interfaces in TEXT."""
        return text.replace("{main}", self.main).replace("{inner}", "vmbr1" if self.main == "vmbr0" else "vmbr0")

    def shell(self, key: str) -> str:
        """Returns the "edit" or "running" commands of all parts as one script."""
        return "\n".join(self.fill(getattr(form, key)).strip("\n") for form in self.words.forms) + "\n:"

    @property
    def pve(self) -> dict[str, str]:
        """{path: text} of files below /etc/pve."""
        return {f"/etc/pve/{name}": text.lstrip("\n") for form in self.words.forms for name, text in form.pve.items()}

    @property
    def files(self) -> dict[str, str | tuple[bytes, int]]:
        """{path: text, or content and mode} of the files that exist before the node boots."""
        forms, system = self.words.forms, load_system(self.words.system)
        found: dict[str, str | tuple[bytes, int]] = {}
        for form in forms:
            found |= {self.fill(path): self.fill(text).lstrip("\n") for path, text in form.files.items()}
            for path, text in form.scripts.items():
                found[self.fill(path)] = self.fill(text).lstrip("\n").encode(), 0o755
        for program in self.programs:
            found |= read_unpacked_programs(program)
        if system.network == "etcnet":
            own_etcnet = [form.etcnet for form in forms if form.etcnet]
            new = int(system.settings["pve-version"].partition(".")[0]) >= 7
            return found | etcnet.build_files(own_etcnet, self.main, self.fill, new=new)
        own = [form.interfaces for form in forms if form.interfaces]
        text = interfaces.build_file(own, self.main, self.fill, classic=system.network == "ifupdown")
        return found | {"/etc/network/interfaces": text}

    @property
    def imported(self) -> bool:
        """Whether the description comes from `pvegen import`."""
        return self.words.way != SHORT


@functools.cache
def read_unpacked_programs(name: str) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} of the programs that .ci/install has unpacked into .debian/NAME."""
    top = UNPACKED / name
    found = {}
    for file in sorted(file for file in top.rglob("*") if file.is_file() and "share" not in file.parts):
        path = "/" + str(file.relative_to(top))
        found[path if path.startswith(("/usr/", "/etc/")) else f"/usr{path}"] = _read_file(file)  # /sbin is a link
    assert found, f"{top} is missing: .ci/install"
    return found


def _read_file(file: Path) -> tuple[bytes, int]:
    return file.read_bytes(), 0o755 if file.stat().st_mode & 0o100 else 0o644
