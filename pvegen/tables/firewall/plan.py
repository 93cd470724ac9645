"""Template values for the `firewall` step. The rules that the cluster itself needs come first.

`OWN` is "pvegen": the name of the security group with those rules, and of the IP set of the nodes' addresses. A
"line" has the syntax of cluster.fw. `scope` is "dc/" if the target writes that before the name of an IP set.

The ports of ACME and of the key `allow` have a second security group, which follows the described rules.
"""

import ipaddress
from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.derivation import time_servers
from pvegen.describe.derivation.views import NodeView, View, assign_link_numbers, find_addresses_in_network
from pvegen.pve.acme import HTTP_PORT
from pvegen.pve.collections import list_described_objects
from pvegen.pve.firewall import CEPH_PORTS, OWN, SCOPES_SINCE
from pvegen.pve.versions import get_min_version_to_check_on_node
from pvegen.script import Step
from pvegen.tables.acme.derivation import list_http_challenge_nodes, uses_http_challenge
from pvegen.tables.firewall.kinds import format_network
from pvegen.tables.firewall.lines import list_described_lines, list_removal_lines
from pvegen.tables.firewall.model import Firewall
from pvegen.tables.firewall.subnets import plan_subnet_test
from pvegen.targets import Target

# Proxmox VE accepts these ports from the "management" IP set, and ports 5404:5405 for corosync, but only after all
# rules (PVE::Firewall, enable_host_firewall). They are SSH, the SPICE proxy, consoles, the API and migration.
_NODE_PORTS = "22,3128,5900:5999,8006,60000:60050"
_NTP_PORT = "123"
_QDEVICE_PORTS = "22,5403"
# Corosync links use consecutive ports, from 5405 to 5412.
_COROSYNC_PORTS = "5404:5412"
_CEPH_MONITOR_PORT = "6789"
_DNS_PORT = "53"
_DHCP_SERVER_PORT = "67"
_DHCP_CLIENT_PORT = "68"
_VXLAN_PORT = 4789
# EVPN and BGP controllers turn on BFD, for one hop or several (generate_frr_config in EvpnPlugin and BgpPlugin).
_BGP_AND_BFD_PORTS = (("tcp", "179"), ("udp", "3784"), ("udp", "4784"))


class _PortRule(NamedTuple):
    """A rule that opens ports for incoming traffic. The source "any" matches every address."""

    source: str
    protocol: str
    ports: str

    def format_argument(self) -> str:
        """Format the rule for the shell function `want_ports`."""
        return f"{self.source} {self.protocol} {self.ports}"

    def format_line(self) -> str:
        """Format the rule as it appears in cluster.fw (PVE::Firewall, save_clusterfw_conf)."""
        source = "" if self.source == "any" else f" -source {self.source}"
        return f"IN ACCEPT{source} -p {self.protocol} -dport {self.ports}"


