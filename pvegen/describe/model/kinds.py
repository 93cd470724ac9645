"""The kinds of values that a description can contain.

A kind converts one TOML value to a Python value, or raises InvalidValue. It also holds its JSON Schema and its name in
the reference, so that the converter, `pvegen schema` and the docs cannot disagree.
"""

import ipaddress
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from pvegen.targets import facts as target_facts


class InvalidValue(Exception):
    """Raised if a setting's value is invalid. `error_name` names the error; `facts` fill in the error message."""

    def __init__(self, error_name: str, **facts: object) -> None:
        super().__init__(error_name)
        self.error_name = error_name
        self.facts = facts


class Kind(NamedTuple):
    """A value type for settings in a cluster description, such as an IP address or a host name.

    - `name`: its name in the reference manual.
    - `base`: its TOML type: "string", "integer", "boolean", or a combination such as "boolean or string".
    - `parse`: converts a value of that TOML type, or raises InvalidValue.
    - `schema`: its JSON Schema.
    - `free`: whether it is free text in any alphabet, such as a comment.
    - `faults`: a function that replaces the default check for invalid characters (see `characters`).
    """

    name: str
    base: str
    parse: Callable[[Any], Any]
    schema: dict[str, Any] = {}  # noqa: RUF012 - never modified
    free: bool = False
    faults: Callable[[str], list[Any]] | None = None


def is_valid_for_value_type(kind: Kind, value: Any) -> bool:
    """Return whether a value type, such as IP address, accepts a value that already has the right TOML type."""
    try:
        kind.parse(value)
    except InvalidValue:
        return False
    return True


class ListOf(NamedTuple):
    """A TOML array whose items are all of one kind. They must differ, unless it `may_repeat` them."""

    item: Kind
    at_least: int = 0
    may_repeat: bool = False


class MapOf(NamedTuple):
    """A TOML table whose keys the user chooses. All keys are of one kind, and so are all values.

    Unless it `is_ordered`, it is sorted, so that the order in the description does not change the scripts.
    """

    key: Kind
    value: Kind
    is_ordered: bool = False


