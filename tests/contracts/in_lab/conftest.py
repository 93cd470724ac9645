"""The cluster that the contract tests share."""

from collections.abc import Iterator

import pytest
from lab import real, states
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import HA_SERVICES, read_manager_status, running, set_mock_setting, stand_in
from lab.requirements import require_lab

from .support import MOCK_VERSIONS, read_lrm_status

# Files that tests write. They are removed after each test.
HA_FILES = "/etc/pve/ha/rules.cfg /etc/pve/ha/resources.cfg /etc/pve/ha/groups.cfg"
GUEST_FILES = (
    "/etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf /etc/pve/mapping/*.cfg /etc/pve/replication.cfg"
)


@pytest.fixture(scope="package")
def shared_cluster() -> Iterator[Lab]:
    require_lab()
    text = description(real.get_target(), 3)
    with Lab(text, state=states.state(text, states.formed_by_pvecm)) as lab:
        lab.until_whole()
        stand_in(lab)
        set_mock_setting(lab, "ha-command-delay", 0)
        yield lab


@pytest.fixture
def cluster(shared_cluster: Lab, request: pytest.FixtureRequest) -> Iterator[Lab]:
    """Yields the quorate nodes pve1, pve2 and pve3, without guests or HA resources.

    The mocks behave as the version of the test's parameter or marker `target`, by default as the newest. After the
    test, nodes and HA services are started again, and guests, HA configuration and added storages are removed.
    """
    lab = shared_cluster
    target = real.get_scenario_target(request.node) or real.get_target()
    set_mock_setting(lab, "pve-version", f"{MOCK_VERSIONS[target]}/0")
    set_mock_setting(lab, "ha-fence-delay", 60)
    storages = lab["pve1"].run("cat /etc/pve/storage.cfg").stdout
    yield lab
    lab.start(*(name for name, node in lab.node.items() if not node.on))
    for node in lab.node.values():
        node.run(["systemctl", "start", "corosync", "pve-cluster", *HA_SERVICES]).check()
    lab.until_whole()
    _reset_ha(lab)
    for name, vmids in running(lab).items():
        for vmid in vmids:
            lab[name].run(f"qm stop {vmid} --skiplock 2>&1 || pct stop {vmid}").check()
    # After a real VM has ended, `qm cleanup` takes its lock, which would block the next test's VM of the same ID.
    for node in lab.node.values() if lab.is_real else []:
        lab.until(lambda node=node: node.run(["pgrep", "-f", "/qm cleanup"]).status != 0, "qm cleanup has ended", 120)
    lab["pve1"].run(f"rm -f {GUEST_FILES}; cat >/etc/pve/storage.cfg", stdin=storages).check()


def _reset_ha(lab: Lab) -> None:
    pve1 = lab["pve1"]
    pve1.run(f"rm -f {HA_FILES}").check()
    status = read_manager_status(pve1)
    if "disarm" in status:
        pve1.run("ha-manager crm-command arm-ha").check()
    for name, request in status.get("node_request", {}).items():
        if request:
            pve1.run(f"ha-manager crm-command node-maintenance disable {name}").check()

    def is_idle() -> bool:
        status = read_manager_status(pve1)
        modes = {read_lrm_status(pve1, name).get("mode") for name in lab.node}
        states = set(status.get("node_status", {}).values())
        return (
            not status.get("service_status") and "disarm" not in status and states <= {"online"} and modes == {"active"}
        )

    lab.until(is_idle, "HA has no services, and all nodes are online", 240)
