"""Template values for the `firewall` step. The rules that the cluster itself needs come first."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from typing import Any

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
from pvegen.targets import Target

# Proxmox VE accepts these ports from the "management" IP set, and ports 5404:5405 for corosync, but only after all
# rules (PVE::Firewall, enable_host_firewall). They are SSH, the SPICE proxy, consoles, the API and migration.
_NODE_PORTS = "22,3128,5900:5999,8006,60000:60050"
_NTP_PORT = "123"
_QDEVICE_PORTS = "22,5403"
_CEPH_RULE_ENDINGS = tuple(f" tcp {ports}" for ports in CEPH_PORTS)


def plan_firewall_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step `firewall`, if the description manages the firewall."""
    is_needed = is_firewall_step_needed(view.description.firewall)
    return [Step("firewall", "firewall", plan_firewall_step(view, target))] if is_needed else []


def is_firewall_step_needed(stated: Firewall) -> bool:
    """Return whether the node script needs a firewall step.

    If no management networks are set, the step can only disable the firewall.
    """
    return bool(stated.management) or stated.enable is False


def plan_firewall_step(view: View, target: Target | None = None) -> dict[str, Any]:
    """Return the template values for the script step that configures the Proxmox VE firewall.

    - `members`: the entries of the management IP set.
    - `rules`: the rules for additional open ports.
    - `lines`: the same rules in the syntax of cluster.fw.
    - `first_lines`, `last_lines`: those of them that precede the described rules, and those that follow them.
    - `has_last_group`: whether the format has a security group for the latter.
    - `acme_nodes`: the nodes that need the port of the ACME challenge.
    - `are_all`: whether the description lists all rules, so that other rules are removed.
    - `has_ceph`: whether the rules include Ceph's ports.
    - `sdn_objects`: the SDN objects whose peers are described, so that their rules are among `rules`.
    - `is_new`: whether to enable the firewall only if it has never been configured.
    - `described`: all other lines of cluster.fw and host.fw. Without `target`, their names have no scope.
    """
    stated = view.description.firewall
    scope = "dc/" if target and not get_min_version_to_check_on_node(target, SCOPES_SINCE) else ""
    own_rules = dict.fromkeys([*_list_corosync_rules(view), *_list_ceph_rules(view), *_list_sdn_rules(view)])
    rules = dict.fromkeys([*own_rules, *_list_acme_rules(view), *_list_allowed_rules(stated)])
    lines = [_format_cluster_fw_line(*rule.split(" ")) for rule in rules]
    first_count = len(own_rules) if view.undoes_deletions else len(rules)
    described: list[str] = []
    if stated.management:
        described += list_cluster_traffic_lines(view, scope)
        described += list_described_lines(view.description, scope, list_vnet_lines(view))
    described += list_removal_lines(view)
    return {
        "maker": view.nodes[0].name,
        "members": list_management_networks(view),
        "rules": list(rules),
        "lines": lines,
        "first_lines": lines[:first_count],
        "last_lines": lines[first_count:] if stated.management else [],
        "has_last_group": view.undoes_deletions,
        "acme_nodes": list_http_challenge_nodes(view.description) if view.undoes_deletions else [],
        "are_all": stated.allow is not None or view.undoes_deletions,
        "has_ceph": any(" 6789" in rule for rule in rules),
        "sdn_objects": [name for name, _ in _list_overlay_rules(view)],
        "enable": int(stated.enable is not False),
        "is_new": stated.enable is None,
        "described": described,
    }


