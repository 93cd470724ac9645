"""HA's handling of guests on a node that reboots or loses power."""

import pytest
from lab.cluster import Lab
from lab.guest_support import (
    add_to_ha,
    guest,
    read_manager_status,
    read_service,
    running,
    set_mock_setting,
    wait_for_service,
)

from .support import ON_CLUSTER, read_lrm_status

pytestmark = ON_CLUSTER


@pytest.fixture
def victim(cluster: Lab) -> str:
    """Returns the name of a node that is not the HA master and runs the HA guest vm:100."""
    guest(cluster, "pve1", 101)
    add_to_ha(cluster, "vm:101")
    name = "pve3" if read_manager_status(cluster["pve1"])["master_node"] == "pve2" else "pve2"
    guest(cluster, name, 100)
    add_to_ha(cluster, "vm:100")
    return name


def test_guests_stay_frozen_until_a_rebooted_node_returns(cluster: Lab, victim: str) -> None:
    """With the default shutdown policy HA never recovers them (PVE::HA::LRM::shutdown_request)."""
    pve1 = cluster["pve1"]
    set_mock_setting(cluster, "ha-fence-delay", 1)
    cluster[victim].run("systemctl reboot")
    cluster[victim].until_down(300)
    cluster.until(lambda: read_manager_status(pve1)["node_status"][victim] == "unknown", "HA misses the node", 120)
    assert read_lrm_status(pve1, victim)["mode"] == "restart"
    fence_time = read_manager_status(pve1)["timestamp"] + (70 if cluster.is_real else 3)
    cluster.until(lambda: read_manager_status(pve1)["timestamp"] > fence_time, "the fence delay has passed", 120)
    assert {"state": "freeze", "node": victim}.items() <= read_service(pve1, "vm:100").items()
    assert f"service vm:100 ({victim}, freeze)" in pve1.run("ha-manager status").stdout
    cluster.start(victim)
    wait_for_service(cluster, "vm:100", state="started", node=victim, running=1)


def test_guests_are_recovered_after_a_power_cut(cluster: Lab, victim: str) -> None:
    set_mock_setting(cluster, "ha-fence-delay", 1)
    cluster[victim].cut_power()
    cluster.until(lambda: any("100" in vmids for vmids in running(cluster).values()), "HA has recovered the guest", 300)
    assert read_service(cluster["pve1"], "vm:100")["node"] != victim


def test_maintenance_mode_persists_across_a_reboot(cluster: Lab, victim: str) -> None:
    pve1 = cluster["pve1"]
    pve1.run(f"ha-manager crm-command node-maintenance enable {victim}").check()
    (other,) = cluster.node.keys() - {"pve1", victim}
    wait_for_service(cluster, "vm:100", state="started", node=other, maintenance_node=victim)
    cluster[victim].run("systemctl reboot")
    cluster[victim].until_down(300)
    stopped = read_lrm_status(pve1, victim)
    assert stopped["mode"] == read_manager_status(pve1)["node_status"][victim] == "maintenance"
    cluster.start(victim)

    def has_reported() -> bool:
        report = read_lrm_status(pve1, victim)
        return report["timestamp"] > stopped["timestamp"] and report["mode"] == "maintenance"

    cluster.until(has_reported, "the LRM is back in maintenance mode", 120)
    wait_for_service(cluster, "vm:100", state="started", node=other, maintenance_node=victim)