def plan_firewall_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step `firewall`, if the description manages the firewall."""
    is_needed = is_firewall_step_needed(view.description.firewall)
    return [Step(name="firewall", snippet="firewall", values=plan_firewall_step(view, target))] if is_needed else []


def is_firewall_step_needed(firewall: Firewall) -> bool:
    """Return whether the node script needs a firewall step.

    If no management networks are set, the step can only disable the firewall.
    """
    return bool(firewall.management) or firewall.enable is False


def plan_firewall_step(view: View, target: Target | None = None) -> dict[str, Any]:
    """Return the template values for the script step that configures the Proxmox VE firewall.

    - `members`: the entries of the management IP set.
    - `rules`: the rules for additional open ports.
    - `lines`: the same rules in the syntax of cluster.fw.
    - `first_lines`, `last_lines`: those of them that precede the described rules, and those that follow them.
    - `acme_nodes`: the nodes that need the port of the ACME challenge.
    - `has_ceph`: whether the rules include Ceph's ports.
    - `sdn_objects`: the SDN objects whose peers are described, so that their rules are among `rules`.
    - `subnet_test`: see `plan_subnet_test`.
    - `is_new`: whether to enable the firewall only if it has never been configured.
    - `described`: all other lines of cluster.fw and host.fw. Without `target`, their names have no scope.
    """
    firewall = view.description.firewall
    scope = "dc/" if target and not get_min_version_to_check_on_node(target, SCOPES_SINCE) else ""

    cluster_rules = dict.fromkeys([*_list_corosync_rules(view), *_list_ceph_rules(view), *_list_sdn_rules(view)])
    rules = dict.fromkeys([*cluster_rules, *_list_acme_rules(view), *_list_allowed_rules(firewall)])
    lines = [rule.format_line() for rule in rules]
    first_count = len(cluster_rules)

    described: list[str] = []
    if firewall.management:
        described += list_cluster_traffic_lines(view, scope)
        described += list_described_lines(view.description, scope, list_vnet_lines(view))
    described += list_removal_lines(view)

    return {
        # The node that applies the step for the whole cluster.
        "maker": view.nodes[0].name,
        "members": list_management_networks(view),
        "rules": [rule.format_argument() for rule in rules],
        "lines": lines,
        "first_lines": lines[:first_count],
        "last_lines": lines[first_count:] if firewall.management else [],
        "acme_nodes": list_http_challenge_nodes(view.description),
        "has_ceph": any(rule.ports.startswith(_CEPH_MONITOR_PORT) for rule in rules),
        "subnet_test": plan_subnet_test(view),
        "sdn_objects": [name for name, _ in _list_overlay_rules(view)],
        "enable": int(firewall.enable is not False),
        "is_new": firewall.enable is None,
        "described": described,
    }


def list_cluster_traffic_lines(view: View, scope: str = "") -> Iterator[str]:
    """Yield the IP set of the nodes, and the rules for their own traffic that are not among the open ports."""
    lines: list[str] = []
    if view.is_cluster:
        addresses = list(dict.fromkeys(_list_cluster_addresses(view)))
        yield f"[IPSET {OWN}]"
        yield "@complete"  # scripts remove any other member
        yield from map(str, addresses)
        lines += _list_node_traffic_lines(view, scope, addresses)
    lines += _list_outgoing_lines(view)

    if lines:
        yield f"[group {OWN}]"
        yield from dict.fromkeys(lines)


def _list_node_traffic_lines(view: View, scope: str, addresses: list[Any]) -> Iterator[str]:
    """Yield the rules for the traffic between the nodes, which have these addresses, and to their QDevice."""
    from_nodes = f"IN ACCEPT -source +{scope}{OWN}"
    to_nodes = f"OUT ACCEPT -dest +{scope}{OWN}"
    icmp_protocols = dict.fromkeys("icmp" if address.version == 4 else "ipv6-icmp" for address in addresses)
    for direction in (from_nodes, to_nodes):
        yield f"{direction} -p tcp -dport {_NODE_PORTS}"
        for protocol in icmp_protocols:
            yield f"{direction} -p {protocol}"

    yield f"{from_nodes} -p udp -dport {_COROSYNC_PORTS}"
    # Corosync 2 sends to a multicast address.
    yield f"OUT ACCEPT -p udp -dport {_COROSYNC_PORTS}"

    yield from _list_time_lines(view, scope)
    if qdevice := view.description.qdevice.address:
        yield f"OUT ACCEPT{_format_destination(str(qdevice))} -p tcp -dport {_QDEVICE_PORTS}"


def _list_outgoing_lines(view: View) -> Iterator[str]:
    """Yield the outgoing counterparts of the rules that open the ports of Ceph and SDN."""
    # The ports of an undescribed Ceph are in `allow`.
    allowed = _list_allowed_rules(view.description.firewall)
    allowed_ceph = [rule for rule in allowed if rule.protocol == "tcp" and rule.ports in CEPH_PORTS]
    for peer, protocol, ports in (*_list_ceph_rules(view), *allowed_ceph, *_list_sdn_rules(view)):
        # A DHCP server answers to the client's port. The answers of a DNS server belong to the client's connection.
        if ports != _DNS_PORT:
            remote_ports = _DHCP_CLIENT_PORT if ports == _DHCP_SERVER_PORT else ports
            yield f"OUT ACCEPT{_format_destination(peer)} -p {protocol} -dport {remote_ports}"


def _list_time_lines(view: View, scope: str) -> Iterator[str]:
    """Yield the rules for NTP between the nodes, if one of them serves the time."""
    if not time_servers.list_serving_nodes(view):
        return
    in_ipset = set(_list_cluster_addresses(view))
    others = [address for address in time_servers.list_client_addresses(view) if address not in in_ipset]
    for peer in (f"+{scope}{OWN}", *others):
        yield f"IN ACCEPT -source {peer} -p udp -dport {_NTP_PORT}"
        yield f"OUT ACCEPT -dest {peer} -p udp -dport {_NTP_PORT}"


def list_vnet_lines(view: View) -> list[str]:
    """Return the rules for DHCPv6 and its router advertisements on the described VNets.

    They cannot be in the group pvegen, whose rules have no interface (verify_rule in PVE::Firewall).
    """
    vnets = dict.fromkeys(subnet.vnet for subnet in _list_dhcp_subnets(view) if ":" in str(subnet.subnet))
    lines = []
    for vnet in vnets:
        lines += [
            f"IN ACCEPT -i {vnet} -source fe80::/10 -p udp -dport 547",
            f"OUT ACCEPT -i {vnet} -dest fe80::/10 -p udp -dport 546",
            f"OUT ACCEPT -i {vnet} -p ipv6-icmp -icmp-type router-advertisement",
        ]
    return lines


def list_allowed_lines(firewall: Firewall) -> list[str]:
    """Return the rules that the key `allow` gives, in the syntax of cluster.fw."""
    return [rule.format_line() for rule in _list_allowed_rules(firewall)]


def _list_allowed_rules(firewall: Firewall) -> Iterator[_PortRule]:
    for port in firewall.allow or ():
        ports = f"{port.first}:{port.last}" if port.last != port.first else str(port.first)
        yield _make_rule(source=port.source, protocol=port.protocol, ports=ports)


def _format_destination(peer: str) -> str:
    """Format the option that limits a rule to an address or network. A host name, or "any", gives none."""
    try:
        return f" -dest {format_network(ipaddress.ip_network(peer))}"
    except ValueError:
        return ""


def _list_cluster_addresses(view: View) -> Iterator[Any]:
    """Yield the addresses with which nodes reach each other, also those of nodes that have yet to join."""
    yield from _list_node_addresses(view)
    for node in view.nodes:
        for link in view.description.link:
            yield from find_addresses_in_network(node, link.network)
        if node.host_address is None:
            yield from (address.ip for interface in node.interfaces for address in interface.first_addresses)


def list_management_networks(view: View) -> list[str]:
    """Return the entries of the management IP set: the described networks, and the nodes' addresses outside them."""
    networks: list[Any] = []
    for network in view.description.firewall.management:
        # An IP set cannot contain the prefix length 0, so such a network is split into its halves.
        networks += network.subnets() if network.prefixlen == 0 else [network]
    if not networks:
        return []

    outside = [address for address in _list_node_addresses(view) if not any(address in network for network in networks)]
    return list(dict.fromkeys(map(_format_ipset_member, networks + outside)))


