"""Checks that each corosync link has its own network and exactly one address on each node."""

from __future__ import annotations

from typing import Any

from pvegen.describe.checks.addresses import iter_primary_addresses
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import MOST_LINKS, assign_link_numbers, find_addresses_in_network
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference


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
    without = []
    found: list[tuple[Path, Any]] = []
    for node in context.view.nodes:
        ends = [
            (place, a)
            for place, a in iter_primary_addresses(context, node)
            if a.version == network.version and a.ip in network
        ]
        if len(ends) > 1:
            context.report(
                "two_addresses_on_one_link",
                ends[1][0],
                value=ends[1][1],
                network=network,
                first=LineReference(ends[0][0]),
            )
        elif not ends and not _has_invalid_address(context, node.index):
            without.append(node.name)
        found += ends[:1]
    if without:
        context.report("node_without_link_address", path, value=network, nodes=without[:10])
    # Main addresses have their own check, and may be separated by routers.
    _check_link_prefix_length(
        context, path, network, [end for end in found if end[0][2:] not in (("address",), ("address6",))]
    )


def _check_link_prefix_length(context: CheckContext, path: Path, network: Any, ends: list[tuple[Path, Any]]) -> None:
    """Check that the nodes' addresses on a corosync link have the prefix length of the link's network.

    If all nodes use the same different prefix length, this is only a warning.
    """
    odd = [(place, address) for place, address in ends if address.network != network]
    if odd and len({address.network for _, address in ends}) == 1:
        context.report(
            "link_network_differs_from_addresses",
            path,
            value=network,
            right=odd[0][1].network,
            first=LineReference(odd[0][0]),
        )
        return
    for place, address in odd:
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
    paths = [context.locate_interface_key(node, i, key) for i in node.interfaces for key in ("address", "address6")]
    paths += [] if node.manages_main_bridge else [(*node.path, "addresses")]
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
