"""A network change fails or is interrupted. The node always ends up with the complete old or new network."""

import pytest
from sandbox import diff_trees

from lab.advice import extract_command
from lab.conftest import MakeLab
from lab.descriptions import PVE, TARGETS
from lab.network_change_support import (
    SILENT,
    Administrator,
    apply_in_background,
    assert_no_leftovers,
    has_failed_probe,
    has_new_network,
    has_old_network,
    has_outcome,
    is_idle,
    is_session_alive,
    kill_run,
    read_network,
    run_bridge_step,
    set_gateway_responding,
    snapshot_network_files,
    start_without_bridge,
    use_reachable_gateway,
    use_unreachable_gateway,
)

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)

CONNECT_GUEST = "ip link add tap100i0 type veth peer name guest && ip link set tap100i0 master vmbr0 up"
FIND_GUEST = "ip link show master vmbr0 | grep tap100i0"


@target
def test_unreachable_gateway_restores_the_old_network(lab: MakeLab, target: str) -> None:
    """With an unreachable gateway, the old network is restored in time and an open ssh session survives."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    disk = snapshot_network_files(node)
    with Administrator(nodes) as admin, admin.session() as login:
        use_unreachable_gateway(nodes)
        done = run_bridge_step(nodes, "--confirm-within", "12").expect(1)
        assert "the new network did not pass its test within 12 s; the old one is restored" in str(done.failures)
        assert has_old_network(node) and is_session_alive(login) and admin.can_log_in()
        assert diff_trees(disk, snapshot_network_files(node)) == []
        assert_no_leftovers(node)
        use_reachable_gateway(nodes)
        run_bridge_step(nodes).expect(0)
        assert has_new_network(node) and is_session_alive(login) and admin.can_log_in()
        assert_no_leftovers(node)
    assert run_bridge_step(nodes).expect(0).changes == 0


@target
def test_unplugged_cable_reverts_the_network_change_unless_replugged_in_time(lab: MakeLab, target: str) -> None:
    """A cable unplugged during the change restores the old network. If it is replugged in time, the new one is kept."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    use_unreachable_gateway(nodes)
    with apply_in_background(nodes, "--confirm-within", "20") as done:
        nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
        node.unplug()
        set_gateway_responding(nodes)
    assert done[0].status == 1 and has_old_network(node), done
    assert_no_leftovers(node)
    set_gateway_responding(nodes, responding=False)
    node.plug()
    with apply_in_background(nodes) as done:
        nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
        node.unplug()
        set_gateway_responding(nodes)
        node.plug()
    assert done[0].status == 0 and has_new_network(node, SILENT), done
    assert_no_leftovers(node)


@target
def test_power_cut_before_confirmation_boots_the_old_network(lab: MakeLab, target: str) -> None:
    """After a power cut during the change, the node boots the old network, and the next run applies the new one."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    disk = snapshot_network_files(node)
    use_unreachable_gateway(nodes)
    with apply_in_background(nodes):
        nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
        node.cut_power()
    node.start()
    assert has_old_network(node)
    changes = [c.path for c in diff_trees(disk, snapshot_network_files(node)) if "pvegen" not in c.path]
    assert changes == [] or target == "alt-p8", changes
    use_reachable_gateway(nodes)
    done = run_bridge_step(nodes).expect(0)
    assert "tried to change the network" in done.stdout
    assert has_new_network(node)
    assert_no_leftovers(node)


@target
def test_new_network_survives_a_killed_run_and_a_later_power_cut(lab: MakeLab, target: str) -> None:
    """The new network is tested and kept although the run is killed. It survives a power cut; the next run cleans
    up.
    """
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    use_unreachable_gateway(nodes)
    with Administrator(nodes) as admin:
        with admin.start("exec sh /root/pve1.sh apply --only bridge") as login:
            nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
            kill_run(node)
            login.kill()
        assert not has_outcome(node, "kept")
        set_gateway_responding(nodes)
        nodes.until(lambda: has_outcome(node, "kept"), "the new network is kept")
        assert has_new_network(node, SILENT) and admin.can_log_in()
        node.cut_power()
        node.start()
        assert has_new_network(node, SILENT) and admin.can_log_in()
        done = run_bridge_step(nodes).expect(0)
        assert "An earlier run changed the network" in done.stdout
    assert_no_leftovers(node)
    node.reboot()
    assert has_new_network(node, SILENT)
    assert run_bridge_step(nodes).expect(0).changes == 0


@pytest.mark.target("alt-p8")
def test_apply_finishes_if_its_ssh_session_dies_during_the_network_change(lab: MakeLab) -> None:
    """The ssh session that started the run dies during the network change, and the run still finishes."""
    nodes = start_without_bridge(lab, "alt-p8")
    node = nodes["pve1"]
    use_unreachable_gateway(nodes)
    with Administrator(nodes) as admin:
        with admin.start("sh /root/pve1.sh apply --only bridge", "-tt") as session:
            nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
            session.kill()
        set_gateway_responding(nodes)
        nodes.until(
            lambda: has_new_network(node, SILENT) and is_idle(node), "the run has ended, on the new network", 90
        )
        assert admin.can_log_in()
    # The run itself has survived, not only its detached processes: it has cleaned up.
    assert_no_leftovers(node)
    assert run_bridge_step(nodes).expect(0).changes == 0


@pytest.mark.real
def test_the_ifreload_of_proxmox_keeps_a_guest_connected(lab: MakeLab) -> None:
    nodes = start_without_bridge(lab, PVE)
    node = nodes["pve1"]
    run_bridge_step(nodes).expect(0)
    node.run(CONNECT_GUEST).check()
    use_unreachable_gateway(nodes)
    set_gateway_responding(nodes)
    run_bridge_step(nodes).expect(0)
    node.run(f"{FIND_GUEST} && ip link delete tap100i0").check()
    assert has_new_network(node, SILENT)


@pytest.mark.mock_only
@target
def test_change_of_a_bridge_with_guests_is_refused_and_works_at_the_next_boot(lab: MakeLab, target: str) -> None:
    """Debian's ifreload and etcnet would detach the guest's port. As advised, the change is made at the next boot."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    run_bridge_step(nodes).expect(0)
    node.run(CONNECT_GUEST).check()
    disk, before = snapshot_network_files(node), read_network(node)
    use_unreachable_gateway(nodes)
    set_gateway_responding(nodes)
    done = run_bridge_step(nodes).expect(78)
    assert done.failures == ["bridge: the network change would disconnect guests: tap100i0 on vmbr0"], done
    assert read_network(node) == before and diff_trees(disk, snapshot_network_files(node)) == []
    node.run(FIND_GUEST).check()
    run_bridge_step(nodes, *extract_command(done, "apply --activate reboot").split()[1:]).expect(1)
    assert read_network(node) == before
    node.reboot()
    nodes.until(lambda: has_outcome(node, "kept"), "the new network is kept")
    assert has_new_network(node, SILENT)
    run_bridge_step(nodes).expect(0)
    assert_no_leftovers(node)
