"""Real Ceph behind the real pve-firewall, which drops all other traffic in both directions."""

from __future__ import annotations

from pathlib import Path

import pytest
from scripts.firewall_support import CLUSTER_FW
from scripts.workstation import SSHWorkstation

from lab import real
from lab.ceph import NODES, CephLab, describe_ceph, start_ceph_cluster
from lab.descriptions import description

pytestmark = [pytest.mark.lab, pytest.mark.real]

FIREWALL = """
[firewall]
management = ["10.0.0.1"]
policy_out = "DROP"
rule = [{ type = "in", action = "ACCEPT", macro = "SSH", source = "+management" }, { type = "in", action = "DROP" }]
"""
# The ports of `allow` would come after the final DROP, so these are rules, as the refusal advises.
CEPH_RULES = "".join(
    f'{{ type = "{direction}", action = "ACCEPT", {peer} = "10.0.0.0/24", proto = "tcp", dport = "{port}" }}, '
    for direction, peer in (("in", "source"), ("out", "dest"))
    for port in ("3300", "6789", "6800:7300")
)


def apply_firewall(lab: CephLab, folder: Path, text: str) -> None:
    folder.mkdir()
    lab.rebuild(text)
    workstation = SSHWorkstation(lab, folder, lambda number: f"10.0.0.{10 + number}")
    done = workstation.pvegen("run", "apply", "--", "--only", "firewall")
    assert done.returncode == 0 and "has confirmed the firewall change" in done.stdout, done.stdout + done.stderr


def check_that_ceph_reconnects(lab: CephLab) -> None:
    """Established connections pass any rule, so all daemons are restarted."""
    for node in lab.node.values():
        node.run("iptables -S PVEFW-HOST-OUT | tail -n 2 | grep -q DROP").check()
        node.run("systemctl stop 'ceph-mon@*' 'ceph-mgr@*' 'ceph-osd@*'", timeout=120).check()
    lab.start_daemons()
    for name, node in lab.node.items():
        # A write returns once all three OSDs have it.
        node.run(f"rados -c /etc/pve/ceph.conf -p guests put {name} /etc/hostname", timeout=300).check()
    lab.wait_until_healthy()


def test_ceph_keeps_working_whether_or_not_it_is_described(tmp_path: Path) -> None:
    with start_ceph_cluster(describe_ceph()) as lab:
        lab.wait_until_healthy()
        apply_firewall(lab, tmp_path / "described", describe_ceph() + FIREWALL)
        check_that_ceph_reconnects(lab)

        lab["pve1"].run(f"rm {CLUSTER_FW} && rm -f /etc/pve/nodes/*/host.fw").check()
        without_ceph = description(real.get_target(), len(NODES), tables=FIREWALL)
        lab.rebuild(without_ceph)
        refused = lab.apply("pve1", "--only", "firewall").expect(78)
        assert [fault.partition("|")[0] for fault in refused.failure_ids] == ["firewall.ceph"]
        apply_firewall(lab, tmp_path / "undescribed", without_ceph.replace("rule = [", f"rule = [{CEPH_RULES}"))
        check_that_ceph_reconnects(lab)
