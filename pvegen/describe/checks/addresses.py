"""Checks that addresses are valid host addresses, are unique, and are in consistent networks.

A path names a key of the description, such as ("node", 0, "address"). Keys that already have an error are skipped.

The interface with a node's main address is `node.main`, and is marked as `own`. Its kind is EXISTING if pvegen does not
configure it. With `address = "keep"`, a node keeps its present address, which the description therefore lacks.
"""

import ipaddress
from collections import Counter
from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.interface_view import EXISTING, Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.kinds import is_numeric_dns_label
from pvegen.document.source import Path
from pvegen.messages.diagnostic import GlossaryTerm, LineReference
from pvegen.support.ip_types import IPAddress, IPInterface, IPNetwork

# A shorter prefix is a typo, such as /2 for /24.
_MIN_PREFIX_LENGTH = {4: 8, 6: 16}


def check_addresses(context: CheckContext) -> None:
    """Check the addresses of all nodes, DNS servers and time servers."""
    used_at: dict[IPAddress, Path] = {}
    for node in context.view.nodes:
        for interface, path, address in iter_all_addresses(context, node):
            # pvegen does not know the gateway of an existing address.
            is_additional = path[-1] not in ("address", "address6")
            may_be_alone = is_additional or interface.kind == EXISTING or has_onlink_gateway(interface, address)
            is_usable = _check_host_address(context, path, address, alone=may_be_alone)
            # A masqueraded network is private to its node, so every node can use the same addresses in it.
            is_private = interface.masquerade and address.version == 4
            if is_usable and not is_private:
                _check_address_is_unique(context, used_at, path, address.ip)
        _check_hosts_file_address(context, node, used_at)
        _check_overlapping_networks(context, node)

    _check_nodes_share_network(context, "address")
    _check_nodes_share_network(context, "address6")
    _check_name_servers(context)
    _check_time_servers(context)


def iter_primary_addresses(context: CheckContext, node: NodeView) -> Iterator[tuple[Path, IPInterface]]:
    """Yield each primary IP address of a node, with its key path in the description.

    The addresses of the main interface come first.
    """
    for interface, path, address in iter_all_addresses(context, node):
        if address in interface.first_addresses:
            yield path, address


def iter_all_addresses(context: CheckContext, node: NodeView) -> Iterator[tuple[Interface, Path, IPInterface]]:
    """Yield (interface, key path in the description, address) for each valid IP address of a node.

    The addresses of the main interface come first.
    """
    for interface in sorted(node.interfaces, key=lambda i: not i.own):
        for key, address in (("address", interface.address), ("address6", interface.address6)):
            path = context.locate_interface_key(node, interface, key)
            if address is not None and context.is_valid(path):
                yield interface, path, address
        further = context.locate_interface_key(node, interface, "addresses")
        for number, address in enumerate(interface.addresses):
            if context.is_valid((*further, number)):
                yield interface, (*further, number), address


def has_onlink_gateway(interface: Interface, address: IPInterface) -> bool:
    """Return whether an address is /32 or /128 and has a gateway, which is then treated as on-link."""
    gateway = interface.gateway if address.version == 4 else interface.gateway6
    return address.network.prefixlen == address.max_prefixlen and gateway is not None


def explain_unusable_address(address: IPAddress) -> GlossaryTerm | None:
    """Return why an IP address cannot be assigned to a host, such as "multicast", or None if it can."""
    if address.is_loopback:
        return GlossaryTerm("loopback")
    if address.is_multicast:
        return GlossaryTerm("multicast")
    if address.is_link_local:
        return GlossaryTerm("link_local")
    if address.is_unspecified or (address.version == 4 and address in _THIS_NETWORK):
        return GlossaryTerm("unspecified")
    if address.version == 4 and address.is_reserved:
        return GlossaryTerm("reserved")
    if isinstance(address, ipaddress.IPv6Address) and (address.ipv4_mapped or address in _COMPATIBLE):
        return GlossaryTerm("embedded")
    return None


