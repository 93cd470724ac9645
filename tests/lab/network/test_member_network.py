"""A cluster member changes the network of its only corosync link. The real corosync decides whether that is kept."""

import pytest
from helpers.messages import has_script_message
from scripts import support

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.states import formed

pytestmark = pytest.mark.lab


def describe(second_node: str) -> str:
    bridge = '[[node.bridge]]\nname = "vmbr9"\nport = "eth1"\n'
    nodes = [f'{bridge}address = "10.9.0.1/24"', f"{bridge}{second_node}"]
    return description(PVE, nodes, tables='[[link]]\nnetwork = "10.9.0.0/24"\nnumber = 0')


@pytest.mark.target(PVE)
def test_a_member_keeps_only_a_network_on_which_corosync_works(lab: MakeLab) -> None:
    nodes = lab(describe('address = "10.9.0.2/24"'), formed)

    def change(second_node: str) -> support.Run:
        nodes.rebuild(describe(second_node))
        result = nodes.call("pve2", "apply", "--only", "bridge", "--confirm-within", "30", timeout=200)
        nodes.until_whole()
        return result

    assert change('address = "10.9.0.2/24"\nmtu = 1400').expect(0).changes > 0
    reverted = change('address = "10.9.0.22/24"\nmtu = 1400').expect(1)
    assert has_script_message(reverted.stdout, "switch.link", address="10.9.0.2"), reverted.stdout
