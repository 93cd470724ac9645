"""Derives the expected network state from the text of a description, in the terms of `ip -j` and `bridge -j`.

It uses no pvegen code, because pvegen's derivation is under test.
"""

from __future__ import annotations

import ipaddress
import tomllib
from typing import Any

Links = dict[str, dict[str, Any]]

_HASHING = ("802.3ad", "balance-xor", "balance-tlb")


def parse_tables(text: str, name: str) -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns the [network] table and the node's [[node]] table."""
    data = tomllib.loads(text)
    return data["network"], next(node for node in data["node"] if node["name"] == name)


def derive_bridges(text: str, name: str) -> dict[str, dict[str, Any]]:
    """Returns all bridges of a node by name, the main one first, each with the keys of a [[node.bridge]]."""
    network, node = parse_tables(text, name)
    main: dict[str, Any] = {
        "port": node["nic"],
        **{key: network[key] for key in ("vlan_aware", "vlans") if key in network},
    }
    of_bridge = ("mtu",) if "address_vlan" in node else ("address", "address6", "mtu")
    main |= {key: node[key] for key in of_bridge if key in node}
    return {"vmbr0": main, **{bridge["name"]: bridge for bridge in node.get("bridge", ())}}


def derive_vlan_tables(text: str, name: str) -> list[dict[str, Any]]:
    """Returns all VLANs of a node, including that of its own address, each with the keys of a [[node.vlan]]."""
    _, node = parse_tables(text, name)
    found = list(node.get("vlan", ()))
    if "address_vlan" in node:
        own = {key: node[key] for key in ("address", "address6") if key in node}
        found.append({"parent": "vmbr0", "id": node["address_vlan"], **own})
    return found


def derive_links(text: str, name: str) -> Links:
    """Returns {interface: the attributes that `ip -j -d link` must show} for all described interfaces of a node."""
    _, node = parse_tables(text, name)
    found: Links = {plain["name"]: {} for plain in node.get("interface", ())}
    for bond in node.get("bond", ()):
        found[bond["name"]] = {"kind": "bond", **_derive_bond_options(bond)}
        found |= {nic: {"master": bond["name"]} for nic in bond["nics"]}
    for vlan in derive_vlan_tables(text, name):
        own = vlan.get("name", f"{vlan['parent']}.{vlan['id']}")
        found[own] = {"kind": "vlan", "parent": vlan["parent"], "id": vlan["id"], "protocol": "802.1Q"}
        found.setdefault(vlan["parent"], {})
    for own, bridge in derive_bridges(text, name).items():
        filtering = int(bridge.get("vlan_aware", False))
        bare = {"kind": "bridge", "forward_delay": 0, "stp_state": 0, "vlan_filtering": filtering}
        found.setdefault(own, {}).update(bare)
        if "port" in bridge:
            found.setdefault(bridge["port"], {})["master"] = own
    for link in found.values():
        link |= {"up": True, "mtu": 1500, "master": link.get("master")}
    _set_mtu(text, name, found)
    return found


def derive_ports(text: str, name: str) -> dict[str, str]:
    """Returns {port: its bridge}."""
    return {bridge["port"]: own for own, bridge in derive_bridges(text, name).items() if "port" in bridge}


def _derive_bond_options(bond: dict[str, Any]) -> dict[str, Any]:
    mode = bond.get("mode", "active-backup")
    made = {"mode": mode, "miimon": bond.get("miimon", 100)}
    if "primary" in bond:
        made["primary"] = made["active_slave"] = bond["primary"]
    if mode in _HASHING:
        made["xmit_hash_policy"] = bond.get("hash_policy", "layer2+3")
    return made


def _set_mtu(text: str, name: str, found: Links) -> None:
    """Applies the MTU of each bridge to all interfaces below it."""
    for own, bridge in derive_bridges(text, name).items():
        if "mtu" in bridge:
            below = {own, bridge.get("port", own)}
            below |= {nic for nic, link in found.items() if link["master"] in below}
            for link in below:
                found[link]["mtu"] = bridge["mtu"]
    for plain in parse_tables(text, name)[1].get("interface", ()):
        found[plain["name"]]["mtu"] = plain.get("mtu", 1500)


def derive_addresses(text: str, name: str) -> dict[str, list[str]]:
    """Returns {interface: its addresses} for the interfaces that have one."""
    _, node = parse_tables(text, name)
    tables = derive_bridges(text, name) | {plain["name"]: plain for plain in node.get("interface", ())}
    tables |= {vlan.get("name", f"{vlan['parent']}.{vlan['id']}"): vlan for vlan in derive_vlan_tables(text, name)}
    found = {own: [table[key] for key in ("address", "address6") if key in table] for own, table in tables.items()}
    return {own: some for own, some in found.items() if some}


def derive_routes(text: str, name: str) -> set[tuple[str, str, str | None]]:
    """Returns (destination, interface, gateway) of the connected routes and the default routes."""
    network, node = parse_tables(text, name)
    found: set[tuple[str, str, str | None]] = {
        (str(ipaddress.ip_interface(address).network), own, None)
        for own, some in derive_addresses(text, name).items()
        for address in some
    }
    for family, key in ((4, "gateway"), (6, "gateway6")):
        gateway = node.get(key, network.get(key))
        if gateway:
            own = f"vmbr0.{node['address_vlan']}" if "address_vlan" in node else "vmbr0"
            found.add((f"default{family}", own, gateway))
    return found


def derive_vlans(text: str, name: str) -> dict[str, set[int]]:
    """Returns {port or bridge: the VLANs that it allows} for VLAN-aware bridges.

    Untagged frames belong to VLAN 1. The bridge itself is in the VLANs in which the node has an interface.
    """
    _, node = parse_tables(text, name)
    found = {}
    for own, bridge in derive_bridges(text, name).items():
        if bridge.get("vlan_aware"):
            found[bridge["port"]] = {1} | _parse_ranges(bridge["vlans"])
            found[own] = {1} | {vlan["id"] for vlan in node.get("vlan", ()) if vlan["parent"] == own}
    return found


def _parse_ranges(text: str) -> set[int]:
    """Returns the numbers in a list of ranges: "2-4 9" gives 2, 3, 4 and 9."""
    found: set[int] = set()
    for part in text.split():
        low, _, high = part.partition("-")
        found |= set(range(int(low), int(high or low) + 1))
    return found
