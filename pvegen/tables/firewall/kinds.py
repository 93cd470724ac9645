"""The value kinds of firewall rules and objects. They accept no more than the parsers in PVE::Firewall.

"+NAME" refers to an IP set, and a plain name to an alias. A name may follow a scope: "dc/" (datacenter) or "sdn/".
"""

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
from pvegen.pve import firewall as pve_firewall

_NAME = "[A-Za-z][A-Za-z0-9_-]+"
_MAX_ADDRESSES_LENGTH = 512
_MAX_PORTS = 15

NAME = make_regex_value_type("name", _NAME, error_name="invalid_firewall_object_name", max_length=60, most=60)
GROUP_NAME = make_regex_value_type("name", _NAME, error_name="invalid_firewall_object_name", max_length=18, most=18)
ACTION = GROUP_NAME._replace(name='"ACCEPT", "DROP", "REJECT", or a security group')
POLICY = make_enum_value_type("ACCEPT", "DROP", "REJECT")
LOG_LEVEL = make_enum_value_type(*pve_firewall.LOG_LEVELS)
ICMP_TYPE = make_enum_value_type(*dict.fromkeys(pve_firewall.ICMP_TYPES + pve_firewall.ICMPV6_TYPES))._replace(
    name="ICMP type"
)
# The format pve-iface in PVE::JSONSchema, within the length that iptables accepts.
INTERFACE = make_regex_value_type(
    "interface name", "[A-Za-z][A-Za-z0-9_]+(?:[.:][0-9]+)?", error_name="invalid_interface_name", max_length=15
)
_LIMIT = "(?:enable=[01]|burst=[0-9]{1,5}|rate=[1-9][0-9]{0,4}/(?:second|minute|hour|day))"
# Such as "enable=1,burst=5,rate=1/second". `enable` is required, and may also be a bare 0 or 1 at the start.
RATE_LIMIT = make_regex_value_type(
    "rate limit", f"(?=.*enable=|[01])(?:[01]|{_LIMIT})(?:,{_LIMIT}){{0,2}}", error_name="invalid_log_rate_limit"
)
_SECONDS = {"second": 1, "minute": 60, "hour": 3600, "day": 86400}


def is_usable_rate_limit(text: str) -> bool:
    """Return whether iptables can apply a RATE_LIMIT (verify_log_ratelimit in PVE::Firewall)."""
    parts = {name or "enable": value for name, _, value in (part.rpartition("=") for part in text.split(","))}
    count, _, unit = parts.get("rate", "1/second").partition("/")
    # iptables counts in 1/10000 seconds, and takes a burst of 0 for 5.
    interval = 10000 * _SECONDS[unit] // int(count)
    burst = int(parts.get("burst", 0)) or 5
    fits = interval > 0 and interval * burst // 10000 <= 0xFFFFFFFF // 32000
    return burst <= 10000 and (fits or parts["enable"] == "0")


def is_reference(text: str) -> bool:
    """Return whether a source, destination or member is the name of an alias or IP set."""
    return re.fullmatch(f"[+!]?{_NAME}", text) is not None


def format_network(network: Any) -> str:
    """Format a network as Proxmox VE writes it: a single address has no prefix length."""
    return str(network.network_address if network.prefixlen == network.max_prefixlen else network)


def _parse_protocol(value: str | int) -> str:
    if str(value) not in (*pve_firewall.PROTOCOLS, *map(str, pve_firewall.PROTOCOLS.values())):
        raise InvalidValue("unknown_ip_protocol", value=value, names=", ".join(pve_firewall.PROTOCOLS))
    return str(value)


def _parse_ports(value: str | int) -> str:
    """Parse a list of ports and ranges (parse_port_name_number_or_range). A range counts as two ports."""
    text = str(value)
    items = text.split(",")
    port_count = len(items) + text.count(":")
    if port_count > _MAX_PORTS or not all(map(_is_port_or_range, items)):
        raise InvalidValue("invalid_firewall_port_list", value=value)
    return text


def _is_port_or_range(text: str) -> bool:
    """Return whether the text is the name of a service, PORT or FIRST:LAST. Only a range may start with 0."""
    if text in pve_firewall.SERVICES:
        return True
    match = re.fullmatch("([1-9][0-9]{0,4}|0(?=:))(?::([0-9]{1,5}))?", text)
    if not match:
        return False
    first, last = match.groups()
    return int(first) <= int(last or first) < 65536


def _parse_addresses(value: str) -> str:
    """Parse a source or destination (parse_address_list). The result has no scope, and canonical addresses."""
    name = re.sub("^([+]?)dc/", r"\1", value)
    if re.fullmatch(f"[+]?(?:{_NAME})|[+]sdn/{_NAME}", name):
        return name

    error = InvalidValue("invalid_firewall_source_or_destination", value=value)
    is_range = "-" in value
    items = value.split("-", 1) if is_range else value.split(",")
    if len(value) > _MAX_ADDRESSES_LENGTH or not all(is_valid_for_value_type(NETWORK_OR_HOST, item) for item in items):
        raise error

    networks = [NETWORK_OR_HOST.parse(item) for item in items]
    ip_versions = {network.version for network in networks}
    if len(ip_versions) > 1:
        raise error
    if is_range and ("/" in value or networks[0] > networks[1]):
        raise error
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
MACRO = make_enum_value_type(*pve_firewall.MACROS)._replace(name="macro of Proxmox VE")
PROTOCOL = Kind("IP protocol, by name or number", "integer or string", _parse_protocol, _TEXT_OR_NUMBER)
PORTS = Kind('port, or ports such as "80,443,8000:8099"', "integer or string", _parse_ports, _TEXT_OR_NUMBER)
ADDRESSES = Kind("addresses or networks, a range, an alias, or +IPSET", "string", _parse_addresses, _TEXT)
MEMBER = Kind("network, address or alias; after `!`, an exception", "string", _parse_member, _TEXT)
