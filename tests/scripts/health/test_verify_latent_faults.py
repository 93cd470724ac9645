"""verify fails on a node that has lost redundancy or would fail after a reboot, and only then."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message

from scripts import support
from scripts.conftest import Make
from scripts.join_support import wait
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.scheduled_check_support import inject_drift

pytestmark = pytest.mark.sandbox

NEW_CERTIFICATE = """
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pve1 -keyout /tmp/own.key -out /tmp/own.pem 2>/dev/null
cat /tmp/own.key >/etc/pve/local/pveproxy-ssl.key; cat /tmp/own.pem >/etc/pve/local/pveproxy-ssl.pem
"""


@pytest.fixture(scope="module")
def cluster() -> Iterator[Nodes]:
    with Nodes(describe_plain_nodes("alt-p11", 2)) as nodes:
        nodes.form()
        yield nodes


@pytest.mark.weekly
def test_verify_fails_if_pveproxy_has_not_loaded_the_custom_certificate(cluster: Nodes) -> None:
    """The other nodes accept only the custom certificate (PVE/Cluster.pm, get_node_fingerprint)."""
    with inject_drift(cluster["pve1"], NEW_CERTIFICATE, "rm /etc/pve/local/pveproxy-ssl.*; systemctl restart pveproxy"):
        assert cluster.verify("pve1").expect(1).failures == [
            "the web interface presents a certificate that the other nodes do not expect"
        ]
        cluster["pve1"].run("systemctl restart pveproxy").check()
        cluster.verify("pve1").expect(0)


def test_verify_fails_if_the_authkey_on_disk_differs(cluster: Nodes) -> None:
    """A running corosync keeps the key that it has read."""
    key = "/etc/corosync/authkey"
    with inject_drift(cluster["pve2"], f"cp -p {key} /root/key; echo other >>{key}", f"mv /root/key {key}"):
        for name in cluster.node:
            assert cluster.call(name, "verify", "--only", "manager").expect(1).failure_ids == ["peers.authkey"]


@pytest.mark.weekly
def test_access_rules_of_a_member_need_to_admit_only_the_other_members(cluster: Nodes) -> None:
    box, settings = cluster["pve1"], "/etc/default/pveproxy"
    restart = "systemctl reset-failed pveproxy; systemctl restart pveproxy"
    with inject_drift(box, f"echo POLICY=deny >{settings}; {restart}", f"rm {settings}; {restart}"):
        assert cluster.call("pve1", "verify", "--only", "manager").expect(1).failure_ids == ["peers.api"]
        box.run(f"echo ALLOW_FROM=10.0.0.252 >>{settings}; {restart}").check()
        cluster.call("pve1", "verify", "--only", "manager").expect(0)


def test_verify_fails_on_a_missing_backup_disk_and_a_cut_migration_network(cluster: Nodes) -> None:
    box = cluster["pve1"]
    for number, peer in enumerate(cluster.node.values(), 1):
        peer.run(f"ip address add 10.9.0.{number}/24 dev vmbr0").check()
    box.run("""set -e; mkdir /mnt/usb; mount -t tmpfs usb /mnt/usb; echo 'usb /mnt/usb tmpfs nofail' >>/etc/fstab
        printf '\\ndir: usb\\n\\tpath /mnt/usb\\n' >>/etc/pve/storage.cfg
        echo 'migration: secure,network=10.9.0.0/24' >/etc/pve/datacenter.cfg""").check()
    cluster.call("pve1", "verify", "--from", "manager").expect(0)
    breaks = "umount /mnt/usb; ip route add unreachable 10.9.0.2"
    with inject_drift(box, breaks, "rm /etc/pve/datacenter.cfg /etc/pve/storage.cfg"):
        assert cluster.call("pve1", "verify", "--from", "manager").expect(1).failure_ids == [
            "health.migration|name=pve2|network=10.9.0.0/24",
            "health.unmounted|id=usb|path=/mnt/usb",
        ]
        warned = cluster.call("pve1", "apply", "--only", "health").expect(0)
        assert "storage usb would write" in warned.stdout and has_script_message(warned.stdout, "end.apply_fault")
    for number, peer in enumerate(cluster.node.values(), 1):
        peer.run(f"ip address del 10.9.0.{number}/24 dev vmbr0").check()


def test_verify_fails_if_quorum_depends_on_lowered_expected_votes(cluster: Nodes) -> None:
    cluster["pve2"].power_off()
    try:
        wait(cluster["pve1"], "grep -q '\"quorate\": 0' /etc/pve/.members")
        cluster["pve1"].run("pvecm expected 1").check()
        wait(cluster["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        assert cluster.verify("pve1").expect(1).failure_ids == ["cluster.votes", "watch.up|name=pve2"]
        cluster.apply("pve1").expect(0)
    finally:
        cluster["pve2"].boot()
    wait(cluster["pve1"], "! grep -q '\"online\": 0' /etc/pve/.members")
    assert "corosync expects fewer votes than the cluster has" not in cluster.verify("pve1").failures


@pytest.mark.weekly
def test_a_gateway_that_drops_ping_passes_after_an_idle_period(make: Make) -> None:
    """The kernel confirms a stale neighbour only five seconds after it was used (delay_first_probe_time)."""
    box = make(support.ONE.format(target="pve-9"))
    support.apply(box, "--only", "bridge").expect(0)
    box.put("/usr/sbin/ping", '#!/bin/sh\n/usr/bin/ping "$@"\nexit 1\n', 0o755)
    box.run("ping -c 1 10.0.0.1; ip neighbour change 10.0.0.1 dev vmbr0 nud stale").check()
    support.run(box, "verify", "--only", "bridge").expect(0)


def test_verify_fails_on_a_guest_whose_start_at_boot_has_failed(cluster: Nodes) -> None:
    config, tasks = "/etc/pve/nodes/pve1/qemu-server/4711.conf", "/var/log/pve/tasks/index"
    fail = f"""mkdir -p $(dirname {config} {tasks}) && echo 'onboot: 1' >{config}
        printf 'UPID:pve1:00000400:00000800:%08X:qmstart:4711:root@pam: 00000000 no disk\\n' $(date +%s) >>{tasks}"""
    with inject_drift(cluster["pve1"], fail, f"rm {config}"):
        verdict = cluster.call("pve1", "verify", "--only", "health").expect(1)
        assert verdict.failure_ids == ["health.guest_start|guest=4711"]