def report_unusable_address(context: CheckContext, path: Path, value: object, reason: GlossaryTerm) -> None:
    """Report an address for which `explain_unusable_address` has given a reason."""
    error_name = "address_is_loopback" if reason == "loopback" else "address_not_assignable"
    context.report(error_name, path, value=value, reason=reason)


_THIS_NETWORK = ipaddress.ip_network("0.0.0.0/8")
_COMPATIBLE = ipaddress.ip_network("::/96")


def _check_host_address(context: CheckContext, path: Path, address: IPInterface, *, alone: bool) -> bool:
    """Report an IP address that a host cannot have, and return whether the address is usable.

    If `alone` is true, the prefix lengths /32 and /128 are allowed.
    """
    reason = explain_unusable_address(address.ip)
    network = address.network
    if reason is not None:
        report_unusable_address(context, path, address, reason)
    elif network.prefixlen < _MIN_PREFIX_LENGTH[address.version]:
        context.report("network_too_large", path, value=address, prefix=network.prefixlen)
    elif network.prefixlen == network.max_prefixlen and not alone:
        context.report("single_address_network_without_gateway", path, value=address)
    elif network.max_prefixlen - network.prefixlen > 1 and address.ip == network.network_address:
        context.report(
            "address_is_network_address", path, value=address, network=network, example=network.network_address + 1
        )
    elif address.version == 4 and network.prefixlen < 31 and address.ip == network.broadcast_address:
        context.report(
            "address_is_broadcast", path, value=address, network=network, example=network.broadcast_address - 1
        )
    else:
        return True
    context.mark_invalid(path)
    return False


def _check_address_is_unique(
    context: CheckContext, used_at: dict[IPAddress, Path], path: Path, address: IPAddress
) -> None:
    if address in used_at:
        context.report("duplicate_address", path, value=address, first=LineReference(used_at[address]))
    else:
        used_at[address] = path


def _check_hosts_file_address(context: CheckContext, node: NodeView, used_at: dict[IPAddress, Path]) -> None:
    """Check the IP address that /etc/hosts will list for a node.

    The address must be known if it is needed, belong to this node, and be unique.
    """
    path: Path = (*node.path, "hosts_address")
    stated_address = node.node.hosts_address
    keeps_address = node.node.address == "keep" and context.is_valid((*node.path, "address"))
    if not context.is_valid(path, (*node.path, "address")):
        return
    if stated_address is None:
        needed = context.description.cluster.names == "hosts" or context.description.link
        if keeps_address and needed and context.is_valid(("cluster", "names")):
            context.report("missing_hosts_address", (*node.path, "address"), value=node.name)
        return

    if reason := explain_unusable_address(stated_address):
        report_unusable_address(context, path, stated_address, reason)
    elif keeps_address:
        # The node may also list this address on one of its own interfaces.
        if used_at.get(stated_address, ())[:2] != node.path:
            _check_address_is_unique(context, used_at, path, stated_address)
    elif stated_address not in {address.ip for interface in node.interfaces for address in interface.first_addresses}:
        context.report("hosts_address_not_on_node", path, value=stated_address, address=node.node.address)


def _check_overlapping_networks(context: CheckContext, node: NodeView) -> None:
    """Warn if two interfaces of a node are in the same subnet, because Linux answers for both addresses on each.

    Two subnets are either nested or disjoint. After sorting by first address, each subnet therefore needs to be
    compared only with the subnets that still enclose it.
    """
    paths: list[Path] = []
    networks: list[IPNetwork] = []
    for path, address in iter_primary_addresses(context, node):
        # Several existing addresses may well be on one interface.
        is_list_item = isinstance(path[-1], int)
        is_subnet = _MIN_PREFIX_LENGTH[address.version] <= address.network.prefixlen < address.max_prefixlen
        if is_subnet and not is_list_item:
            paths.append(path)
            networks.append(address.network)

    sorted_indexes = sorted(range(len(networks)), key=lambda index: (networks[index].version, networks[index]))
    enclosing: list[int] = []
    for index in sorted_indexes:
        while enclosing and networks[index].network_address not in networks[enclosing[-1]]:
            enclosing.pop()
        if enclosing:
            earlier, later = sorted((enclosing[-1], index))
            first = LineReference(paths[earlier])
            context.report("two_interfaces_in_one_network", paths[later], value=networks[later], first=first)
        enclosing.append(index)


