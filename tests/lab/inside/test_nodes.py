"""Realistic nodes with VLANs, bonds and VLAN-aware bridges, built and checked with the parts and rules of
tests/nodes.
"""

from __future__ import annotations

import pytest
from nodes.trial import run_trial
from nodes.words import parse_spec
from scripts import support

from .networks import NODES

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


@pytest.mark.parametrize("text", NODES)
def test_node_keeps_its_vlans_bonds_and_vlan_aware_bridges(text: str) -> None:
    """A node keeps its VLANs, bonds and VLAN-aware bridges."""
    outcome = run_trial(parse_spec(text), build=lambda description: support.build(description)["pve1"])
    assert outcome.violations == [], outcome.end
