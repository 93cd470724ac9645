"""Checks that each corosync link has its own network and exactly one address on each node."""

from typing import NamedTuple

from pvegen.describe.checks.addresses import iter_all_addresses
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import MOST_LINKS, assign_link_numbers, find_addresses_in_network
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.support.ip_types import IPInterface, IPNetwork


class _LinkEnd(NamedTuple):
    """A node's address in a link's network, with the path of its key, such as ("node", 0, "address")."""

    path: Path
    address: IPInterface

    @property
    def is_main_address(self) -> bool:
        return self.path[2:] in (("address",), ("address6",))


def check_corosync_links(context: CheckContext) -> None:
    """Check that every corosync link has a number, network and node addresses that pvecm accepts."""
    if not context.description.link or not context.view.is_cluster:
        return
    numbers = assign_link_numbers(context.description)
    _check_link_numbers(context)
    _check_link_networks(context)
    for index, number in enumerate(numbers[:MOST_LINKS]):
        path: Path = ("link", index, "network")
        if context.is_valid(path):
            _check_link_addresses(context, path, index)
            if 0 not in numbers:
                _check_link_differs_from_link0(context, path, index, number)


def _check_link_numbers(context: CheckContext) -> None:
    first: dict[int, Path] = {}
    for index, link in enumerate(context.description.link):
        path: Path = ("link", index, "number")
        if link.number is not None and context.is_valid(path):
            context.check_unique(first, link.number, path, "duplicate_link_number")


def _check_link_networks(context: CheckContext) -> None:
    seen: list[int] = []
    links = context.description.link[:MOST_LINKS]
    for index, link in enumerate(links):
        path: Path = ("link", index, "network")
        if not context.is_valid(path):
            continue
        for other in seen:
            taken = links[other].network
            if taken.version == link.network.version and taken.overlaps(link.network):
                context.report(
                    "overlapping_link_networks",
                    path,
                    value=link.network,
                    first=LineReference(("link", other, "network")),
                )
                context.mark_invalid(path)
                break
        seen.append(index)


def _check_link_addresses(context: CheckContext, path: Path, index: int) -> None:
    """Check that each node has exactly one address in the link's network."""
    network = context.description.link[index].network
    nodes_without_address = []
    ends: list[_LinkEnd] = []
    for node in context.view.nodes:
        usable = find_addresses_in_network(node, network)
        addresses = iter_all_addresses(context, node)
        node_ends = [_LinkEnd(place, address) for _, place, address in addresses if address.ip in usable]
        if len(node_ends) > 1:
            first, second = node_ends[:2]
            context.report(
                "two_addresses_on_one_link",
                second.path,
                value=second.address,
                network=network,
                first=LineReference(first.path),
            )
        elif not node_ends and not _has_invalid_address(context, node.index):
            nodes_without_address.append(node.name)
        ends += node_ends[:1]

    if nodes_without_address:
        context.report("node_without_link_address", path, value=network, nodes=nodes_without_address[:10])
    # Main addresses have their own check, and may be separated by routers.
    _check_link_prefix_length(context, path, network, [end for end in ends if not end.is_main_address])


def _check_link_prefix_length(context: CheckContext, path: Path, network: IPNetwork, ends: list[_LinkEnd]) -> None:
    """Check that the nodes' addresses on a corosync link have the prefix length of the link's network.

    If all nodes use the same different prefix length, this is only a warning.
    """
    differing = [end for end in ends if end.address.network != network]
    if differing and len({address.network for _, address in ends}) == 1:
        context.report(
            "link_network_differs_from_addresses",
            path,
            value=network,
            right=differing[0].address.network,
            first=LineReference(differing[0].path),
        )
        return
    for place, address in differing:
        context.report(
            "link_address_in_other_network",
            place,
            value=address,
            network=network,
            own=address.network,
            first=LineReference(path),
        )


def _has_invalid_address(context: CheckContext, index: int) -> bool:
    """Return whether a node has an invalid IP address, which could explain a missing corosync link address."""
    node = context.view.nodes[index]
    keys = ("address", "address6", "addresses")
    paths = [context.locate_interface_key(node, interface, key) for interface in node.interfaces for key in keys]
    tables: list[Path] = [(*node.path, table) for table in ("interface", "bridge", "vlan")]
    return not context.is_valid(*paths, *tables)


def _check_link_differs_from_link0(context: CheckContext, path: Path, index: int, number: int) -> None:
    """Check that an additional corosync link does not reuse the nodes' main addresses, which form link 0."""
    network = context.description.link[index].network
    for node in context.view.nodes:
        if node.host_address is not None and node.host_address in find_addresses_in_network(node, network)[:1]:
            context.report(
                "link_in_main_network", path, value=network, number=number, first=LineReference((*node.path, "address"))
            )
            return
