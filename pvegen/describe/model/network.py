"""The [network] table and the tables for interfaces and routes.

`declare_toml_key` takes a key's value type, its documentation, where its value ends up on the node, and an example.
`derived` documents what happens without the key.
"""

import ipaddress
from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.support.ip_types import IPAddress, IPInterface, IPNetwork

# Reference texts that several tables share: the files and options in which their values end up.
ETCNET_OPTIONS = "etcnet: `/etc/net/ifaces/<interface>/options`"
ETCNET_ADDRESS = "etcnet: `ipv4address` of the interface; ifupdown2: `address` in `/etc/network/interfaces`"
ETCNET_ADDRESS6 = "etcnet: `ipv6address` of the interface; ifupdown2: `iface ... inet6`, `address`"
ETCNET_ROUTE = "etcnet: `ipv4route` of the interface; ifupdown2: `gateway` in `/etc/network/interfaces`"
ETCNET_ROUTE6 = "etcnet: `ipv6route` of the interface; ifupdown2: `gateway` of the `inet6` stanza"
ETCNET_MORE = (
    "etcnet: `ipv4address` or `ipv6address` of the interface; ifupdown2: `post-up ip address replace ...`, "
    "because the web interface keeps only one `address`"
)
MTU = "etcnet: `mtu` in `iplink` of the interface; ifupdown2: `mtu` in `/etc/network/interfaces`"
PORTS = "etcnet: `HOST` in `options` of the bridge; ifupdown2: `bridge-ports`"
OWN_MTU = "the system default, or 1500 if another interface raises the MTU of its port or parent"


def declare_extra_addresses_setting(where: str) -> Any:
    """Declare the setting for an interface's additional IP addresses. `where` names the interface in the manual."""
    return declare_toml_key(
        ListOf(kinds.CIDR),
        f"Additional IPv4 or IPv6 addresses of the node {where}. Corosync links do not use them.",
        applied_to=ETCNET_MORE,
        example='["10.0.0.9/24", "fd00::9/64"]',
        default=(),
        derived="none",
    )


class Route(Table):
    """A static route, in addition to the default route of `gateway`."""

    to: IPNetwork = declare_toml_key(
        kinds.NETWORK,
        "The destination network.",
        applied_to="etcnet: `ipv4route` or `ipv6route` of the interface; ifupdown2: `post-up ip route replace ...`",
        example='"10.8.0.0/16"',
    )
    via: IPAddress | str = declare_toml_key(
        kinds.ROUTER,
        "The router's address, or an interface name if the destination is directly on that link.",
        applied_to="`via` or `dev` of `ip route`",
        example='"10.0.0.2"',
    )
    metric: int | None = declare_toml_key(
        kinds.make_integer_value_type(1, 4294967295),
        "The route metric. Among routes to the same network, the one with the lowest metric is used.",
        applied_to="`metric` of `ip route`",
        example="100",
        default=None,
        derived="the kernel default: 0 for IPv4, 1024 for IPv6",
    )


