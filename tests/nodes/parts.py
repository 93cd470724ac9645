"""The parts of nodes, read from parts/*.toml. A part, such as `mtu`, has several forms, of which a node has one."""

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
    """Lines of /etc/network/interfaces, by where they stand.

    main: the stanza of the interface with the node's address; port: that of the NIC below it, where that is a bridge;
    lo: that of lo; top: the head of the file; more: further stanzas. In place of what is there otherwise: address (and
    gateway), method, ports of the bridge, start and start_lo (the `auto` lines), indent, and source ("first" or "last").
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
    """Lines of files in /etc/net/ifaces: {file: lines} of the interface with the node's address (main), and of the NIC
    below it, where that is a bridge (port); {INTERFACE/FILE: text} of others (more); further ports of the bridge (ports). In main's options a key replaces
    the one that is there. no_address: whether no file has the node's address.
    """

    main: Mapping[str, str] = field(default_factory=dict)
    port: Mapping[str, str] = field(default_factory=dict)
    more: Mapping[str, str] = field(default_factory=dict)
    ports: str | None = None
    no_address: bool = False


@dataclass(frozen=True)
class Heeded:
    """If the script makes this remark, the administrator follows it `by` this shell; changes: an expression for what that does."""

    remark: str
    by: str
    changes: str


@dataclass(frozen=True)
class Form:
    """One form of a part: what a node with it has. In all texts {main} is the interface with the node's address, {inner}
    the name of a bridge for guests alone.

    interfaces, etcnet: by who owns the network; a form that has but one of them is for nodes of that kind;
    address_on: the bridge that has the node's address; prefix: its prefix length; nics: further ones;
    files, scripts: {path: text}, there before the node boots, scripts to be run; pve: files below /etc/pve;
    edit: shell that changes files; running: shell that changes what runs, until the next boot;
    programs: what the node needs of .debian; kernel: what it needs of the kernel, a word of kernel.py;
    systems: the only ones that have it; unless, with_: parts or forms that it cannot be beside, or be without;
    whole: whether the whole script has to run, and not its network alone;
    changes: an expression for what any description of the node changes of the part;
    told: what no script can take along or tell from what is harmless: it may be lost if the script has named it;
    heeded: what would harm at any boot, whether a script has run or not;
    reboots: whether the node does between `apply` and `rollback`;
    confirms: whether somebody keeps the new network at the first try; if not it is taken back, and tried again.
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
    heeded: Heeded | None = None
    reboots: bool = True
    confirms: bool = True

    def __str__(self) -> str:
        return f"{self.part}.{self.name}"

    def fits(self, system: str) -> bool:
        """Whether nodes of a system can have it."""
        if self.systems and system not in self.systems:
            return False
        own, other = (self.interfaces, self.etcnet)
        if load_system(system).network == "etcnet":
            own, other = other, own
        return own is not None or other is None


@functools.cache
def parts() -> dict[str, dict[str, Form]]:
    """{part: {name: form}}, in the order of the files. `systems` at the head of a file is for all forms in it."""
    found: dict[str, dict[str, Form]] = {}
    for path in sorted(FOLDER.glob("*.toml")):
        tables = tomllib.loads(path.read_text("utf-8"))
        common = {"systems": tables.pop("systems")} if "systems" in tables else {}
        for part, forms in tables.items():
            assert part not in found, f"{path}: the part {part} is in another file, too"
            found[part] = {name: _form(part, name, common | keys) for name, keys in forms.items()}
    return found


def _form(part: str, name: str, keys: dict[str, object]) -> Form:
    """A form as its table says it; TypeError for a key that there is not."""
    found = {key: tuple(value) if isinstance(value, list) else value for key, value in keys.items()}
    if "with" in found:
        found["with_"] = found.pop("with")
    for key, kind in (("interfaces", Interfaces), ("etcnet", Etcnet), ("heeded", Heeded)):
        if key in found:
            found[key] = kind(**found[key])  # type: ignore[arg-type]
    return Form(part, name, **found)  # type: ignore[arg-type]
