"""Tests that rollback removes the address of an interface that apply brought up, and takes it down again."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support

pytestmark = pytest.mark.sandbox


def test_rollback_removes_the_address_of_an_interface_without_auto() -> None:
    """The Proxmox installer lists extra NICs as `iface eth1 inet manual` without `auto`, so `ifreload -a` skips
    them.
    """
    own = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.251/24"\n'
    text = support.ONE.format(target="alt-p11") + own
    nics = {"eth0": ["10.0.0.251/24"], "eth1": []}
    with Sandbox("alt-p11", "pve1", nics=nics, gateway="10.0.0.1", held=["pve-cluster", "pveproxy"]) as box:
        assert "iface eth1 inet manual" in box.read("/etc/network/interfaces")
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box, "--only", "bridge").expect(0)
        assert "10.1.0.251" in box.run("ip -o addr show dev eth1").stdout
        support.run(box, "rollback").expect(0)
        assert "10.1.0.251" not in box.run("ip -o addr show dev eth1").stdout


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["pve-6"])
def test_an_interface_that_was_down_is_down_again_after_rollback(target: str) -> None:
    """The original files do not record this: the installer's `manual` interface is down until something uses it."""
    own = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.251/24"\n'
    text = support.ONE.format(target=target) + own
    nics = {"eth0": ["10.0.0.251/24"], "eth1": []}
    with Sandbox(target, "pve1", nics=nics, gateway="10.0.0.1", held=["pve-cluster", "pveproxy"]) as box:
        box.run("ip link set eth1 down").check()
        before = list_up_interfaces(box)
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box, "--only", "bridge").expect(0)
        assert "eth1" in list_up_interfaces(box)
        support.run(box, "rollback").expect(0)
        assert list_up_interfaces(box) == before


@pytest.mark.weekly
def test_an_interface_that_was_down_is_down_again_after_a_failed_network_change() -> None:
    own = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.251/24"\n'
    text = (
        support.replace_each(support.ONE.format(target="alt-p11"), ('gateway = "10.0.0.1"', 'gateway = "10.0.0.9"'))
        + own
    )
    nics = {"eth0": ["10.0.0.251/24"], "eth1": []}
    with Sandbox("alt-p11", "pve1", nics=nics, gateway="10.0.0.1", held=["pve-cluster", "pveproxy"]) as box:
        box.run("ip link set eth1 down").check()
        before = list_up_interfaces(box)
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box, "--only", "bridge", "--confirm-within", "3").expect(1)
        assert list_up_interfaces(box) == before


def list_up_interfaces(box: Sandbox) -> list[str]:
    """Returns the names of the interfaces that are administratively up."""
    return sorted(
        line.split()[1].rstrip(":").split("@")[0] for line in box.run("ip -o link show up").check().stdout.splitlines()
    )