class Bond(Table):
    """A bond, which combines several NICs into one interface."""

    name: str = declare_toml_key(
        kinds.BOND, "Name of the bond.", applied_to=ETCNET_OPTIONS + "; ifupdown2: `iface <name>`", example='"bond0"'
    )
    nics: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NIC, at_least=1),
        "The NICs of the bond.",
        applied_to="etcnet: `HOST` in `options`; ifupdown2: `bond-slaves`",
        example='["eth0", "eth1"]',
    )
    mode: str | None = declare_toml_key(
        kinds.make_enum_value_type(
            "active-backup", "802.3ad", "balance-rr", "balance-xor", "broadcast", "balance-tlb", "balance-alb"
        ),
        'How the NICs share the traffic. "802.3ad" (LACP) needs a switch that is configured for it.',
        applied_to="etcnet: `BONDMODE` in `options`; ifupdown2: `bond-mode`",
        example='"802.3ad"',
        default=None,
        derived='"active-backup" for a new bond',
    )
    primary: str | None = declare_toml_key(
        kinds.NIC,
        'The preferred NIC in "active-backup" mode, used whenever its link is up.',
        applied_to="etcnet: `BONDOPTIONS`; ifupdown2: `bond-primary`",
        example='"eth0"',
        default=None,
        derived="the active NIC stays active until its link goes down",
    )
    miimon: int | None = declare_toml_key(
        kinds.make_integer_value_type(10, 10000, unit="milliseconds"),
        "How often the link of each NIC is checked.",
        applied_to="etcnet: `BONDOPTIONS`; ifupdown2: `bond-miimon`",
        example="100",
        default=None,
        derived="100 for a new bond",
    )
    hash_policy: str | None = declare_toml_key(
        kinds.make_enum_value_type("layer2", "layer2+3", "layer3+4"),
        'How traffic is distributed, for the modes "802.3ad", "balance-xor" and "balance-tlb".',
        applied_to="etcnet: `BONDOPTIONS`; ifupdown2: `bond-xmit-hash-policy`",
        example='"layer3+4"',
        default=None,
        derived='"layer2+3" for a new bond whose mode uses it',
    )
    mtu: int | None = declare_toml_key(
        kinds.MTU,
        "MTU of the bond.",
        applied_to=MTU,
        example="9000",
        default=None,
        derived="the largest MTU set on the interfaces on top of it",
    )


class Vlan(Table):
    """A tagged VLAN as an interface of the node."""

    parent: str = declare_toml_key(
        kinds.NIC,
        "The NIC, bond or VLAN-aware bridge that carries the tagged frames.",
        applied_to="etcnet: `HOST` in `options`; ifupdown2: `vlan-raw-device`",
        example='"bond0"',
    )
    id: int = declare_toml_key(
        kinds.VLAN_ID, "The VLAN ID.", applied_to="etcnet: `VID` in `options`; ifupdown2: `vlan-id`", example="10"
    )
    name: str | None = declare_toml_key(
        kinds.VLAN_NAME,
        "Name of the interface.",
        applied_to=ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        example='"bond0.10"',
        default=None,
        derived="`<parent>.<id>`",
    )
    address: ipaddress.IPv4Interface | None = declare_toml_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on this VLAN.",
        applied_to=ETCNET_ADDRESS,
        example='"10.10.10.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_toml_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on this VLAN.",
        applied_to=ETCNET_ADDRESS6,
        example='"fd00:10::1/64"',
        default=None,
    )
    addresses: tuple[IPInterface, ...] = declare_extra_addresses_setting("on this VLAN")
    mtu: int | None = declare_toml_key(kinds.MTU, "MTU.", applied_to=MTU, example="9000", default=None, derived=OWN_MTU)


class CommonVlan(Table):
    """A VLAN interface that every node has. It has no address, because addresses are specific to a node."""

    parent: str = Vlan.parent
    id: int = Vlan.id
    name: str | None = Vlan.name
    mtu: int | None = Vlan.mtu


