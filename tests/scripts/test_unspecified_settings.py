"""What a description does not say is neither compared nor changed; what is taken out of it stays as it is."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.nodes import description

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
SERVERS = '[time]\nservers = ["10.0.0.9"]\n'


def alone(target: str, *, timezone: bool, servers: bool) -> str:
    text = support.ONE.format(target=target)
    text = text if timezone else support.changed(text, ('timezone = "Europe/Moscow"\n', ""))
    return text + SERVERS if servers else text


def zone(box: Sandbox) -> str:
    return box.run("readlink -f /etc/localtime; cat /etc/timezone /etc/sysconfig/clock 2>/dev/null; :").stdout


@pytest.mark.ci
def test_time_zone_and_servers(make: Make) -> None:
    box = make(alone("pve-9", timezone=True, servers=True), held=HELD)
    support.apply(box, "--only", "time").expect(0)
    described, servers = zone(box), box.read("/etc/chrony/chrony.conf")
    assert "Europe/Moscow" in described and "server 10.0.0.9 iburst" in servers
    # The installer of Proxmox VE 9 writes no /etc/timezone, and neither do we.
    assert not box.exists("/etc/timezone")

    box.put(support.PLACE, support.build(alone("pve-9", timezone=False, servers=False))["pve1"], 0o755)
    for call in ("check", "apply", "verify"):
        assert "zoneinfo" not in support.run(box, call, "--only", "time").expect(0).stdout
    assert (zone(box), box.read("/etc/chrony/chrony.conf")) == (described, servers)


def test_a_time_zone_that_somebody_has_set(make: Make) -> None:
    box = make(alone("alt-p8", timezone=False, servers=False), held=HELD)
    box.run("ln -sf /usr/share/zoneinfo/Asia/Omsk /etc/localtime; echo Asia/Omsk >/etc/timezone").check()
    was = zone(box)
    support.apply(box, "--only", "time").expect(0)
    assert zone(box) == was


def corosync(*names: str) -> str:
    nodes = "".join(f"  node {{\n    name: {name}\n    ring0_addr: 10.0.0.25{name[-1]}\n  }}\n" for name in names)
    return f"nodelist {{\n{nodes}}}\ntotem {{\n  cluster_name: mypve\n}}\n"


@pytest.mark.ci
def test_a_member_that_nobody_describes_any_more_is_known_by_its_name(make: Make) -> None:
    box = make(description("alt-p11", 3), held=HELD)
    box.put("/etc/corosync/authkey", "key")
    box.put("/etc/corosync/corosync.conf", corosync("pve1", "pve2", "pve3"))
    support.apply(box, "--only", "names").expect(0)
    box.put(support.PLACE, support.build(description("alt-p11", 2))["pve1"], 0o755)
    assert support.apply(box, "--only", "names").expect(0).changes == 0
    assert "10.0.0.253" in box.run("getent hosts pve3").stdout
    # As `pvecm delnode pve3` leaves it.
    box.put("/etc/corosync/corosync.conf", corosync("pve1", "pve2"))
    support.apply(box, "--only", "names").expect(0)
    assert "pve3" not in box.read("/etc/hosts")
