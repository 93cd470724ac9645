"""Converts a node's bridges, bonds and VLANs into keys of a description.

`facts` is what probe.sh has read on the node. `facts.links` has the attributes of each running interface, such as
{"eth0": {"kind": "nic", "master": "vmbr0"}}. `facts.configured` has each interface's settings in the network files,
where "below" lists its ports. All values are strings, and repeated values are joined with spaces.
"""

import re
from typing import Any

from pvegen.probe.facts import Facts

_ALL_VLANS = "2-4094"


def import_bridge_options(facts: Facts, name: str) -> dict[str, Any]:
    """Return a running bridge's VLAN settings as description keys, for the main bridge or any other."""
    configured = facts.configured.get(name, {})
    table: dict[str, Any] = {}
    if facts.links[name].get("vlan-aware") == "1":
        table["vlan_aware"] = True
        if (vlans := configured.get("bridge-vids", _ALL_VLANS)) != _ALL_VLANS:
            table["vlans"] = vlans
    return table


def list_bridge_ports(facts: Facts, name: str) -> list[str]:
    """Return the ports of a bridge, in the order of the network configuration."""
    ports = [port for port, link in facts.links.items() if link.get("master") == name]
    return _sort_ports_in_config_file_order(facts, name, ports)


def import_bond(facts: Facts, name: str) -> dict[str, Any]:
    """Return the table for a bond. The kernel reports mode and hash policy with a number: "active-backup 1"."""
    link = facts.links[name]
    table: dict[str, Any] = {
        "name": name,
        "nics": _sort_ports_in_config_file_order(facts, name, link.get("nics", "").split()),
    }

    # Values that equal the defaults of a description are omitted.
    mode, policy = (link.get(key, "").partition(" ")[0] for key in ("mode", "hash-policy"))
    if mode and mode != "active-backup":
        table["mode"] = mode
    if link.get("primary"):
        table["primary"] = link["primary"]
    if link.get("miimon", "100") not in ("100", ""):
        table["miimon"] = int(link["miimon"]) if link["miimon"].isdecimal() else 100
    if mode in ("802.3ad", "balance-xor", "balance-tlb") and policy and policy != "layer2+3":
        table["hash_policy"] = policy
    return table


def import_vlan(facts: Facts, name: str) -> dict[str, Any]:
    """Return the table for a VLAN. It has a `name` only if the interface is not called PARENT.ID."""
    link = facts.links[name]
    number = link.get("id", "")
    table: dict[str, Any] = {"parent": link.get("parent", ""), "id": int(number) if number.isdecimal() else 0}
    if name != f"{table['parent']}.{table['id']}":
        table["name"] = name
    return table


def get_configured_mtu(facts: Facts, name: str) -> int | None:
    """Return the MTU that the network files set for an interface, or None if they set none or several."""
    # An interface may have one stanza for each address family.
    given = set(facts.configured.get(name, {}).get("mtu", "").split())
    if len(given) != 1:
        return None
    [mtu] = given
    return int(mtu) if re.fullmatch(r"[0-9]{1,6}", mtu) else None


def list_ports_with_smaller_mtu(facts: Facts, name: str, mtu: int) -> list[str]:
    """Return the ports whose MTU is smaller than that of their bridge or bond.

    Setting the MTU of the bridge or bond in the description would change these ports too.
    """
    mtu_by_port = {port: link.get("mtu", "") for port, link in facts.links.items() if link.get("master") == name}
    return [port for port, port_mtu in mtu_by_port.items() if port_mtu.isdecimal() and int(port_mtu) < mtu]


def _sort_ports_in_config_file_order(facts: Facts, name: str, active: list[str]) -> list[str]:
    """Return the active ports of a bridge or bond that the network configuration lists, in the listed order.

    If the configuration lists none of them by name, return all active ports.
    """
    listed = facts.configured.get(name, {}).get("below", "").split()
    # A bond with `bond-slaves none` gets its NICs from their own `bond-master` lines.
    if listed == ["none"] and facts.links[name].get("kind") != "bond":
        return []
    return [port for port in dict.fromkeys(listed) if port in active] or active
