"""With `address = "keep"`, the script refuses a public subnet that the firewall would trust."""

from __future__ import annotations

import pytest
from sandbox import Sandbox, Switch

from scripts import support

pytestmark = pytest.mark.sandbox

TEXT = """format = 3
[cluster]
name = "rented"
target = "pve-9"
domain = "example.org"
[firewall]
management = ["198.51.100.7"]
[[node]]
name = "pve1"
address = "keep"
hosts_address = "203.0.113.5"
nic = "eth0"
"""


def test_kept_public_subnet_is_refused_until_the_alias_exists() -> None:
    with (
        Switch("203.0.113.1/24") as switch,
        Sandbox("pve-9", "pve1", {"eth0": ["203.0.113.5/24"]}, switch=switch) as box,
    ):
        box.put("/etc/hosts", "127.0.0.1 localhost\n203.0.113.5 pve1.example.org pve1\n")
        box.put(support.PLACE, support.build(TEXT)["pve1"], 0o755)
        refused = support.run(box, "apply", "--only", "firewall").expect(78)
        assert "id: firewall.public_subnet|subnet=203.0.113.0/24" in refused.stdout
        assert 'cidr = "203.0.113.5"' in refused.stdout
        assert not box.exists("/etc/pve/firewall/cluster.fw")

        box.run("mkdir -p /etc/pve/firewall").check()
        box.put("/etc/pve/firewall/cluster.fw", "[ALIASES]\nlocal_network 203.0.113.5 # kept\n")
        support.run(box, "check", "--only", "firewall").expect(2)


def test_first_apply_stops_before_the_firewall_once_the_subnet_is_known() -> None:
    """The node's name resolves only after the step that writes /etc/hosts."""
    with (
        Switch("203.0.113.1/24") as switch,
        Sandbox("pve-9", "pve1", {"eth0": ["203.0.113.5/24"]}, switch=switch, gateway="203.0.113.1") as box,
    ):
        box.put(support.PLACE, support.build(TEXT)["pve1"], 0o755)
        stopped = support.apply(box).expect(1)
        assert "id: firewall.public_subnet|subnet=203.0.113.0/24" in stopped.stdout
        assert not box.exists("/etc/pve/firewall/cluster.fw")
