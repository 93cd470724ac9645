"""The ways in which a server comes with Debian: from Debian's installer, from a hoster, and as a cloud image."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Interface

from .services import NAME_SERVER

CLOUD_HOST_NAME = "instance-1"
HOSTER_ADDRESS6, HOSTER_GATEWAY6 = "2001:db8:5::2", "fe80::1"
_LOOPBACK = "source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback\n\n"
_LOCALHOST = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"


@dataclass(frozen=True)
class Server:
    """The values that a server is delivered with. key: the administrator's public SSH key."""

    name: str
    fqdn: str
    nic: str
    address: IPv4Interface
    gateway: str
    key: str


@dataclass(frozen=True)
class Layout:
    """The packages and files that are added to the Debian root, and the user who can log in."""

    packages: Sequence[str]
    files: Mapping[str, str]
    user: str = "root"


BuildLayout = Callable[[Server], Layout]


def build_installer_layout(server: Server) -> Layout:
    """Returns the defaults of Debian's installer: ifupdown with allow-hotplug and DHCP, and the name at 127.0.1.1."""
    files = {
        "/etc/network/interfaces": f"{_LOOPBACK}allow-hotplug {server.nic}\niface {server.nic} inet dhcp\n",
        "/etc/hosts": f"{_LOCALHOST}127.0.1.1\t{server.fqdn}\t{server.name}\n",
        "/root/.ssh/authorized_keys": server.key,
    }
    return Layout(["ifupdown", "dhcpcd-base", "firmware-linux-free"], files)


def build_hoster_layout(server: Server) -> Layout:
    """Returns a rented server with Exim, static addresses of both families, and its subnet routed via the gateway."""
    interfaces = f"""\
auto {server.nic}
iface {server.nic} inet static
  address {server.address.ip}
  netmask {server.address.netmask}
  gateway {server.gateway}
  up route add -net {server.address.network[0]} netmask {server.address.netmask} gw {server.gateway} dev {server.nic}

iface {server.nic} inet6 static
  address {HOSTER_ADDRESS6}
  netmask 64
  gateway {HOSTER_GATEWAY6}
"""
    files = {
        "/etc/network/interfaces": _LOOPBACK + interfaces,
        "/etc/hosts": f"{_LOCALHOST}{server.address.ip} {server.name}\n{HOSTER_ADDRESS6} {server.name}\n",
        "/etc/resolv.conf": f"nameserver {NAME_SERVER}\n",
        "/root/.ssh/authorized_keys": server.key,
    }
    return Layout(["ifupdown", "net-tools", "exim4-daemon-light"], files)


def build_cloud_layout(server: Server) -> Layout:
    """Returns a cloud image: cloud-init names the host, creates a sudo user, and has netplan set up DHCP."""
    user_data = {
        "ssh_authorized_keys": [server.key.strip()],
        "manage_etc_hosts": True,
        "ssh_deletekeys": False,
        "apt": {"preserve_sources_list": True},
        "locale": False,
        "growpart": {"mode": "off"},
        "resize_rootfs": False,
    }
    seed = "/var/lib/cloud/seed/nocloud"
    files = {
        # cloud-init must read only the local seed, and never search for a metadata service.
        "/etc/cloud/cloud.cfg.d/99-lab.cfg": "datasource_list: [NoCloud]\n",
        f"{seed}/meta-data": json.dumps({"instance-id": "lab", "local-hostname": CLOUD_HOST_NAME}),
        f"{seed}/user-data": f"#cloud-config\n{json.dumps(user_data)}\n",
        f"{seed}/network-config": json.dumps({"version": 2, "ethernets": {server.nic: {"dhcp4": True}}}),
    }
    return Layout(["cloud-init", "netplan.io", "systemd-resolved", "sudo", "qemu-utils"], files, user="debian")
