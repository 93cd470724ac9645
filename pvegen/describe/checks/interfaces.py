"""Interfaces: what each is called and what stands on what."""

from __future__ import annotations

import re

from pvegen.describe.checks import routed_guests
from pvegen.describe.checks.context import CheckContext, truncate_names
from pvegen.describe.checks.cycles import find_cycles
from pvegen.describe.derivation.interface_view import HASHING_MODES, Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.document.source import Path
from pvegen.diagnostic import GlossaryTerm, LineReference

# Directories of /etc/net/ifaces that are no interface, and what the kernel's sysctl tree calls all of them.
_RESERVED = frozenset({"lo", "all", "default", "unknown"})
# Made and removed by PVE with its guests (pve-common, Network.pm).
_GUESTS = re.compile(r"(?:tap|veth|fwbr|fwpr|fwln)\d+[ip]\d+|fw(?:br|pr|ln)\d.*")
_WIRELESS = re.compile(r"wl[a-z0-9]+")
# What PVE and udev call wired NICs (systemd.net-naming-scheme(7)).
_WIRED = re.compile(r"eth\d+|en[ops]\d\w*|enx[0-9a-f]{12}")
_LIKE = ((re.compile(r"vmbr\d+"), "bridge"), (re.compile(r"bond\d+"), "bond"), (re.compile(r".+\.\d+"), "vlan"))
_CAN_STAND_ON = {"bridge": {"nic", "bond", "vlan"}, "bond": {"nic"}, "vlan": {"nic", "bond", "bridge"}}


def check(context: CheckContext) -> None:
    """Whether every interface has a name of its own and stands on what can carry it."""
    lonely = []
    for node in context.view.nodes:
        _check_interface_names(context, node)
        _check_lower_interfaces(context, node)
        _check_ports_not_shared(context, node)
        _check_interface_cycles(context, node)
        _check_bonds(context, node)
        if not _has_nic(node) and context.is_valid(("network", "nic"), (*node.path, "nic")):
            lonely.append(node)
    _check_mac_addresses_unique(context)
    if lonely:
        context.report("PVE339", lonely[0].path, nodes=truncate_names(lonely))
    routed_guests.check(context)


def _check_mac_addresses_unique(context: CheckContext) -> None:
    """Whether a NIC that is named by its MAC address is one node's alone."""
    owners: dict[str, NodeView] = {}
    for node in context.view.nodes:
        for interface in node.interfaces:
            for name in interface.lowers:
                if ":" not in name or owners.setdefault(name, node) is node:
                    continue
                path = context.locate_lower_interface(node, interface, name)
                if context.is_valid(path):
                    context.report("PVE328", path, value=name, nodes=[owners[name].name, node.name])


def _has_nic(node: NodeView) -> bool:
    """Whether something leads from the node's own address to the world."""
    return node.base.kind != "bridge" or len(node.base.lowers) > node.base.further_ports


def guess_interface_kind(name: str) -> GlossaryTerm | None:
    """What an interface of that name looks like: "bridge", "bond", "vlan", or None for a NIC."""
    return next((GlossaryTerm(kind) for pattern, kind in _LIKE if pattern.fullmatch(name)), None)


def _has_valid_table(context: CheckContext, node: NodeView, interface: Interface) -> bool:
    """Whether an interface has a table or key of its own that could be read, and is not only mentioned."""
    if interface.kind == "nic" and "interface" not in interface.path and not interface.main:
        return False
    return context.is_valid(context.locate_interface_key(node, interface, "name"))


def _check_interface_names(context: CheckContext, node: NodeView) -> None:
    first: dict[str, Path] = {}
    for interface in sorted(node.interfaces, key=lambda i: (not i.main, i.kind)):
        if not _has_valid_table(context, node, interface):
            continue
        path = context.locate_interface_key(node, interface, "name")
        if context.check_unique(first, interface.name, path, "PVE322"):
            _check_reserved_name(context, path, interface)


def _check_reserved_name(context: CheckContext, path: Path, interface: Interface) -> None:
    """A name that means something else to the system or to PVE."""
    seems = guess_interface_kind(interface.name)
    if interface.kind == "vlan" and _WIRED.fullmatch(interface.name):
        seems = GlossaryTerm("nic")
    if interface.name in _RESERVED or _GUESTS.fullmatch(interface.name):
        context.report("PVE335", path, value=interface.name)
    elif interface.keep:
        # Whatever it is, it stays so: Open vSwitch has bridges of its own.
        return
    elif interface.kind in ("nic", "vlan") and seems is not None and seems != interface.kind:
        header = "[[node.interface]]" if interface.kind == "nic" else "[[node.vlan]]"
        context.report(
            "PVE336",
            path,
            value=interface.name,
            kind=seems,
            header=header,
            right="[[node.interface]]" if seems == "nic" else f"[[node.{seems}]]",
        )


def _check_lower_interfaces(context: CheckContext, node: NodeView) -> None:
    """Each interface that something stands on: declared where it must be, and fit to carry it."""
    whole = not _has_invalid_interface_name(context, node)
    for upper in node.interfaces:
        for name in upper.lowers:
            path = context.locate_lower_interface(node, upper, name)
            lower = node.interface(name)
            if lower is None or not context.is_valid(path):
                continue
            if lower.kind == "nic":
                _check_nic(context, node, upper, lower, path, whole)
            if lower.kind not in _CAN_STAND_ON[upper.kind]:
                context.report(
                    "PVE326",
                    path,
                    value=upper.name,
                    kind=GlossaryTerm(upper.kind),
                    lower=name,
                    lower_kind=GlossaryTerm(lower.kind),
                )
            elif upper.kind in ("bridge", "bond"):
                _check_port_has_no_address(context, node, upper, lower)