def _format_ipset_member(network: Any) -> str:
    """Format a network as Proxmox VE writes it: a single address has no prefix length."""
    return str(network).removesuffix("/128" if ":" in str(network) else "/32")


def _make_rule(*, source: Any, protocol: str, ports: str) -> _PortRule:
    """Return a rule for an address or network, or for any source if that is None."""
    return _PortRule(_format_ipset_member(source) if source else "any", protocol, ports)


def _list_node_addresses(view: View) -> Iterator[Any]:
    """Yield the source addresses of traffic between nodes: those of the hosts, migration and replication."""
    yield from view.list_member_addresses()
    for network in view.description.datacenter.list_transfer_networks():
        for node in view.nodes:
            yield from find_addresses_in_network(node, network)


def _list_corosync_rules(view: View) -> Iterator[_PortRule]:
    """Yield a rule for each corosync link after the first, since these use ports from 5406 on."""
    if not view.is_cluster:
        return
    for link, number in zip(view.description.link, assign_link_numbers(view.description), strict=True):
        if number > 0:
            yield _make_rule(source=link.network, protocol="udp", ports=_COROSYNC_PORTS)


def _list_sdn_rules(view: View) -> Iterator[_PortRule]:
    """Yield the rules for VXLAN, BGP, BFD, DHCP and DNS traffic of the described SDN.

    Proxmox VE opens none of these ports by itself (PVE::Firewall, enable_host_firewall).
    """
    for _, rules in _list_overlay_rules(view):
        yield from rules
    if any(zone.dhcp for zone in list_described_objects(view.description, "sdn.zone")):
        yield _make_rule(source=None, protocol="udp", ports=_DHCP_SERVER_PORT)
    for subnet in _list_dhcp_subnets(view):
        # Without another DNS server, dnsmasq announces itself (configure_subnet in PVE::Network::SDN::Dhcp::Dnsmasq).
        if getattr(subnet, "dhcp-dns-server") in (None, subnet.gateway):
            yield from (
                _make_rule(source=subnet.subnet, protocol=protocol, ports=_DNS_PORT) for protocol in ("udp", "tcp")
            )


