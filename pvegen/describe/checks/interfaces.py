"""Checks the names of interfaces and how they are stacked on each other.

An upper interface is a bridge, bond or VLAN. Its lowers are its ports, members or parent. A NIC has "interface" in its
key path if it has a [[node.interface]] table; otherwise it is only mentioned as a lower.
`main` marks the main bridge or the interface in its place, and `own` the interface with the node's main address.
"""

import re

from pvegen.describe.checks import routed_guests
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.checks.cycles import find_cycles
from pvegen.describe.derivation.interface_view import HASHING_MODES, Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import GlossaryTerm, LineReference

# Special directories in /etc/net/ifaces, and the sysctl names that mean all interfaces.
_RESERVED = frozenset({"lo", "all", "default", "unknown"})
# Interfaces that Proxmox VE creates and removes for guests (pve-common, Network.pm).
_GUESTS = re.compile(r"(?:tap|veth|fwbr|fwpr|fwln)\d+[ip]\d+|fw(?:br|pr|ln)\d.*")
_WIRELESS = re.compile(r"wl[a-z0-9]+")
# The names that Proxmox VE and udev give to wired NICs (systemd.net-naming-scheme(7)).
_WIRED = re.compile(r"eth\d+|en[ops]\d\w*|enx[0-9a-f]{12}")
_KIND_PATTERNS = (
    (re.compile(r"vmbr\d+"), "bridge"),
    (re.compile(r"bond\d+"), "bond"),
    (re.compile(r".+\.\d+"), "vlan"),
)
_ALLOWED_LOWER_KINDS = {"bridge": {"nic", "bond", "vlan"}, "bond": {"nic"}, "vlan": {"nic", "bond", "bridge"}}


def check_interfaces(context: CheckContext) -> None:
    """Check that each network interface has a unique name and valid bridge ports, bond members or VLAN parent."""
    for node in context.view.nodes:
        _check_interface_names(context, node)
        _check_lower_interfaces(context, node)
        _check_ports_not_shared(context, node)
        _check_interface_cycles(context, node)
        _check_bonds(context, node)
    _check_mac_addresses_unique(context)
    routed_guests.check_main_address_and_routed_bridges(context)


def _check_mac_addresses_unique(context: CheckContext) -> None:
    """Check that a NIC given by its MAC address belongs to only one node."""
    owners: dict[str, NodeView] = {}
    for node in context.view.nodes:
        for interface in node.interfaces:
            for name in interface.lowers:
                is_mac_address = ":" in name
                if not is_mac_address:
                    continue
                owner = owners.setdefault(name, node)
                path = context.locate_lower_interface(node, interface, name)
                if owner is not node and context.is_valid(path):
                    context.report("mac_address_on_several_nodes", path, value=name, nodes=[owner.name, node.name])


def guess_interface_kind(name: str) -> GlossaryTerm | None:
    """Return "bridge", "bond" or "vlan" if the name has that form, or None for a NIC."""
    return next((GlossaryTerm(kind) for pattern, kind in _KIND_PATTERNS if pattern.fullmatch(name)), None)


def _is_interface_validly_defined(context: CheckContext, node: NodeView, interface: Interface) -> bool:
    """Return whether the description defines this interface, and with a valid name.

    A NIC that is only mentioned as a port, bond member or VLAN parent does not count as defined.
    """
    if interface.kind == "nic" and "interface" not in interface.path and not interface.main:
        return False
    return context.is_valid(context.locate_interface_key(node, interface, "name"))


def _check_interface_names(context: CheckContext, node: NodeView) -> None:
    first: dict[str, Path] = {}
    for interface in sorted(node.interfaces, key=lambda i: (not i.main, i.kind)):
        if not _is_interface_validly_defined(context, node, interface):
            continue
        path = context.locate_interface_key(node, interface, "name")
        is_unique = context.check_unique(first, interface.name, path, "duplicate_interface_name")
        if is_unique:
            _check_reserved_name(context, path, interface)


