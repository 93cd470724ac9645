"""Imports only the addresses of a node. Without the key `nic`, scripts leave the node's network unchanged.

`facts` is what probe.sh has read on the node, and `data` is the whole description as TOML data. `add_note(KEY)`
adds the message with that key as a comment on the [[node]] table.
"""

import ipaddress
from contextlib import suppress
from typing import Any

from pvegen.probe.address_location import find_main_address_interface
from pvegen.probe.facts import Facts
from pvegen.probe.members import get_ipv6_member_address
from pvegen.probe.node import ImportedNode, import_resolv_conf


def import_node_without_network(facts: Facts, address: str, *, is_fallback: bool) -> ImportedNode:
    """Return a [[node]] table with only the node's name and main IP address.

    `is_fallback` means that the node's network could not be imported; a comment then says why, and its DNS servers
    are imported too.
    """
    node = ImportedNode({"name": facts.node})
    main = next((item for item in facts.addresses if str(item.value.ip) == address), None)
    if main is None:
        node.add_note("no_address", address=address or "-")
        return node
    node.table["address"] = str(main.value)

    on_loopback = facts.list_loopback_addresses()
    member_address = get_ipv6_member_address(facts)
    other_options = facts.configured.get(main.link, {}).get("further", "").split()
    if is_fallback and on_loopback:
        node.add_note("kept", link="lo", address=on_loopback[0])
    elif is_fallback and "ovs_type" in other_options:
        node.add_note("open_vswitch", link=main.link, address=address)
    elif is_fallback and member_address and find_main_address_interface(facts, address):
        node.add_note("member_address_kept", link=member_address.link, address=member_address.value.ip)
    elif is_fallback:
        node.add_note("kept", link=main.link, address=address)
    if main.dynamic:
        node.add_note("leased", address=address)
    if is_fallback:
        import_resolv_conf(facts, node, keeps_other_servers=False)
    return node


def add_cluster_addresses(facts: Facts, table: dict[str, Any], data: dict[str, Any]) -> None:
    """Add a node's addresses in the cluster, and in its link, transfer and Ceph networks, to its [[node]] table."""
    texts = [link["network"] for link in data.get("link", ())]
    texts += [data.get("datacenter", {}).get(key) for key in ("migration_network", "replication_network")]
    texts += [data.get("ceph", {}).get(key) for key in ("network", "cluster_network")]
    networks = []
    for text in filter(None, texts):
        with suppress(ValueError):  # an invalid network is dropped from the description later
            networks.append(ipaddress.ip_network(text))

    main = [ipaddress.ip_interface(table["address"])] if "address" in table else []
    candidates = [*main, *(address.value for address in facts.addresses)]
    # A corosync link must have exactly one address on each node, so take the first in each network.
    chosen = []
    for network in networks:
        first = next((address for address in candidates if address.ip in network), None)
        if first and first not in main and first not in chosen:
            chosen.append(first)
    member_address = get_ipv6_member_address(facts)
    if member_address and member_address.value not in (*main, *chosen):
        chosen.append(member_address.value)
    if chosen:
        table["addresses"] = [str(address) for address in chosen]
