"""The syntax check of the ifupdown2 in Proxmox VE 9. With ROOT, these tests run against that root's program."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from sandbox import Machine, Sandbox

from pvegen.shell.library import link_library

pytestmark = pytest.mark.sandbox

EXTRA_FILE = "/etc/network/interfaces.d/extra"
LIST_ERRORS = 'output=$(ifreload -a -s 2>&1); list_interfaces_errors "$?" "$output"'
WORKING_STANZAS = """\
iface unplugged inet manual
auto port bond0 vmbr1 ln_web vxlan_web
iface port inet manual
    mtu 9000
iface bond0 inet manual
    bond-slaves port
    bond-miimon 1000
    mtu 1400
iface vmbr1 inet manual
    bridge_ports bond0
    bridge_fd 0
    mtu 1400
iface ln_web
    link-type veth
    veth-peer-name pr_web
iface vxlan_web
    vxlan-id 100
    vxlan_remoteip 10.0.0.252
"""


@pytest.fixture(scope="module")
def node() -> Iterator[Machine]:
    if real.is_real() and real.get_target() == "pve-9":
        with Lab(description("pve-9", 1)) as lab:
            yield lab["pve1"]
    else:
        with Sandbox("pve-9:iso-lvm", held=["pve-cluster", "pveproxy", "pvedaemon"]) as box:
            yield box


def list_errors(node: Machine) -> list[str]:
    return node.run(link_library(LIST_ERRORS) + LIST_ERRORS).check().stdout.splitlines()


def test_the_installers_bridge_fails_the_check_but_can_be_reloaded(node: Machine) -> None:
    node.put(EXTRA_FILE, "")
    checked = node.run("ifreload -a -s")
    assert checked.status == 1
    assert checked.stderr == 'warning: vmbr0: bridge-fd: value of out range "0": valid attribute range: 2-255\n'
    assert node.run("ifreload -a").status == 0


def test_warnings_about_working_settings_are_known(node: Machine) -> None:
    node.put(EXTRA_FILE, WORKING_STANZAS)
    warnings = node.run("ifreload -a -s").stderr
    subjects = ("bridge-fd", "bond-miimon", "veth-peer-name", "tunnelip", "inherits mtu", "slave mtu")
    assert [subject for subject in subjects if subject not in warnings] == []
    assert list_errors(node) == []


def test_errors_are_listed_even_if_they_are_printed_as_warnings(node: Machine) -> None:
    node.put(EXTRA_FILE, "auto vmbr1\niface vmbr1\n    bridge-ports none\n    bridge-stp maybe\n    hunter2\n")
    syntax, value = list_errors(node)
    assert syntax.startswith(f"error: {EXTRA_FILE}: line") and "hunter2" not in syntax
    assert value.startswith('warning: vmbr1: bridge-stp: invalid value "maybe"')