class Bridge(Table):
    """A bridge in addition to the main bridge."""

    name: str = declare_toml_key(
        kinds.BRIDGE,
        "The bridge name. Before Proxmox VE 8.2, only `vmbr0` to `vmbr4094` are shown as bridges.",
        applied_to=ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        example='"vmbr1"',
    )
    port: str | None = declare_toml_key(
        kinds.NIC,
        "The NIC, bond or VLAN that is the port of the bridge. Without a port, guests on the bridge reach only "
        "each other and the node.",
        applied_to="etcnet: `HOST` in `options`; ifupdown2: `bridge-ports`",
        example='"eth1"',
        default=None,
        derived="no port",
    )
    ports: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NIC),
        "Additional ports of the bridge. Two ports on the same network create a loop.",
        applied_to=PORTS,
        example='["eth2"]',
        default=(),
        derived="none",
    )
    address: ipaddress.IPv4Interface | None = declare_toml_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on the bridge.",
        applied_to=ETCNET_ADDRESS,
        example='"10.1.0.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_toml_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on the bridge.",
        applied_to=ETCNET_ADDRESS6,
        example='"fd00:1::1/64"',
        default=None,
    )
    addresses: tuple[IPInterface, ...] = declare_extra_addresses_setting("on the bridge")
    masquerade: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether guests on the bridge reach other networks through NAT with the node's IPv4 address. The bridge "
        "needs an `address`, which is the guests' gateway, and must have no port. IPv6 is routed if `address6` is "
        "set.",
        applied_to="an iptables rule and `net.ipv4.ip_forward`; etcnet: `ifup-post` and `sysctl.conf` of the bridge; "
        "ifupdown2: `post-up`",
        example="true",
        default=False,
    )
    routed: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the node routes between the bridge and other networks, for guests whose addresses are "
        "routed to the node or belong to its own network. The bridge needs an `address` or `address6`, and no port.",
        applied_to="`net.ipv4.ip_forward`, `net.ipv6.conf.all.forwarding` and `proxy_arp`, "
        "etcnet: in `sysctl.conf` of the bridge; ifupdown2: `post-up`",
        example="true",
        default=False,
    )
    mtu: int | None = declare_toml_key(
        kinds.MTU, "MTU of the bridge and of its port.", applied_to=MTU, example="9000", default=None, derived=OWN_MTU
    )
    vlan_aware: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the bridge is VLAN-aware, so that guests can use VLAN tags on it.",
        applied_to="ifupdown2: `bridge-vlan-aware yes`",
        example="true",
        default=None,
        derived="a new bridge is not VLAN-aware",
    )
    vlans: str | None = declare_toml_key(
        kinds.VLAN_RANGES,
        "The VLANs that a VLAN-aware bridge allows: IDs and ranges, separated by spaces.",
        applied_to="ifupdown2: `bridge-vids`",
        example='"10 20-29"',
        default=None,
        derived=f"`{kinds.ALL_VLANS}` for a new bridge",
    )


class Interface(Table):
    """A NIC with its own address, for example for a corosync link or a storage network."""

    name: str = declare_toml_key(
        kinds.NIC, "Name of the NIC.", applied_to=ETCNET_OPTIONS + "; ifupdown2: `iface <name>`", example='"eth2"'
    )
    address: ipaddress.IPv4Interface | None = declare_toml_key(
        kinds.IPV4_CIDR,
        "IPv4 address of the node on this NIC.",
        applied_to=ETCNET_ADDRESS,
        example='"10.10.20.1/24"',
        default=None,
    )
    address6: ipaddress.IPv6Interface | None = declare_toml_key(
        kinds.IPV6_CIDR,
        "IPv6 address of the node on this NIC.",
        applied_to=ETCNET_ADDRESS6,
        example='"fd00:20::1/64"',
        default=None,
    )
    addresses: tuple[IPInterface, ...] = declare_extra_addresses_setting("on this NIC")
    mtu: int | None = declare_toml_key(
        kinds.MTU,
        "MTU of the NIC.",
        applied_to=MTU,
        example="9000",
        default=None,
        derived="the largest MTU set on the interfaces on top of it",
    )