def _list_overlay_rules(view: View) -> Iterator[tuple[str, list[_PortRule]]]:
    """Yield the name and the rules of each controller and zone whose peers are described."""
    controllers = {str(table.controller): table for table in list_described_objects(view.description, "sdn.controller")}
    for name, controller in controllers.items():
        if controller.type in ("evpn", "bgp") and controller.peers:
            rules = []
            for protocol, port in _BGP_AND_BFD_PORTS:
                rules += [_make_rule(source=peer, protocol=protocol, ports=port) for peer in controller.peers]
            yield f"controllers/{name}", rules

    for zone in list_described_objects(view.description, "sdn.zone"):
        peers = None
        if zone.type == "vxlan":
            peers = zone.peers
        elif zone.type == "evpn" and str(zone.controller) in controllers:
            peers = controllers[str(zone.controller)].peers
        if peers:
            port = str(getattr(zone, "vxlan-port") or _VXLAN_PORT)
            yield f"zones/{zone.zone}", [_make_rule(source=peer, protocol="udp", ports=port) for peer in peers]


def _list_dhcp_subnets(view: View) -> list[Any]:
    """Return the described subnets of the zones with DHCP."""
    zones = {zone.zone for zone in list_described_objects(view.description, "sdn.zone") if zone.dhcp}
    vnets = {vnet.vnet for vnet in list_described_objects(view.description, "sdn.vnet") if vnet.zone in zones}
    return [subnet for subnet in list_described_objects(view.description, "sdn.subnet") if subnet.vnet in vnets]


def _list_acme_rules(view: View) -> Iterator[_PortRule]:
    """Yield the rule for the http-01 challenge, unless `allow` has one. Public ACME servers have no fixed addresses."""
    allowed = view.description.firewall.allow or ()
    is_open = any(port.protocol == "tcp" and port.first <= HTTP_PORT <= port.last for port in allowed)
    if uses_http_challenge(view.description) and not is_open:
        yield _make_rule(source=None, protocol="tcp", ports=str(HTTP_PORT))


def _list_ceph_rules(view: View) -> Iterator[_PortRule]:
    """Yield the firewall rules for Ceph if it runs on the cluster's own nodes.

    That is the case if [ceph] says so, or if a storage names the nodes as its monitors.
    """
    ceph = view.description.ceph
    if ceph.network is not None:
        for network in filter(None, (ceph.network, ceph.cluster_network)):
            yield from (_make_rule(source=network, protocol="tcp", ports=ports) for ports in CEPH_PORTS)
        return

    interfaces = [*node.interfaces for node in view.nodes]
    addresses = [*interface.first_addresses for interface in interfaces]
    storages = view.description.storage
    monitors = {monitor.partition(":")[0] for storage in storages for monitor in storage.monhost}
    uses_local_ceph = any(storage.type in ("rbd", "cephfs") and not storage.monhost for storage in storages)
    if uses_local_ceph or any(str(address.ip) in monitors for address in addresses):
        for address in addresses:
            yield from (_make_rule(source=address.network, protocol="tcp", ports=ports) for ports in CEPH_PORTS)
