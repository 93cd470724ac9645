"""Derives the bond and the VLAN that the installer sets up, so that a node can be reached right after its installation.

The installer always names them bond0 and vmbr0.ID, with the bridge vmbr0 between them (generate_ifupdown2_config in
Proxmox::Install). It gets only interfaces that the description has in the same place, which the node script then keeps.
"""

from typing import Any

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.tables.install.derivation import Installation, list_lower_interfaces

# The installer ignores the hash policy of other modes.
_HASHING_MODES = ("802.3ad", "balance-xor")


def build_uplink_sections(node: NodeView, settings: Installation) -> dict[str, dict[str, Any]]:
    """Return the tables "bond" and "vlan" of an answer file's [network], as far as the installer can set them up."""
    if not settings.has_bond_and_vlan:
        return {}
    sections = {}
    stack = list_lower_interfaces(node)
    if any(lower.kind == "vlan" for lower in stack[1:]):
        return {}
    vlan_id = stack[0].vlan_id
    # NetworkVlanOptions::verify rejects the ID 1.
    if vlan_id and vlan_id > 1 and stack[0].name == f"vmbr0.{vlan_id}":
        sections["vlan"] = {"vid": vlan_id}
        del stack[0]
    layout = [(interface.kind, interface.name) for interface in stack[:2]]
    if layout == [("bridge", "vmbr0"), ("bond", "bond0")] and (bond := _build_bond_section(node, settings, stack[1])):
        sections["bond"] = bond
    return sections


def needs_untagged_port(node: NodeView, settings: Installation) -> bool:
    """Return whether the node's address needs a VLAN or LACP that the installer does not set up."""
    sections = build_uplink_sections(node, settings)
    lacking = [lower for lower in list_lower_interfaces(node) if lower.kind not in sections]
    return any(lower.kind == "vlan" or lower.bond_mode == "802.3ad" for lower in lacking)


def _build_bond_section(node: NodeView, settings: Installation, bond: Interface) -> dict[str, Any] | None:
    """Return [network.bond], or None if the installer cannot select exactly the bond's NICs."""
    if len(bond.lowers) < 2:  # NetworkBondOptions::verify
        return None
    macs = {name: name for name in bond.lowers if ":" in name} | {nic.name: nic.mac for nic in settings.nic_names}
    section: dict[str, Any] = {"mode": bond.bond_mode}
    if bond.bond_mode in _HASHING_MODES:
        section["hash-policy"] = bond.bond_hash

    if all(name in macs for name in bond.lowers):
        if bond.bond_primary and bond.bond_mode == "active-backup":
            section["primary-interface"] = macs[bond.bond_primary]
        return section | {"members": [macs[name] for name in bond.lowers]}

    # With a bond, the installer ignores the NIC filter (get_network_settings). A MAC address in it would no longer keep
    # the file from erasing another machine.
    if macs or node.node.mac:
        return None
    pattern = _make_name_pattern(bond.lowers)
    return section | {"filter": {"INTERFACE": pattern}} if pattern else None


def _make_name_pattern(names: tuple[str, ...]) -> str | None:
    """Return a glob pattern that matches exactly these names, such as eno[12], if they differ in one character."""
    if len(set(map(len, names))) > 1:
        return None
    columns = ["".join(dict.fromkeys(column)) for column in zip(*names, strict=True)]
    differing = [column for column in columns if len(column) > 1]
    if len(differing) != 1 or not differing[0].isalnum():
        return None
    return "".join(f"[{column}]" if len(column) > 1 else column for column in columns)
