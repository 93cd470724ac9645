"""Plans the steps that configure a node's network.

The main interface has the node's address. Its kind is EXISTING if the description leaves it unmanaged.
An interface's lowers are its ports, or the parent of a VLAN. With `keep`, it keeps the address that it has on the node.

A `Step` has its name, the name of its shell template, and the values for that template. The step that configures the
interfaces is always called "bridge". The network manager is ifupdown2, or etcnet on older versions of ALT Linux.
"A node without `nic`" has no such key in the description, so its main interface is unmanaged.
"""

from dataclasses import replace
from datetime import date
from typing import Any

from pvegen import network
from pvegen.describe.derivation.interface_view import EXISTING, Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target


def list_underlying_nics(node: NodeView, name: str) -> list[str]:
    """Return the physical NICs below an interface, through any bridges, bonds and VLANs."""
    interface = node.interface(name)
    if interface is None or interface.kind == "nic":
        return [name]
    return [*list_underlying_nics(node, lower) for lower in interface.lowers]


def replace_step_macs_with_nic_placeholders(node: NodeView, step: Step) -> Step:
    """Replace the NICs' MAC addresses in a script step with placeholders, which become NIC names on the node."""
    macs = network.list_nic_macs(node)
    values = network.replace_macs_with_nic_names(step.values, macs)
    values["macs"] = [{"digits": mac.replace(":", ""), "address": mac} for mac in macs]
    # The step's title keeps the name from the description.
    values["carrier"] = node.main.name
    return Step(name=step.name, snippet=step.snippet, values=values)


def plan_network_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the script steps that check a node's existing IP addresses and configure its described interfaces."""
    steps = [] if node.manages_main_bridge else [plan_existing_address_check(target, node)]
    if node.managed_interfaces:
        steps.append(replace_step_macs_with_nic_placeholders(node, plan_network(view, target, node)))
    # Old Proxmox VE versions on etcnet need a copy of the settings in /etc/network/interfaces. The copy is written as a
    # whole, so it would lose a main bridge that is not described.
    if target.network["mirror_interfaces_before"] and node.manages_main_bridge:
        steps.append(replace_step_macs_with_nic_placeholders(node, plan_etcnet_to_interfaces_copy(view, target, node)))
    if view.description.network.nameservers and not node.manages_main_bridge:
        steps.append(plan_resolver(view))
    return steps


def plan_resolver(view: View) -> Step:
    """Return the script step that sets the DNS servers of a node without `nic`, whose main bridge cannot carry them."""
    description = view.description
    values = {
        "nameservers": [str(server) for server in description.network.nameservers],
        "search": " ".join(description.network.search),
        "domain": description.cluster.domain,
    }
    return Step(name="resolver", snippet="resolver", values=values)


def plan_existing_address_check(target: Target, node: NodeView) -> Step:
    """Return the script step that checks that a node already has its described IP addresses.

    This is for nodes without `nic`, whose main interface pvegen does not configure. Each address is passed with the
    description key that sets it.
    """
    main = node.main
    keyed = [(main.address, "address"), (main.address6, "address6")]
    keyed += [(address, "addresses") for address in main.addresses]
    addresses = [[str(address), key] for address, key in keyed if address]
    # The step that configures interfaces enables the network service itself.
    # "rivals" are the units of other network managers, such as NetworkManager.
    units = [] if node.managed_interfaces else [*target.network["boot_units"], *target.network["rivals"]]
    return Step(
        name="address",
        snippet="address",
        values={"address": str(main.address), "addresses": addresses, "boot_units": units},
    )


def list_main_nics(node: NodeView) -> list[str]:
    """Return the physical NICs below the node's main address, or an empty list if the description has none."""
    return list_underlying_nics(node, node.main.name) if node.manages_main_bridge else []