class FrozenMap(Mapping[str, Any]):
    """The value of a MapOf key. Two of them are equal only if they have the same order."""

    def __init__(self, entries: Mapping[str, Any] | None = None) -> None:
        self._entries = dict(entries or {})

    def __eq__(self, other: object) -> bool:
        if isinstance(other, FrozenMap):
            return list(self.items()) == list(other.items())
        return super().__eq__(other)

    def __getitem__(self, name: str) -> Any:
        return self._entries[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    def __hash__(self) -> int:
        return hash(tuple(self._entries.items()))


def make_regex_value_type(
    name: str,
    shape: str,
    *,
    error_name: str,
    max_length: int | None = None,
    make: Callable[[re.Match[str]], Any] = lambda match: match[0],
    **facts: object,
) -> Kind:
    """Return a value type for strings that match the regular expression `shape`.

    Other strings are reported as `error_name`, with the given message values. `make` converts a matching string to
    the parsed value.
    """

    def parse(value: str) -> Any:
        match = re.fullmatch(shape, value)
        if not match or (max_length is not None and len(value) > max_length):
            raise InvalidValue(error_name, value=value, **facts)
        return make(match)

    schema: dict[str, Any] = {"type": "string", "pattern": f"^(?:{shape})$"}
    if max_length is not None:
        schema["maxLength"] = max_length
    return Kind(name, "string", parse, schema)


def make_enum_value_type(*words: str) -> Kind:
    """Return a value type that accepts only the given words."""

    def parse(value: str) -> str:
        if value not in words:
            raise InvalidValue("invalid_choice", value=value, words=words)
        return value

    return Kind("one of " + ", ".join(f'"{w}"' for w in words), "string", parse, {"enum": list(words)})


def make_integer_value_type(low: int, high: int, *, unit: str = "", error_name: str = "number_out_of_range") -> Kind:
    """Return a value type that accepts integers from `low` to `high`, inclusive."""

    def parse(value: int) -> int:
        if not low <= value <= high:
            raise InvalidValue(error_name, value=value, low=low, high=high)
        return value

    name = f"integer {low}-{high}" + (f", {unit}" if unit else "")
    return Kind(name, "integer", parse, {"type": "integer", "minimum": low, "maximum": high})


BOOLEAN = Kind("boolean", "boolean", lambda value: value, {"type": "boolean"})
ANY_TEXT = Kind("any text", "string", lambda value: value, {"type": "string"}, faults=lambda _: [])
WARNING_CODE = make_regex_value_type("warning code", "PVE9[0-9]{2}", error_name="invalid_warning_code")

# A DNS label, at most 63 characters long (RFC 1035).
_LABEL = "[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"

# The pve-node format in PVE::JSONSchema. A cluster name has at most 15 characters, and a node name at most 63.
CLUSTER_NAME = make_regex_value_type("cluster name", _LABEL, error_name="invalid_cluster_name", max_length=15)
NODE_NAME = make_regex_value_type("node name", _LABEL, error_name="invalid_node_name", max_length=63)
# The limit leaves room for a node name and a dot within the 253 characters of a DNS name.
DOMAIN = make_regex_value_type("DNS domain", rf"{_LABEL}(?:\.{_LABEL})*", error_name="invalid_domain", max_length=189)
TARGET = make_regex_value_type(
    "target", target_facts.NAME_PATTERN, error_name="invalid_target_name", max_length=target_facts.MAX_NAME_LENGTH
)

# IFNAMSIZ allows 15 characters. Proxmox VE requires a letter followed by letters, digits and underscores, and allows a
# dot only before a VLAN ID.
_INTERFACE = "[A-Za-z][A-Za-z0-9_]*(?:[.][0-9]+)?"
BOND = make_regex_value_type("bond name", "bond[0-9]{1,4}", error_name="invalid_bond_name", max_length=8)
# BridgeName in the web interface since Proxmox VE 8.2. checks/target_support.py applies the older rule.
BRIDGE = make_regex_value_type(
    "bridge name", "[A-Za-z][A-Za-z0-9_]{1,9}", error_name="invalid_bridge_name", max_length=10
)
VLAN_NAME = make_regex_value_type("VLAN interface name", _INTERFACE, error_name="invalid_interface_name", max_length=15)
VLAN_ID = make_integer_value_type(1, 4094, error_name="invalid_vlan_id")
# The VLANs that a VLAN-aware bridge allows by default in Proxmox VE.
ALL_VLANS = "2-4094"
_ID = "(?:0|[1-9][0-9]{0,3})"
VLAN_RANGES = make_regex_value_type(
    "VLAN ids", f"{_ID}(?:-{_ID})?(?: {_ID}(?:-{_ID})?)*", error_name="invalid_vlan_list", max_length=200
)
MTU = make_integer_value_type(1280, 9216, unit="bytes", error_name="mtu_out_of_range")

_PAIR = "[0-9A-Fa-f]{2}"
_MAC = f"{_PAIR}(?:[:-]{_PAIR}){{5}}"


def _build_string_schema(*patterns: str) -> dict[str, Any]:
    """Return the JSON Schema of a string that matches one of the patterns."""
    return {"type": "string", "pattern": f"^(?:{'|'.join(patterns)})$"}


def _parse_mac_address(value: str) -> str:
    """Return a MAC address in the kernel's notation. Rejects multicast and all-zero addresses."""
    plain = value.lower().replace("-", ":")
    if not re.fullmatch(_MAC, value) or int(plain[:2], 16) & 1 or plain == "00:00:00:00:00:00":
        raise InvalidValue("invalid_mac_address", value=value)
    return plain


def _parse_nic(value: str) -> str:
    """Parse an interface name, or a MAC address that the node script resolves to a name."""
    if re.match(f"{_PAIR}[:-]{_PAIR}[:-]", value):
        return _parse_mac_address(value)
    if not re.fullmatch(_INTERFACE, value) or len(value) > 15:
        raise InvalidValue("invalid_interface_name", value=value)
    return value


MAC = Kind("MAC address", "string", _parse_mac_address, {"type": "string", "pattern": f"^{_MAC}$"})
NIC = Kind(
    "interface name, or a NIC's MAC address",
    "string",
    _parse_nic,
    _build_string_schema("(?=.{1,15}$)" + _INTERFACE, _MAC),
)
# The content of /etc/machine-id (machine-id(5)).
MACHINE_ID = make_regex_value_type(
    "machine id", "(?!0+$)[0-9A-Fa-f]{32}", error_name="invalid_machine_id", make=lambda match: match[0].lower()
)

SSH_PUBLIC_KEY = make_regex_value_type(
    "ssh public key",
    r"(?:ssh-(?:rsa|ed25519)|ecdsa-sha2-nistp(?:256|384|521)) [A-Za-z0-9+/]{40,}={0,3}(?: [A-Za-z0-9._@+-]{1,100})?",
    error_name="invalid_node_ssh_key",
)

# A certificate fingerprint as openssl prints it, converted to upper case because pvecm compares it that way.
FINGERPRINT = make_regex_value_type(
    "SHA-256 fingerprint",
    f"{_PAIR}(?::{_PAIR}){{31}}",
    error_name="invalid_fingerprint",
    make=lambda match: match[0].upper(),
)
TIMEZONE = make_regex_value_type(
    "time zone", r"[A-Za-z][A-Za-z0-9_+-]*(?:/[A-Za-z0-9_+-]+){0,2}", error_name="invalid_time_zone_name", max_length=64
)


def _make_address_parser(version: int, prefix: bool) -> Callable[[str], Any]:
    """Return a parser for addresses of one IP version. `prefix` says whether they must have a prefix length."""

    def parse(value: str) -> Any:
        has_prefix = "/" in value
        if not prefix and has_prefix:
            raise InvalidValue("unexpected_prefix_length", value=value, bare=value.split("/")[0])
        try:
            _reject_scope_id(value)
            address: Any = ipaddress.ip_interface(value) if prefix else ipaddress.ip_address(value)
            if prefix and not has_prefix:
                raise InvalidValue(
                    "missing_prefix_length", value=value, example=f"{address.ip}/{24 if version == 4 else 64}"
                )
            if prefix:
                _require_prefix_length(value)
        except ValueError:
            raise _explain_invalid_address(value, version, prefix) from None
        if address.version != version:
            raise InvalidValue("wrong_ip_version", value=value, version=version, other=address.version)
        return address

    return parse


def _explain_invalid_address(value: str, version: int, needs_prefix: bool) -> InvalidValue:
    with_netmask = _parse_address_with_netmask(value) if version == 4 else None
    if with_netmask and needs_prefix:
        return InvalidValue("netmask_instead_of_prefix_length", value=value, right=with_netmask.with_prefixlen)
    if with_netmask:
        return InvalidValue("unexpected_prefix_length", value=value, bare=with_netmask.ip)

    longest = 32 if version == 4 else 128
    address, _, length = value.partition("/")
    if re.fullmatch("[0-9]{1,9}", length) and int(length) > longest and _is_address(address, version):
        return InvalidValue("prefix_too_long", value=value, length=length, longest=longest)
    return InvalidValue("invalid_address_for_ip_version", value=value, version=version)


def _parse_address_with_netmask(value: str) -> ipaddress.IPv4Interface | None:
    """Parse an IPv4 address followed by a netmask or a detached prefix length. Return None if that fails.

    Examples are "10.0.0.1/255.255.255.0", "10.0.0.1 netmask 255.255.255.0" and "10.0.0.1 /24".
    """
    separator = r"\s*[/,;]\s*|\s+(?:(?:net)?mask\s+)?"
    match = re.fullmatch(f"(?P<address>[0-9.]+)(?:{separator})/?(?P<mask>[0-9.]+)", value)
    try:
        return ipaddress.IPv4Interface(f"{match['address']}/{match['mask']}") if match else None
    except ValueError:
        return None


def _is_address(value: str, version: int) -> bool:
    try:
        return ipaddress.ip_address(value).version == version
    except ValueError:
        return False


def _reject_scope_id(value: str) -> None:
    """Raise ValueError if an address has a scope ID. The ipaddress module would accept any text there."""
    if "%" in value:
        raise ValueError


def _require_prefix_length(value: str) -> None:
    """Raise ValueError unless the value ends with a slash and a prefix length."""
    if not re.fullmatch(".*/[0-9]{1,3}", value):
        raise ValueError


def _parse_ip_value(value: str, error_name: str, make: Callable[[str], Any] = ipaddress.ip_address) -> Any:
    """Parse an IPv4 or IPv6 value with `make`. Raises InvalidValue with `error_name` if it is invalid."""
    try:
        _reject_scope_id(value)
        return make(value)
    except ValueError:
        raise InvalidValue(error_name, value=value) from None


def _parse_network(value: str) -> Any:
    """Parse a network in CIDR notation whose host bits are zero."""
    if not re.fullmatch(".*/[0-9]{1,3}", value) and (meant := _parse_address_with_netmask(value)):
        raise InvalidValue("netmask_instead_of_prefix_length", value=value, right=meant.network)
    _parse_ip_value(value, "invalid_network", _require_prefix_length)
    return _parse_ip_value(value, "invalid_network", ipaddress.ip_network)


# Address patterns for the JSON Schema. They accept everything that the parsers accept, and some more.
_OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])"
_V4 = rf"{_OCTET}(?:\.{_OCTET}){{3}}"
_V6 = rf"[0-9A-Fa-f:]*:[0-9A-Fa-f:]*(?::{_V4})?"
_V4_PREFIX = "/0*(?:3[0-2]|[12]?[0-9])"
_V6_PREFIX = "/0*(?:12[0-8]|1[01][0-9]|[1-9]?[0-9])"


