"""The verdict of verify on a standalone node: faults that leave every unit running, and unusual setups that work."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from scripts import support
from scripts.disks_support import format_pool_table, get_disk_path, install_mock_disks
from scripts.nodes import Nodes, describe_nodes
from scripts.plan_support import make_plan
from scripts.scheduled_check_support import inject_drift

pytestmark = pytest.mark.sandbox

SERVERS = ("10.0.0.53", "10.0.0.54")
SECOND_NIC = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.251/24"\n'
JOB = '[[backup]]\nid = "nightly"\ntime = "02:00"\nstorage = "local"\n'
SETTINGS = "/etc/default/pveproxy"
RESTART = "systemctl reset-failed pveproxy; systemctl restart pveproxy"
A, B, SPARE = (get_disk_path(serial) + "-part1" for serial in "abc")


@pytest.fixture(scope="module")
def nodes() -> Iterator[Nodes]:
    own = SECOND_NIC + format_pool_table("zfs", "tank", "ab", raidlevel="mirror")
    text = describe_nodes("pve-9", [own], network=f"nameservers = {list(SERVERS)}", tables=JOB)
    files = {"/etc/resolv.conf": "".join(f"nameserver {server}\n" for server in SERVERS)}
    with Nodes(text, more_nics={"eth1": []}, files=files) as made:
        install_mock_disks(made["pve1"], "abc")
        made.apply("pve1").expect(0)
        made.verify("pve1").expect(0)
        yield made


def verify_step(nodes: Nodes, step: str) -> support.Run:
    return nodes.call("pve1", "verify", "--only", step)


def test_an_api_that_no_longer_loads_fails_verify(nodes: Nodes) -> None:
    box = nodes["pve1"]
    box.forget_calls()
    verify_step(nodes, "manager").expect(0)
    assert box.calls("pvesh") == []
    damage = "mv /usr/bin/pvesh /root/pvesh; ln -s /bin/false /usr/bin/pvesh"
    with inject_drift(box, damage, "mv /root/pvesh /usr/bin/pvesh"):
        assert verify_step(nodes, "manager").expect(1).failure_ids == ["manager.loads"]
    for _ in range(2):
        verify_step(nodes, "manager").expect(0)
    assert box.calls("pvesh") == [["pvesh", "get", "/version"]]


@pytest.mark.weekly
def test_a_frozen_pvedaemon_fails_verify(nodes: Nodes) -> None:
    pid = nodes["pve1"].read("/run/standin/pids/pvedaemon.service").strip()
    with inject_drift(nodes["pve1"], f"kill -STOP {pid}", f"kill -CONT {pid}"):
        assert verify_step(nodes, "manager").expect(1).failure_ids == ["manager.daemon"]


@pytest.mark.parametrize(
    "settings",
    [
        'ALLOW_FROM="192.0.2.0/24"\nDENY_FROM="all"\nexport LISTEN_IP=10.1.0.251 # the management network',
        'LISTEN_IP="10.1.0.251"',
        "LISTEN_IP='0.0.0.0'",
        "ALLOW_FROM=192.0.2.0/24\nPOLICY=deny",
    ],
    ids=["both", "address", "wildcard", "policy"],
)
def test_a_restricted_pveproxy_passes_verify_and_apply(nodes: Nodes, settings: str) -> None:
    nodes["pve1"].put(SETTINGS, settings + "\n")
    with inject_drift(nodes["pve1"], RESTART, f"rm {SETTINGS}; {RESTART}"):
        verify_step(nodes, "manager").expect(0)
        nodes.apply("pve1", "--only", "manager").expect(0)


def test_access_rules_do_not_hide_a_frozen_pveproxy(nodes: Nodes) -> None:
    box = nodes["pve1"]
    box.put(SETTINGS, 'DENY_FROM="all"\n')
    pid = "$(cat /run/standin/pids/pveproxy.service)"
    with inject_drift(box, f"{RESTART}; kill -STOP {pid}", f"kill -CONT {pid}; rm {SETTINGS}; {RESTART}"):
        assert verify_step(nodes, "manager").expect(1).failure_ids == ["manager.api|address=10.0.0.251"]


def test_a_described_nic_without_a_carrier_fails_verify_but_not_apply(nodes: Nodes) -> None:
    nodes.switch.cable("pve1", "eth1", plugged=False)
    try:
        assert verify_step(nodes, "bridge").expect(1).failure_ids == ["net.carrier|nic=eth1"]
        assert nodes.apply("pve1", "--only", "bridge").expect(0).changes == 0
    finally:
        nodes.switch.cable("pve1", "eth1", plugged=True)


def test_a_stopped_pve_cluster_is_the_only_failure(nodes: Nodes) -> None:
    with inject_drift(nodes["pve1"], "systemctl stop pve-cluster", "systemctl start pve-cluster"):
        for run in (nodes.verify("pve1"), verify_step(nodes, "backup")):
            assert run.expect(1).failure_ids == ["cluster.down"] and "pvesh create" not in run.stdout


def test_a_dead_dns_server_fails_verify(nodes: Nodes) -> None:
    nodes.switch.serve_dns(SERVERS[0])
    try:
        assert verify_step(nodes, "bridge").expect(1).failure_ids == [f"net.nameserver_responds|server={SERVERS[1]}"]
    finally:
        nodes.serve_dns()


def test_a_backup_job_that_was_disabled_manually_fails_verify(nodes: Nodes) -> None:
    verify_step(nodes, "backup").expect(0)
    enable = "pvesh set /cluster/backup/nightly --schedule 02:00 --storage local --enabled"
    with inject_drift(nodes["pve1"], f"{enable} 0", f"{enable} 1"):
        assert "# id: thing.disabled|thing=job/nightly" in verify_step(nodes, "backup").expect(1).stdout
        assert "\nwarning backup: job/nightly is disabled" in make_plan(nodes["pve1"], "--only", "backup")


def verify_pool(nodes: Nodes, *rows: str, errors: str = "No known data errors") -> support.Run:
    """Runs verify while `zpool status` prints a mirror with these further rows (print_status_config in zpool_main.c)."""
    box = nodes["pve1"]
    table = "".join(
        f"\t{row}\n" for row in ("NAME STATE", "tank ONLINE", "  mirror-0 ONLINE", f"    {A} ONLINE", *rows)
    )
    box.put("/root/status", f"  pool: tank\n state: ONLINE\nconfig:\n\n{table}\nerrors: {errors}\n")
    box.put(
        "/root/zpool", '#!/bin/sh\n[ "$1" != status ] || exec cat /root/status\nexec /root/mock/zpool "$@"\n', 0o755
    )
    swap = "mkdir -p /root/mock && mv /usr/sbin/zpool /root/mock && mv /root/zpool /usr/sbin"
    with inject_drift(box, swap, "mv /root/mock/zpool /usr/sbin"):
        return verify_step(nodes, "disks")


def test_data_errors_of_an_online_zfs_pool_fail_verify(nodes: Nodes) -> None:
    run = verify_pool(nodes, f"    {B} ONLINE", errors="3 data errors, use '-v' for a list")
    assert run.expect(1).failure_ids == ["disks.zfs_data|pool=zfs/tank"]


def test_only_a_zfs_spare_that_is_in_use_fails_verify(nodes: Nodes) -> None:
    verify_pool(nodes, f"    {B} ONLINE", "spares", f"  {SPARE} AVAIL").expect(0)
    rows = (
        "    spare-1 ONLINE",
        f"      {B} ONLINE",
        f"      {SPARE} ONLINE",
        "spares",
        f"  {SPARE} INUSE currently in use",
    )
    run = verify_pool(nodes, *rows)
    assert run.expect(1).failure_ids == [f"disks.zfs_spares|pool=zfs/tank|spares={SPARE}"]
    assert "destroy" not in run.stdout