def _check_nodes_share_network(context: CheckContext, key: str) -> None:
    """Check that the nodes' main addresses are in one network. Overlapping networks are an error, others a warning."""
    addresses: list[tuple[Path, IPInterface]] = []
    for node in context.view.nodes:
        path: Path = (*node.path, key)
        address = getattr(node.main, key)
        if address is not None and context.is_valid(path) and not explain_unusable_address(address.ip):
            addresses.append((path, address))
    if not addresses:
        return

    [(network, _)] = Counter(address.network for _, address in addresses).most_common(1)
    first = next(path for path, address in addresses if address.network == network)
    for path, address in addresses:
        if address.network == network or address.network.prefixlen == network.prefixlen == network.max_prefixlen:
            continue
        if address.network.overlaps(network):
            context.report(
                "inconsistent_prefix_lengths", path, value=address, network=network, first=LineReference(first)
            )
            context.mark_invalid(path)
        elif not _are_names_in_another_network(context):
            context.report(
                "nodes_in_different_networks", path, value=address, network=network, first=LineReference(first)
            )


def _are_names_in_another_network(context: CheckContext) -> bool:
    """Return whether `hosts_address` puts all nodes in one additional network, which the cluster then uses."""
    networks = []
    for node in context.view.nodes:
        for interface, _, address in iter_all_addresses(context, node):
            if not interface.own and address.ip == node.node.hosts_address:
                networks.append(address.network)
    return len(networks) == len(context.view.nodes) and len(set(networks)) == 1


def _check_name_servers(context: CheckContext) -> None:
    """Check that the DNS servers are host addresses, and that there are at most three (MAXNS in resolv.conf(5))."""
    servers = context.description.network.nameservers
    path: Path = ("network", "nameservers")
    if not context.is_valid(path):
        return
    reserved = _collect_reserved_addresses(context) if servers else {}
    for number, server in enumerate(servers):
        reason = explain_unusable_address(server) or reserved.get(server)
        if reason is not None and reason != "loopback":
            context.report("address_not_assignable", (*path, number), value=server, reason=reason)
    if len(servers) > 3:
        context.report("too_many_nameservers", (*path, 3), count=len(servers))
    search: Path = ("network", "search")
    if context.description.network.search and not servers and context.is_valid(search):
        context.report("search_without_nameservers", search)


def _check_time_servers(context: CheckContext) -> None:
    """Check that there are time servers where they are needed, and that their IP addresses are usable."""
    servers = context.description.time.servers
    if (
        context.description.time.disable_other_servers is not None
        and not servers
        and context.is_valid(("time", "servers"))
    ):
        context.report("disable_other_servers_without_servers", ("time", "disable_other_servers"), underline="key")

    reserved = _collect_reserved_addresses(context) if servers else {}
    for number, server in enumerate(servers):
        path: Path = ("time", "servers", number)
        if not context.is_valid(path) or not _is_ip_address(server):
            continue
        address = ipaddress.ip_address(server)
        reason = explain_unusable_address(address) or reserved.get(address)
        # Cloud providers put their time servers at 169.254.*.
        if reason is not None and not (reason == "link_local" and address.version == 4):
            report_unusable_address(context, path, server, reason)


def _collect_reserved_addresses(context: CheckContext) -> dict[IPAddress, GlossaryTerm]:
    """Map the network and broadcast addresses of the nodes' IPv4 subnets to their names for error messages."""
    reserved: dict[IPAddress, GlossaryTerm] = {}
    for node in context.view.nodes:
        for _, address in iter_primary_addresses(context, node):
            network = address.network
            if network.version == 4 and network.prefixlen < 31:
                reserved[network.network_address] = GlossaryTerm("network_itself")
                reserved[network.broadcast_address] = GlossaryTerm("broadcast")
    return reserved


def _is_ip_address(server: str) -> bool:
    """Return whether a valid server value is an IP address and not a host name."""
    return ":" in server or is_numeric_dns_label(server.split(".")[-1])
