"""Reads the parts of nodes from parts/*.toml. A part, such as `mtu`, has several forms, and a node has at most one."""

from __future__ import annotations

import functools
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from sandbox.systems import load_system

FOLDER = Path(__file__).parent / "parts"


@dataclass(frozen=True)
class Interfaces:
    """Lines of /etc/network/interfaces, by position.

    These add lines: main (the stanza of the interface with the node's address), port (the stanza of its NIC, if it
    is a bridge), lo, top (the start of the file) and more (further stanzas). These replace the defaults: address
    (with gateway), method, ports (of the bridge), start and start_lo (the `auto` lines), indent, and source ("first"
    or "last").
    """

    main: str = ""
    port: str = ""
    lo: str = ""
    top: str = ""
    more: str = ""
    address: str | None = None
    method: str | None = None
    ports: str | None = None
    start: str | None = None
    start_lo: str | None = None
    indent: str | None = None
    source: str | None = None


@dataclass(frozen=True)
class Etcnet:
    """Lines of files in /etc/net/ifaces.

    main: {file: lines} of the interface with the node's address. A key in its options replaces the existing one.
    port: the same for its NIC, if it is a bridge.
    more: {INTERFACE/FILE: text} of other interfaces.
    ports: further ports of the bridge.
    no_address: whether no file has the node's address.
    """

    main: Mapping[str, str] = field(default_factory=dict)
    port: Mapping[str, str] = field(default_factory=dict)
    more: Mapping[str, str] = field(default_factory=dict)
    ports: str | None = None
    no_address: bool = False


@dataclass(frozen=True)
class FollowedAdvice:
    """If the script prints `remark`, the administrator runs the commands `by`. The regex `changes` matches their
    effects.
    """

    remark: str
    by: str
    changes: str


@dataclass(frozen=True)
class Form:
    """One form of a part. In all texts, {main} is the interface with the node's address and {inner} is a guest-only
    bridge.

    interfaces, etcnet: the configuration for each network backend. A form with only one applies only to that
    backend.
    address_on, prefix: the bridge that has the node's address, and its prefix length.
    nics: further NICs.
    files, scripts: {path: text} of plain and executable files that exist before the node boots.
    pve: files below /etc/pve.
    edit, running: shell commands that change files, and that change the running state until the next boot.
    programs, kernel: the programs needed from .debian, and the kernel feature needed (see kernel.py).
    systems: the only systems that have this form.
    unless, with_: the parts or forms that it conflicts with, and the one that it requires.
    `whole`: whether all steps must run, not only the network step.
    changes: a regex for the changes that any description of the node makes to the part.
    `told`: an object that no script can migrate or distinguish from a harmless one. It may be lost if the script
    names it.
    heeded: advice on something that would cause harm at any boot, whether or not a script has run.
    reboots: whether the node reboots between `apply` and `rollback`.
    confirms: whether the new network is confirmed at the first attempt. If not, it is reverted and applied again.
    """

    part: str
    name: str
    interfaces: Interfaces | None = None
    etcnet: Etcnet | None = None
    address_on: str = ""
    prefix: int = 24
    nics: tuple[str, ...] = ()
    files: Mapping[str, str] = field(default_factory=dict)
    scripts: Mapping[str, str] = field(default_factory=dict)
    pve: Mapping[str, str] = field(default_factory=dict)
    edit: str = ""
    running: str = ""
    programs: tuple[str, ...] = ()
    kernel: str = ""
    systems: tuple[str, ...] = ()
    unless: tuple[str, ...] = ()
    with_: str = ""
    whole: bool = False
    changes: str = ""
    told: str = ""
    heeded: FollowedAdvice | None = None
    reboots: bool = True
    confirms: bool = True

    def __str__(self) -> str:
        return f"{self.part}.{self.name}"

    def fits(self, system: str) -> bool:
        """Returns whether nodes of this system can have the form."""
        if self.systems and system not in self.systems:
            return False
        own, other = (self.interfaces, self.etcnet)
        if load_system(system).network == "etcnet":
            own, other = other, own
        return own is not None or other is None


@functools.cache
def load_parts() -> dict[str, dict[str, Form]]:
    """Returns {part: {name: form}} in file order. `systems` at the top of a file applies to all of its forms."""
    found: dict[str, dict[str, Form]] = {}
    for path in sorted(FOLDER.glob("*.toml")):
        tables = tomllib.loads(path.read_text("utf-8"))
        common = {"systems": tables.pop("systems")} if "systems" in tables else {}
        for part, forms in tables.items():
            assert part not in found, f"{path}: the part {part} is in another file, too"
            found[part] = {name: _parse_form(part, name, common | keys) for name, keys in forms.items()}
    return found


def _parse_form(part: str, name: str, keys: dict[str, object]) -> Form:
    """Returns the form that a table defines. Raises TypeError for an unknown key."""
    found = {key: tuple(value) if isinstance(value, list) else value for key, value in keys.items()}
    if "with" in found:
        found["with_"] = found.pop("with")
    for key, kind in (("interfaces", Interfaces), ("etcnet", Etcnet), ("heeded", FollowedAdvice)):
        if key in found:
            found[key] = kind(**found[key])  # type: ignore[arg-type]
    return Form(part, name, **found)  # type: ignore[arg-type]
