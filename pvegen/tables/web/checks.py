"""Checks of [web]."""

import ipaddress

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import View
from pvegen.document.source import Path
from pvegen.support.ip_types import IPAddress, IPNetwork
from pvegen.tables.web.plan import normalize_pveproxy_networks

_LOOPBACK_ADDRESSES = (ipaddress.ip_address("127.0.0.1"), ipaddress.ip_address("::1"))


def check_web_access(context: CheckContext) -> None:
    """Check that no deny rule blocks a node, because the nodes proxy requests to each other."""
    stated = context.description.web
    if stated.effective_policy != "deny":
        return
    for number, network in enumerate(stated.deny):
        path: Path = ("web", "deny", number)
        if not context.is_valid(path, ("web", "policy")):
            continue
        inside = [node for node in context.view.nodes if node.host_address is not None and node.host_address in network]
        if inside:
            context.report("web_access_rule_blocks_node", path, value=network, node=inside[0].name)
        elif denied := _list_denied_addresses(context.view, network):
            context.report("web_access_rule_blocks_address", path, value=network, address=denied[0])


def _list_denied_addresses(view: View, network: IPNetwork) -> list[IPAddress]:
    """Return the addresses that the nodes use, and that a network of `deny` contains as pveproxy gets it."""
    networks = [ipaddress.ip_network(text) for text in normalize_pveproxy_networks([network])]
    addresses = [*view.list_member_addresses(), *_LOOPBACK_ADDRESSES]
    return [address for address in addresses if any(address in denied for denied in networks)]
