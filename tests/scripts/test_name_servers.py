"""Tests DNS servers on a system where nothing copies them from /etc/network/interfaces to /etc/resolv.conf."""

from __future__ import annotations

import pytest

from . import support
from .conftest import Make

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
SERVERS = ("[network]", '[network]\nnameservers = ["10.0.0.53"]')
NO_RESOLVCONF_FAILURE = "nothing on this node would write the described DNS servers to /etc/resolv.conf"


@pytest.mark.parametrize("name", ["pve-6", "pve-9"])
def test_dns_servers_without_resolvconf_are_refused_before_any_change(make: Make, name: str) -> None:
    text = support.replace_each(support.ONE.format(target=name), SERVERS)
    box = make(text, system=name, held=HELD)
    before = support.take_snapshot(box)
    run = support.apply(box)
    assert run.status == 78 and run.failures == [f"bridge: {NO_RESOLVCONF_FAILURE}"], run
    assert "apt-get install resolvconf" in run.tap.failures()[0].yaml["help"]
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    box.put("/etc/resolv.conf", "nameserver 10.0.0.53\n")
    support.apply(box).expect(0)
    box.switch.serve_dns("10.0.0.53")
    support.verify(box).expect(0)


def test_resolvconf_writes_the_dns_servers_to_resolv_conf(make: Make) -> None:
    box = make(support.replace_each(support.ONE.format(target="alt-p11"), SERVERS), held=HELD)
    assert box.exists("/usr/sbin/resolvconf") or box.exists("/sbin/resolvconf")
    support.apply(box).expect(0)
    assert "nameserver 10.0.0.53" in box.read("/etc/resolv.conf")


OPENRESOLV = """#!/bin/sh
case "$ADDRFAM" in
    inet | inet6) ;;
    *) exit 0 ;;
esac
for server in $IF_DNS_NAMESERVERS; do echo "nameserver $server"; done | resolvconf -a "$IFACE.$ADDRFAM"
"""
"""Behaves like the hook of Debian's openresolv 3.12. ifupdown2 calls it once, with "inet,inet6"."""


@pytest.mark.weekly
def test_a_resolvconf_hook_that_skips_dual_stack_interfaces_is_detected(make: Make) -> None:
    hook = "/etc/network/if-up.d/resolvconf"
    text = support.replace_each(support.ONE.format(target="alt-p11"), SERVERS)
    box = make(text, held=HELD)
    box.put(hook, OPENRESOLV, 0o755)
    support.apply(box, "--only", "bridge").expect(0)
    both = make(support.replace_each(text, ('nic = "eth0"', 'nic = "eth0"\naddress6 = "fd00::251/64"')), held=HELD)
    both.put(hook, OPENRESOLV, 0o755)
    assert support.apply(both, "--only", "bridge").expect(1).failures == [
        "DNS server 10.0.0.53 is missing from /etc/resolv.conf (waited 60 s)"
    ]
    box.remove(hook)
    box.run("sed -i 's/10.0.0.53/10.0.0.1/' /etc/resolv.conf").check()
    assert support.apply(box).expect(78).failures == [f"bridge: {NO_RESOLVCONF_FAILURE}"]
