"""Checks that the firewall settings do not lock out the administrators."""

from __future__ import annotations

import ipaddress

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.document.source import Path


def check_firewall(context: CheckContext) -> None:
    """Check that management networks are set, include IPv4, and do not allow everyone."""
    firewall = context.description.firewall
    if not firewall.management:
        if firewall.allow and context.is_valid(("firewall",), ("firewall", "management")):
            context.report("PVE701", ("firewall",), "key")
        return
    for number, network in enumerate(firewall.management):
        path: Path = ("firewall", "management", number)
        if network.prefixlen == 0 and context.is_valid(path):
            context.report("PVE953", path, value=network)
    if firewall.enable is False:
        return
    stated = [network for network in firewall.management if isinstance(network, ipaddress.IPv4Network)]
    if not stated and context.is_valid(("firewall", "management")):
        context.report("PVE954", ("firewall", "management"))
