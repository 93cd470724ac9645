"""The tables of a network: what every node has in common, and each kind of interface."""

from __future__ import annotations

import ipaddress
from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_key, declare_table_array
from pvegen.describe.model.kinds import ListOf

# Where the values land, for the keys that several tables have.
ETCNET_OPTIONS = "etcnet: `/etc/net/ifaces/<interface>/options`"
ETCNET_ADDRESS = "etcnet: `ipv4address` of the interface; ifupdown2: `address` in `/etc/network/interfaces`"
ETCNET_ADDRESS6 = "etcnet: `ipv6address` of the interface; ifupdown2: `iface ... inet6`, `address`"
ETCNET_ROUTE = "etcnet: `ipv4route` of the interface; ifupdown2: `gateway` in `/etc/network/interfaces`"
ETCNET_ROUTE6 = "etcnet: `ipv6route` of the interface; ifupdown2: `gateway` of the `inet6` stanza"
ETCNET_MORE = (
    "etcnet: `ipv4address` or `ipv6address` of the interface; ifupdown2: `post-up ip address replace ...`, for the web "
    "interface keeps one `address` alone"
)
MTU = "etcnet: `mtu` in `iplink` of the interface; ifupdown2: `mtu` in `/etc/network/interfaces`"
PORTS = "etcnet: `HOST` in `options` of the bridge; ifupdown2: `bridge-ports`"
OWN_MTU = "the system's; 1500 where its port or parent has more for the sake of another"


def declare_extra_addresses_key(where: str) -> Any:
    """The key for what an interface has beside its one address of each family; where: the interface, in words."""
    return declare_key(
        ListOf(kinds.CIDR),
        f"More addresses of the node {where}, IPv4 or IPv6. Cluster links do not use them.",
        ETCNET_MORE,
        '["10.0.0.9/24", "fd00::9/64"]',
        default=(),
        derived="none",
    )


class Route(Table):
    """A static route, in addition to the default route of `gateway`."""

    to: Any = declare_key(
        kinds.NETWORK,
        "The destination network.",
        "etcnet: `ipv4route` or `ipv6route` of the interface; ifupdown2: `post-up ip route replace ...`",
        '"10.8.0.0/16"',
    )
    via: Any = declare_key(
        kinds.ROUTER,
        "The address of the router; or an interface, if the destination is reached on it without a router.",
        "`via` or `dev` of `ip route`",
        '"10.0.0.2"',
    )
    metric: int | None = declare_key(
        kinds.make_integer_kind(1, 4294967295),
        "Of several routes to one network the one with the lowest metric is used.",
        "`metric` of `ip route`",
        "100",
        default=None,
        derived="the kernel's: 0 for IPv4, 1024 for IPv6",
    )


class Bond(Table):
    """Several NICs as one."""

    name: str = declare_key(kinds.BOND, "Name of the bond.", ETCNET_OPTIONS + "; ifupdown2: `iface <name>`", '"bond0"')
    nics: tuple[str, ...] = declare_key(
        ListOf(kinds.NIC, at_least=1),
        "The NICs of the bond.",
        "etcnet: `HOST` in `options`; ifupdown2: `bond-slaves`",
        '["eth0", "eth1"]',
    )
    mode: str | None = declare_key(
        kinds.make_choice_kind(
            "active-backup", "802.3ad", "balance-rr", "balance-xor", "broadcast", "balance-tlb", "balance-alb"
        ),
        'How the NICs share the traffic. "802.3ad" (LACP) needs a switch that is configured for it.',
        "etcnet: `BONDMODE` in `options`; ifupdown2: `bond-mode`",
        '"802.3ad"',
        default=None,
        derived='"active-backup" for a new bond',
    )
    primary: str | None = declare_key(
        kinds.NIC,
        'The NIC that is used as long as its link is up, for the mode "active-backup".',
        "etcnet: `BONDOPTIONS`; ifupdown2: `bond-primary`",
        '"eth0"',
        default=None,
        derived="the NIC in use stays in use until its link is lost",
    )
    miimon: int | None = declare_key(
        kinds.make_integer_kind(10, 10000, "milliseconds"),
        "How often the link of each NIC is checked.",
        "etcnet: `BONDOPTIONS`; ifupdown2: `bond-miimon`",
        "100",
        default=None,
        derived="100 for a new bond",
    )
    hash_policy: str | None = declare_key(
        kinds.make_choice_kind("layer2", "layer2+3", "layer3+4"),
        'How traffic is distributed, for the modes "802.3ad", "balance-xor" and "balance-tlb".',
        "etcnet: `BONDOPTIONS`; ifupdown2: `bond-xmit-hash-policy`",
        '"layer3+4"',
        default=None,
        derived='"layer2+3" for a new bond whose mode uses it',
    )
    mtu: int | None = declare_key(
        kinds.MTU,
        "MTU of the bond.",
        MTU,
        "9000",
        default=None,
        derived="the largest MTU of what stands on it, if any is stated",
    )


