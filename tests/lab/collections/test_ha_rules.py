"""HA rules that must wait, on real Proxmox VE 9: for a new node, and for the conversion of HA groups."""

from __future__ import annotations

import pytest

from lab.conftest import MakeLab
from lab.descriptions import description
from lab.guest_support import guest
from lab.updating import carry, update

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

WATCHED = description("pve-9", 2) + "[watch]\npatience = 10\n"
RULE = """
[[ha.resource]]
sid = "vm:100"
state = "stopped"
[[ha.rule]]
rule = "ha-group-fast"
type = "node-affinity"
resources = ["vm:100"]
nodes = {}
"""


def test_a_rule_waits_for_the_conversion_of_its_group_and_for_a_new_node(lab: MakeLab) -> None:
    """HA rules wait for their prerequisites, `watch now` does not wait, and update.sh refuses another cluster."""
    nodes = lab(WATCHED)
    pve1 = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    guest(nodes, "pve1", 100, memory=64, start=False)
    # Proxmox VE 8 leaves these files behind.
    pve1.run("mkdir -p /etc/pve/ha").check()
    pve1.run("cat >/etc/pve/ha/groups.cfg", stdin="group: fast\n\tnodes pve1\n").check()
    pve1.run("cat >/etc/pve/ha/resources.cfg", stdin="vm: 100\n\tgroup fast\n\tstate stopped\n").check()
    nodes.rebuild(WATCHED + RULE.format('["pve1"]'))
    converted = nodes.apply("pve1", "--only", "ha").expect(0)
    print(converted.stdout)
    assert converted.changes == 0 and "ha-group-fast" in pve1.read("/etc/pve/ha/rules.cfg")

    nodes.rebuild(WATCHED + RULE.format('["pve1", "pve2"]'))
    assert "once this exists: node/pve2" in nodes.apply("pve1").expect(0).stdout
    nodes.prepare("pve2")
    nodes.join("pve2").expect(0)
    assert nodes.apply("pve1", "--only", "ha").expect(0).changes == 1

    pve1.run("ha-manager set vm:100 --state disabled; systemctl start --no-block pvegen-watch").check()
    nodes.until(lambda: pve1.run("pgrep -x -f 'sleep 10m'").status == 0, "the scheduled check waits", 120)
    pve1.run("systemctl stop pvegen-watch").check()
    manual = pve1.run("sh /root/pve1.sh watch now", timeout=120)
    assert manual.status == 1 and "vm:100 was set to disabled" in manual.stdout

    nodes.rebuild(WATCHED.replace("mypve", "other"))
    carry(nodes)
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "mypve" in refused.stderr
