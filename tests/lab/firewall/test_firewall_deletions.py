"""Deleted rules and blocked addresses, with real connections to one node. Each test continues the previous one."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

import pytest
from sandbox.waiting import wait_until
from scripts.firewall_support import CLUSTER_FW

from lab.cluster import Lab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("firewall-deletions")]

PORTS = (7070, 8080, 8443, 9100, 9200)
LISTEN = "perl -MIO::Socket::INET -e '@s = map IO::Socket::INET->new(LocalPort => $_, Listen => 500), @ARGV; sleep'"
ADD_RULE = "pvesh create /cluster/firewall/rules --type in --enable 1 --proto tcp"
BASE = '[firewall]\nmanagement = ["10.0.0.1"]\nallow = ["9100/tcp from 10.0.0.1"]\n'
RULE = '[[firewall.rule]]\ntype = "in"\naction = "ACCEPT"\nproto = "tcp"\ndport = {}\n'
MORE = """
[firewall]
management = ["10.0.0.1", "10.9.0.0/24"]
allow = ["9100/tcp from 10.0.0.1", "9200/tcp"]
alias = [{ name = "admin", cidr = "10.0.0.1" }]
ipset = [{ name = "admins", cidr = ["admin"] }]
group = [{ name = "web", rule = [{ type = "in", action = "ACCEPT", source = "+admins", macro = "Ping" }] }]

[[firewall.rule]]
type = "group"
action = "web"
"""


class Site(NamedTuple):
    nodes: Lab
    administrator: Administrator

    def describe(self, tables: str) -> None:
        text = description(PVE, 1, tables=tables)
        (self.administrator.folder / "cluster.toml").write_text(text, "utf-8")

    def run(self, status: int, *words: str) -> str:
        """Returns the output as one line."""
        return " ".join(self.administrator.run(status, *words, "--no-lint").stdout.split())

    def run_on_node(self, command: str) -> str:
        return self.nodes["pve1"].run(command, timeout=120).check().stdout

    def list_open_ports(self) -> list[int]:
        return [port for port in PORTS if self.administrator.can_connect("10.0.0.11", port)]


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with Lab(description(PVE, 1)) as nodes:
        found = Site(nodes, Administrator(nodes, tmp_path_factory.mktemp("workstation")))
        found.run_on_node(f"systemd-run {LISTEN} {' '.join(map(str, PORTS))}")
        found.describe(BASE + RULE.format(8080))
        found.run(0, "apply", "--yes")
        found.run_on_node(f"{ADD_RULE} --action ACCEPT --dport 7070")
        yield found


def test_an_edited_rule_replaces_its_old_version_and_an_undescribed_one_stays(site: Site) -> None:
    site.describe(MORE + RULE.format(8443))
    site.run(0, "apply", "--yes", "--allow-removals")
    assert site.list_open_ports() == [7070, 8443, 9100, 9200]


def test_a_reverted_port_closes_at_once_and_the_other_objects_go_with_a_plan(site: Site) -> None:
    site.describe(BASE)
    site.run(4, "apply", "--yes")
    assert site.list_open_ports() == [7070, 8443, 9100]
    site.run(0, "apply", "--yes", "--allow-removals")
    assert site.list_open_ports() == [7070, 9100]
    assert not re.search("admin|web|10[.]9[.]", site.run_on_node(f"cat {CLUSTER_FW} /etc/pve/pvegen-described"))


def test_an_address_that_was_blocked_through_the_api_stays_blocked(site: Site) -> None:
    site.run_on_node(f"{ADD_RULE} --action DROP --source 10.0.0.1 --dport 9000:9999")
    wait_until(lambda: not site.administrator.can_connect("10.0.0.11", 9100), "the rule is loaded", every=1)
    assert "may override a described firewall rule" in site.run(4, "apply", "--yes")
    assert site.list_open_ports() == [7070]
    site.run(0, "pull", "--yes", "--add", "firewall/rule/IN_DROP*")
    assert '"DROP"' in (site.administrator.folder / "cluster.toml").read_text()
    site.run(0, "apply", "--yes")
    assert site.list_open_ports() == [7070]