IPV4_CIDR = Kind(
    "IPv4 address/prefix", "string", _make_address_parser(4, prefix=True), _build_string_schema(_V4 + _V4_PREFIX)
)
IPV6_CIDR = Kind(
    "IPv6 address/prefix", "string", _make_address_parser(6, prefix=True), _build_string_schema(_V6 + _V6_PREFIX)
)
IPV4 = Kind("IPv4 address", "string", _make_address_parser(4, prefix=False), _build_string_schema(_V4))
IPV6 = Kind("IPv6 address", "string", _make_address_parser(6, prefix=False), _build_string_schema(_V6))


# The schema also lets a netmask or a bare address through, so that the parser can give a precise error.
NETWORK = Kind("network/prefix", "string", _parse_network, _build_string_schema(rf"{_V4}(?:/.*)?", rf"{_V6}(?:/.*)?"))


def _parse_next_hop(value: str) -> Any:
    """Parse a router address or an interface name."""
    if re.fullmatch(_INTERFACE, value) and len(value) <= 15:
        return value
    return _parse_ip_value(value, "invalid_next_hop")


def _parse_cidr_address(value: str) -> Any:
    """Parse an IPv4 or IPv6 address with its prefix length."""
    return _make_address_parser(6 if ":" in value else 4, prefix=True)(value)


