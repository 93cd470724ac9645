"""One node's facts: the text that `probe.sh` prints, which may have been cut, edited or re-coded on its way."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from pvegen import textfile

FORMAT = 1
MAX_SIZE = 1 << 20
_HEAD = re.compile(r"((?:> ?)*)pvegen-facts ([0-9]{1,4})\s*")
# Fewer may be there: people take out what is nobody else's business.
_COUNT = re.compile(r"lines ([0-9]{1,7})")
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._:@-]{0,63}")
_COLOURS = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
# Of each kind; a node has some ten interfaces, a cluster some 32 nodes.
_MOST = 1000


_ONCE = ("time-server", "host-key")
LINES = (
    *_ONCE, "corosync", "storage", "realm", "job", "cron", "firewall", "option", "account", "object", "ceph", "other",
)  # fmt: skip
"""Lines of these configurations; object: of further files, "FILE LINE"; other: files of the cluster's, each with what
is in it; ceph: "WHAT VALUE" of the node's Ceph."""


class BrokenFacts(Exception):
    """They cannot be used; reason: a name of the catalogue's [import]."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class Address(NamedTuple):
    """An address of an interface; dynamic: it came by DHCP or an announcement."""

    link: str
    value: ipaddress.IPv4Interface | ipaddress.IPv6Interface
    dynamic: bool


class Route(NamedTuple):
    """A route that somebody set; to: a network, or "default"; via and link: "-" where there is none; metric: 0 too."""

    to: str
    via: str
    link: str
    metric: int


@dataclass
class Facts:
    """What a node is.

    release: the release file -> its first line; links: interface -> key -> value; configured: the same of the
    network's files; hosts: address -> names; lines: what there may be many lines of, by their first word (`LINES`).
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
    lines: dict[str, list[str]] = field(default_factory=lambda: {name: [] for name in LINES})

    def list_addresses(self, link: str, version: int) -> list[Address]:
        """The addresses of an interface, of IPv4 or IPv6."""
        return [address for address in self.addresses if address.link == link and address.value.version == version]


def parse_facts(source: str, data: bytes) -> Facts:
    """The facts in a file's bytes; raises BrokenFacts, and nothing else, whatever they are."""
    if len(data) > MAX_SIZE:
        raise BrokenFacts("too_large")
    lines = _decode_lines(data)
    # A login may greet before, and a mail program quote it all.
    heads = ((number, _HEAD.fullmatch(line)) for number, line in enumerate(lines))
    start, head = next(((number, head) for number, head in heads if head), (0, None))
    if head is None:
        raise BrokenFacts("foreign")
    if int(head[2]) != FORMAT:
        raise BrokenFacts("newer")
    quote = head[1].rstrip()
    body = [line.removeprefix(quote).strip() for line in lines[start + 1 :]]
    if "end" not in body:
        raise BrokenFacts("cut")
    body = [line for line in body[: body.index("end")] if line]
    counted = _COUNT.fullmatch(body[-1]) if body else None
    if counted and len(body) > int(counted[1]) + 1:
        raise BrokenFacts("wrapped")
    facts = Facts(source)
    for line in body:
        key, _, value = line.partition(" ")
        if key in _TAKEN:
            _TAKEN[key](facts, value.strip())
        elif key in LINES:
            _add_config_line(facts, key, value.strip())
        elif key in _SINGLE:
            facts.one.setdefault(key, value.strip())
    facts.node = facts.one.get("node", "").partition(".")[0]
    if not _NAME.fullmatch(facts.node) or "pve" not in facts.one:
        raise BrokenFacts("incomplete")
    return facts


def _decode_lines(data: bytes) -> list[str]:
    """The lines as the node said them: mail programs make blanks unbreakable, a recorded terminal has colours, and PVE
    has names in Latin-1."""
    try:
        text = textfile.decode_text(data)
    except UnicodeDecodeError:
        text = textfile.normalize_line_endings("\n".join(map(_decode_line, data.split(b"\n"))))
    return _COLOURS.sub("", text.replace("\N{NO-BREAK SPACE}", " ")).split("\n")


def _decode_line(line: bytes) -> str:
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode("latin-1")


_SINGLE = (
    "user", "node", "pve", "machine-id", "timezone", "domain", "trust", "user-key", "known-as", "described-as", "tells",
    "name-servers", "on-loopback",
)  # fmt: skip


def _parse_release_fact(facts: Facts, value: str) -> None:
    file, _, line = value.partition(" ")
    facts.release.setdefault(file, line)


def _parse_interface_fact(links: dict[str, dict[str, str]], value: str) -> None:
    """NAME KEY VALUE; a key that comes again adds to its value."""
    name, key, *rest = [*value.split(maxsplit=2), "", ""][:3]
    if _NAME.fullmatch(name) and key and len(links) < _MOST:
        found = links.setdefault(name, {})
        found[key] = f"{found.get(key, '')} {rest[0]}".strip()


def _parse_address_fact(facts: Facts, value: str) -> None:
    words = value.split()
    try:
        if len(words) == 3 and len(facts.addresses) < _MOST:
            facts.addresses.append(Address(words[0], ipaddress.ip_interface(words[1]), words[2] == "dynamic"))
    except ValueError:
        return


def _parse_route_fact(facts: Facts, value: str) -> None:
    words = value.split()
    if len(words) in (3, 4) and len(facts.routes) < _MOST:
        metric = words[3] if len(words) == 4 and re.fullmatch(r"[0-9]{1,10}", words[3]) else "0"
        facts.routes.append(Route(words[0], words[1], words[2], int(metric)))


def _parse_hosts_fact(facts: Facts, value: str) -> None:
    address, *names = value.split() or [""]
    if names and len(facts.hosts) < _MOST:
        facts.hosts.setdefault(address, []).extend(names[:_MOST])


def _add_config_line(facts: Facts, key: str, value: str) -> None:
    found = facts.lines[key]
    # In a configuration a line may come again.
    if value and len(found) < 10 * _MOST and (key not in _ONCE or value not in found):
        found.append(value)


_TAKEN: dict[str, Any] = {
    "link": lambda facts, value: _parse_interface_fact(facts.links, value),
    "configured": lambda facts, value: _parse_interface_fact(facts.configured, value),
    "release": _parse_release_fact,
    "address": _parse_address_fact,
    "route": _parse_route_fact,
    "host": _parse_hosts_fact,
}