class Network(Table):
    """Network settings that all nodes share. A key of the same name in a [[node]] table takes precedence."""

    gateway: ipaddress.IPv4Address | None = declare_toml_key(
        kinds.IPV4,
        "Default gateway.",
        applied_to=ETCNET_ROUTE,
        example='"10.0.0.1"',
        default=None,
        derived="no default route",
    )
    gateway6: ipaddress.IPv6Address | None = declare_toml_key(
        kinds.IPV6,
        "Default gateway for IPv6.",
        applied_to=ETCNET_ROUTE6,
        example='"fd00::1"',
        default=None,
        derived="no IPv6 default route",
    )
    nic: str | None = declare_toml_key(
        kinds.NIC,
        "The NIC, bond or VLAN that is the port of the main bridge. Here and in every other key, you can give a "
        "NIC by its MAC address; the scripts then find it regardless of its name.",
        applied_to="etcnet: `HOST` in `options` of the bridge; ifupdown2: `bridge-ports`",
        example='"eth0"',
        default=None,
        derived="unless the node sets its own, pvegen does not manage the main bridge, "
        "and the node must already have its address",
    )
    ports: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NIC),
        "Ports of the main bridge in addition to `nic`. Two ports on the same network create a loop.",
        applied_to=PORTS,
        example='["eth1"]',
        default=(),
        derived="none",
    )
    address_on: str = declare_toml_key(
        kinds.make_enum_value_type("bridge", "nic"),
        'The interface that carries each node\'s main address. "bridge" creates the main bridge on top of `nic`. '
        '"nic" uses `nic` itself, without a main bridge; guests then need separate masqueraded or routed bridges.',
        applied_to="the interface that gets the address",
        example='"nic"',
        default="bridge",
    )
    address_vlan: int | None = declare_toml_key(
        kinds.VLAN_ID,
        "The VLAN of the nodes' main addresses, on top of the main bridge or, if there is none, on `nic`.",
        applied_to="an interface `<main bridge>.<id>` with the address",
        example="10",
        default=None,
        derived="untagged",
    )
    bridge_name: str = declare_toml_key(
        kinds.BRIDGE,
        "The name of the main bridge, which carries the node's main address.",
        applied_to=ETCNET_OPTIONS + "; ifupdown2: `iface <name>`",
        example='"vmbr0"',
        default="vmbr0",
    )
    mtu: int | None = declare_toml_key(
        kinds.MTU,
        "MTU of the main bridge and of its port.",
        applied_to=MTU,
        example="9000",
        default=None,
        derived=OWN_MTU,
    )
    vlan_aware: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the main bridge is VLAN-aware, so that guests can use VLAN tags on it.",
        applied_to="ifupdown2: `bridge-vlan-aware yes`",
        example="true",
        default=None,
        derived="a new bridge is not VLAN-aware",
    )
    vlans: str | None = declare_toml_key(
        kinds.VLAN_RANGES,
        "The VLANs that a VLAN-aware main bridge allows.",
        applied_to="ifupdown2: `bridge-vids`",
        example='"10 20-29"',
        default=None,
        derived=f"`{kinds.ALL_VLANS}` for a new bridge",
    )
    nameservers: tuple[IPAddress, ...] = declare_toml_key(
        ListOf(kinds.IP),
        "The DNS servers, in the order in which they are queried.",
        applied_to="etcnet: `resolv.conf` of the bridge; ifupdown2: `dns-nameservers`; "
        "without `nic` or resolvconf: `/etc/resolv.conf`",
        example='["10.0.0.1"]',
        default=(),
        unmanaged=True,
    )
    search: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.DOMAIN),
        "The DNS search domains.",
        applied_to="etcnet: `resolv.conf` of the bridge; ifupdown2: `dns-search`; "
        "without `nic` or resolvconf: `/etc/resolv.conf`",
        example='["example.org"]',
        default=(),
        derived="the cluster's domain, if `nameservers` is set",
    )
    extra_hosts: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.HOSTS_LINE),
        "Further lines of `/etc/hosts`, for machines other than the nodes. They are written before packages are "
        'installed, also with `names = "dns"`. A line that you delete is removed.',
        applied_to="the block in `/etc/hosts`",
        example='["192.0.2.9 backup.example.org backup"]',
        default=(),
    )
    bond: tuple[Bond, ...] = declare_table_array(
        Bond, "Bonds that every node has. A node's own bond with the same name takes precedence."
    )
    vlan: tuple[CommonVlan, ...] = declare_table_array(
        CommonVlan,
        "VLAN interfaces that every node has. A node's own VLAN interface with the same name takes precedence.",
    )
    bridge: tuple[Bridge, ...] = declare_table_array(
        Bridge, "Additional bridges that every node has. A node's own bridge with the same name takes precedence."
    )
    route: tuple[Route, ...] = declare_table_array(
        Route, "Static routes that every node has. A node's own routes to the same network take precedence."
    )
