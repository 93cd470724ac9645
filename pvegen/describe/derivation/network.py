"""Derives a node's interfaces and routes from the description.

An upper interface is a bridge, bond or VLAN. Its lowers are its ports, members or parent. The base is the main bridge,
or the interface in its place. The carrier has the node's main address: it is the base, or a VLAN on top of it.
The base is marked as `main`, and the carrier as `own`. `ways` are static routes.
`path` and `keys` record where the description sets an interface's values, so that errors can point there.
"""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.interface_view import ETHERNET_MTU, EXISTING, HASHING_MODES, Interface, InterfaceRoute
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ALL_VLANS
from pvegen.describe.model.network import Bond, Bridge, CommonVlan, Route, Vlan
from pvegen.describe.model.node import Node
from pvegen.document.source import Path

# Maps the address keys of the main interface to the keys of [[node]] and [network] that set them.
_MAIN_ADDRESS_KEYS = {key: key for key in ("address", "address6", "addresses", "gateway", "gateway6")}
# The keys of [[node]] and [network] that configure the main bridge, and therefore need `nic`.
MAIN_BRIDGE_KEYS = (
    "gateway", "gateway6", "ports", "address_on", "address_vlan", "bridge_name", "mtu", "vlan_aware", "vlans",
)  # fmt: skip


def derive_interfaces(description: Description, index: int, node: Node) -> list[Interface]:
    """Return all interfaces of a node, with lower interfaces before those on top of them."""
    interfaces = list(_build_interfaces(description, index, node))
    carrier = next(interface for interface in interfaces if interface.own)
    for path, route in list_static_routes(description, index, interfaces):
        outgoing = find_route_interface(route, interfaces, carrier)
        if outgoing is not None:
            outgoing.ways.append(_derive_route(path, route, outgoing))
    return interfaces


def merge_network_tables(description: Description, index: int, name: str) -> Iterator[tuple[Path, Any]]:
    """Yield (key path, table) for all of a node's network tables of one kind, such as its bonds or routes.

    The shared tables in [network] come first, except those that the node overrides. The node's own tables follow.
    """
    node_tables = getattr(description.node[index], name)
    overridden = {_get_network_table_identifier(table) for table in node_tables}
    for i, table in enumerate(getattr(description.network, name)):
        if _get_network_table_identifier(table) not in overridden:
            yield ("network", name, i), table
    for i, table in enumerate(node_tables):
        yield ("node", index, name, i), table


def _get_network_table_identifier(table: Any) -> Any:
    """Return the interface name or route destination that identifies a network table.

    A node's table overrides the shared table in [network] that has the same identifier.
    """
    if isinstance(table, Route):
        return table.to
    return table.name or f"{table.parent}.{table.id}"


def list_static_routes(description: Description, index: int, interfaces: list[Interface]) -> list[tuple[Path, Route]]:
    """Return (key path, table) for each static route of a node, except shared routes whose next hop is this node."""
    node_addresses = {address.ip for interface in interfaces for address in interface.all_addresses}
    routes = merge_network_tables(description, index, "route")
    return [(path, route) for path, route in routes if path[0] == "node" or route.via not in node_addresses]


def find_route_interface(route: Route, interfaces: list[Interface], default: Interface) -> Interface | None:
    """Return the interface that a static route uses, or None if the route names an unknown interface.

    If the next hop is an IP address, the interface with the smallest subnet containing it is chosen, or else `default`.
    """
    if isinstance(route.via, str):
        return next((interface for interface in interfaces if interface.name == route.via), None)
    candidates = [
        (address.network.prefixlen, interface)
        for interface in interfaces
        for address in interface.all_addresses
        if address.version == route.via.version and route.via in address.network
    ]
    return max(candidates, key=lambda pair: pair[0])[1] if candidates else default


def _derive_route(path: Path, route: Route, interface: Interface) -> InterfaceRoute:
    if isinstance(route.via, str):
        return InterfaceRoute(route.to, None, route.metric, False, path)
    # A kept IPv4 address has a network, even if the additional addresses are all /32.
    has_kept_network = interface.keep and route.via.version == 4
    has_no_network = interface.has_only_single_host_networks(route.via.version) and not has_kept_network
    is_reachable = route.via.is_link_local or interface.reaches(route.via)
    return InterfaceRoute(route.to, route.via, route.metric, onlink=has_no_network and not is_reachable, path=path)


