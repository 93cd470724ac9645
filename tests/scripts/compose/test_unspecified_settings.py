"""Tests that settings that are unspecified, or removed from the description, are neither compared nor changed."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.nodes import describe_nodes

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
SERVERS = '[time]\nservers = ["10.0.0.9"]\n'


def build_description(target: str, *, timezone: bool, servers: bool) -> str:
    text = support.ONE.format(target=target)
    text = text if timezone else support.replace_each(text, ('timezone = "Europe/Moscow"\n', ""))
    return text + SERVERS if servers else text


def read_time_zone(box: Sandbox) -> str:
    return box.run("readlink -f /etc/localtime; cat /etc/timezone /etc/sysconfig/clock 2>/dev/null; :").stdout


@pytest.mark.core
def test_a_deleted_time_zone_stays_and_deleted_servers_wait_for_a_plan(make: Make) -> None:
    box = make(build_description("pve-9", timezone=True, servers=True), held=HELD)
    support.apply(box, "--only", "time").expect(0)
    described, servers = read_time_zone(box), box.read("/etc/chrony/chrony.conf")
    assert "Europe/Moscow" in described and "server 10.0.0.9 iburst" in servers
    # The installer of Proxmox VE 9 writes no /etc/timezone, and neither do we.
    assert not box.exists("/etc/timezone")

    box.put(support.PLACE, support.build(build_description("pve-9", timezone=False, servers=False))["pve1"], 0o755)
    for call, status in (("check", 2), ("apply", 2), ("verify", 1)):
        output = support.run(box, call, "--only", "time").expect(status).stdout
        assert "zoneinfo" not in output and ("time/servers" in output or "time.servers_stay" in output)
    assert (read_time_zone(box), box.read("/etc/chrony/chrony.conf")) == (described, servers)


def test_a_manually_set_time_zone_is_kept_if_none_is_described(make: Make) -> None:
    box = make(build_description("alt-p8", timezone=False, servers=False), held=HELD)
    box.run("ln -sf /usr/share/zoneinfo/Asia/Omsk /etc/localtime; echo Asia/Omsk >/etc/timezone").check()
    was = read_time_zone(box)
    support.apply(box, "--only", "time").expect(0)
    assert read_time_zone(box) == was


def format_corosync_conf(*names: str) -> str:
    nodes = "".join(f"  node {{\n    name: {name}\n    ring0_addr: 10.0.0.25{name[-1]}\n  }}\n" for name in names)
    return f"nodelist {{\n{nodes}}}\ntotem {{\n  cluster_name: mypve\n}}\n"


@pytest.mark.weekly
def test_a_member_removed_from_the_description_resolves_until_it_leaves_the_cluster(make: Make) -> None:
    box = make(describe_nodes("alt-p11", 3), held=HELD)
    box.put("/etc/corosync/authkey", "key")
    box.put("/etc/corosync/corosync.conf", format_corosync_conf("pve1", "pve2", "pve3"))
    support.apply(box, "--only", "names").expect(0)
    box.put(support.PLACE, support.build(describe_nodes("alt-p11", 2))["pve1"], 0o755)
    assert support.apply(box, "--only", "names").expect(0).changes == 0
    assert "10.0.0.253" in box.run("getent hosts pve3").stdout
    # As `pvecm delnode pve3` leaves it.
    box.put("/etc/corosync/corosync.conf", format_corosync_conf("pve1", "pve2"))
    support.apply(box, "--only", "names").expect(0)
    assert "pve3" not in box.read("/etc/hosts")
