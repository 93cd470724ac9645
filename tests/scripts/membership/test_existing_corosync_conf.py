"""A corosync.conf that exists before pve-cluster first starts, and that pmxcfs would import."""

from __future__ import annotations

import hashlib

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

CONF = "/etc/corosync/corosync.conf"
EXAMPLE = """totem {
  version: 2
  cluster_name: debian
}
nodelist {
  node {
    name: node1
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
"""
"""The example that corosync 3 ships on Debian (debian/patches of its package)."""


FOREIGN_CLUSTER = EXAMPLE.replace("127.0.0.1", "10.0.0.77")
"""The configuration of a cluster that is not a Proxmox VE cluster."""
MULTICAST = """# office: shared addresses
totem {
  version: 2
  interface {
    ringnumber: 0
    bindnetaddr: 10.0.0.0
    mcastaddr: 239.255.1.1
  }
}
quorum {
  provider: corosync_votequorum
  expected_votes: 2
}
"""
FOREIGN_CLUSTER_FAILURE = f"services: {CONF} belongs to a cluster that this node is not in"


@pytest.mark.weekly
@pytest.mark.trap("C2")
def test_a_foreign_corosync_conf_is_refused_before_pve_cluster_starts(make: Make) -> None:
    box = make(support.P11, held=["pve-cluster", "pveproxy"])
    box.put(CONF, FOREIGN_CLUSTER)
    before = support.take_snapshot(box)
    run = support.apply(box)
    assert run.status == 78 and len(run.failures) == 1 and run.failures[0].startswith(FOREIGN_CLUSTER_FAILURE), run
    assert f"mv {CONF} /root/" in run.tap.failures()[0].yaml["help"]
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    box.remove(CONF)
    support.apply(box).expect(0)


def install_packaged_conf(box: Sandbox, text: str) -> None:
    """Writes corosync.conf and registers it as an unmodified file of the package."""
    box.put(CONF, text)
    total = hashlib.sha256(text.encode()).hexdigest()
    box.run(
        f"sed -i '\\| {CONF} |d' /var/lib/standin/owned; echo '{total}  {CONF} corosync2' >>/var/lib/standin/owned"
    ).check()


def test_the_packaged_example_with_a_node_list_is_removed_and_restored(make: Make) -> None:
    box = make(support.ONE.format(target="alt-p8"), held=["pve-cluster", "pveproxy"])
    install_packaged_conf(box, EXAMPLE)
    support.apply(box, "--only", "stub").expect(0)
    assert not box.exists(CONF)
    support.run(box, "rollback").expect(0)
    assert box.read(CONF) == EXAMPLE


@pytest.mark.weekly
def test_the_suggested_commands_remove_an_imported_example(make: Make) -> None:
    """pve-cluster started during its installation, while the example existed."""
    box = make(support.P11, held=["pve-cluster", "pveproxy"])
    box.put(CONF, EXAMPLE)
    box.run("printf '10.0.0.251 pve1\\n' >>/etc/hosts; systemctl start pve-cluster").check()
    refused = support.apply(box).expect(78)
    advice = refused.tap.find("this node belongs to cluster debian (members: node1").yaml["help"]
    box.run(advice.partition("then reset this node: ")[2].partition("; then run apply again")[0]).check()
    support.apply(box).expect(0)


def test_the_corosync_conf_of_a_multicast_cluster_is_refused_and_kept(make: Make) -> None:
    """The file has no node list, as is usual with multicast. pvecm would overwrite it."""
    box = make(support.P11)
    box.run("printf '10.0.0.251 pve1\\n' >>/etc/hosts; systemctl start pve-cluster").check()
    box.put(CONF, MULTICAST)
    refused = support.apply(box).expect(78)
    assert refused.failures[0].startswith(FOREIGN_CLUSTER_FAILURE) and box.read(CONF) == MULTICAST
