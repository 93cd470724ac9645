"""Faults that leave the services of real Proxmox VE running must fail verify, and a restricted pveproxy must pass."""

from __future__ import annotations

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from scripts.scheduled_check_support import inject_drift
from scripts.support import Run

from lab import real, rootfs, states
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import wait_for_service
from lab.node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("hidden faults")]

SECOND_NIC = '[[node.interface]]\nname = "eth1"\naddress = "10.1.0.{}/24"\n'
JOB = '[[backup]]\nid = "nightly"\ntime = "02:00"\nstorage = "local"\n'
RESOURCE = '[[ha.resource]]\nsid = "vm:100"\nstate = "started"\nmax_restart = 0\nmax_relocate = 0\n'
SETTINGS = "/etc/default/pveproxy"
RESTART = "systemctl reset-failed pveproxy; systemctl restart pveproxy"
FAKETIME = "usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1"


def describe(tables: str = "") -> str:
    own = [SECOND_NIC.format(10 + number) for number in (1, 2, 3)]
    return description(real.get_target(), own, network='nameservers = ["10.0.0.53"]', tables=JOB + tables)


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    """Three members that are as described. The tests share them, and each repairs its fault."""
    with Lab(describe(), state=states.state(describe(), states.formed_by_pvecm)) as lab:
        lab.until_whole()
        with ThreadPoolExecutor() as pool:
            for run in pool.map(lab.apply, lab.node):
                run.expect(0)
        yield lab


def verify_step(nodes: Lab, step: str, name: str = "pve1") -> Run:
    return nodes.call(name, "verify", "--only", step)


def list_failures(nodes: Lab, step: str, name: str = "pve1") -> list[str]:
    return verify_step(nodes, step, name).expect(1).failure_ids


def request_status(node: Node, address: str, path: str = "access/domains", options: str = "") -> str:
    """Returns the HTTP status of an API request from this node, or "000" without a response."""
    url = f"https://{address}:8006/api2/json/{path}"
    return node.run(f"curl -s -k -m 8 -o /dev/null -w '%{{http_code}}' {options} {url}").stdout


def test_a_healthy_cluster_passes(nodes: Lab) -> None:
    output = nodes.verify("pve1").expect(0).stdout
    for text in ("pvedaemon responds", "same corosync authkey", "clocks of the online", "has loaded the links"):
        assert text in output


def test_a_frozen_pvedaemon_fails_verify(nodes: Lab) -> None:
    node = nodes["pve1"]
    with inject_drift(node, "systemctl kill -s STOP pvedaemon", "systemctl kill -s CONT pvedaemon"):
        assert request_status(node, "10.0.0.11", "access/ticket", "-d username=root@pam -d password=secret") != "200"
        assert list_failures(nodes, "manager") == ["manager.daemon"]


def test_another_authkey_on_disk_fails_verify(nodes: Lab) -> None:
    key = "/etc/corosync/authkey"
    with inject_drift(nodes["pve3"], f"cp -p {key} /root/key; corosync-keygen", f"mv /root/key {key}"):
        failed = verify_step(nodes, "manager").expect(1)
        assert failed.failure_ids == ["peers.authkey"] and failed.failures[0].endswith(": pve3")
        assert list_failures(nodes, "manager", "pve3") == ["peers.authkey"]


def test_a_clock_that_is_hours_off_fails_verify(nodes: Lab) -> None:
    """libfaketime puts the logins and the script of one node three hours ahead: verify fails there and on a peer."""
    node = nodes["pve3"]
    node.put("/root/libfaketime.so.1", (rootfs.root() / FAKETIME).read_bytes())
    fake = "LD_PRELOAD=/root/libfaketime.so.1 FAKETIME=+3h NO_FAKE_STAT=1"
    with inject_drift(node, f"sed -i '1i export {fake}' /root/.bashrc", "sed -i 1d /root/.bashrc"):
        failed = verify_step(nodes, "manager").expect(1)
        assert failed.failure_ids == ["peers.clock"] and re.search(r"pve3 is 10\d{3} s ahead", failed.stdout)
    # "pvegen=clean" makes the script keep this environment.
    own = node.run(f"pvegen=clean {fake} sh /root/pve3.sh verify --only manager", timeout=120)
    assert own.status == 1 and re.search(r"pve1 is 10\d{3} s behind", own.stdout), own.stdout


def test_a_disabled_backup_job_fails_verify(nodes: Lab) -> None:
    nodes["pve2"].run("pvesh set /cluster/backup/nightly --enabled 0", timeout=120).check()
    try:
        assert list_failures(nodes, "backup") == ["thing.disabled|thing=job/nightly"]
    finally:
        nodes["pve2"].run("pvesh set /cluster/backup/nightly --enabled 1", timeout=120).check()


