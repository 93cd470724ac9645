"""Parses the output of the probe (probe.sh), the read-only script that prints a node's configuration.

The output is the line "pvegen-facts FORMAT", one line "KEYWORD VALUE" for each fact, "lines COUNT" and "end". It may
have been truncated, edited or re-encoded in transit. Some examples of facts:

    node pve1
    link eth0 mtu 1500
    configured vmbr0 method static
    address vmbr0 10.0.0.11/24 static
    route default 10.0.0.1 vmbr0 0
    record sysctl vm.swappiness 10

A link is a network interface. A record, "record KIND KEY [VALUE]", is a setting that a node script has made earlier.
"""

import codecs
import ipaddress
import re
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from pvegen.document.source import Path
from pvegen.support import textfile

Notes = dict[Path, list[str]]
"""The comments of an imported description, by the path of their key."""
HOST_TABLE = "host-table"
"""The fact that names an optional setting which the probe has collected, even if the node has none of it."""

FORMAT = 1
MAX_SIZE = 1 << 20
_HEAD = re.compile(r"pvegen-facts (?P<format>[0-9]{1,4})\s*")
# The file may have fewer lines than this count, because users remove confidential ones.
_COUNT = re.compile(r"lines (?P<count>[0-9]{1,7})")
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._:@-]{0,63}")
_DEDUPLICATED_KEYWORDS = ("time-server", "host-key")


class BrokenFacts(Exception):
    """Raised if the output of probe.sh, which collects a node's configuration, is unusable.

    `reason` selects the error text from the [import] messages.
    """

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class Address(NamedTuple):
    """An address of an interface. `dynamic` means that it came from DHCP or a router advertisement."""

    link: str
    value: ipaddress.IPv4Interface | ipaddress.IPv6Interface
    dynamic: bool


class Route(NamedTuple):
    """A route in a node's routing table.

    `to` is a network or "default". `via` and `link` are "-" if there is no next hop or interface. `metric` defaults to
    0.
    """

    to: str
    via: str
    link: str
    metric: int


@dataclass
class Facts:
    """The configuration and state that probe.sh collected on one node.

    - `one`: the items that occur once, by keyword.
    - `release`: the first line of each OS release file.
    - `links`: the attributes of each running network interface.
    - `hosts`: the names of each address in /etc/hosts.
    - `lines`: all other items, by keyword. Most repeat for each line of a configuration file. The value of `object`
      is "FILE LINE", that of `other` is a file with the names of its sections, and that of `ceph` is "KEY VALUE".
    - `configured`: the settings of each interface in the network configuration files.

    The settings in `configured` are:

    - `method`, `method6`, `mtu`, `bridge-vids`, `dns-nameservers`, `dns-search`, `masquerade` and `routed`.
    - `in`: the included file that has the interface's stanza.
    - `below`: its ports.
    - `has`: its addresses (`net-has` for etcnet).
    - `way`: its routes, as DESTINATION@ROUTER (`net-way` for etcnet).
    - `further`: the names of other options or files.
    """

    source: str
    node: str = ""
    one: dict[str, str] = field(default_factory=dict)
    release: dict[str, str] = field(default_factory=dict)
    links: dict[str, dict[str, str]] = field(default_factory=dict)
    configured: dict[str, dict[str, str]] = field(default_factory=dict)
    addresses: list[Address] = field(default_factory=list)
    routes: list[Route] = field(default_factory=list)
    hosts: dict[str, list[str]] = field(default_factory=dict)
    lines: dict[str, list[str]] = field(default_factory=lambda: defaultdict(list))

    def look_up_host(self, name: str) -> list[str]:
        """Return the addresses of a name in /etc/hosts. Like the resolver, this ignores case."""
        return [address for address, names in self.hosts.items() if name.lower() in map(str.lower, names)]

    def list_loopback_addresses(self) -> list[str]:
        """Return the addresses that only the loopback interface has, with their prefix lengths."""
        elsewhere = {address.value.ip for address in self.addresses if address.link != "lo"}
        return [str(address.value) for address in self.addresses if address.value.ip not in elsewhere]

    def list_addresses(self, link: str, *, version: int) -> list[Address]:
        """Return the IPv4 or IPv6 addresses of an interface."""
        return [address for address in self.addresses if address.link == link and address.value.version == version]

    @property
    def has_records(self) -> bool:
        """Whether the probe has looked for the records of node scripts. Those up to version 0.5.0 did not."""
        return "records" in self.lines["reads"]

    def get_records(self, kind: str) -> dict[str, str]:
        """Return the recorded settings of one kind (see records.sh). The value is "" if the probe has not given one."""
        records: dict[str, str] = {}
        for line in self.lines["record"]:
            record_kind, key, value = [*line.split(" ", 2), "", ""][:3]
            if record_kind == kind:
                records[key] = records.get(key) or value
        return records