def list_cluster_traffic_lines(view: View, scope: str = "") -> Iterator[str]:
    """Yield the IP set of the nodes, and the rules for their own traffic that are not among the open ports."""
    rules = []
    if view.is_cluster:
        addresses = dict.fromkeys(_list_cluster_addresses(view))
        yield from (f"[IPSET {OWN}]", "@complete", *map(str, addresses))
        protocols = dict.fromkeys("icmp" if address.version == 4 else "ipv6-icmp" for address in addresses)
        for way in (f"IN ACCEPT -source +{scope}{OWN}", f"OUT ACCEPT -dest +{scope}{OWN}"):
            rules += [f"{way} -p tcp -dport {_NODE_PORTS}", *(f"{way} -p {protocol}" for protocol in protocols)]
        # Corosync 2 sends to a multicast address.
        rules += [
            f"{way} -p udp -dport {_COROSYNC_PORTS}" for way in (f"IN ACCEPT -source +{scope}{OWN}", "OUT ACCEPT")
        ]
        rules += _list_time_lines(view, scope)
        if device := view.description.qdevice.address:
            rules.append(f"OUT ACCEPT{_format_destination(str(device))} -p tcp -dport {_QDEVICE_PORTS}")
    # The ports of an undescribed Ceph are in `allow`.
    ceph = [rule for rule in _list_allowed_rules(view.description.firewall) if rule.endswith(_CEPH_RULE_ENDINGS)]
    for peer, protocol, ports in map(str.split, [*_list_ceph_rules(view), *ceph, *_list_sdn_rules(view)]):
        # A DHCP server answers to the client's port. The answers of a DNS server belong to the client's connection.
        if ports != "53":
            remote_ports = "68" if ports == "67" else ports
            rules.append(f"OUT ACCEPT{_format_destination(peer)} -p {protocol} -dport {remote_ports}")
    if rules:
        yield from (f"[group {OWN}]", *dict.fromkeys(rules))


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
    return [
        line
        for vnet in vnets
        for line in (
            f"IN ACCEPT -i {vnet} -source fe80::/10 -p udp -dport 547",
            f"OUT ACCEPT -i {vnet} -dest fe80::/10 -p udp -dport 546",
            f"OUT ACCEPT -i {vnet} -p ipv6-icmp -icmp-type router-advertisement",
        )
    ]


def list_allowed_lines(stated: Firewall) -> list[str]:
    """Return the rules that the key `allow` gives, in the syntax of cluster.fw."""
    return [_format_cluster_fw_line(*rule.split(" ")) for rule in _list_allowed_rules(stated)]


def _list_allowed_rules(stated: Firewall) -> Iterator[str]:
    for port in stated.allow or ():
        ports = f"{port.first}:{port.last}" if port.last != port.first else str(port.first)
        yield _format_firewall_rule(port.source, port.protocol, ports)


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
    # An IP set cannot contain the prefix length 0.
    stated = view.description.firewall.management
    networks = [part for network in stated for part in ([network] if network.prefixlen else network.subnets())]
    outside = [node for node in _list_node_addresses(view) if not any(node in network for network in networks)]
    return list(dict.fromkeys(map(_format_ipset_member, [*networks, *outside] if networks else ())))


def _format_cluster_fw_line(source: str, protocol: str, ports: str) -> str:
    """Format a rule as it appears in cluster.fw (PVE::Firewall, save_clusterfw_conf)."""
    return f"IN ACCEPT{'' if source == 'any' else f' -source {source}'} -p {protocol} -dport {ports}"


def _format_ipset_member(network: Any) -> str:
    """Format a network as Proxmox VE writes it: a single address has no prefix length."""
    return str(network).removesuffix("/128" if ":" in str(network) else "/32")


def _format_firewall_rule(source: Any, protocol: str, ports: str) -> str:
    """Format a firewall rule as an argument for the shell function `want_ports`.

    The source "any" matches every address.
    """
    return f"{_format_ipset_member(source) if source else 'any'} {protocol} {ports}"


def _list_node_addresses(view: View) -> Iterator[Any]:
    """Yield the source addresses of traffic between nodes: those of the hosts, migration and replication."""
    for node in view.nodes:
        if node.host_address is not None:
            yield node.host_address
    for network in view.description.datacenter.list_transfer_networks():
        for node in view.nodes:
            yield from find_addresses_in_network(node, network)


# Corosync links use consecutive ports, from 5405 to 5412.
_COROSYNC_PORTS = "5404:5412"


