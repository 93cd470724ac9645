"""The expected running state of a node's network, as the commands that would establish it.

An example is "ip link set eno1 master vmbr0". An interface's `lowers` are its ports or its VLAN parent, and its `ways`
are its static routes. `stated` has the keys that the description sets explicitly. With `keep`, the interface keeps the
address that it has on the node.
"""

from collections.abc import Iterator

from pvegen.describe.derivation.interface_view import Interface, InterfaceRoute
from pvegen.describe.derivation.views import NodeView, list_forwarding_sysctls
from pvegen.network.common import list_masquerade_rules


def list_expected_ip_commands(node: NodeView, *, manages_vlan_filtering: bool) -> list[str]:
    """Return the `ip` commands that describe the node's links, addresses and routes, with lower interfaces first."""
    masters = [interface for interface in node.interfaces if interface.kind in ("bridge", "bond")]
    master_by_port = {port: master for master in masters for port in master.lowers}
    commands = []
    for interface in node.interfaces:
        upper = master_by_port.get(interface.name)
        for arguments in _list_interface_ip_commands(interface, upper, manages_vlan_filtering):
            commands.append(f"ip {arguments}")
    return commands


def _list_interface_ip_commands(
    interface: Interface, upper: Interface | None, manages_vlan_filtering: bool
) -> Iterator[str]:
    """Yield the arguments of `ip` for one interface. `upper` is the bridge or bond that it is a port of."""
    name = interface.name
    yield f"link set {name} up"
    if interface.mtu:
        yield f"link set {name} mtu {interface.mtu}"
    if upper:
        yield f"link set {name} master {upper.name}"
    if manages_vlan_filtering and "vlan_aware" in interface.stated:
        yield f"link set {name} type bridge vlan_filtering {interface.vlan_aware:d}"
    if interface.kind == "bond" and "mode" in interface.stated:
        yield f"link set {name} type bond mode {interface.bond_mode}"
    if interface.kind == "vlan":
        yield f"link add {name} link {interface.lowers[0]} type vlan id {interface.vlan_id}"
    yield from (f"address add {address} dev {name}" for address in interface.all_addresses)
    for gateway in (interface.gateway, interface.gateway6):
        if gateway and not interface.keep:
            yield f"-{gateway.version} route add default via {gateway} dev {name}"
    yield from (_format_route_command(name, route) for route in interface.ways)


def _format_route_command(name: str, route: InterfaceRoute) -> str:
    """Return the arguments of `ip` for a static route. A host route has no prefix length, as in the output of `ip`."""
    destination = route.to.network_address if route.to.prefixlen == route.to.max_prefixlen else route.to
    via = f" via {route.via}" if route.via else ""
    metric = f" metric {route.metric}" if route.metric else ""
    return f"-{route.to.version} route add {destination}{via} dev {name}{metric}"


def list_routing_commands(node: NodeView) -> list[list[str]]:
    """Return the sysctl and iptables commands, without duplicates, that make the node route for its guests."""
    bridges = [interface for interface in node.interfaces if interface.kind == "bridge"]
    paths = dict.fromkeys(path for bridge in bridges for path in list_forwarding_sysctls(node, bridge))
    rules = dict.fromkeys(rule for bridge in bridges for rule in list_masquerade_rules(node, bridge))
    settings = [["sysctl", "-w", f"{path}=1"] for path in paths]
    return settings + [["iptables", "-t", table, action, *rule.split()] for table, action, rule in rules]
