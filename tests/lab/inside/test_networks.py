"""Networks that built scripts configure, on a kernel with bonds, VLANs and VLAN-aware bridges."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox
from sandbox.waiting import wait_until

from . import actual_network, expected_network
from .cluster import Cluster
from .networks import BRIEF, USUAL, select_networks

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


# Emulation takes minutes for each network, so only some of them get every test.
on_usual_and_brief_networks = pytest.mark.parametrize("cluster", select_networks(*USUAL, *BRIEF), indirect=True)
on_usual_networks = pytest.mark.parametrize("cluster", select_networks(*USUAL), indirect=True)


@pytest.fixture(scope="module")
def cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """The nodes of a network, after the script's network step has run on them."""
    with Cluster(request.param) as made:
        for done in made.call_on_all("apply"):
            done.expect(0)
        yield made


@on_usual_and_brief_networks
def test_apply_brings_up_the_described_network(cluster: Cluster) -> None:
    """`apply` brings up bonds, VLANs and bridges as the description states them."""
    for name in cluster.node:
        cluster.assert_as_described(name)


@on_usual_and_brief_networks
def test_pings_succeed_and_guests_reach_only_allowed_vlans(cluster: Cluster) -> None:
    """Frames, including described jumbo frames, pass bonds, VLANs and bridges. Guests reach only their VLANs."""
    assert cluster.list_failed_pings() == []
    for number, passes in cluster.network.guests.items():
        assert can_guest_reach_switch(cluster.node["pve1"], number, 60 if passes else 4) == passes


@on_usual_networks
def test_bond_survives_the_loss_of_either_cable(cluster: Cluster) -> None:
    """With one cable of a bond unplugged, all addresses stay reachable over the other."""
    links = expected_network.derive_links(cluster.network.text, "pve1")
    for bond in [name for name, link in links.items() if link.get("kind") == "bond"]:
        first, second = (nic for nic, link in links.items() if link["master"] == bond)
        for nic in (first, second):
            cluster.switch.cable("pve1", nic, plugged=False)
            assert not actual_network.read_links(cluster.node["pve1"])[nic]["up"]
            assert cluster.list_failed_pings() == []
            cluster.switch.cable("pve1", nic, plugged=True)
            wait_until_bond_is_healthy(cluster.node["pve1"], bond)


def wait_until_bond_is_healthy(box: Sandbox, bond: str) -> None:
    """Waits until both NICs of a bond are in use. With LACP, they must be in one aggregator with a partner."""

    def is_healthy() -> bool:
        status = box.run(f"cat /proc/net/bonding/{bond}").check().stdout
        return status.count("MII Status: up") == 3 and ("802.3ad" not in status or "Number of ports: 2" in status)

    wait_until(is_healthy, f"both NICs of {bond} are in use")


FAULTS = {
    "lacp-etcnet": ("ip link set eth1 nomaster", "ip link set eth1 master bond0"),
    "lacp": ("ip link set eth3 nomaster", "ip link set eth3 master bond1"),
    "tagged-etcnet": (
        "ip link del vlan60; ip link add link eth2 name vlan60 up type vlan id 61",
        "ip link add vlan60 link bond0 type vlan id 60",
    ),
    "tagged": ("ip link set eth1 nomaster", "ip link set eth1 master bond0"),
    "own": ("ip link set eth1 nomaster", "ip link set eth1 master bond0"),
    "aware": ("ip link set vmbr0 type bridge vlan_filtering 0", "ip link set vmbr0 type bridge vlan_filtering 1"),
}
"""(command that breaks the network, command that `verify` reports as missing), by network kind and, if needed,
manager.
"""


@on_usual_networks
def test_verify_detects_manual_network_changes_and_apply_repairs_them(cluster: Cluster) -> None:
    """`verify` detects and `apply` repairs a NIC outside its bond, a wrong VLAN ID or disabled VLAN filtering."""
    kind = cluster.name.partition("-")[0]
    wrong, missed = FAULTS.get(f"{kind}-{cluster.manager}", FAULTS[kind])
    cluster.node["pve1"].run(wrong).check()
    failures = cluster.call("pve1", "verify").expect(1).tap.failures()
    assert missed in [line for one in failures for line in (one.yaml or {}).get("found", "").splitlines()]
    assert cluster.call("pve1", "apply").expect(0).changes > 0
    cluster.assert_as_described("pve1")


def can_guest_reach_switch(box: Sandbox, number: int, seconds: int) -> bool:
    """Returns whether a guest on vmbr0 in VLAN NUMBER gets a reply from the switch within SECONDS."""
    subnet = number // 10
    box.run("ip link add tap100i0 type veth peer name guest && ip link set tap100i0 master vmbr0 up").check()
    box.run("ip link set guest up && bridge vlan del vid 1 dev tap100i0").check()
    box.run(f"bridge vlan add vid {number} pvid untagged dev tap100i0").check()
    box.run(f"ip addr add 10.{subnet}.0.251/24 dev guest").check()
    answered = box.run(f"ping -c 1 -w {seconds} 10.{subnet}.0.1").status == 0
    box.run("ip link del guest").check()
    return answered


@on_usual_and_brief_networks
def test_apply_again_changes_nothing(cluster: Cluster) -> None:
    """A second `apply` changes nothing."""
    for done in cluster.call_on_all("apply"):
        assert done.expect(0).changes == 0


@on_usual_networks
def test_network_is_as_described_after_a_reboot(cluster: Cluster) -> None:
    """After a reboot the network is as described, and `verify` passes."""
    cluster.reboot()
    for name in cluster.node:
        cluster.assert_as_described(name)
    for done in cluster.call_on_all("verify"):
        done.expect(0)


@on_usual_networks
def test_changed_description_is_applied_to_the_running_network(cluster: Cluster) -> None:
    """A changed bond mode or changed bridge VLANs are applied to a running network."""
    cluster.deploy_scripts(cluster.network.changed_text)
    has_changed_description = cluster.network.changed_text != cluster.network.text
    for done in cluster.call_on_all("apply"):
        assert (done.expect(0).changes > 0) == has_changed_description
    for name in cluster.node:
        cluster.assert_as_described(name)
    assert cluster.list_failed_pings() == []
