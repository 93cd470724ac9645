"""Converts the links in corosync.conf into [[link]] tables.

`ordered` has the nodes' facts, sorted by corosync ID, and `hosts` the main IP address of each node.
"""

import ipaddress
from collections.abc import Sequence
from typing import Any

from pvegen.probe import import_message
from pvegen.probe.corosync import CorosyncConfig, Member
from pvegen.probe.facts import Facts


def import_corosync_links(
    ordered: Sequence[Facts], configuration: CorosyncConfig, hosts: dict[str, str]
) -> tuple[list[dict[str, Any]], list[str]]:
    """Return a [[link]] table for each corosync link that needs one, and comments on links that cannot be described."""
    tables, notes = [], []
    default_number = 1  # the number of a [[link]] without `number`
    for number in sorted({*member.links for member in configuration.members}):
        addresses = {
            facts.node: _get_link_address(facts, _get_corosync_member(configuration, facts.node), number, hosts)
            for facts in ordered
        }
        priority = configuration.priorities.get(number)
        if number == 0 and addresses == hosts and priority is None:
            continue
        networks = {_find_network_of_address(facts, addresses[facts.node]) for facts in ordered}
        if len(networks) > 1 or "" in networks:
            notes.append(import_message("link_left", number=number, addresses=", ".join(addresses.values())))
            continue
        if not all(_is_first_in_network(facts, addresses[facts.node], hosts[facts.node]) for facts in ordered):
            notes.append(import_message("link_secondary", number=number, addresses=", ".join(addresses.values())))
            continue

        table: dict[str, Any] = {"network": networks.pop()}
        if number != default_number:
            table["number"] = number
        default_number = max(default_number, number + 1)
        if priority is not None:
            table["priority"] = priority
        tables.append(table)
    return tables, notes


def _get_corosync_member(configuration: CorosyncConfig, name: str) -> Member:
    return next(member for member in configuration.members if member.name == name)


def _get_link_address(facts: Facts, member: Member, number: int, hosts: dict[str, str]) -> str:
    """Return a node's address on a corosync link. A host name in corosync.conf is looked up in /etc/hosts."""
    ring_address = member.links.get(number, "")
    if number == 0 and ring_address in ("", member.name):
        return hosts[member.name]
    return hosts.get(ring_address) or next(iter(facts.look_up_host(ring_address)), ring_address)


def _find_network_of_address(facts: Facts, address: str) -> str:
    """Return the network of one of the node's addresses, or "" if no interface has that address."""
    return next((str(item.value.network) for item in facts.addresses if str(item.value.ip) == address), "")


def _is_first_in_network(facts: Facts, address: str, host_address: str) -> bool:
    """Return whether a [[link]] would select this address: the node's main one, or else its first in that network."""
    network = ipaddress.ip_network(_find_network_of_address(facts, address))
    in_network = [str(item.value.ip) for item in facts.addresses if item.value.ip in network]
    return address == (host_address if host_address in in_network else in_network[0])