def _check_reserved_name(context: CheckContext, path: Path, interface: Interface) -> None:
    """Report a name that is reserved, or that Proxmox VE would take for another kind of interface."""
    apparent_kind = guess_interface_kind(interface.name)
    if interface.kind == "vlan" and _WIRED.fullmatch(interface.name):
        apparent_kind = GlossaryTerm("nic")
    if interface.name in _RESERVED or _GUESTS.fullmatch(interface.name):
        context.report("reserved_interface_name", path, value=interface.name)
    elif interface.keep:
        # A kept interface is not changed, so it can be of any kind, such as an Open vSwitch bridge.
        return
    elif interface.kind in ("nic", "vlan") and apparent_kind is not None and apparent_kind != interface.kind:
        header = "[[node.interface]]" if interface.kind == "nic" else "[[node.vlan]]"
        context.report(
            "interface_name_of_other_kind",
            path,
            value=interface.name,
            kind=apparent_kind,
            header=header,
            right="[[node.interface]]" if apparent_kind == "nic" else f"[[node.{apparent_kind}]]",
        )


def _check_lower_interfaces(context: CheckContext, node: NodeView) -> None:
    """Check that each port, bond member and VLAN parent is defined and can carry the interface above it."""
    are_names_valid = not _has_invalid_interface_name(context, node)
    for upper in node.interfaces:
        for name in upper.lowers:
            path = context.locate_lower_interface(node, upper, name)
            lower = node.interface(name)
            if lower is None or not context.is_valid(path):
                continue
            if lower.kind == "nic":
                _check_nic(context, node, upper, lower, path, are_names_valid)
            if lower.kind not in _ALLOWED_LOWER_KINDS[upper.kind]:
                context.report(
                    "unsupported_interface_stacking",
                    path,
                    value=upper.name,
                    kind=GlossaryTerm(upper.kind),
                    lower=name,
                    lower_kind=GlossaryTerm(lower.kind),
                )
            elif upper.kind in ("bridge", "bond"):
                _check_port_has_no_address(context, node, upper, lower)


def _check_nic(
    context: CheckContext, node: NodeView, upper: Interface, lower: Interface, path: Path, are_names_valid: bool
) -> None:
    """Check a bridge port, bond member or VLAN parent that is assumed to be a physical NIC.

    `are_names_valid` is false if any interface name is invalid.
    """
    is_only_mentioned = "interface" not in lower.path
    apparent_kind = guess_interface_kind(lower.name)
    defining_tables = [(*node.path, table) for table in ("bond", "vlan", "bridge")] + [("network", "bond")]
    if lower.name in _RESERVED or _GUESTS.fullmatch(lower.name):
        context.report("reserved_interface_name", path, value=lower.name)
    elif lower.name == context.description.network.bridge_name and not node.manages_main_bridge:
        return  # reported as a missing `nic`
    elif is_only_mentioned and apparent_kind is not None and are_names_valid and context.is_valid(*defining_tables):
        context.report(
            "interface_not_described", path, value=lower.name, kind=apparent_kind, header=f"[[node.{apparent_kind}]]"
        )
    elif upper.kind in ("bridge", "bond") and _WIRELESS.fullmatch(lower.name):
        context.report("wireless_port", path, value=lower.name)


def _has_invalid_interface_name(context: CheckContext, node: NodeView) -> bool:
    """Return whether any interface has an invalid name, which could explain a reference to an unknown interface."""
    virtual = [other for other in node.interfaces if not other.main and other.kind != "nic"]
    return any(not context.is_valid((*interface.path, "name")) for interface in virtual)


def _check_port_has_no_address(context: CheckContext, node: NodeView, upper: Interface, lower: Interface) -> None:
    """Check that a bridge port or bond member has no address, which would break ARP and routing."""
    for key in ("address", "address6"):
        if getattr(lower, key) is not None:
            path = context.locate_interface_key(node, lower, key)
            if context.is_valid(path):
                context.report(
                    "address_on_port", path, value=lower.name, upper=upper.name, kind=GlossaryTerm(upper.kind)
                )