def plan_network(view: View, target: Target, node: NodeView) -> Step:
    """Return the script step that configures all described interfaces with the OS's network manager."""
    managed = replace(node, interfaces=node.managed_interfaces)
    values = _plan_interface_values(target, managed) | _plan_main_interface_values(view, node, managed)

    # The templates differ only in their title: the node's address is on a bridge, on another interface, or not managed.
    title_kind = {"bridge": "bridge", EXISTING: "additional"}.get(node.main.kind, "address")
    if target.network["manager"] == "etcnet":
        return Step(
            name="bridge", snippet=f"{title_kind}_etcnet", values=values | _plan_etcnet_values(view, target, managed)
        )
    return Step(
        name="bridge", snippet=f"{title_kind}_ifupdown2", values=values | _plan_ifupdown_values(view, target, managed)
    )


def _plan_interface_values(target: Target, node: NodeView) -> dict[str, Any]:
    state = network.list_expected_ip_commands(node, manages_vlan_filtering=target.network["vlan_aware"])
    return {
        # Whether an interface gets described addresses in addition to the one that it keeps.
        "beside_kept": any(interface.keep and interface.all_addresses for interface in node.interfaces),
        "nics": _list_physical_nics(node),
        "uppers": " ".join(_list_names(node, "bridge", "bond")),
        "made": _list_names(node, "bond", "vlan"),
        "has_bonds": bool(_list_names(node, "bond")),
        "boot_units": target.network["boot_units"],
        "bridges": " ".join(_list_names(node, "bridge")),
        "state": "".join(f"{command}\n" for command in state),
        "commands": network.list_routing_commands(node),
        "interface_names": " ".join(interface.name for interface in reversed(node.interfaces)),
    }


def _plan_main_interface_values(view: View, node: NodeView, managed: NodeView) -> dict[str, Any]:
    """`managed` is the same node with only the interfaces that its script configures."""
    main, description = node.main, view.description
    gateways = filter(None, [main.gateway, main.gateway6])
    values: dict[str, Any] = {
        "bridge": main.name,
        "port": main.lowers[0] if main.lowers else "",
        "keep": main.keep,
        "address": str(main.address) if main.address else "",
        "gateways": [{"address": gateway, "on": main.name if gateway.is_link_local else ""} for gateway in gateways],
        "own_nics": " ".join(dict.fromkeys(list_main_nics(node))),
        "peers": " ".join(peer.host for peer in view.nodes if peer.index != node.index and peer.host),
        "existing_addresses": [],
        "configured": [],
        "nameservers": [],
    }

    if main.kind == EXISTING:
        values["existing_addresses"] = [str(address.ip) for address in main.all_addresses]
        values["configured"] = _list_configured_interfaces(managed)
        if parents := _list_vlan_parents(managed):
            values["vlan_parents"] = parents
    elif description.network.nameservers:
        values["nameservers"] = list(description.network.nameservers)
        values["search"] = " ".join(description.network.search)
        values["domain"] = description.cluster.domain
    return values