def is_numeric_dns_label(label: str) -> bool:
    """Return whether inet_aton(3) would read a DNS label as a number, as it does 10 and 0x10."""
    return re.fullmatch("[0-9]+|0[xX][0-9A-Fa-f]*", label) is not None


def _parse_host_name_or_address(value: str) -> str:
    """Parse a host name or an IP address. A value that ends in a number must be an address."""
    named = re.fullmatch(rf"{_LABEL}(?:\.{_LABEL})*", value) and len(value) <= 253
    if named and not is_numeric_dns_label(value.split(".")[-1]):
        return value
    return str(_parse_ip_value(value, "invalid_server_name"))


CIDR = Kind(
    "IP address/prefix", "string", _parse_cidr_address, _build_string_schema(_V4 + _V4_PREFIX, _V6 + _V6_PREFIX)
)
ROUTER = Kind("IP address or interface name", "string", _parse_next_hop, _build_string_schema(_V4, _V6, _INTERFACE))
IP = Kind(
    "IP address", "string", lambda value: _parse_ip_value(value, "invalid_ip_address"), _build_string_schema(_V4, _V6)
)
# A host name must not end in a number, because it would be read as an address.
_NO_NUMBER_LAST = rf"(?:{_LABEL}\.)*(?!(?:[0-9]+|0[xX][0-9A-Fa-f]*)$){_LABEL}"
SERVER = Kind(
    "host name or IP address", "string", _parse_host_name_or_address, _build_string_schema(_NO_NUMBER_LAST, _V4, _V6)
)


def _parse_hosts_line(value: str) -> str:
    """Parse an IP address followed by host names. Returns them with single spaces, and a normalized address."""
    address, *names = value.split() or [""]
    if not names or not all(len(name) <= 253 and re.fullmatch(_NO_NUMBER_LAST, name) for name in names):
        raise InvalidValue("invalid_hosts_line", value=value)
    return " ".join([str(_parse_ip_value(address, "invalid_ip_address")), *names])


HOSTS_LINE = Kind(
    "IP address and host names",
    "string",
    _parse_hosts_line,
    _build_string_schema(*(f"{address}(?: +{_LABEL}(?:\\.{_LABEL})*)+" for address in (f"(?:{_V4})", f"(?:{_V6})"))),
)


def _parse_address_or_keyword(value: str) -> Any:
    return "keep" if value == "keep" else _make_address_parser(4, prefix=True)(value)


ADDRESS_OR_KEEP = Kind(
    'IPv4 address/prefix, or "keep"',
    "string",
    _parse_address_or_keyword,
    _build_string_schema("keep", _V4 + _V4_PREFIX),
)


FILE_MODE = make_regex_value_type(
    "octal mode", "[0-7]{3,4}", error_name="invalid_file_mode", make=lambda found: found[0].zfill(4)
)
