"""Finds the described firewall rules that would block an open port in format 3.

In formats 1 and 2, the ports of `allow` and port 80 for ACME precede all rules. In format 3 they follow them.
"""

import ipaddress
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve.acme import HTTP_PORT
from pvegen.tables.acme.derivation import uses_http_challenge
from pvegen.tables.firewall.model import FirewallRule

_NAMED_PROTOCOLS = ("tcp", "udp", "icmp", "ipv6-icmp")


class OpenPort(NamedTuple):
    """A range of open ports. Without a source, it is open to every address."""

    protocol: str
    first: int
    last: int
    source: str | None = None
    is_for_acme: bool = False

    @property
    def rule(self) -> dict[str, str]:
        """The keys of a rule that accepts these ports."""
        ports = str(self.first) if self.first == self.last else f"{self.first}:{self.last}"
        source = {"source": self.source} if self.source else {}
        return {"type": "in", "action": "ACCEPT", **source, "proto": self.protocol, "dport": ports}

    @property
    def name(self) -> str:
        """The ports for a message, such as "9100/tcp from 10.0.5.0/24"."""
        ports = f"{self.rule['dport'].replace(':', '-')}/{self.protocol}"
        return f"{ports} from {self.source}" if self.source else ports


class BlockedPort(NamedTuple):
    """An open port, and the path of the first rule of a list that may block it.

    `has_equal_rule` says that the list cannot get a rule for the port, because it has one that comes too late or is
    disabled.
    """

    port: OpenPort
    rule: Path
    has_equal_rule: bool


def list_open_ports(description: Description) -> list[OpenPort]:
    """Returns the ports that precede all rules in formats 1 and 2, apart from the cluster's own traffic."""
    if not description.firewall.management:
        return []
    ports = []
    for port in description.firewall.allow or ():
        source = _format_network(port.source) if port.source else None
        ports.append(OpenPort(port.protocol, port.first, port.last, source))
    has_http = any(port.protocol == "tcp" and port.first <= HTTP_PORT <= port.last for port in ports)
    if uses_http_challenge(description) and not has_http:
        ports.append(OpenPort("tcp", HTTP_PORT, HTTP_PORT, is_for_acme=True))
    return list(dict.fromkeys(ports))


def list_blocked_ports(description: Description) -> Iterator[BlockedPort]:
    """Yields each open port once for each list of rules, the cluster's or a node's, that may block it."""
    lists: dict[Path, Sequence[FirewallRule]] = {("firewall", "rule"): description.firewall.rule}
    for number, node in enumerate(description.node):
        lists["node", number, "firewall", "rule"] = node.firewall.rule

    ports = list_open_ports(description)
    for path, rules in lists.items():
        for port in ports:
            for index, rule in enumerate(rules):
                if rule.enable and _is_rule_for(rule, port):
                    break
                if _may_block(rule, port, description):
                    yield BlockedPort(port, (*path, index), any(_is_rule_for(other, port) for other in rules))
                    break


def _is_rule_for(rule: FirewallRule, port: OpenPort) -> bool:
    keys = set(rule.list_explicit_keys()) - {"enable", "comment", "log"}
    return {key: getattr(rule, key) for key in keys} == port.rule


def _may_block(rule: FirewallRule, port: OpenPort, description: Description) -> bool:
    """Returns whether a rule may drop or reject the port. If that is unknown, an ACCEPT rule before it is harmless."""
    if not rule.enable:
        return False
    if rule.type == "group":
        groups = [group for group in description.firewall.group if group.name.lower() == rule.action.lower()]
        return not groups or any(_may_block(member, port, description) for member in groups[0].rule)
    if rule.type != "in" or rule.action == "ACCEPT":
        return False
    if rule.proto in _NAMED_PROTOCOLS and rule.proto != port.protocol:
        return False
    return _may_include_port(rule.dport, port) and _may_overlap(rule.source, port.source)


def _may_include_port(ports: str | None, port: OpenPort) -> bool:
    for item in (ports or "").split(","):
        bounds = item.split(":")
        # An item can also be the name of a service.
        if not all(bound.isdigit() for bound in bounds):
            return True
        if int(bounds[0]) <= port.last and port.first <= int(bounds[-1]):
            return True
    return False


def _may_overlap(addresses: str | None, network: str | None) -> bool:
    if addresses is None or network is None:
        return True
    try:
        return ipaddress.ip_network(addresses, strict=False).overlaps(ipaddress.ip_network(network))
    except ValueError:  # an alias, an IP set, a range or a list
        return True


def _format_network(network: object) -> str:
    """Formats a network as a rule has it: a single address has no prefix length."""
    return str(network).removesuffix("/128" if ":" in str(network) else "/32")
