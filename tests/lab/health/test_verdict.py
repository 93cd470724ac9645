"""The verdict of verify on real Proxmox VE: states that work must pass, and states that do not must fail."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from scripts.import_cluster_support import PROBE
from scripts.support import Run
from scripts.workstation import SSHWorkstation

from lab import real, states
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import guest, wait_for_service
from lab.sdn_support import enable_sdn_reload
from lab.storage_reports import wait_for_new_report, wait_for_report_expiry
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("verdict")]

HA_UNITS = "pve-ha-lrm pve-ha-crm"
SDN = """
[[sdn.zone]]
zone = "simple"
type = "simple"
[[sdn.zone]]
zone = "tagged"
type = "vlan"
bridge = "vmbr0"
[[sdn.vnet]]
vnet = "web"
zone = "simple"
"""


@pytest.fixture(scope="module")
def imported_cluster() -> Iterator[tuple[Lab, str]]:
    """A cluster formed as in the web interface, without DNS, and its imported description. The tests share it."""
    text = description(real.get_target(), 3)
    with Lab(text, state=states.state(text, states.formed_by_pvecm)) as nodes:
        nodes.until_whole()
        facts = [
            parse_facts(name, node.run(PROBE, timeout=120).check().stdout.encode()) for name, node in nodes.node.items()
        ]
        yield nodes, commented_toml.dump_commented_toml(*import_cluster(facts, get_builtin_targets()))


@pytest.fixture(scope="module")
def standalone() -> Iterator[Lab]:
    """One node without a cluster. The tests share it."""
    with Lab(description(real.get_target(), 1)) as nodes:
        yield nodes


def rebuild(imported: tuple[Lab, str], tables: str = "") -> Lab:
    """Give the nodes the scripts of the imported description with these further tables."""
    nodes, text = imported
    nodes.rebuild(f"{text}\n{tables}")
    return nodes


def verify_step(nodes: Lab, name: str, step: str) -> Run:
    return nodes.call(name, "verify", "--only", step)


def test_a_cluster_without_dns_is_healthy(imported_cluster: tuple[Lab, str]) -> None:
    """A cluster formed through the API, whose nodes know only their own names, is imported: verify passes."""
    nodes = rebuild(imported_cluster)
    for name in nodes.node:
        nodes.call(name, "check").expect(0)
        assert nodes.verify(name).expect(0).stdout.count("does not resolve on this node") == 2


def test_wrong_address_in_etc_hosts_fails_verify_and_is_refused_or_corrected(imported_cluster: tuple[Lab, str]) -> None:
    """A wrong address of another node is appended to /etc/hosts: verify fails, and apply refuses or corrects it."""
    nodes = rebuild(imported_cluster)
    original = nodes["pve1"].read("/etc/hosts")
    nodes["pve1"].put("/etc/hosts", f"{original}10.0.0.12 pve2\n10.0.0.99 pve2\n")
    verify_step(nodes, "pve1", "names").expect(1)
    assert "pve2=10.0.0.99" in nodes.apply("pve1").expect(78).failures[0]
    nodes.rebuild(nodes.text.replace('names = "dns"', 'names = "hosts"'))
    nodes.apply("pve1", "--only", "names").expect(0)
    nodes["pve1"].run("echo '10.0.0.99 pve2' >>/etc/hosts").check()
    verify_step(nodes, "pve1", "names").expect(1)
    nodes.apply("pve1", "--only", "names").expect(0)
    assert "10.0.0.99" not in nodes["pve1"].run("getent ahosts pve2").check().stdout
    nodes["pve1"].put("/etc/hosts", original)


def test_deleted_pmxcfs_log_blocks_apply_until_the_advised_repair(
    imported_cluster: tuple[Lab, str], tmp_path: Path
) -> None:
    """SQLite has deleted the log of pmxcfs: run apply fails, and succeeds after the repair that it names."""
    nodes = rebuild(imported_cluster)
    node = nodes["pve1"]
    node.run("sqlite3 /var/lib/pve-cluster/config.db 'PRAGMA quick_check' && echo kept >/etc/pve/later").check()
    assert not node.exists("/var/lib/pve-cluster/config.db-wal")
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    refused = workstation.pvegen("run", "apply")
    assert refused.returncode != 0 and "pve1: apply failed with exit status 78" in refused.stdout, refused.stdout
    assert "Done" not in refused.stdout and "systemctl restart pve-cluster" in refused.stdout
    node.run("cp -r /etc/pve /root/etc-pve && systemctl restart pve-cluster", timeout=120).check()
    nodes.until_whole()
    assert node.read("/etc/pve/later") == "kept\n"
    nodes.apply("pve1").expect(0)


def test_verify_reports_read_only_and_inactive_storages(imported_cluster: tuple[Lab, str]) -> None:
    """A backup storage turns read-only, which pvesm calls active, and a thin pool is missing: verify names both."""
    nodes = rebuild(
        imported_cluster, '[[storage]]\nid = "nas"\ntype = "dir"\npath = "/srv/nas"\ncontent = ["backup"]\n'
    )
    node = nodes["pve1"]
    node.run("mkdir /srv/nas && mount -t tmpfs nas /srv/nas").check()
    nodes.apply("pve1", "--only", "storage").expect(0)
    node.run("mount -o remount,ro /srv/nas && pvesm status --storage nas | grep -w active", timeout=120).check()
    node.run(
        "pvesm add lvmthin missing --vgname none --thinpool data --disable 1 && pvesm set missing --disable 0",
        timeout=120,
    ).check()
    failed = verify_step(nodes, "pve1", "storage").expect(1)
    assert failed.failures == ["storage nas is not writable on this node"]
    assert "also: storage missing is inactive on this node" in verify_step(nodes, "pve1", "health").stdout
    node.run("pvesm remove missing && pvesm remove nas", timeout=120).check()


def test_disabled_ha_services_fail_verify_until_the_advised_repair(imported_cluster: tuple[Lab, str]) -> None:
    """No node runs the HA services: verify fails on a described resource, which starts after the repair that it names."""
    nodes = rebuild(imported_cluster, '[[ha.resource]]\nsid = "vm:100"\nstate = "started"\n')
    for node in nodes.node.values():
        node.run(f"systemctl disable --now {HA_UNITS}", timeout=120).check()
    guest(nodes, "pve1", 100, start=False)
    assert "the HA services are not enabled on pve1 # TODO" in nodes.apply("pve1", "--only", "ha").expect(0).stdout
    for name, node in nodes.node.items():
        [failure] = verify_step(nodes, name, "ha").expect(1).tap.failures()
        node.run(failure.yaml["help"].partition("Run: ")[2], timeout=120).check()
        verify_step(nodes, name, "ha").expect(0)
    wait_for_service(nodes, "vm:100", state="started")
    nodes["pve1"].run("ha-manager remove vm:100", timeout=120).check()


def test_sdn_commit_at_boot_leaves_all_nodes_healthy(imported_cluster: tuple[Lab, str]) -> None:
    """A node's boot raises the SDN version: all nodes stay healthy."""
    nodes = rebuild(imported_cluster, SDN)
    for node in nodes.node.values():
        enable_sdn_reload(node)
    nodes.apply("pve1", "--from", "sdn").expect(0)
    second = nodes["pve2"]
    nodes["pve3"].reboot()
    nodes.until_whole()
    version = "head -n 1 /etc/network/interfaces.d/sdn"
    nodes.until(lambda: nodes["pve3"].run(version).stdout != second.run(version).stdout, "pve3 has committed", 120)
    nodes["pve3"].run("systemctl start pve-sdn-commit", timeout=120).check()
    for name in nodes.node:
        verify_step(nodes, name, "sdn-running").expect(0)