def _build_interfaces(description: Description, index: int, node: Node) -> Iterator[Interface]:
    node_path: Path = ("node", index)
    bonds = [_build_bond(path, bond) for path, bond in merge_network_tables(description, index, "bond")]
    bridges = [_build_bridge(path, bridge) for path, bridge in merge_network_tables(description, index, "bridge")]
    vlans = [_build_vlan(path, vlan) for path, vlan in merge_network_tables(description, index, "vlan")]

    base = _build_base(description, node_path, node, bonds + bridges + vlans)
    base.main = True
    if base.kind == "bridge" and base.path == node_path:
        bridges.insert(0, base)
    address_vlan = _build_address_vlan(description, node_path, node, base)
    if address_vlan is not None:
        vlans.append(address_vlan)
    _assign_main_address(description, node, address_vlan or base)

    above = _index_upper_interfaces(bridges + vlans)
    for bond in bonds:
        _raise_mtu_for_upper_interfaces(bond, above)

    if base.kind == EXISTING:
        yield base
    yield from _build_nics(node_path, node, [base] if base.kind == "nic" else [], bonds + bridges + vlans)
    yield from bonds
    bridge_names = {bridge.name for bridge in bridges}
    yield from [vlan for vlan in vlans if vlan.lowers[0] not in bridge_names]
    yield from bridges
    yield from [vlan for vlan in vlans if vlan.lowers[0] in bridge_names]


def _build_base(description: Description, node_path: Path, node: Node, tables: list[Interface]) -> Interface:
    """Return a node's main bridge or its substitute, which can be among the interfaces that have `tables`."""
    network = description.network
    nic = node.nic or network.nic
    mtu = node.mtu or network.mtu
    if not nic and not _has_main_bridge_settings(description, node):
        return Interface(EXISTING, "(existing)", node_path, keys={"name": "nic"})
    if not nic or (node.address_on or network.address_on) != "nic":
        return _build_main_bridge(description, node_path, node, nic, mtu)

    base = next((table for table in tables if table.name == nic), None)
    if base is None:
        return Interface("nic", nic, node_path, keys={"name": "nic", "mtu": "mtu"}, mtu=mtu, mtu_stated=mtu is not None)
    if base.mtu is None:
        base.mtu = mtu
        base.mtu_stated = mtu is not None
        base.keys = {"mtu": "mtu"}
    return base


def _build_address_vlan(description: Description, node_path: Path, node: Node, base: Interface) -> Interface | None:
    vlan_id = node.address_vlan or description.network.address_vlan
    if vlan_id is None:
        return None
    mtu = node.mtu or description.network.mtu
    return Interface(
        "vlan",
        f"{base.name}.{vlan_id}",
        node_path,
        mtu=mtu,
        mtu_stated=mtu is not None,
        lowers=(base.name,),
        vlan_id=vlan_id,
        keys={"name": "address_vlan", "id": "address_vlan", "parent": "address_vlan", "mtu": "mtu"},
    )


def _assign_main_address(description: Description, node: Node, carrier: Interface) -> None:
    carrier.own = True
    carrier.keys = carrier.keys | _MAIN_ADDRESS_KEYS
    carrier.keep = node.address == "keep"
    carrier.address = None if node.address == "keep" else node.address
    carrier.address6 = node.address6
    carrier.addresses = node.addresses
    carrier.gateway = node.gateway or description.network.gateway
    carrier.gateway6 = node.gateway6 or description.network.gateway6


def _has_main_bridge_settings(description: Description, node: Node) -> bool:
    """Return whether the description has any setting for a node's main bridge.

    If so, the bridge is derived even for a node without `nic`, so that the settings can be checked.
    """
    explicit = {*description.network.list_explicit_keys(), *node.list_explicit_keys()}
    return node.address == "keep" or not explicit.isdisjoint(MAIN_BRIDGE_KEYS)


def _build_main_bridge(
    description: Description, node_path: Path, node: Node, nic: str | None, mtu: int | None
) -> Interface:
    network = description.network
    ports = node.ports or network.ports
    return Interface(
        "bridge",
        node.bridge_name or network.bridge_name,
        node_path,
        mtu=mtu,
        mtu_stated=mtu is not None,
        lowers=(nic, *ports) if nic else ports,
        further_ports=len(ports),
        keys={
            "name": "bridge_name",
            "port": "nic",
            "ports": "ports",
            "mtu": "mtu",
            "vlan_aware": "vlan_aware",
            "vlans": "vlans",
        },
        **_derive_bridge_vlans(
            network.vlan_aware if node.vlan_aware is None else node.vlan_aware, node.vlans or network.vlans
        ),
    )


def _derive_bridge_vlans(aware: bool | None, vlans: str | None) -> dict[str, Any]:
    """Return a bridge's VLAN settings as keyword arguments for `Interface`."""
    return {
        "vlan_aware": bool(aware),
        "vlans": vlans or ALL_VLANS,
        "stated": _collect_explicit_keys(vlan_aware=aware, vlans=vlans),
    }