def _check_ports_not_shared(context: CheckContext, node: NodeView) -> None:
    """Check that an interface belongs to at most one bridge or bond, and that a bond member carries no VLAN."""
    # The later user of an interface gets the error, so bonds come first, and then the main bridge.
    uppers = [interface for interface in node.interfaces if interface.kind in ("bridge", "bond")]
    uppers.sort(key=lambda upper: (upper.kind != "bond", not upper.main))
    uppers += [interface for interface in node.interfaces if interface.kind == "vlan"]

    first_uses: dict[str, tuple[Path, str]] = {}
    for upper in uppers:
        for name in dict.fromkeys(upper.lowers):
            path = context.locate_lower_interface(node, upper, name)
            if not context.is_valid(path):
                continue
            first_path, first_kind = first_uses.setdefault(name, (path, upper.kind))
            may_share = upper.kind == "vlan" and first_kind != "bond"
            if first_path != path and not may_share:
                context.report("interface_used_twice", path, value=name, first=LineReference(first_path))


def _check_interface_cycles(context: CheckContext, node: NodeView) -> None:
    """Report each cycle of interfaces that are stacked on each other."""
    below: dict[str, tuple[str, ...]] = {}
    for interface in node.interfaces:
        below.setdefault(interface.name, interface.lowers)
    for names in find_cycles(below):
        _report_interface_cycle(context, node, names)


def _report_interface_cycle(context: CheckContext, node: NodeView, names: list[str]) -> None:
    """Report interfaces that are stacked on each other in a loop, pointing to the first bridge in the loop.

    Other checks report an interface that refers to itself, and loops without a bridge.
    """
    bridges = [i for i in map(node.interface, names) if i is not None and i.kind == "bridge"]
    if bridges and len(names) > 1:
        first = bridges[0]
        start = names.index(first.name)
        below = names[(start + 1) % len(names)]
        context.report(
            "interface_cycle",
            context.locate_lower_interface(node, first, below),
            circle=" -> ".join([*names[start:], *names[:start], first.name]),
        )


def _check_bonds(context: CheckContext, node: NodeView) -> None:
    carried = {*interface.lowers for interface in node.interfaces}
    for bond in node.interfaces:
        if bond.kind != "bond":
            continue
        if len(bond.lowers) == 1 and context.is_valid((*bond.path, "nics")):
            context.report("bond_with_one_nic", (*bond.path, "nics"), value=bond.name)
        if (
            bond.bond_hash
            and bond.bond_mode not in HASHING_MODES
            and context.is_valid((*bond.path, "mode"), (*bond.path, "hash_policy"))
        ):
            context.report("unused_hash_policy", (*bond.path, "hash_policy"), value=bond.bond_hash, mode=bond.bond_mode)
        _check_bond_primary(context, bond)
        if bond.name in carried or bond.own:
            continue
        if context.is_valid((*bond.path, "name"), ("network", "nic"), (*node.path, "nic")):
            context.report("unused_bond", (*bond.path, "name"), value=bond.name, node=node.name)


def _check_bond_primary(context: CheckContext, bond: Interface) -> None:
    """Check that a bond's primary NIC is one of its members, and that its mode is active-backup."""
    path = (*bond.path, "primary")
    if not bond.bond_primary or not context.is_valid(path, (*bond.path, "nics"), (*bond.path, "mode")):
        return
    if bond.bond_primary not in bond.lowers:
        context.report("primary_nic_not_in_bond", path, value=bond.bond_primary, bond=bond.name, nics=list(bond.lowers))
    elif bond.bond_mode != "active-backup":
        context.report("primary_nic_in_balancing_mode", path, value=bond.bond_primary, mode=bond.bond_mode)
