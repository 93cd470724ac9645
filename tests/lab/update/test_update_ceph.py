"""update.sh on real Ceph. The scenarios run in order on one cluster."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from lab import packages, updating
from lab.ceph import CephLab, describe_ceph, start_ceph_cluster
from lab.guest_support import stand_in
from lab.updating import carry, offer_packages, run_all_update_steps, update

pytestmark = [pytest.mark.lab, pytest.mark.target("pve-9"), pytest.mark.xdist_group("ceph-update")]
LOCK = "/etc/pve/pvegen-update"


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[CephLab]:
    """Every node has a monitor and an OSD. Each has a kernel update to install."""
    folder = tmp_path_factory.mktemp("packages")
    old, new = (
        packages.build(folder, "proxmox-kernel-lab", version, {}, {"postinst": "touch /run/reboot-required"})
        for version in "12"
    )
    with start_ceph_cluster(describe_ceph()) as lab:
        for name, node in lab.node.items():
            if not lab.is_real:
                updating.install_initial_packages(node, 9)
            node.put("/root/old.deb", old.read_bytes())
            # Without the node's script beside it, update.sh does not run verify: only its own Ceph checks decide.
            node.run(f"dpkg -i /root/old.deb && rm /run/reboot-required /root/{name}.sh", timeout=300).check()
            offer_packages(node, new)
        stand_in(lab)
        carry(lab)
        lab.wait_until_healthy()
        yield lab


def assert_refused(nodes: CephLab, name: str, reason: str) -> None:
    done = update(nodes, name, "guests")
    assert done.status == 78 and reason in done.stderr, done
    assert not nodes[name].exists(LOCK)


def has_noout(nodes: CephLab) -> bool:
    return "noout" in nodes.ceph("osd", "dump")


def test_update_is_refused_on_ceph_health_err(nodes: CephLab) -> None:
    nodes.ceph("osd", "set-nearfull-ratio", "0.96")
    assert_refused(nodes, "pve2", "Ceph reports HEALTH_ERR")
    nodes.ceph("osd", "set-nearfull-ratio", "0.85")


def test_update_is_refused_without_a_ceph_manager(nodes: CephLab) -> None:
    nodes.stop_daemon("mgr", "pve1")
    assert_refused(nodes, "pve2", "Ceph has no active manager")
    nodes.start_daemons()
    nodes.wait_until_healthy()


def test_update_is_refused_if_a_pool_needs_both_of_its_copies(nodes: CephLab) -> None:
    nodes.ceph("osd", "pool", "set", "guests", "size", "2")
    nodes.ceph("osd", "pool", "set", "guests", "min_size", "2")
    nodes.until(
        lambda: nodes["pve1"].run("ceph osd ok-to-stop osd.1").status != 0, "the manager knows the new size", 120
    )
    nodes.wait_until_healthy()
    assert_refused(nodes, "pve2", "some Ceph data would be unavailable without this node")
    nodes.ceph("osd", "pool", "set", "guests", "min_size", "1")
    nodes.wait_until_healthy()


def test_update_keeps_a_manually_set_noout_flag(nodes: CephLab) -> None:
    nodes.ceph("osd", "set", "noout")
    run_all_update_steps(nodes, "pve2")
    assert not nodes["pve2"].exists(LOCK) and has_noout(nodes)
    assert nodes.read_pg_states() == {"active+clean"}
    nodes.ceph("osd", "unset", "noout")


def test_a_member_without_monitor_or_osd_is_updated(nodes: CephLab) -> None:
    for pool in nodes.ceph("osd", "pool", "ls").split():
        nodes.ceph("osd", "pool", "set", pool, "size", "2")
    nodes.remove_osd("pve3")
    nodes.ceph("osd", "crush", "remove", "pve3")
    nodes.ceph("mon", "remove", "pve3")
    nodes["pve3"].run(
        "systemctl disable --now ceph-mon@pve3 && rm -r /var/lib/ceph/mon/ceph-pve3 /etc/ceph/ceph.conf"
    ).check()
    nodes.wait_until_healthy()
    run_all_update_steps(nodes, "pve3")
    assert not nodes["pve3"].exists(LOCK) and not has_noout(nodes)
