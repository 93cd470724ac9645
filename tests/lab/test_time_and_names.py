"""Time servers on the real chrony, and DNS servers and further hosts as the real Proxmox VE reads them."""

from __future__ import annotations

import json

import pytest
from helpers.account_support import format_table
from scripts.plan_support import apply_plan, make_plan

from .conftest import MakeLab
from .container import TIME_SOURCE
from .descriptions import PVE
from .node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real]

# chronyc shortens a name like the first in its usual output.
SERVERS = ["time-server-with-a-long-name.example.org", "10.0.0.6"]
NETWORK = format_table("[network]", nameservers=["10.0.0.53"], extra_hosts=[f"10.0.0.5 {SERVERS[0]}"])
CHRONY, INCLUDED, ONLY_TIME = "/etc/chrony/chrony.conf", "/etc/chrony/conf.d/site.conf", ("--only", "time")


def describe(is_disabled: bool) -> str:
    time = format_table("[time]", servers=SERVERS, disable_other_servers=is_disabled)
    head = f'format = 3\n[cluster]\nname = "lab"\ntarget = "{PVE}"\ndomain = "example.org"\n'
    return head + time + NETWORK + '[[node]]\nname = "pve1"\naddress = "10.0.0.11/24"\n'


def list_time_sources(node: Node) -> set[str]:
    return {line.split(",")[2] for line in node.run("chronyc -c -N sources -a").check().stdout.splitlines()}


def test_a_node_without_nic_uses_only_the_described_time_and_dns_servers(lab: MakeLab) -> None:
    nodes = lab(describe(True))
    node = nodes["pve1"]
    node.run("printf 'search example.org\\nnameserver 10.0.0.1\\n' >/etc/resolv.conf").check()
    before = node.run(f"cat {CHRONY} /etc/resolv.conf").stdout
    node.run(["rm", TIME_SOURCE]).check()
    node.run("echo 'server 10.0.0.7' >/etc/chrony/sources.d/site.sources && systemctl restart chrony").check()
    others = list_time_sources(node)
    assert others == {"2.debian.pool.ntp.org", "10.0.0.7"}

    make_plan(node)
    apply_plan(node).expect(0)
    assert list_time_sources(node) == {*SERVERS}
    nodes.call("pve1", "check").expect(0)
    assert json.loads(node.run("pvesh get /nodes/pve1/dns --output-format json").stdout)["dns1"] == "10.0.0.53"

    node.run(f"echo 'server 10.0.0.8' >{INCLUDED} && systemctl restart chrony").check()
    run = nodes.call("pve1", "verify", *ONLY_TIME).expect(1)
    assert run.failure_ids == ["time.only_described"] and "10.0.0.8" in run.stdout
    node.remove(INCLUDED)

    nodes.rebuild(describe(False))
    nodes.carry("pve1")
    nodes.call("pve1", "apply", *ONLY_TIME).expect(0)
    assert list_time_sources(node) == {*SERVERS, *others}

    nodes.rebuild(describe(True))
    nodes.carry("pve1")
    nodes.call("pve1", "apply", "--take-back", *ONLY_TIME).expect(0)
    nodes.call("pve1", "rollback").expect(0)
    assert list_time_sources(node) == others and node.run(f"cat {CHRONY} /etc/resolv.conf").stdout == before
