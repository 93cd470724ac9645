"""The derived view of one network interface of a node."""

import ipaddress
from dataclasses import dataclass, field
from typing import NamedTuple

from pvegen.document.source import Path
from pvegen.support.ip_types import IPAddress, IPInterface, IPNetwork

# Bond modes that spread traffic by a hash (Documentation/networking/bonding: xmit_hash_policy).
HASHING_MODES = frozenset({"802.3ad", "balance-xor", "balance-tlb"})

# The default MTU, in bytes.
ETHERNET_MTU = 1500


# The kind of the main interface of a node without `nic`. It is not managed, and stands for whichever
# interfaces already have the node's addresses.
EXISTING = "existing"


class InterfaceRoute(NamedTuple):
    """A static route over a network interface.

    - `via`: the next hop, or None if the destination is directly connected.
    - `onlink`: whether the next hop is outside the interface's subnets.
    - `path`: the key path of the route's table in the description.
    """

    to: IPNetwork
    via: IPAddress | None
    metric: int | None
    onlink: bool
    path: Path


@dataclass(eq=False, repr=False)
class Interface:
    """The desired state of one network interface of a node.

    - `kind`: "nic", "bond", "vlan", "bridge" or EXISTING.
    - `path`: the key path of its table in the description; for a NIC without a table, of the table that mentions it.
    - `keys`: for its settings that are in [[node]] or [network], the key names that they have there. For example,
      the main bridge has {"name": "bridge_name", "port": "nic", ...}.
    - `mtu`: the MTU in bytes, or None to leave it unchanged. `mtu_stated` is false if the MTU was derived.
    - `lowers`: the names of its bridge ports, bond members or VLAN parent.
    - `further_ports`: how many names at the end of `lowers` come from the `ports` key.
    - `keep`: whether it keeps the IPv4 address that it has on the node, as `address = "keep"` asks.
    - `main`: whether it is the main bridge, or the interface that is used instead of a main bridge.
    - `own`: whether it has the node's main IP address.
    - `ways`: its static routes.
    - `stated`: the settings that the description sets explicitly, among those that have a default for new interfaces.
      The other such settings are left unchanged on an existing interface.
    """

    kind: str
    name: str
    path: Path
    address: ipaddress.IPv4Interface | None = None
    address6: ipaddress.IPv6Interface | None = None
    addresses: tuple[IPInterface, ...] = ()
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
    def first_addresses(self) -> list[IPInterface]:
        """The preferred addresses for cluster traffic: the primary IPv4 and IPv6 ones, or all existing ones."""
        primary: list[IPInterface] = [address for address in (self.address, self.address6) if address is not None]
        return [*primary, *self.addresses] if self.kind == EXISTING else primary

    @property
    def all_addresses(self) -> list[IPInterface]:
        """All addresses with their prefix lengths, starting with the primary ones."""
        return [address for address in (self.address, self.address6, *self.addresses) if address is not None]

    @property
    def is_table(self) -> bool:
        """Whether the interface comes from a table such as [[node.bond]], and not from the keys of [[node]] itself."""
        return "name" not in self.keys

    def has_only_single_host_networks(self, version: int) -> bool:
        """Return whether all of the interface's addresses of one IP version are /32 or /128.

        Every gateway is then treated as on-link.
        """
        addresses = [address for address in self.all_addresses if address.version == version]
        return bool(addresses) and all(address.network.prefixlen == address.max_prefixlen for address in addresses)

    def reaches(self, address: IPAddress) -> bool:
        """Return whether an address is in one of the interface's networks."""
        return any(address in assigned.network for assigned in self.all_addresses)