def _list_corosync_rules(view: View) -> Iterator[str]:
    """Yield a rule for each corosync link after the first, since these use ports from 5406 on."""
    if not view.is_cluster:
        return
    for link, number in zip(view.description.link, assign_link_numbers(view.description), strict=True):
        if number > 0:
            yield _format_firewall_rule(link.network, "udp", _COROSYNC_PORTS)


def _list_sdn_rules(view: View) -> Iterator[str]:
    """Yield the rules for VXLAN, BGP, BFD, DHCP and DNS traffic of the described SDN.

    Proxmox VE opens none of these ports by itself (PVE::Firewall, enable_host_firewall).
    """
    for _, rules in _list_overlay_rules(view):
        yield from rules
    if any(zone.dhcp for zone in list_described_objects(view.description, "sdn.zone")):
        yield _format_firewall_rule(None, "udp", "67")
    for subnet in _list_dhcp_subnets(view):
        # Without another DNS server, dnsmasq announces itself (configure_subnet in PVE::Network::SDN::Dhcp::Dnsmasq).
        if getattr(subnet, "dhcp-dns-server") in (None, subnet.gateway):
            yield from (_format_firewall_rule(subnet.subnet, protocol, "53") for protocol in ("udp", "tcp"))


def _list_overlay_rules(view: View) -> Iterator[tuple[str, list[str]]]:
    """Yield the name and the rules of each controller and zone whose peers are described."""
    controllers = {str(one.controller): one for one in list_described_objects(view.description, "sdn.controller")}
    for name, one in controllers.items():
        if one.type in ("evpn", "bgp") and one.peers:
            # Both turn on BFD, for one hop or several (generate_frr_config in EvpnPlugin and BgpPlugin).
            services = (("tcp", "179"), ("udp", "3784"), ("udp", "4784"))
            yield f"controllers/{name}", [_format_firewall_rule(peer, *port) for port in services for peer in one.peers]
    for zone in list_described_objects(view.description, "sdn.zone"):
        controller = controllers.get(str(zone.controller)) if zone.type == "evpn" else None
        if peers := controller.peers if controller else zone.peers if zone.type == "vxlan" else None:
            port = str(getattr(zone, "vxlan-port") or 4789)
            yield f"zones/{zone.zone}", [_format_firewall_rule(peer, "udp", port) for peer in peers]


def _list_dhcp_subnets(view: View) -> list[Any]:
    """Return the described subnets of the zones with DHCP."""
    zones = {zone.zone for zone in list_described_objects(view.description, "sdn.zone") if zone.dhcp}
    vnets = {vnet.vnet for vnet in list_described_objects(view.description, "sdn.vnet") if vnet.zone in zones}
    return [subnet for subnet in list_described_objects(view.description, "sdn.subnet") if subnet.vnet in vnets]


def _list_acme_rules(view: View) -> Iterator[str]:
    """Yield the rule for the http-01 challenge, unless `allow` has one. Public ACME servers have no fixed addresses."""
    allowed = view.description.firewall.allow or ()
    is_open = any(port.protocol == "tcp" and port.first <= HTTP_PORT <= port.last for port in allowed)
    if uses_http_challenge(view.description) and not is_open:
        yield _format_firewall_rule(None, "tcp", str(HTTP_PORT))


def _list_ceph_rules(view: View) -> Iterator[str]:
    """Yield the firewall rules for Ceph if it runs on the cluster's own nodes.

    That is the case if [ceph] says so, or if a storage names the nodes as its monitors.
    """
    ceph = view.description.ceph
    if ceph.network is not None:
        for network in filter(None, (ceph.network, ceph.cluster_network)):
            yield from (_format_firewall_rule(network, "tcp", ports) for ports in CEPH_PORTS)
        return
    own = [address for node in view.nodes for interface in node.interfaces for address in interface.first_addresses]
    monitors = {one.partition(":")[0] for storage in view.description.storage for one in storage.monhost}
    here = any(one.type in ("rbd", "cephfs") and not one.monhost for one in view.description.storage)
    if here or monitors & {str(address.ip) for address in own}:
        yield from (_format_firewall_rule(address.network, "tcp", ports) for address in own for ports in CEPH_PORTS)
