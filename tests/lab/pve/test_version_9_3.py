"""What Proxmox VE 9.3 does differently from its predecessors, on one real node. The tests share it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.dead_cluster_support import SCHEDULED_COPIES, render_script
from scripts.plan_support import apply_plan, make_plan

from lab import addons, real
from lab.cluster import Lab
from lab.descriptions import description
from lab.sdn_support import enable_sdn_reload
from lab.updating import offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("version-9-3")]

SCRIPT = "/root/pve1.sh"
QUEUE = "/var/lib/pve-manager/notifications/queue"
ZONES = "".join(format_table("[[sdn.zone]]", zone=name, type="simple") for name in ("dmz", "office"))
GROUP = format_table("[[group]]", name="staff")


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    with Lab(description(real.get_target(), 1)) as lab:
        if not lab["pve1"].exists(QUEUE):
            pytest.skip("needs Proxmox VE 9.3")
        enable_sdn_reload(lab["pve1"])
        lab.apply("pve1").expect(0)
        yield lab


def describe(nodes: Lab, tables: str) -> None:
    nodes.rebuild(description(real.get_target(), 1, tables=tables))


def apply_by_plan(nodes: Lab, tables: str) -> None:
    describe(nodes, tables)
    make_plan(nodes["pve1"], path=SCRIPT)
    apply_plan(nodes["pve1"], path=SCRIPT).expect(0)
    nodes.verify("pve1").expect(0)


def list_faults(nodes: Lab, step: str) -> list[str]:
    return [fault.split("|")[0] for fault in nodes.call("pve1", "verify", "--only", step).failure_ids]


def test_a_notification_worker_that_is_down_fails_verify(nodes: Lab) -> None:
    node = nodes["pve1"]
    node.run("systemctl stop pve-notify-worker").check()
    assert len(list_faults(nodes, "manager")) == 1
    node.run("""perl -MPVE::Notify -e 'PVE::Cluster::cfs_update(); PVE::Notify::info("test", {}, {})'""").check()
    assert list_faults(nodes, "health") == []
    node.run(f"touch -c -d '2 hours ago' {QUEUE}/*").check()
    assert list_faults(nodes, "health") == ["health.notifications"]
    nodes.apply("pve1").expect(0)
    node.run(f'while [ -n "$(ls {QUEUE})" ]; do sleep 0.2; done').check()
    node.run("systemctl disable --now pve-notify-worker").check()
    assert list_faults(nodes, "health") == ["health.notify_worker"]
    node.run("systemctl enable --now pve-notify-worker").check()
    nodes.verify("pve1").expect(0)


def test_a_vnet_takes_only_its_described_permissions_to_another_zone(nodes: Lab) -> None:
    def describe_vnet(zone: str, *, has_permission: bool) -> str:
        permission = format_table("[[acl]]", path=f"/sdn/zones/{zone}/web", roles=["PVESDNUser"], groups=["staff"])
        return ZONES + GROUP + format_table("[[sdn.vnet]]", vnet="web", zone=zone) + permission * has_permission

    apply_by_plan(nodes, describe_vnet("dmz", has_permission=True))
    apply_by_plan(nodes, describe_vnet("office", has_permission=True))
    assert nodes["pve1"].run("grep -o '/sdn/[^:]*' /etc/pve/user.cfg").stdout == "/sdn/zones/office/web\n"
    describe(nodes, describe_vnet("dmz", has_permission=False))
    assert nodes.apply("pve1").expect(78).failure_ids[0].startswith("sdn.moving_permission")
    apply_by_plan(nodes, describe_vnet("dmz", has_permission=False))
    assert "/sdn/" not in nodes["pve1"].read("/etc/pve/user.cfg")


def test_only_a_zone_that_exists_needs_its_dhcp_server(nodes: Lab) -> None:
    node = nodes["pve1"]
    root = real.find_root()
    assert root
    offer_packages(node, *addons.download_packages(root.path, ["dnsmasq"]))
    node.run("apt-get update && apt-get -y install dnsmasq && systemctl disable --now dnsmasq", timeout=300).check()
    tables = format_table("[[sdn.zone]]", zone="lab", type="simple", ipam="pve", dhcp="dnsmasq", nodes=["pve1"])
    tables += format_table("[[sdn.vnet]]", vnet="labnet", zone="lab")
    tables += format_table("[[sdn.subnet]]", subnet="10.9.0.0/24", vnet="labnet", gateway="10.9.0.1")
    apply_by_plan(nodes, ZONES + tables)
    node.run("systemctl stop dnsmasq@lab").check()
    assert list_faults(nodes, "sdn-running") == ["sdn.inactive"]
    apply_by_plan(nodes, ZONES)
    assert node.exists("/etc/dnsmasq.d/lab/10-labnet.conf")


def test_a_zone_with_a_dedicated_vrf_can_be_changed(nodes: Lab) -> None:
    node = nodes["pve1"]
    apply_by_plan(nodes, ZONES)
    node.run("pvesh set /cluster/sdn/zones/office --dedicated-vrf 1").check()
    describe(nodes, ZONES + "mtu = 1400\n")
    nodes.apply("pve1", "--only", "sdn").expect(0)
    options = {line.strip().split(" ")[0] for line in node.read("/etc/pve/sdn/zones.cfg").splitlines()}
    assert {"ct-zone", "dedicated-vrf", "mtu"} <= options
    # The activation would need the kernel's VRF module.
    node.run("pvesh create /cluster/sdn/rollback").check()


def test_postfix_gets_new_and_restored_dns_servers(nodes: Lab) -> None:
    node, copy = nodes["pve1"], "/var/spool/postfix/etc/resolv.conf"
    node.run("systemctl restart postfix").check()
    original = node.read(copy)
    nodes.rebuild(nodes.text.replace("[network]\n", '[network]\nnameservers = ["10.0.0.54"]\n'))
    nodes.apply("pve1", "--only", "bridge").expect(0)
    assert "10.0.0.54" in node.read(copy)
    nodes.call("pve1", "rollback", "--only", "bridge", timeout=300).expect(0)
    assert node.read(copy) == original


def test_a_copy_from_before_a_ca_rotation_is_restored(nodes: Lab, tmp_path: Path) -> None:
    node, date = nodes["pve1"], "2026-12-01T000000Z"
    node.put("/root/dead_cluster.sh", render_script(tmp_path, ["pve1"], SCHEDULED_COPIES))
    folder = f"/var/lib/pvegen/small/copies/{date}"
    node.run("echo 'name: web' >/etc/pve/qemu-server/100.conf").check()
    node.run(f"mkdir -p {folder} && sqlite3 /var/lib/pve-cluster/config.db '.backup {folder}/config.db'").check()
    old_ca = node.read("/etc/pve/pve-root-ca.pem")
    node.run("pvecm ca rotate", timeout=300).check()
    assert node.read("/etc/pve/pve-root-ca.pem") != old_ca
    assert "pvecm ca rotate" in node.run(f"sh /root/dead_cluster.sh restore {date}", timeout=300).check().stdout
    assert node.read("/etc/pve/pve-root-ca.pem") == old_ca
