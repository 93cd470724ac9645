"""The value kinds of firewall rules and objects. They accept no more than the parsers in PVE::Firewall."""

from __future__ import annotations

import ipaddress
import re
from typing import Any

from pvegen.describe.model.kinds import (
    InvalidValue,
    Kind,
    is_valid_for_value_type,
    make_enum_value_type,
    make_regex_value_type,
)
from pvegen.describe.model.kinds_cluster import NETWORK_OR_HOST
from pvegen.pve import firewall as known

_NAME = "[A-Za-z][A-Za-z0-9_-]+"
_MAX_ADDRESSES_LENGTH = 512
_MAX_PORTS = 15

NAME = make_regex_value_type("name", _NAME, "invalid_firewall_object_name", 60, most=60)
GROUP_NAME = make_regex_value_type("name", _NAME, "invalid_firewall_object_name", 18, most=18)
ACTION = GROUP_NAME._replace(name='"ACCEPT", "DROP", "REJECT", or a security group')
POLICY = make_enum_value_type("ACCEPT", "DROP", "REJECT")
LOG_LEVEL = make_enum_value_type(*known.LOG_LEVELS)
ICMP_TYPE = make_enum_value_type(*dict.fromkeys(known.ICMP_TYPES + known.ICMPV6_TYPES))._replace(name="ICMP type")
# The format pve-iface in PVE::JSONSchema, within the length that iptables accepts.
INTERFACE = make_regex_value_type(
    "interface name", "[A-Za-z][A-Za-z0-9_]+(?:[.:][0-9]+)?", "invalid_interface_name", 15
)
_LIMIT = "(?:enable=[01]|burst=[0-9]{1,5}|rate=[1-9][0-9]{0,4}/(?:second|minute|hour|day))"
RATE_LIMIT = make_regex_value_type(
    "rate limit", f"(?=.*enable=|[01])(?:[01]|{_LIMIT})(?:,{_LIMIT}){{0,2}}", "invalid_log_rate_limit"
)


def is_reference(text: str) -> bool:
    """Return whether a source, destination or member is the name of an alias or IP set."""
    return re.fullmatch(f"[+!]?{_NAME}", text) is not None


def format_network(network: Any) -> str:
    """Format a network as Proxmox VE writes it: a single address has no prefix length."""
    return str(network.network_address if network.prefixlen == network.max_prefixlen else network)


def _parse_protocol(value: str | int) -> str:
    if str(value) not in (*known.PROTOCOLS, *map(str, known.PROTOCOLS.values())):
        raise InvalidValue("unknown_ip_protocol", value=value, names=", ".join(known.PROTOCOLS))
    return str(value)


def _parse_ports(value: str | int) -> str:
    """Parse a list of ports and ranges (parse_port_name_number_or_range). A range counts as two ports."""
    items = str(value).split(",")
    for item in (item for item in items if item not in known.SERVICES):
        found = re.fullmatch("([1-9][0-9]{0,4}|0(?=:))(?::([0-9]{1,5}))?", item)
        if not found or not int(found[1]) <= int(found[2] or found[1]) < 65536:
            raise InvalidValue("invalid_firewall_port_list", value=value)
    if len(items) + str(value).count(":") > _MAX_PORTS:
        raise InvalidValue("invalid_firewall_port_list", value=value)
    return str(value)


def _parse_addresses(value: str) -> str:
    """Parse a source or destination (parse_address_list). The result has no scope, and canonical addresses."""
    name = re.sub("^([+]?)dc/", r"\1", value)
    if re.fullmatch(f"[+]?(?:{_NAME})|[+]sdn/{_NAME}", name):
        return name
    first, _, last = value.partition("-")
    items = [first, last] if "-" in value else value.split(",")
    if len(value) > _MAX_ADDRESSES_LENGTH or not all(is_valid_for_value_type(NETWORK_OR_HOST, one) for one in items):
        raise InvalidValue("invalid_firewall_source_or_destination", value=value)
    networks = [NETWORK_OR_HOST.parse(one) for one in items]
    if len({one.version for one in networks}) > 1 or (last and ("/" in value or networks[0] > networks[1])):
        raise InvalidValue("invalid_firewall_source_or_destination", value=value)
    return value if len(items) > 1 else format_network(networks[0])


def _parse_member(value: str) -> str:
    sign, name = ("!", value[1:]) if value.startswith("!") else ("", value)
    name = name.removeprefix("dc/")
    return sign + (name if re.fullmatch(_NAME, name) else format_network(NETWORK_OR_HOST.parse(name)))


def get_ip_version(addresses: str) -> int:
    """Return the IP version of a source or destination that is not a reference."""
    return ipaddress.ip_network(re.split("[-,]", addresses)[0]).version


_TEXT = {"type": "string"}
_TEXT_OR_NUMBER = {"type": ["integer", "string"]}
MACRO = make_enum_value_type(*known.MACROS)._replace(name="macro of Proxmox VE")
PROTOCOL = Kind("IP protocol, by name or number", "integer or string", _parse_protocol, _TEXT_OR_NUMBER)
PORTS = Kind('port, or ports such as "80,443,8000:8099"', "integer or string", _parse_ports, _TEXT_OR_NUMBER)
ADDRESSES = Kind("addresses or networks, a range, an alias, or +IPSET", "string", _parse_addresses, _TEXT)
MEMBER = Kind("network, address or alias; after `!`, an exception", "string", _parse_member, _TEXT)