def parse_facts(source: str, data: bytes) -> Facts:
    """Parse the output of probe.sh, which collects a node's configuration. Unusable input raises only BrokenFacts."""
    if len(data) > MAX_SIZE:
        raise BrokenFacts("too_large")

    facts = Facts(source)
    for line in _extract_body(_decode_lines(data)):
        key, _, value = line.partition(" ")
        if key in _PARSERS:
            _PARSERS[key](facts, value.strip())
        elif key in _SINGLE_KEYWORDS:
            facts.one.setdefault(key, value.strip())
        else:
            _add_config_line(facts, key, value.strip())
    for key in facts.lines.keys() & _DEDUPLICATED_KEYWORDS:
        facts.lines[key] = list(dict.fromkeys(facts.lines[key]))

    facts.node = facts.one.get("node", "").partition(".")[0]
    if not _NAME.fullmatch(facts.node) or "pve" not in facts.one:
        raise BrokenFacts("incomplete")
    return facts


def _extract_body(lines: list[str]) -> list[str]:
    """Return the lines between the head and "end". Raises BrokenFacts if they were cut or wrapped."""
    start, head = _find_head(lines)
    if int(head["format"]) != FORMAT:
        raise BrokenFacts("newer")

    body = [line.strip() for line in lines[start + 1 :]]
    if "end" not in body:
        raise BrokenFacts("cut")
    body = [line for line in body[: body.index("end")] if line]

    counted = _COUNT.fullmatch(body[-1]) if body else None
    if counted and len(body) > int(counted["count"]) + 1:
        raise BrokenFacts("wrapped")
    return body


def _find_head(lines: list[str]) -> tuple[int, re.Match[str]]:
    """Return the index and the parts of the first line of the facts. A login banner may precede it."""
    for index, line in enumerate(lines):
        if head := _HEAD.fullmatch(line):
            return index, head
    raise BrokenFacts("foreign")


def _decode_lines(data: bytes) -> list[str]:
    """Decode the output of probe.sh into lines. Some may be in Latin-1, in which Proxmox VE stores user names."""
    lines = textfile.normalize_text_bytes(data).removeprefix(codecs.BOM_UTF8).split(b"\n")
    return [_decode_line(line) for line in lines]


def _decode_line(line: bytes) -> str:
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode("latin-1")


_SINGLE_KEYWORDS = (
    "user", "node", "pve", "timezone", "domain", "trust", "user-key", "known-as", "described-as", "tells",
    "name-servers", "search-domains", "resolver", "on-loopback",
)  # fmt: skip


def _parse_os_release_line(facts: Facts, value: str) -> None:
    file, _, line = value.partition(" ")
    facts.release.setdefault(file, line)


def _parse_interface_line(links: dict[str, dict[str, str]], value: str) -> None:
    """Store one "INTERFACE KEY VALUE" line of probe.sh's output. Repeated values are joined with spaces."""
    name, key, text = [*value.split(maxsplit=2), "", "", ""][:3]
    if _NAME.fullmatch(name) and key:
        attributes = links.setdefault(name, {})
        attributes[key] = f"{attributes.get(key, '')} {text}".strip()


def _parse_ip_address_line(facts: Facts, value: str) -> None:
    words = value.split()
    if len(words) == 3:
        link, address, origin = words
        with suppress(ValueError):
            facts.addresses.append(Address(link, ipaddress.ip_interface(address), origin == "dynamic"))


def _parse_ip_route_line(facts: Facts, value: str) -> None:
    words = value.split()
    if len(words) in (3, 4):
        metric = words[3] if len(words) == 4 and re.fullmatch(r"[0-9]{1,10}", words[3]) else "0"
        facts.routes.append(Route(to=words[0], via=words[1], link=words[2], metric=int(metric)))


def _parse_etc_hosts_line(facts: Facts, value: str) -> None:
    address, *names = value.split() or [""]
    if names:
        facts.hosts.setdefault(address, []).extend(names)


def _add_config_line(facts: Facts, key: str, value: str) -> None:
    if value:
        facts.lines[key].append(value)


_PARSERS: dict[str, Callable[[Facts, str], None]] = {
    "link": lambda facts, value: _parse_interface_line(facts.links, value),
    "configured": lambda facts, value: _parse_interface_line(facts.configured, value),
    "release": _parse_os_release_line,
    "address": _parse_ip_address_line,
    "route": _parse_ip_route_line,
    "host": _parse_etc_hosts_line,
}
