"""The bond and the VLAN of an answer file. parse_answer of pve-installer 9.2.13 accepts these sections."""

from __future__ import annotations

import tomllib
from typing import Any

import pytest

from pvegen import targets
from pvegen.describe.load import load_description_text
from pvegen.tables.install.answers import RootLogin, render_answer_file
from pvegen.tables.install.derivation import derive_installation
from pvegen.tables.install.uplink import needs_untagged_port

DESCRIPTION = """\
format = 3
cluster = { name = "mypve", target = "pve-9", domain = "example.org" }
network = { gateway = "10.0.0.1", nameservers = ["10.0.0.1"] }
install = { country = "de", mailto = "ops@example.org", disks = ["sda"], iso_version = "9.3" }
[[node]]
name = "pve1"
address = "10.0.0.11/24"
"""
FIRST, SECOND = "b4:2e:99:ac:ad:b4", "b4:2e:99:ac:ad:b5"
NAMES = f'install.nic_names = ["lan0={FIRST}", "lan1={SECOND}"]\n'
TAGGED = "address_vlan = 10\n"
VLAN = {"vlan": {"vid": 10}}
LACP = {"mode": "802.3ad", "hash-policy": "layer2+3"}


def describe_bond(*nics: str, name: str = "bond0", nic: str = "", keys: str = 'mode = "802.3ad"') -> str:
    return f'nic = "{nic or name}"\nbond = [{{ name = "{name}", nics = {list(nics)}, {keys} }}]\n'


# The node's keys, the sections of its answer file, and whether the switch port must work without a VLAN or LACP.
CASES: dict[str, tuple[str, dict[str, Any], bool]] = {
    "plain NIC": ('nic = "eno1"', {}, False),
    "VLAN": (f'{TAGGED}nic = "eno1"', VLAN, False),
    "MAC addresses": (
        TAGGED + describe_bond(FIRST, SECOND),
        VLAN | {"bond": LACP | {"members": [FIRST, SECOND]}},
        False,
    ),
    "pinned names": (
        NAMES + describe_bond("lan0", "lan1", keys='primary = "lan1"'),
        {"bond": {"mode": "active-backup", "primary-interface": SECOND, "members": [FIRST, SECOND]}},
        False,
    ),
    "similar names": (
        describe_bond("enp1s0f0", "enp1s0f1"),
        {"bond": LACP | {"filter": {"INTERFACE": "enp1s0f[01]"}}},
        False,
    ),
    "names whose pattern would match more": (describe_bond("enp1s0f0", "enp2s0f1"), {}, True),
    "names of unequal length": (describe_bond("eth1", "eth10"), {}, True),
    "names would unbind the file from its machine": (f'mac = "{FIRST}"\n{describe_bond("eno1", "eno2")}', {}, True),
    "a name and a MAC address": (describe_bond(FIRST, "eno2"), {}, True),
    "another bond name": (TAGGED + describe_bond("eno1", "eno2", name="bond1"), VLAN, True),
    "another bridge name": (f'{TAGGED}bridge_name = "vmbr1"\n{describe_bond("eno1", "eno2")}', {}, True),
    "no bridge": (f'{TAGGED}address_on = "nic"\n{describe_bond("eno1", "eno2")}', {}, True),
    "nested VLANs": (f'{TAGGED}nic = "eno1.20"\nvlan = [{{ parent = "eno1", id = 20 }}]', {}, True),
    "VLAN 1": ('address_vlan = 1\nnic = "eno1"', {}, True),
    "VLAN below the bridge": (
        describe_bond("eno1", "eno2", nic="bond0.10") + 'vlan = [{ parent = "bond0", id = 10 }]',
        {},
        True,
    ),
}


def render_network(text: str) -> tuple[dict[str, Any], bool]:
    """Returns the answer file's [network], and whether `pvegen answer` warns of the switch port."""
    loaded = load_description_text("cluster.toml", text)
    assert loaded.view is not None, [diagnostic.code for diagnostic in loaded.diagnostics]
    view, node = loaded.view, loaded.view.nodes[0]
    answers = render_answer_file(view, targets.load_builtin_target("pve-9"), node, RootLogin("hash", []))
    return tomllib.loads(answers)["network"], needs_untagged_port(node, derive_installation(view, node))


@pytest.mark.parametrize(("keys", "sections", "warns"), CASES.values(), ids=CASES)
def test_the_installer_gets_only_the_layouts_that_it_sets_up_as_described(
    keys: str, sections: dict[str, Any], warns: bool
) -> None:
    network, is_warned = render_network(DESCRIPTION + keys)
    assert {name: network[name] for name in ("bond", "vlan") if name in network} == sections
    assert ("filter" in network) != ("bond" in network)
    assert is_warned == warns


@pytest.mark.parametrize(("version", "is_written"), [("", False), ("9.2", False), ("9.10", True)])
def test_an_iso_that_may_be_older_gets_neither_section(version: str, is_written: bool) -> None:
    text = DESCRIPTION.replace(', iso_version = "9.3"', version and f', iso_version = "{version}"')
    network, is_warned = render_network(text + TAGGED + describe_bond(FIRST, SECOND))
    assert ("bond" in network, "vlan" in network, not is_warned) == (is_written,) * 3
