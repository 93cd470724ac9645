"""`[packages] install` supplies Debian's corosync-qdevice and dnsmasq in the same `apply` that needs them.

The firewall drops everything else in both directions, so the test also covers its rules for the QDevice and SDN.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from . import addons, real
from .conftest import MakeLab
from .descriptions import PVE, description
from .sdn_support import GUEST_MAC, attach_guest, enable_sdn_reload, request_dhcp_offer
from .updating import offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real]

TABLES = """
[packages]
install = ["corosync-qdevice", "dnsmasq"]
[[service]]
name = "dnsmasq"
state = "stopped"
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
[[sdn.zone]]
zone = "overlay"
type = "vxlan"
peers = ["10.0.0.11", "10.0.0.12"]
[[sdn.vnet]]
vnet = "wide"
zone = "overlay"
tag = 100
[firewall]
management = ["10.0.0.1"]
policy_out = "DROP"
rule = [{ type = "in", action = "ACCEPT", macro = "SSH", source = "+management" }, { type = "in", action = "DROP" }]
"""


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

    for number, node in enumerate(nodes.node.values(), 1):
        # Established connections pass any rule.
        node.run("iptables -S PVEFW-HOST-OUT | tail -n 2 | grep -q DROP && systemctl restart corosync-qdevice").check()
        attach_guest(node, "wide", f"10.2.0.{number}/24")
        node.run("until corosync-qdevice-tool -s | grep -q '^State:.*Connected'; do sleep 1; done", timeout=120).check()
    first = nodes["pve1"]
    first.run("ip netns exec wide ping -c 1 -w 20 10.2.0.2").check()
    attach_guest(first, "web", "10.1.0.2/24")
    first.run(f"echo {GUEST_MAC},10.1.0.100 >>/etc/dnsmasq.d/guests/ethers && systemctl restart dnsmasq@guests").check()
    assert request_dhcp_offer(first, "web") == "10.1.0.100"