class Vlan(Table):
    """A tagged VLAN as an interface of the node."""

    parent: str = declare_key(
        kinds.NIC,
        "The NIC, bond or VLAN-aware bridge that carries the tagged frames.",
        "etcnet: `HOST` in `options`; ifupdown2: `vlan-raw-device`",
        '"bond0"',
    )
    id: int = declare_key(kinds.VLAN_ID, "VLAN id.", "etcnet: `VID` in `options`; ifupdown2: `vlan-id`", "10")
    name: str | None = declare_key(
        kinds.VLAN_NAME,
        "Name of the interface.",
        ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        '"bond0.10"',
        default=None,
        derived="`<parent>.<id>`",
    )
    address: ipaddress.IPv4Interface | None = declare_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on this VLAN.",
        ETCNET_ADDRESS,
        '"10.10.10.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on this VLAN.",
        ETCNET_ADDRESS6,
        '"fd00:10::1/64"',
        default=None,
    )
    addresses: tuple[Any, ...] = declare_extra_addresses_key("on this VLAN")
    mtu: int | None = declare_key(kinds.MTU, "MTU.", MTU, "9000", default=None, derived=OWN_MTU)


class CommonVlan(Table):
    """A tagged VLAN that every node has, for others to stand on: an address is a node's own affair."""

    parent: str = Vlan.parent
    id: int = Vlan.id
    name: str | None = Vlan.name
    mtu: int | None = Vlan.mtu


class Bridge(Table):
    """Another bridge of the node, in addition to the main bridge."""

    name: str = declare_key(
        kinds.BRIDGE,
        "Name of the bridge. Before PVE 8.2 only `vmbr0` to `vmbr4094` are shown as bridges.",
        ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        '"vmbr1"',
    )
    port: str | None = declare_key(
        kinds.NIC,
        "The NIC, bond or VLAN that is the port of the bridge; without it the bridge has no port and "
        "guests on it reach only one another and the node.",
        "etcnet: `HOST` in `options`; ifupdown2: `bridge-ports`",
        '"eth1"',
        default=None,
        derived="no port",
    )
    ports: tuple[str, ...] = declare_key(
        ListOf(kinds.NIC),
        "More ports of the bridge. Two ports to the same network make a loop.",
        PORTS,
        '["eth2"]',
        default=(),
        derived="none",
    )
    address: ipaddress.IPv4Interface | None = declare_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on the bridge.",
        ETCNET_ADDRESS,
        '"10.1.0.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on the bridge.",
        ETCNET_ADDRESS6,
        '"fd00:1::1/64"',
        default=None,
    )
    addresses: tuple[Any, ...] = declare_extra_addresses_key("on the bridge")
    masquerade: bool = declare_key(
        kinds.BOOLEAN,
        "Whether guests on the bridge reach other networks with the node's IPv4 address. The bridge "
        "needs an `address`, which is the guests' gateway, and no port. IPv6 is routed, if there is an `address6`.",
        "a rule of iptables and `net.ipv4.ip_forward`, etcnet: in `ifup-post` and `sysctl.conf` of the bridge; "
        "ifupdown2: `post-up`",
        "true",
        default=False,
    )
    routed: bool = declare_key(
        kinds.BOOLEAN,
        "Whether the node routes between the bridge and other networks, for guests whose addresses are "
        "routed to the node or belong to its own network. The bridge needs an `address` or `address6`, and no port.",
        "`net.ipv4.ip_forward`, `net.ipv6.conf.all.forwarding` and `proxy_arp`, etcnet: in `sysctl.conf` of the "
        "bridge; ifupdown2: `post-up`",
        "true",
        default=False,
    )
    mtu: int | None = declare_key(
        kinds.MTU, "MTU of the bridge and of its port.", MTU, "9000", default=None, derived=OWN_MTU
    )
    vlan_aware: bool | None = declare_key(
        kinds.BOOLEAN,
        "Whether guests can be given VLANs on this bridge.",
        "ifupdown2: `bridge-vlan-aware yes`",
        "true",
        default=None,
        derived="no for a new bridge",
    )
    vlans: str | None = declare_key(
        kinds.VLAN_RANGES,
        "The VLANs that a VLAN-aware bridge passes: ids and ranges, separated by blanks.",
        "ifupdown2: `bridge-vids`",
        '"10 20-29"',
        default=None,
        derived=f"`{kinds.ALL_VLANS}` for a new bridge",
    )