def _plan_etcnet_values(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    description = view.description
    file_lines = network.render_etcnet_lines(node, description.network, description.cluster.domain, target.network)
    masters = [(nic, _find_topmost_master(node, nic)) for nic in _list_physical_nics(node)]

    hooks = []
    for bridge in _select_interfaces(node, "bridge"):
        if lines := network.render_masquerade_hook(node, bridge):
            hooks.append({"path": f"/etc/net/ifaces/{bridge.name}/ifup-post", "text": "\n".join(lines) + "\n"})

    return {
        "brctl": bool(target.network["bridge_command"]),
        "bridge_options": target.network["bridge_options"] == "options",
        "restart": target.network["restart_unit"],
        # udev assigns a MAC address to each bridge from systemd 242 on, which was released in that month.
        "bridges_have_macs": target.pve["released"] >= date(2019, 4, 1),
        "file_calls": network.group_etcnet_lines(file_lines),
        "ports": [[nic, master] for nic, master in masters if master != nic],
        "hooks": hooks,
    }


def _plan_ifupdown_values(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    features = {*_list_required_ifupdown_features(interface) for interface in node.interfaces}
    return {
        "described": "\n".join(network.render_interfaces_file(view, node, whole=False)) + "\n",
        # The preconditions of classic ifupdown are checked only on targets that may lack ifupdown2.
        "may_be_classic": target.may_be_classic,
        "has_ipv6": any(address.version == 6 for interface in node.interfaces for address in interface.all_addresses),
        "kinds": sorted(features),
        "ifup": target.network["ifup"],
        "addons": target.network["addons"],
        "several_aware": sum(bridge.vlan_aware for bridge in _select_interfaces(node, "bridge")) > 1,
    }


def _select_interfaces(node: NodeView, *kinds: str) -> list[Interface]:
    return [interface for interface in node.interfaces if interface.kind in kinds]


def _list_names(node: NodeView, *kinds: str) -> list[str]:
    return [interface.name for interface in _select_interfaces(node, *kinds)]


def _list_physical_nics(node: NodeView) -> list[str]:
    # An interface that keeps its address need not be a NIC: it may be an Open vSwitch port, for example.
    return [nic.name for nic in _select_interfaces(node, "nic") if not nic.keep]


def _find_topmost_master(node: NodeView, name: str) -> str:
    """Return the bridge or bond that an interface finally belongs to, or its own name if it is no port."""
    for master in _select_interfaces(node, "bridge", "bond"):
        if name in master.lowers:
            return _find_topmost_master(node, master.name)
    return name


def _list_configured_interfaces(node: NodeView) -> list[str]:
    """Return the interfaces whose IP addresses the script may change."""
    return [interface.name for interface in node.interfaces if not _is_only_vlan_parent(node, interface)]


def _is_only_vlan_parent(node: NodeView, interface: Interface) -> bool:
    if interface.kind != "nic" or interface.all_addresses:
        return False
    upper_kinds = {upper.kind for upper in node.interfaces if interface.name in upper.lowers}
    return upper_kinds == {"vlan"}


def _list_vlan_parents(node: NodeView) -> list[dict[str, Any]]:
    """Return the NICs that are only a VLAN's parent, each with its VLANs."""
    parents = []
    for nic in node.interfaces:
        if _is_only_vlan_parent(node, nic):
            vlans = [_list_id_and_first_address(vlan) for vlan in node.interfaces if nic.name in vlan.lowers]
            parents.append({"name": nic.name, "mtu": str(nic.mtu or ""), "vlans": vlans})
    return parents


def _list_id_and_first_address(vlan: Interface) -> list[str]:
    if not vlan.all_addresses:
        return [str(vlan.vlan_id)]
    return [str(vlan.vlan_id), str(vlan.all_addresses[0].ip)]


def _list_required_ifupdown_features(interface: Interface) -> list[str]:
    """Return the features that the node's interfaces need and classic ifupdown lacks without extra packages.

    They are the arguments for the shell function `need_brings_up`. Classic ifupdown itself creates a VLAN called
    PARENT.ID. The package vlan creates a VLAN called vlanID, also with the ID padded to four digits. Nothing creates a
    VLAN with any other name (if-pre-up.d/vlan of vlan 2.0.5).
    """
    if interface.kind == "vlan":
        if interface.name == f"{interface.lowers[0]}.{interface.vlan_id}":
            return []
        supported_names = (f"vlan{interface.vlan_id}", f"vlan{interface.vlan_id:04}")
        return ["vlan" if interface.name in supported_names else "named"]
    aware = ["aware"] if interface.vlan_aware else []
    return [interface.kind, *aware] if interface.kind in ("bridge", "bond") else []


def plan_etcnet_to_interfaces_copy(view: View, target: Target, node: NodeView) -> Step:
    """Return the script step that copies ALT Linux's etcnet settings to /etc/network/interfaces for old Proxmox VE."""
    return Step(
        name="mirror",
        snippet="mirror",
        values={
            "bridge": node.main.name,
            "package": target.network["mirror_package"],
            "before": target.network["mirror_interfaces_before"],
            "mirror": "\n".join(network.render_legacy_interfaces_file(view, node)) + "\n",
        },
    )
