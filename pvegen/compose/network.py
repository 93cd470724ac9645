"""Plans the steps that configure a node's network."""

from __future__ import annotations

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
    return [nic for lower in interface.lowers for nic in list_underlying_nics(node, lower)]


def replace_step_macs_with_nic_placeholders(node: NodeView, step: Step) -> Step:
    """Replace the NICs' MAC addresses in a script step with placeholders, which become NIC names on the node."""
    known = network.list_nic_macs(node)
    macs = [{"digits": mac.replace(":", ""), "address": mac} for mac in known]
    # The step's title keeps the name from the description.
    titles = {"carrier": node.main.name}
    return Step(
        step.name, step.snippet, {**network.replace_macs_with_nic_names(step.values, known), "macs": macs, **titles}
    )


def plan_network_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the script steps that check a node's existing IP addresses and configure its described interfaces."""
    steps = [] if node.manages_main_bridge else [plan_existing_address_check(target, node)]
    if node.managed_interfaces:
        steps.append(replace_step_macs_with_nic_placeholders(node, plan_network(view, target, node)))
    # The copy is written as a whole, so it would lose a main bridge that is not described.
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
    return Step("resolver", "resolver", values)


def plan_existing_address_check(target: Target, node: NodeView) -> Step:
    """Return the script step that checks that a node already has its described IP addresses.

    This is for nodes without `nic`, whose main interface pvegen does not configure. Each address is passed with the
    description key that sets it.
    """
    main = node.main
    keyed = [(main.address, "address"), (main.address6, "address6"), *((one, "addresses") for one in main.addresses)]
    addresses = [[str(address), key] for address, key in keyed if address]
    # The step that configures interfaces enables the network service itself.
    units = [] if node.managed_interfaces else [*target.network["boot_units"], *target.network["rivals"]]
    return Step("address", "address", {"address": str(main.address), "addresses": addresses, "boot_units": units})


def list_main_nics(node: NodeView) -> list[str]:
    """Return the physical NICs below the node's main address, or an empty list if the description has none."""
    return list_underlying_nics(node, node.main.name) if node.manages_main_bridge else []


def plan_network(view: View, target: Target, node: NodeView) -> Step:
    """Return the script step that configures all described interfaces with the OS's network manager."""
    main = node.main
    manager = target.network["manager"]
    # The templates differ only in their title: the node's address is on a bridge, on another interface, or not managed.
    kind = {"bridge": "bridge", EXISTING: "additional"}.get(main.kind, "address")
    main_nics = list_main_nics(node)
    node = replace(node, interfaces=node.managed_interfaces)
    bridges = [i for i in node.interfaces if i.kind == "bridge"]
    uppers = " ".join(i.name for i in node.interfaces if i.kind in ("bridge", "bond"))
    values: dict[str, Any] = {
        "bridge": main.name,
        "port": main.lowers[0] if main.lowers else "",
        "keep": main.keep,
        "beside_kept": any(i.keep and i.all_addresses for i in node.interfaces),
        "address": str(main.address) if main.address else "",
        # An interface that keeps its address need not be a NIC: it may be an Open vSwitch port, for example.
        "nics": [i.name for i in node.interfaces if i.kind == "nic" and not i.keep],
        "uppers": uppers,
        "made": [i.name for i in node.interfaces if i.kind in ("bond", "vlan")],
        "has_bonds": any(i.kind == "bond" for i in node.interfaces),
        "boot_units": target.network["boot_units"],
        "bridges": " ".join(i.name for i in bridges),
        "state": "".join(f"{command}\n" for command in network.list_expected_ip_commands(node)),
        "commands": network.list_routing_commands(node),
        "gateways": [
            {"address": g, "on": main.name if g.is_link_local else ""} for g in (main.gateway, main.gateway6) if g
        ],
        "interface_names": " ".join(i.name for i in reversed(node.interfaces)),
        "own_nics": " ".join(dict.fromkeys(main_nics)),
        "existing_addresses": [str(address.ip) for address in main.all_addresses] if main.kind == EXISTING else [],
        "configured": _list_configured_interfaces(node) if main.kind == EXISTING else [],
        "peers": " ".join(n.host for n in view.nodes if n.index != node.index and n.host),
        "nameservers": [] if main.kind == EXISTING else list(view.description.network.nameservers),
    }
    if main.kind == EXISTING and (parents := _list_vlan_parents(node)):
        values["vlan_parents"] = parents
    if values["nameservers"]:
        values |= {"search": " ".join(view.description.network.search), "domain": view.description.cluster.domain}
    if manager == "etcnet":
        domain = view.description.cluster.domain
        values["brctl"] = bool(target.network["bridge_command"])
        values["bridge_options"] = target.network["bridge_options"] == "options"
        values["restart"] = target.network["restart_unit"]
        # udev assigns a MAC address to each bridge from systemd 242 on, which was released in that month.
        values["bridges_have_macs"] = target.pve["released"] >= date(2019, 4, 1)
        file_lines = network.render_etcnet_lines(node, view.description.network, domain, target.network)
        values["file_calls"] = network.group_etcnet_lines(file_lines)
        values["files"] = "".join(f"{line}\n" for line in file_lines)  # for sites' copies of released snippets
        values["ports"] = [[nic, upper] for nic in values["nics"] if (upper := _find_topmost_master(node, nic)) != nic]
        values["hooks"] = [
            {"path": f"/etc/net/ifaces/{i.name}/ifup-post", "text": "\n".join(lines) + "\n"}
            for i in bridges
            if (lines := network.render_masquerade_hook(node, i))
        ]
        return Step("bridge", f"{kind}_etcnet", values)
    values["described"] = "\n".join(network.render_interfaces_file(view, node, whole=False)) + "\n"
    # The preconditions of classic ifupdown are checked only on targets that may lack ifupdown2.
    values["may_be_classic"] = target.may_be_classic
    values["has_ipv6"] = any(address.version == 6 for i in node.interfaces for address in i.all_addresses)
    values["kinds"] = sorted({kind for i in node.interfaces for kind in _list_required_ifupdown_features(i)})
    values["ifup"], values["addons"] = target.network["ifup"], target.network["addons"]
    values["several_aware"] = sum(bridge.vlan_aware for bridge in bridges) > 1
    return Step("bridge", f"{kind}_ifupdown2", values)


