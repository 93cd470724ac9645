"""Checks the SDN values for which Proxmox VE is stricter than their kinds in collections.toml."""

import re
from ipaddress import ip_address, ip_network
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path

# libpve-network-perl 1.6.8 has added these limits.
_STRICTER_SINCE = "9.3"
_ALIAS_PATTERN_SINCE = "7.1"


def check_sdn_values(context: CheckContext) -> None:
    """Check the values of the controllers, zones, VNets and subnets."""
    sdn = context.description.sdn
    for number, controller in enumerate(sdn.controller):
        domain = getattr(controller, "isis-domain")
        if domain and not re.fullmatch("[A-Za-z0-9][A-Za-z0-9_.-]*", domain):
            form = "a letter or digit, followed by letters, digits, dots, hyphens and underscores"
            _warn_about_newer_limit(context, ("sdn", "controller", number, "isis-domain"), domain, form)

    for number, zone in enumerate(sdn.zone):
        if zone.type == "qinq" and zone.tag == 1:
            _warn_about_newer_limit(context, ("sdn", "zone", number, "tag"), zone.tag, "a number from 2 to 4094")
        if zone.type == "simple" and zone.route:
            _check_routes(context, ("sdn", "zone", number), zone)

    for number, vnet in enumerate(sdn.vnet):
        _check_alias(context, ("sdn", "vnet", number, "alias"), vnet.alias or "")

    for number, subnet in enumerate(sdn.subnet):
        here: Path = ("sdn", "subnet", number)
        server = getattr(subnet, "dhcp-dns-server")
        if server and context.is_valid((*here, "subnet")):
            version = ip_network(subnet.subnet, strict=False).version
            if _get_ip_version(server) != version:
                _warn_about_newer_limit(context, (*here, "dhcp-dns-server"), server, f"an IPv{version} address")


def _warn_about_newer_limit(context: CheckContext, path: Path, value: object, form: str) -> None:
    if context.is_valid(path) and not context.target_lacks_feature(_STRICTER_SINCE):
        facts: dict[str, Any] = {"key": path[-1], "value": value, "form": form, "since": _STRICTER_SINCE}
        context.report("value_rejected_by_newer_release", path, **facts)


def _check_alias(context: CheckContext, path: Path, alias: str) -> None:
    """Check the pattern in PVE::Network::SDN::VnetPlugin."""
    found = re.search(r"""[!"#$%&'`{|}~]""", alias)
    if found and not context.target_lacks_feature(_ALIAS_PATTERN_SINCE):
        context.report("invalid_vnet_alias", path, value=found[0])


def _check_routes(context: CheckContext, here: Path, zone: Any) -> None:
    """See assert_routes_in_vrf in PVE::API2::Network::SDN::Zones."""
    path = (*here, "route")
    if not getattr(zone, "dedicated-vrf") and context.is_valid((*here, "dedicated-vrf")):
        context.report("route_without_dedicated_vrf", path, underline="key")
    for number, route in enumerate(zone.route):
        if context.is_valid(path) and not _is_route(route):
            context.report("invalid_zone_route", (*path, number), value=route)


def _is_route(text: str) -> bool:
    """Return whether the parts of a route fit together (validate of StaticRoute in proxmox-ve-config)."""
    pairs = [part.split("=") for part in text.split(",")]
    parts = dict(pairs)
    try:
        prefix = ip_network(parts.get("prefix", ""))
        via = ip_address(parts["via"]) if "via" in parts else None
    except ValueError:
        return False
    if via and via.version != prefix.version:
        return False
    needs_interface = not via or (via.version == 6 and via.is_link_local)
    has_next_hop = "iface" in parts or not needs_interface
    return has_next_hop and len(parts) == len(pairs) and 1 <= int(parts.get("distance", 1)) <= 255


def _get_ip_version(text: str) -> int | None:
    try:
        return ip_address(text).version
    except ValueError:
        return None