def test_verify_asks_pvesm_only_if_pvestatd_no_longer_reports_a_storage(standalone: Lab) -> None:
    node = standalone["pve1"]
    usb = '[[storage]]\nid = "usb"\ntype = "dir"\npath = "/srv/usb"\ncontent = ["backup"]\nis_mountpoint = true\n'
    standalone.rebuild(description(real.get_target(), 1, tables=usb))
    node.run("mkdir /srv/usb && mount -t tmpfs usb /srv/usb").check()
    standalone.apply("pve1", "--only", "storage").expect(0)
    wait_for_new_report(node, "usb")
    node.run("mount --bind /bin/false $(command -v pvesm)").check()
    try:
        verify_step(standalone, "pve1", "storage").expect(0)
    finally:
        node.run("umount $(command -v pvesm) /srv/usb").check()
    wait_for_report_expiry(node, "usb")
    assert verify_step(standalone, "pve1", "storage").expect(1).failure_ids == ["storage.active|id=usb"]
    node.run("pvesm remove usb && rm -f /etc/pve/pvegen-described", timeout=120).check()


def test_sdn_commit_without_a_reload_fails_verify(standalone: Lab) -> None:
    """A pending SDN change is committed without a reload of this node, as at another node's boot: verify fails."""
    node = standalone["pve1"]
    enable_sdn_reload(node)
    standalone.rebuild(description(real.get_target(), 1, tables=SDN))
    standalone.apply("pve1", "--from", "sdn").expect(0)
    # This reload writes the old configuration again, so only the text of the file shows that it is outdated.
    node.run("pvesh set /cluster/sdn/zones/simple --mtu 1400 && pvesh set /nodes/pve1/network", timeout=120).check()
    commit = "PVE::Cluster::cfs_update(); PVE::Network::SDN::commit_config()"
    node.run(["perl", "-MPVE::Cluster", "-MPVE::Network::SDN", "-e", commit], timeout=120).check()
    assert (
        "the SDN configuration is not active on: pve1"
        in verify_step(standalone, "pve1", "sdn-running").expect(1).stdout
    )


def test_firewall_stays_enabled_after_an_immediate_confirmation(standalone: Lab) -> None:
    """The firewall is confirmed as soon as its prompt appears: it stays on."""
    nodes = standalone
    nodes.rebuild(description(real.get_target(), 1, tables='[firewall]\nmanagement = ["10.0.0.0/24"]\n'))
    node = nodes["pve1"]
    with ThreadPoolExecutor() as pool:
        applied = pool.submit(node.run, "sh /root/pve1.sh apply --only firewall >/root/output", timeout=400)
        node.run("until grep -q -s 'Open a new login' /root/output; do sleep 0.05; done", timeout=400).check()
        assert nodes.call("pve1", "confirm").expect(0).stdout == "The firewall stays enabled.\n"
        applied.result().check()
    verify_step(nodes, "pve1", "firewall").expect(0)
