"""A corosync.conf that is there before pve-cluster first starts: pmxcfs would import it."""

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
"""What corosync 3 comes with on Debian (debian/patches of its package)."""


SOMEBODYS = EXAMPLE.replace("127.0.0.1", "10.0.0.77")
"""Of a cluster that is none of Proxmox VE's."""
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
TAKEN = f"services: {CONF} belongs to a cluster that this node is not in"


@pytest.mark.trap("C2")
def test_it_is_refused_before_pve_cluster_starts(make: Make) -> None:
    box = make(support.P11, held=["pve-cluster", "pveproxy"])
    box.put(CONF, SOMEBODYS)
    before = support.picture(box)
    run = support.apply(box)
    assert run.status == 78 and len(run.failures) == 1 and run.failures[0].startswith(TAKEN), run
    assert f"mv {CONF} /root/" in run.tap.failures()[0].yaml["help"]
    assert support.untouched(before, support.picture(box, skip=[support.LOG])) == []
    box.remove(CONF)
    support.apply(box).expect(0)


def packaged(box: Sandbox, text: str) -> None:
    """The file is the package's, as it was installed."""
    box.put(CONF, text)
    total = hashlib.sha256(text.encode()).hexdigest()
    box.run(
        f"sed -i '\\| {CONF} |d' /var/lib/standin/owned; echo '{total}  {CONF} corosync2' >>/var/lib/standin/owned"
    ).check()


def test_an_example_with_nodes_goes_too(make: Make) -> None:
    box = make(support.ONE.format(target="alt-p8"), held=["pve-cluster", "pveproxy"])
    packaged(box, EXAMPLE)
    support.apply(box, "--only", "stub").expect(0)
    assert not box.exists(CONF)
    support.run(box, "rollback").expect(0)
    assert box.read(CONF) == EXAMPLE


def test_one_that_was_imported_is_led_out_by_the_message(make: Make) -> None:
    """pve-cluster started when it was installed, with the example there."""
    box = make(support.P11, held=["pve-cluster", "pveproxy"])
    box.put(CONF, EXAMPLE)
    box.run("printf '10.0.0.251 pve1\\n' >>/etc/hosts; systemctl start pve-cluster").check()
    refused = support.apply(box).expect(78)
    way_out = refused.tap.find("this node belongs to cluster debian (members: node1").yaml["help"]
    box.run(way_out.partition("then reset this node: ")[2].partition("; then run apply again")[0]).check()
    support.apply(box).expect(0)


def test_that_of_another_cluster_stays(make: Make) -> None:
    """It has no list of nodes, as is usual with multicast; pvecm would write its own over it."""
    box = make(support.P11)
    box.run("printf '10.0.0.251 pve1\\n' >>/etc/hosts; systemctl start pve-cluster").check()
    box.put(CONF, MULTICAST)
    refused = support.apply(box).expect(78)
    assert refused.failures[0].startswith(TAKEN) and box.read(CONF) == MULTICAST