class Interface(Table):
    """A NIC with its own address, for a cluster link or a storage network."""

    name: str = declare_key(kinds.NIC, "Name of the NIC.", ETCNET_OPTIONS + "; ifupdown2: `iface <name>`", '"eth2"')
    address: ipaddress.IPv4Interface | None = declare_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on this NIC.",
        ETCNET_ADDRESS,
        '"10.10.20.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on this NIC.",
        ETCNET_ADDRESS6,
        '"fd00:20::1/64"',
        default=None,
    )
    addresses: tuple[Any, ...] = declare_extra_addresses_key("on this NIC")
    mtu: int | None = declare_key(
        kinds.MTU,
        "MTU of the NIC.",
        MTU,
        "9000",
        default=None,
        derived="the largest MTU of what stands on it, if any is stated",
    )


class Network(Table):
    """What every node's network has in common; a node's own key of the same name wins."""

    gateway: ipaddress.IPv4Address | None = declare_key(
        kinds.IPV4,
        "Default gateway.",
        ETCNET_ROUTE,
        '"10.0.0.1"',
        default=None,
        derived="no default route",
    )
    gateway6: ipaddress.IPv6Address | None = declare_key(
        kinds.IPV6,
        "Default gateway for IPv6.",
        ETCNET_ROUTE6,
        '"fd00::1"',
        default=None,
        derived="no IPv6 default route",
    )
    nic: str | None = declare_key(
        kinds.NIC,
        "The NIC, bond or VLAN below the main bridge. You can give a NIC by its MAC address, here and "
        "everywhere else: scripts then find it whatever its name is.",
        "etcnet: `HOST` in `options` of the bridge; ifupdown2: `bridge-ports`",
        '"eth0"',
        default=None,
        derived="each node states its own",
    )
    ports: tuple[str, ...] = declare_key(
        ListOf(kinds.NIC),
        "More ports of the main bridge, in addition to `nic`. Two ports to the same network make a loop.",
        PORTS,
        '["eth1"]',
        default=(),
        derived="none",
    )
    address_on: str = declare_key(
        kinds.make_choice_kind("bridge", "nic"),
        'Which interface has the nodes\' own addresses: "bridge" creates the main bridge over `nic`, "nic" uses `nic` '
        "itself, without a main bridge. Guests then need their own bridges, masqueraded or routed.",
        "the interface that gets the address",
        '"nic"',
        default="bridge",
    )
    address_vlan: int | None = declare_key(
        kinds.VLAN_ID,
        "The VLAN of the nodes' own addresses, on the main bridge, or on `nic` if there is none.",
        "an interface `<main bridge>.<id>` with the address",
        "10",
        default=None,
        derived="untagged",
    )
    bridge_name: str = declare_key(
        kinds.BRIDGE,
        "Name of the main bridge, which has the node's own address.",
        ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        '"vmbr0"',
        default="vmbr0",
    )
    mtu: int | None = declare_key(
        kinds.MTU, "MTU of the main bridge and of its port.", MTU, "9000", default=None, derived=OWN_MTU
    )
    vlan_aware: bool | None = declare_key(
        kinds.BOOLEAN,
        "Whether guests can be given VLANs on the main bridge.",
        "ifupdown2: `bridge-vlan-aware yes`",
        "true",
        default=None,
        derived="no for a new bridge",
    )
    vlans: str | None = declare_key(
        kinds.VLAN_RANGES,
        "The VLANs that a VLAN-aware main bridge passes.",
        "ifupdown2: `bridge-vids`",
        '"10 20-29"',
        default=None,
        derived=f"`{kinds.ALL_VLANS}` for a new bridge",
    )
    nameservers: tuple[Any, ...] = declare_key(
        ListOf(kinds.IP),
        "Name servers, in the order in which they are used.",
        "etcnet: `resolv.conf` of the bridge; ifupdown2: `dns-nameservers`",
        '["10.0.0.1"]',
        default=(),
        unmanaged=True,
    )
    search: tuple[str, ...] = declare_key(
        ListOf(kinds.DOMAIN),
        "Domains in which short names are looked up.",
        "etcnet: `resolv.conf` of the bridge; ifupdown2: `dns-search`",
        '["example.org"]',
        default=(),
        derived="the cluster's domain, where `nameservers` are stated",
    )
    bond: tuple[Bond, ...] = declare_table_array(
        Bond, "Bonds that every node has; a node's own bond of the same name wins."
    )
    vlan: tuple[CommonVlan, ...] = declare_table_array(
        CommonVlan, "VLAN interfaces that every node has; a node's own VLAN interface of the same name wins."
    )
    bridge: tuple[Bridge, ...] = declare_table_array(
        Bridge, "More bridges that every node has; a node's own bridge of the same name wins."
    )
    route: tuple[Route, ...] = declare_table_array(
        Route, "Static routes that every node has; a node's own routes to the same network win."
    )
