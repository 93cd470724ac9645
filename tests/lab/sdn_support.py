"""SDN on real nodes: reloads, and network namespaces that act as guests."""

from __future__ import annotations

from .node import Node

WIREGUARD = "/usr/share/perl5/PVE/Network/SDN/WireGuard.pm"
GUEST_MAC = "02:00:00:00:01:00"
# Sends a DHCPDISCOVER (RFC 2131) that asks for a broadcast answer, and prints the offered address.
DHCP_CLIENT = f"""
import socket
client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
client.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
client.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
client.bind(("", 68))
client.settimeout(20)
header = bytes.fromhex("01010600 00000001 00008000").ljust(28, b"\\0") + bytes.fromhex("{GUEST_MAC.replace(":", "")}")
client.sendto(header.ljust(236, b"\\0") + bytes.fromhex("63825363 350101 ff"), ("255.255.255.255", 67))
print(socket.inet_ntoa(client.recv(1500)[16:20]))
"""


def enable_sdn_reload(node: Node) -> None:
    """Adapts a root with Debian's ifupdown2 or an older pve-network to the checks in PVE::API2::Network."""
    node.run(r"sed -i '/^Package: ifupdown2$/,/^$/s/^\(Version: [^-]*\).*/\1-1+pmx1/' /var/lib/dpkg/status").check()
    if not node.exists(WIREGUARD):
        node.put(WIREGUARD, "package PVE::Network::SDN::WireGuard; sub generate_wireguard_config { } 1;\n")
    # Debian's build fails without this directory, which iproute2 no longer ships.
    node.run("mkdir -p /etc/iproute2/rt_tables.d && ifreload -a").check()


def attach_guest(node: Node, vnet: str, address: str) -> None:
    """Creates a network namespace with the name of the vnet, whose eth0 is on that vnet."""
    node.run(
        f"ip netns add {vnet} && ip link add to-{vnet} master {vnet} up type veth peer eth0 netns {vnet} && "
        f"ip -n {vnet} address add {address} dev eth0 && ip -n {vnet} link set eth0 up"
    ).check()


def request_dhcp_offer(node: Node, vnet: str) -> str:
    """Returns the address that a DHCP server offers to GUEST_MAC on the vnet. It needs `attach_guest`."""
    return node.run(["ip", "netns", "exec", vnet, "python3", "-c", DHCP_CLIENT], timeout=60).check().stdout.strip()
