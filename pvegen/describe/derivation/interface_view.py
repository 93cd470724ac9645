"""One interface of a node with all that a description says of it, or leaves to be derived."""

from __future__ import annotations

import ipaddress
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from pvegen.describe.document.source import Path

# Bond modes that spread traffic by a hash (Documentation/networking/bonding: xmit_hash_policy).
HASHING_MODES = frozenset({"802.3ad", "balance-xor", "balance-tlb"})

# What an interface has that nobody gave another, in bytes.
ETHERNET_MTU = 1500


class InterfaceRoute(NamedTuple):
    """A static route of an interface.

    via: the router's address, None where the destination answers on the interface itself;
    onlink: whether the router lies outside of the interface's networks; path: its table.
    """

    to: Any
    via: Any
    metric: int | None
    onlink: bool
    path: Path


@dataclass(eq=False, repr=False)
class Interface:
    """One interface of a node, as it will be.

    kind: "nic", "bond", "vlan" or "bridge"; path: its table in the description
    (a NIC that is only mentioned has the path of the mention); keys: those of its
    keys that stand in the node's own table or in [network], and how they are called
    there. mtu: bytes, None where the system's stays; mtu_stated: whether the
    description says it. lowers: names of the interfaces below it (ports, bonded
    NICs, a VLAN's parent); further_ports: how many of them, at the end, `ports` names.
    main: the main bridge, or what stands in its place; own: it carries the node's
    own address. ways: the static routes over it. stated: of the keys that have a
    value for new interfaces those that the description states; what it does not
    state stays on an interface that is there.
    """

    kind: str
    name: str
    path: Path
    address: ipaddress.IPv4Interface | None = None
    address6: ipaddress.IPv6Interface | None = None
    addresses: tuple[Any, ...] = ()
    gateway: ipaddress.IPv4Address | None = None
    gateway6: ipaddress.IPv6Address | None = None
    mtu: int | None = None
    lowers: tuple[str, ...] = ()
    further_ports: int = 0
    keep: bool = False
    main: bool = False
    own: bool = False
    keys: dict[str, str] = field(default_factory=dict)
    vlan_id: int | None = None
    vlan_aware: bool = False
    vlans: str = ""
    bond_mode: str = ""
    bond_miimon: int = 0
    bond_hash: str = ""
    bond_primary: str = ""
    masquerade: bool = False
    routed: bool = False
    mtu_stated: bool = False
    ways: list[InterfaceRoute] = field(default_factory=list)
    stated: frozenset[str] = frozenset()

    @property
    def first_addresses(self) -> list[Any]:
        """The one address of each family, with its prefix."""
        return [address for address in (self.address, self.address6) if address is not None]

    @property
    def all_addresses(self) -> list[Any]:
        """Every address with its prefix, the first ones first."""
        return [*self.first_addresses, *self.addresses]

    @property
    def is_table(self) -> bool:
        """Whether it has a table of its own, or is a NIC that is only mentioned: the node's own table says no name."""
        return "name" not in self.keys

    def is_alone(self, version: int) -> bool:
        """Whether its addresses of one IP version have no network (/32, /128): any router is one on the link then."""
        own = [address for address in self.all_addresses if address.version == version]
        return bool(own) and all(address.network.prefixlen == address.max_prefixlen for address in own)

    def reaches(self, address: Any) -> bool:
        """Whether an address lies in a network of the interface, or is one on any link."""
        return any(address.version == own.version and address in own.network for own in self.all_addresses)