def _check_nic(
    context: CheckContext, node: NodeView, upper: Interface, lower: Interface, path: Path, whole: bool
) -> None:
    """A NIC, or what can only be taken for one; whole: whether all names of the node's interfaces could be read."""
    mentioned = "interface" not in lower.path
    seems = guess_interface_kind(lower.name)
    hidden = [(*node.path, table) for table in ("bond", "vlan", "bridge")] + [("network", "bond")]
    if lower.name in _RESERVED or _GUESTS.fullmatch(lower.name):
        context.report("PVE335", path, value=lower.name)
    elif mentioned and seems is not None and whole and context.is_valid(*hidden):
        context.report("PVE323", path, value=lower.name, kind=seems, header=f"[[node.{seems}]]")
    elif upper.kind in ("bridge", "bond") and _WIRELESS.fullmatch(lower.name):
        context.report("PVE337", path, value=lower.name)


def _has_invalid_interface_name(context: CheckContext, node: NodeView) -> bool:
    """Whether some interface's name could not be read, so that a missing one may be that."""
    made = [i for i in node.interfaces if not i.main and i.kind != "nic"]
    return any(not context.is_valid((*interface.path, "name")) for interface in made)


def _check_port_has_no_address(context: CheckContext, node: NodeView, upper: Interface, lower: Interface) -> None:
    """A port and a bonded NIC carry no address of their own: two owners of one network break ARP and routes."""
    for key in ("address", "address6"):
        if getattr(lower, key) is not None:
            path = context.locate_interface_key(node, lower, key)
            if context.is_valid(path):
                context.report("PVE321", path, value=lower.name, upper=upper.name, kind=GlossaryTerm(upper.kind))


def _check_ports_not_shared(context: CheckContext, node: NodeView) -> None:
    """One port, one bridge or bond; and a bonded NIC carries nothing else."""
    first: dict[str, tuple[Path, str]] = {}
    uppers = [i for i in node.interfaces if i.kind in ("bridge", "bond")]
    uppers.sort(key=lambda i: (i.kind != "bond", not i.main))
    uppers += [i for i in node.interfaces if i.kind == "vlan"]
    for upper in uppers:
        for name in dict.fromkeys(upper.lowers):
            path = context.locate_lower_interface(node, upper, name)
            if not context.is_valid(path):
                continue
            taken, kind = first.get(name, (None, ""))
            if taken is None or (upper.kind == "vlan" and kind != "bond"):
                first.setdefault(name, (path, upper.kind))
            elif taken != path:
                context.report("PVE320", path, value=name, first=LineReference(taken))


def _check_interface_cycles(context: CheckContext, node: NodeView) -> None:
    """Bridges that stand on what stands on them, each circle told once."""
    below: dict[str, tuple[str, ...]] = {}
    for interface in node.interfaces:
        below.setdefault(interface.name, interface.lowers)
    for names in find_cycles(below):
        _report_interface_cycle(context, node, names)


def _report_interface_cycle(context: CheckContext, node: NodeView, names: list[str]) -> None:
    """Tell a circle at its first bridge; without one, or of one interface only, something else is told."""
    bridges = [i for i in map(node.interface, names) if i is not None and i.kind == "bridge"]
    if bridges and len(names) > 1:
        first = bridges[0]
        at = names.index(first.name)
        below = names[(at + 1) % len(names)]
        context.report(
            "PVE327",
            context.locate_lower_interface(node, first, below),
            circle=" -> ".join([*names[at:], *names[:at], first.name]),
        )


def _check_bonds(context: CheckContext, node: NodeView) -> None:
    carried = {name for interface in node.interfaces for name in interface.lowers}
    for bond in node.interfaces:
        if bond.kind != "bond":
            continue
        if len(bond.lowers) == 1 and context.is_valid((*bond.path, "nics")):
            context.report("PVE907", (*bond.path, "nics"), value=bond.name)
        if (
            bond.bond_hash
            and bond.bond_mode not in HASHING_MODES
            and context.is_valid((*bond.path, "mode"), (*bond.path, "hash_policy"))
        ):
            context.report("PVE908", (*bond.path, "hash_policy"), value=bond.bond_hash, mode=bond.bond_mode)
        _check_bond_primary(context, bond)
        if bond.name in carried or bond.own:
            continue
        if context.is_valid((*bond.path, "name"), ("network", "nic"), (*node.path, "nic")):
            context.report("PVE920", (*bond.path, "name"), value=bond.name, node=node.name)


def _check_bond_primary(context: CheckContext, bond: Interface) -> None:
    """The NIC that is to be used first: one of the bond's, where one at a time is used."""
    path = (*bond.path, "primary")
    if not bond.bond_primary or not context.is_valid(path, (*bond.path, "nics"), (*bond.path, "mode")):
        return
    if bond.bond_primary not in bond.lowers:
        context.report("PVE355", path, value=bond.bond_primary, bond=bond.name, nics=list(bond.lowers))
    elif bond.bond_mode != "active-backup":
        context.report("PVE356", path, value=bond.bond_primary, mode=bond.bond_mode)
