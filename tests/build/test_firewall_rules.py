"""Tests the firewall rules that the described cluster needs besides management access.

See enable_host_firewall in PVE::Firewall.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation

from pvegen.plan.firewall import plan_firewall_step

FIREWALL = '[firewall]\nmanagement = ["10.0.5.0/24"]\n'
EVPN = '[[sdn.controller]]\ncontroller = "evpn"\ntype = "evpn"\nasn = 65000\npeers = ["10.0.0.1", "10.0.0.2"]\n'


@pytest.mark.parametrize(
    ("tables", "wanted"),
    [
        ('[[sdn.zone]]\nzone = "one"\ntype = "vlan"\nbridge = "vmbr0"\n', []),
        (
            '[[sdn.zone]]\nzone = "one"\ntype = "vxlan"\npeers = ["10.0.0.1", "10.0.0.2"]\n',
            ["-source 10.0.0.1 -p udp -dport 4789", "-source 10.0.0.2 -p udp -dport 4789"],
        ),
        (
            f'{EVPN}[[sdn.zone]]\nzone = "one"\ntype = "evpn"\ncontroller = "evpn"\nvrf-vxlan = 100\nvxlan-port = 4790\n',
            [f"-source 10.0.0.{n} -p {port}" for port in ("tcp -dport 179", "udp -dport 4790") for n in (1, 2)],
        ),
        ('[[sdn.zone]]\nzone = "one"\ntype = "simple"\ndhcp = "dnsmasq"\n', ["-p udp -dport 67"]),
    ],
)
def test_sdn_zones_open_the_ports_that_they_need(tmp_path: Path, tables: str, wanted: list[str]) -> None:
    view = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-9") + FIREWALL + tables, tmp_path
    )
    assert plan_firewall_step(view)["lines"] == [f"IN ACCEPT {rule}" for rule in wanted]