def _collect_explicit_keys(**values: object) -> frozenset[str]:
    """Return the names of the arguments that are not None."""
    return frozenset(name for name, value in values.items() if value is not None)


def _build_bridge(path: Path, bridge: Bridge) -> Interface:
    return Interface(
        "bridge",
        bridge.name,
        path,
        address=bridge.address,
        address6=bridge.address6,
        addresses=bridge.addresses,
        mtu=bridge.mtu,
        mtu_stated=bridge.mtu is not None,
        lowers=(bridge.port, *bridge.ports) if bridge.port else bridge.ports,
        further_ports=len(bridge.ports),
        masquerade=bridge.masquerade,
        routed=bridge.routed,
        **_derive_bridge_vlans(bridge.vlan_aware, bridge.vlans),
    )


def _build_vlan(path: Path, vlan: Vlan | CommonVlan) -> Interface:
    interface = Interface(
        "vlan",
        vlan.name or f"{vlan.parent}.{vlan.id}",
        path,
        mtu=vlan.mtu,
        mtu_stated=vlan.mtu is not None,
        lowers=(vlan.parent,),
        vlan_id=vlan.id,
    )
    if isinstance(vlan, Vlan):
        interface.address, interface.address6, interface.addresses = vlan.address, vlan.address6, vlan.addresses
    return interface


def _build_bond(path: Path, bond: Bond) -> Interface:
    mode = bond.mode or "active-backup"
    policy = bond.hash_policy or ("layer2+3" if mode in HASHING_MODES else "")
    return Interface(
        "bond",
        bond.name,
        path,
        lowers=tuple(bond.nics),
        bond_mode=mode,
        bond_miimon=bond.miimon or 100,
        bond_hash=policy,
        bond_primary=bond.primary or "",
        mtu=bond.mtu,
        mtu_stated=bond.mtu is not None,
        stated=_collect_explicit_keys(mode=bond.mode, miimon=bond.miimon, hash_policy=bond.hash_policy),
    )


def _index_upper_interfaces(interfaces: list[Interface]) -> dict[str, list[Interface]]:
    """Map each interface name to the interfaces directly on top of it."""
    above: dict[str, list[Interface]] = {}
    for interface in interfaces:
        for lower in interface.lowers:
            above.setdefault(lower, []).append(interface)
    return above


def _raise_mtu_for_upper_interfaces(lower: Interface, above: dict[str, list[Interface]]) -> None:
    """Give an interface without an explicit MTU the jumbo MTU that the bridges or VLANs on top of it need.

    The other interfaces on top would inherit the larger MTU, so they get an explicit MTU that keeps them unchanged. An
    MTU is never lowered.
    """
    uppers = above.get(lower.name, ())
    largest = max((_compute_needed_mtu(upper, above) or 0 for upper in uppers), default=0)
    if lower.mtu is not None or largest <= ETHERNET_MTU:
        return
    for upper in uppers:
        upper.mtu = _compute_needed_mtu(upper, above) or ETHERNET_MTU
    lower.mtu = largest


def _compute_needed_mtu(interface: Interface, above: dict[str, list[Interface]]) -> int | None:
    """Return an interface's MTU. For a VLAN without an MTU, return the largest MTU of the interfaces on top of it."""
    stated = []
    # An invalid description can contain a cycle.
    seen = set()
    todo = [interface]
    for current in todo:
        if current.mtu is not None:
            stated.append(current.mtu)
        elif current.kind == "vlan" and current.name not in seen:
            seen.add(current.name)
            todo += above.get(current.name, ())
    return max(stated, default=None)


def _build_nics(node_path: Path, node: Node, nics: list[Interface], others: list[Interface]) -> Iterator[Interface]:
    """Yield the physical NICs of a node that the description configures or mentions.

    These are the NIC with the main IP address, NICs with their own table, and NICs that other interfaces use.
    """
    nics += [
        Interface(
            "nic",
            table.name,
            (*node_path, "interface", i),
            address=table.address,
            address6=table.address6,
            addresses=table.addresses,
            mtu=table.mtu,
            mtu_stated=table.mtu is not None,
        )
        for i, table in enumerate(node.interface)
    ]

    names = {interface.name for interface in [*nics, *others]}
    for other in others:
        for lower in other.lowers:
            if lower not in names:
                names.add(lower)
                nics.append(Interface("nic", lower, other.path))

    above = _index_upper_interfaces(others)
    for nic in nics:
        _raise_mtu_for_upper_interfaces(nic, above)
        yield nic
