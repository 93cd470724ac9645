"""Checks SDN VNets and subnets against their zone (PVE::Network::SDN::Zones::*), and the zones' DHCP servers."""

import re
from ipaddress import ip_address, ip_network
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.tables.collections.checks_sdn_values import check_sdn_values
from pvegen.tables.packages.plan import list_described_packages

# The zone types whose VNets need a tag (vnet_update_hook of each plugin).
_TAGGED = ("vlan", "vxlan", "evpn")
_VNET_PATH = re.compile(r"/sdn/zones/(?P<zone>[^/]+)/(?P<vnet>[^/]+)(?P<tag>.*)")


def check_sdn(context: CheckContext) -> None:
    """Check all zones, VNets and subnets, and the permissions on VNets."""
    check_sdn_values(context)
    sdn = context.description.sdn
    for number, zone in enumerate(sdn.zone):
        if zone.dhcp and (nodes := _list_nodes_with_default_dnsmasq(context, zone)):
            context.report("default_dnsmasq_beside_sdn", ("sdn", "zone", number, "dhcp"), node=nodes[0], zone=zone.zone)

    zone_types = {zone.zone: zone.type for zone in sdn.zone}
    vnets = {vnet.vnet: vnet for vnet in sdn.vnet}
    for number, vnet in enumerate(sdn.vnet):
        here: Path = ("sdn", "vnet", number)
        if vnet.zone in zone_types and context.is_valid(here, (*here, "zone"), (*here, "tag")):
            _check_vnet_tag(context, here, vnet, zone_types[vnet.zone])

    for number, acl in enumerate(context.description.acl if vnets else ()):
        here = ("acl", number, "path")
        match = context.is_valid(here) and _VNET_PATH.fullmatch(acl.path)
        if match and (vnet := vnets.get(match["vnet"])) and vnet.zone and vnet.zone != match["zone"]:
            path = f"/sdn/zones/{vnet.zone}/{vnet.vnet}{match['tag']}"
            context.report("permission_in_other_zone", here, vnet=vnet.vnet, zone=vnet.zone, correct=path)

    for number, subnet in enumerate(sdn.subnet):
        here = ("sdn", "subnet", number)
        if subnet.vnet in vnets and vnets[subnet.vnet].vlanaware:
            context.report("subnet_on_vlan_aware_vnet", (*here, "vnet"), value=subnet.vnet)
        if context.is_valid(here, (*here, "subnet"), (*here, "gateway"), (*here, "dhcp-range")):
            _check_subnet_addresses(context, here, subnet)


def _list_nodes_with_default_dnsmasq(context: CheckContext, zone: Any) -> list[str]:
    """Return the zone's nodes that install dnsmasq, and have no [[service]] entry for it."""
    description = context.description
    names = []
    for node in description.node:
        is_in_zone = not zone.nodes or node.name in zone.nodes
        packages, _ = list_described_packages(description, node)
        services = [service.name for service in select_node_entries(description.service, node.name, "name")]
        if is_in_zone and "dnsmasq" in packages and "dnsmasq" not in services:
            names.append(node.name)
    return names


def _check_vnet_tag(context: CheckContext, here: Path, vnet: Any, zone_type: str) -> None:
    """Check that a VNet's tag and vlanaware settings are valid for its zone type."""
    if zone_type in _TAGGED and vnet.tag is None:
        context.report("missing_object_keys", here, underline="key", table="sdn.vnet", type=zone_type, keys=["tag"])
    if zone_type == "simple" and vnet.tag is not None:
        context.report("vnet_key_not_for_zone_type", (*here, "tag"), underline="key", key="tag", type=zone_type)
    if zone_type == "evpn" and vnet.vlanaware:
        context.report(
            "vnet_key_not_for_zone_type", (*here, "vlanaware"), underline="key", key="vlanaware", type=zone_type
        )


def _check_subnet_addresses(context: CheckContext, here: Path, subnet: Any) -> None:
    """Check that a subnet's gateway and DHCP ranges are inside the subnet."""
    network = ip_network(subnet.subnet, strict=False)
    addresses = [((*here, "gateway"), subnet.gateway)] if subnet.gateway and network.num_addresses > 1 else []
    for number, text in enumerate(getattr(subnet, "dhcp-range") or ()):
        addresses += [((*here, "dhcp-range", number), address) for address in re.findall(r"-address=([^,]+)", text)]

    for path, text in addresses:
        try:
            is_inside = ip_address(text) in network
        except ValueError:
            is_inside = False
        if not is_inside:
            context.report("address_outside_subnet", path, value=text, network=subnet.subnet)
