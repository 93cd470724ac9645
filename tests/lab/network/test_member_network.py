"""A cluster member changes the network of its only corosync link. The real corosync decides whether that is kept."""

import pytest
from helpers.messages import has_script_message
from scripts import support

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.states import formed

pytestmark = pytest.mark.lab

# With the new MTU, ping still works, but corosync's packets are dropped.
HOOK = """#!/bin/sh
rule='ipproto udp dport 5405 blackhole'
ip rule del $rule 2>/dev/null
if [ -e /root/drops ] && grep -q 'mtu 1400' /etc/network/interfaces; then ip rule add $rule; fi
"""


def describe(second_node: str) -> str:
    bridge = '[[node.bridge]]\nname = "vmbr9"\nport = "eth1"\n'
    nodes = [f'{bridge}address = "10.9.0.1/24"', f"{bridge}{second_node}"]
    return description(PVE, nodes, tables='[[link]]\nnetwork = "10.9.0.0/24"\nnumber = 0')


@pytest.mark.target(PVE)
def test_a_member_keeps_only_a_network_on_which_corosync_works(lab: MakeLab) -> None:
    nodes = lab(describe('address = "10.9.0.2/24"'), formed)
    node = nodes["pve2"]
    node.put("/root/hook", HOOK, 0o755)
    node.run(r"touch /root/drops; sed -i '/^iface vmbr9 /a\\tpost-up /root/hook' /etc/network/interfaces").check()

    def change(second_node: str) -> support.Run:
        nodes.rebuild(describe(second_node))
        result = nodes.call("pve2", "apply", "--only", "bridge", "--confirm-within", "30", timeout=200)
        nodes.until_whole()
        return result

    without_quorum = change('address = "10.9.0.2/24"\nmtu = 1400')
    node.remove("/root/drops")
    working = change('address = "10.9.0.2/24"\nmtu = 1400')
    without_address = change('address = "10.9.0.22/24"\nmtu = 1400')

    assert [run.status for run in (without_quorum, working, without_address)] == [1, 0, 1]
    assert has_script_message(without_quorum.stdout, "switch.quorum"), without_quorum.stdout
    assert has_script_message(without_address.stdout, "switch.link", address="10.9.0.2"), without_address.stdout