def test_a_nic_without_a_carrier_and_a_dead_dns_server_fail_verify(nodes: Lab) -> None:
    nodes["pve1"].unplug("eth1")
    nodes.switch.serve_dns()
    try:
        assert list_failures(nodes, "bridge") == ["net.carrier|nic=eth1", "net.nameserver_responds|server=10.0.0.53"]
    finally:
        nodes["pve1"].plug("eth1")
        nodes.serve_dns()


def test_a_link_that_corosync_has_not_loaded_fails_verify(nodes: Lab) -> None:
    """Corosync refuses a file with a second link and a changed address: verify fails until the address is restored."""

    def install(text: str, version: int) -> None:
        text = re.sub(r"config_version: \d+", f"config_version: {version}", text)
        nodes["pve1"].run("cd /etc/pve; cat >corosync.conf.new; mv corosync.conf.new corosync.conf", stdin=text).check()
        nodes.until(lambda: nodes["pve1"].read("/etc/corosync/corosync.conf") == text, "pmxcfs has copied the file")

    original = nodes["pve1"].read("/etc/pve/corosync.conf")
    two_links = re.sub(r"( *)ring0_addr: 10.0.0.(\d+)\n", r"\g<0>\1ring1_addr: 10.1.0.\2\n", original)
    install(two_links.replace("10.0.0.13", "10.0.0.99"), 100)
    try:
        failed = verify_step(nodes, "create").expect(1)
        assert failed.failure_ids == ["links.loaded"]
        assert "pve2: link 1 (10.1.0.12)" in failed.stdout and "pve3: link 0 (10.0.0.99)" in failed.stdout
    finally:
        install(two_links, 101)
    nodes.until(lambda: verify_step(nodes, "create").status == 0, "corosync has loaded the second link")


def test_access_rules_that_exclude_only_the_node_itself_pass(nodes: Lab) -> None:
    node = nodes["pve1"]
    node.put(SETTINGS, 'ALLOW_FROM="10.0.0.12-10.0.0.13"\nDENY_FROM="all"\n')
    with inject_drift(node, RESTART, f"rm {SETTINGS}"):
        assert (request_status(node, "10.0.0.11"), request_status(nodes["pve2"], "10.0.0.11")) == ("000", "200")
        verify_step(nodes, "manager").expect(0)


def test_listen_ip_on_another_address_fails_only_for_the_other_members(nodes: Lab) -> None:
    """LISTEN_IP has another address: the web interface passes, but the other members cannot forward requests to it."""
    node = nodes["pve1"]
    node.put(SETTINGS, 'LISTEN_IP="10.1.0.11"\n')
    with inject_drift(node, RESTART, f"rm {SETTINGS}; {RESTART}"):
        ticket = "perl -MPVE::AccessControl -e 'print PVE::AccessControl::assemble_ticket(q(root@pam))'"
        cookie = f'-b "PVEAuthCookie=$({ticket})"'
        assert request_status(node, "10.1.0.11", "nodes/pve1/time", cookie) == "200"
        assert request_status(nodes["pve2"], "10.0.0.12", "nodes/pve1/time", cookie) == "595"
        failed = verify_step(nodes, "manager").expect(1)
        assert failed.failure_ids == ["peers.api"] and failed.tap.find("the API responds on https://10.1.0.11:8006").ok


def test_an_ha_guest_in_error_fails_verify_until_the_advised_repair(nodes: Lab) -> None:
    node = nodes["pve1"]
    node.run("printf 'memory: 64\\nscsi0: local:100/missing.raw\\n' >/etc/pve/qemu-server/100.conf").check()
    nodes.rebuild(describe(RESOURCE))
    nodes.apply("pve1", "--only", "ha").expect(0)
    wait_for_service(nodes, "vm:100", state="error")
    assert list_failures(nodes, "health", "pve2") == ["ha.error|sid=vm:100"]
    node.run("ha-manager set vm:100 --state disabled", timeout=120).check()
    wait_for_service(nodes, "vm:100", state="stopped")
    assert "ha.error|sid=vm:100" not in verify_step(nodes, "health").failure_ids
    node.run("ha-manager remove vm:100", timeout=120).check()
    nodes.rebuild(describe())


def test_an_offline_member_fails_verify_but_not_apply(nodes: Lab) -> None:
    """A member loses its power: verify fails, and apply succeeds. The member stays off, so this test comes last."""
    nodes["pve3"].cut_power()
    nodes.until(lambda: '"online": 0' in nodes["pve1"].read("/etc/pve/.members"), "pve3 is offline")
    assert nodes.verify("pve1").expect(1).failure_ids == ["watch.up|name=pve3"]
    assert nodes.apply("pve1").expect(0).changes == 0