def _find_topmost_master(node: NodeView, name: str) -> str:
    """Return the bridge or bond that an interface finally belongs to, or its own name if it is no port."""
    masters = [one.name for one in node.interfaces if one.kind in ("bridge", "bond") and name in one.lowers]
    return _find_topmost_master(node, masters[0]) if masters else name


def _list_configured_interfaces(node: NodeView) -> list[str]:
    """Return the interfaces whose IP addresses the script may change: all except NICs that are only a VLAN's parent."""
    enslaved = {lower for one in node.interfaces if one.kind != "vlan" for lower in one.lowers}
    parents = {lower for one in node.interfaces for lower in one.lowers} - enslaved
    return [one.name for one in node.interfaces if one.kind != "nic" or one.all_addresses or one.name not in parents]


def _list_vlan_parents(node: NodeView) -> list[dict[str, Any]]:
    """Return the NICs that are only a VLAN's parent. Each of their VLANs has its ID and its first address, if any."""
    configured = _list_configured_interfaces(node)
    return [
        {
            "name": nic.name,
            "mtu": str(nic.mtu or ""),
            "vlans": [
                [str(vlan.vlan_id), *(str(address.ip) for address in vlan.all_addresses[:1])]
                for vlan in node.interfaces
                if nic.name in vlan.lowers
            ],
        }
        for nic in node.interfaces
        if nic.name not in configured
    ]


def _list_required_ifupdown_features(interface: Interface) -> list[str]:
    """Return the features that the node's interfaces need and classic ifupdown lacks without extra packages.

    They are the arguments for the shell function `need_brings_up`. Classic ifupdown itself creates a VLAN called
    PARENT.ID. The package vlan creates a VLAN called vlanID, also with the ID padded to four digits. Nothing creates a
    VLAN with any other name (if-pre-up.d/vlan of vlan 2.0.5).
    """
    if interface.kind == "vlan":
        if interface.name == f"{interface.lowers[0]}.{interface.vlan_id}":
            return []
        made = (f"vlan{interface.vlan_id}", f"vlan{interface.vlan_id:04}")
        return ["vlan" if interface.name in made else "named"]
    aware = ["aware"] if interface.vlan_aware else []
    return [interface.kind, *aware] if interface.kind in ("bridge", "bond") else []


def plan_etcnet_to_interfaces_copy(view: View, target: Target, node: NodeView) -> Step:
    """Return the script step that copies ALT Linux's etcnet settings to /etc/network/interfaces for old Proxmox VE."""
    return Step(
        "mirror",
        "mirror",
        {
            "bridge": node.main.name,
            "package": target.network["mirror_package"],
            "before": target.network["mirror_interfaces_before"],
            "mirror": "\n".join(network.render_legacy_interfaces_file(view, node)) + "\n",
        },
    )
