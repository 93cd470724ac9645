"""HA verdicts, SDN drafts and the offloading recipe, on a cluster of real Proxmox VE."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from scripts.plan_support import apply_plan, make_plan
from scripts.support import ROOT

from lab import states
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import guest, read_manager_status
from pvegen.shell.library import link_library

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("cluster-health")]

SDN = """
[[sdn.zone]]
zone = "ours"
type = "simple"
nodes = ["pve1", "pve2", "pve3"]
[[sdn.vnet]]
vnet = "web"
zone = "ours"
alias = "{alias}"
[[sdn.subnet]]
subnet = "10.9.0.0/24"
vnet = "web"
dhcp_range = ["start-address=10.9.0.10,end-address=10.9.0.20"]
"""


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    text = description("pve-9", 3)
    with Lab(text, state=states.state(text, states.formed_by_pvecm)) as lab:
        lab.until_whole()
        yield lab


def describe(nodes: Lab, tables: str, name: str = "pve1") -> None:
    nodes.rebuild(description("pve-9", 3, tables=tables))
    nodes.carry(name)


def list_faults(nodes: Lab) -> list[str]:
    return nodes.call("pve1", "verify", "--only", "health").failure_ids


def test_verify_fails_while_ha_cannot_recover_a_guest(nodes: Lab) -> None:
    pve1 = nodes["pve1"]
    guest(nodes, "pve1", 100, memory=64, start=False)
    pve1.run("pvesm add dir disks --path /srv/disks --content images && qm set 100 --scsi0 disks:0.01").check()
    describe(nodes, '[[ha.resource]]\nsid = "vm:100"\nstate = "stopped"\n')
    assert "warning ha: HA cannot recover guest 100" in make_plan(pve1, "--only", "ha")
    apply_plan(pve1, "--only", "ha").expect(0)
    assert list_faults(nodes) == ["health.ha_disk|guest=100|key=scsi0|volume=disks:100/vm-100-disk-0.raw"]
    pve1.run("ha-manager rules add node-affinity home --resources vm:100 --nodes pve1 --strict 1").check()
    assert list_faults(nodes) == []

    def is_in_state(state: str) -> bool:
        return bool(read_manager_status(pve1).get("node_status", {}).get("pve2") == state)

    nodes.until(lambda: is_in_state("online"), "HA has a manager", 120)
    pve1.run("ha-manager crm-command node-maintenance enable pve2").check()
    nodes.until(lambda: is_in_state("maintenance"), "pve2 is in maintenance", 120)
    assert list_faults(nodes) == ["health.ha_maintenance|name=pve2"]
    pve1.run("ha-manager crm-command node-maintenance disable pve2").check()
    nodes.until(lambda: is_in_state("online"), "the maintenance is over", 120)
    pve1.run("ha-manager crm-command disarm-ha freeze").check()
    nodes.until(lambda: "disarm" in read_manager_status(pve1), "HA is disarmed", 120)
    assert list_faults(nodes) == ["health.ha_disarmed"]
    pve1.run("ha-manager crm-command arm-ha").check()
    nodes.until(lambda: "disarm" not in read_manager_status(pve1), "HA is armed", 120)
    assert list_faults(nodes) == []
    pve1.run("ha-manager remove vm:100").check()


def test_the_api_reports_a_storage_that_is_shared_by_its_type(nodes: Lab) -> None:
    nodes["pve1"].run("pvesm add nfs nas --server 127.0.0.1 --export /srv --disable 1").check()
    commands = "is_shared_by_api nas && ! is_shared_by_api local"
    nodes["pve1"].run(link_library(commands) + commands).check()


def test_an_sdn_draft_stays_pending_until_a_described_change_is_activated(nodes: Lab) -> None:
    pve1 = nodes["pve1"]
    for node in nodes.node.values():
        node.run("cd /etc/network; grep -q '^source ' interfaces || echo \"source $PWD/interfaces.d/*\" >>interfaces")
    describe(nodes, SDN.format(alias="The shop"))
    nodes.call("pve1", "apply", "--from", "sdn").expect(0)
    pve1.run("pvesh create /cluster/sdn/zones --zone draft --type simple && touch /etc/pve/sdn/*.cfg").check()
    assert (
        "stay pending: sdn/zones.cfg/draft\n" in nodes.call("pve1", "check", "--only", "sdn-running").expect(0).stdout
    )

    # This leaves the state of a run that was interrupted before the activation.
    describe(nodes, SDN.format(alias="The new shop"))
    nodes.call("pve1", "apply", "--only", "sdn").expect(0)
    assert "\n+sdn/zones.cfg/draft\n" in make_plan(pve1, "--only", "sdn-running")
    apply_plan(pve1, "--only", "sdn-running").expect(0)
    assert "The new shop" in pve1.read("/etc/pve/sdn/.running-config")


def test_the_offloading_recipe_survives_a_reboot_and_is_undone(nodes: Lab) -> None:
    pve1 = nodes["pve1"]
    section = (ROOT / "docs/network.md").read_text("utf-8").partition("offloading\n")[2]
    describe(nodes, section.partition("```toml\n")[2].partition("```")[0].replace("eno1", "eth0"))
    nodes.call("pve1", "apply").expect(0)
    assert "tcp-segmentation-offload: off" in pve1.run("ethtool -k eth0").stdout
    pve1.reboot()
    nodes.until_whole()
    assert "tcp-segmentation-offload: off" in pve1.run("ethtool -k eth0").stdout
    describe(nodes, "")
    nodes.call("pve1", "apply").expect(0)
    assert "tcp-segmentation-offload: on" in pve1.run("ethtool -k eth0").stdout
