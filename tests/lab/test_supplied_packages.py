"""`[packages] install` supplies Debian's corosync-qdevice and dnsmasq in the same `apply` that needs them."""

from __future__ import annotations

from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from . import addons, real
from .conftest import MakeLab
from .descriptions import PVE, description
from .node import Node
from .updating import offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real]

TABLES = """
[packages]
install = ["corosync-qdevice", "dnsmasq"]
[qdevice]
address = "10.0.0.13"
[[sdn.zone]]
zone = "guests"
type = "simple"
ipam = "pve"
dhcp = "dnsmasq"
[[sdn.vnet]]
vnet = "web"
zone = "guests"
[[sdn.subnet]]
subnet = "10.1.0.0/24"
vnet = "web"
gateway = "10.1.0.1"
dhcp-range = ["start-address=10.1.0.100,end-address=10.1.0.199"]
"""
WIREGUARD = "/usr/share/perl5/PVE/Network/SDN/WireGuard.pm"


def enable_sdn_reload(node: Node) -> None:
    """Adapts a root with Debian's ifupdown2 or an older pve-network to the checks in PVE::API2::Network."""
    node.run(r"sed -i '/^Package: ifupdown2$/,/^$/s/^\(Version: [^-]*\).*/\1-1+pmx1/' /var/lib/dpkg/status").check()
    if not node.exists(WIREGUARD):
        node.put(WIREGUARD, "package PVE::Network::SDN::WireGuard; sub generate_wireguard_config { } 1;\n")
    # Debian's build fails without this directory, which iproute2 no longer ships.
    node.run("mkdir -p /etc/iproute2/rt_tables.d && ifreload -a").check()


def test_one_apply_installs_the_packages_and_sets_up_the_qdevice_and_dhcp(lab: MakeLab, tmp_path: Path) -> None:
    root = real.find_root()
    assert root
    files = addons.download_packages(root.path, ["dnsmasq", "corosync-qdevice", "corosync-qnetd"])
    nodes = lab(description(PVE, 3))
    for node in nodes.node.values():
        offer_packages(node, *files)
        enable_sdn_reload(node)
        assert node.run("command -v dnsmasq || command -v corosync-qdevice").stdout == ""
    # The third machine stays outside the cluster, as its QDevice host.
    witness = nodes.node.pop("pve3")
    witness.run("systemctl stop pvestatd pveproxy pvedaemon pvescheduler").check()
    witness.run("apt-get update && apt-get -y install corosync-qnetd", timeout=300).check()
    witness.run("cat >>/root/.ssh/authorized_keys", stdin=nodes["pve2"].read("/root/.ssh/id_rsa.pub")).check()
    host_key = witness.read("/etc/ssh/ssh_host_rsa_key.pub")
    nodes["pve2"].run("cat >>/root/.ssh/known_hosts", stdin=f"10.0.0.13 {host_key}").check()
    nodes.rebuild(description(PVE, 2, tables=TABLES))
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    (script,) = tmp_path.rglob("qdevice_host.sh")
    witness.put("/root/qdevice_host.sh", script.read_text())
    witness.run("sh /root/qdevice_host.sh").check()

    for action in ("apply", "verify"):
        with workstation.begin("run", action) as process:
            output, _ = process.communicate(timeout=1800)
        assert process.returncode == 0, output
    assert "Cluster complete" in output
    witness.run("sh /root/qdevice_host.sh verify").check()
    for node in nodes.node.values():
        assert "Quorate Qdevice" in node.run("pvecm status").check().stdout
        assert "dnsmasq" in node.run("systemctl is-active dnsmasq@guests && ss -H -l -u -p sport = :67").check().stdout
