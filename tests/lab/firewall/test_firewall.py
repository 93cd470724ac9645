"""The firewall with the real pve-firewall. The tests share two nodes, and each continues where the previous one ended."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import NamedTuple

import pytest
from helpers.messages import has_command_message
from sandbox.waiting import wait_until
from scripts.firewall_support import CLUSTER_FW, GUARD, ON_TRIAL
from scripts.import_cluster_support import PROBE
from scripts.workstation import SSHWorkstation

from lab import real
from lab.cluster import Lab
from lab.descriptions import describe_cluster
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.pve import firewall as known
from pvegen.tables.firewall.model import (
    Firewall,
    FirewallAlias,
    FirewallGroup,
    FirewallIpset,
    FirewallRule,
    NodeFirewall,
)
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("firewall")]

ALL_FILES = f"cat {CLUSTER_FW} /etc/pve/nodes/*/host.fw"
FIREWALL = """
[firewall]
management = ["10.0.0.1"]
policy_out = "DROP"
log_ratelimit = "enable=1,rate=5/second"
alias = [{ name = "Admin", cidr = "10.0.0.1", comment = "Büro" }, { name = "spare", cidr = "192.0.2.1" }]
ipset = [{ name = "Probes", cidr = ["admin", "10.7.0.0/24", "!10.7.0.9", "fd00::/64"] }]
group = [{ name = "Metrics", rule = [{ type = "in", action = "ACCEPT", source = "+probes", proto = "tcp", dport = 9100 }] }]
rule = [
    { type = "group", action = "Metrics" },
    { type = "in", action = "ACCEPT", macro = "SSH", source = "+management" },
    { type = "in", action = "ACCEPT", proto = "icmp", icmp_type = "echo-request" },
    { type = "in", action = "DROP" },
    { type = "out", action = "ACCEPT", dest = "admin" },
]
"""
SECOND_NODE = (
    'firewall.tcpflags = true\nfirewall.rule = [{{ type = "in", action = "REJECT", proto = "tcp", dport = {} }}]\n'
)
LISTEN = "perl -MIO::Socket::INET -e '@s = map IO::Socket::INET->new(LocalPort => $_, Listen => 50), 9100, 9200; sleep'"
SCHEMA = r"""
use PVE::API2; use JSON;
my %found = (macros => [keys %{(PVE::Firewall::get_macros())[0]}]);
for my $call (@ARGV) {
    my (undef, $info) = PVE::API2->find_handler(split(/ /, $call), {});
    $found{$call} = [keys %{$info->{parameters}{properties}}];
}
print encode_json(\%found);
"""


class Site(NamedTuple):
    nodes: Lab
    workstation: SSHWorkstation

    def describe(self, text: str) -> None:
        self.nodes.rebuild(text)
        (self.workstation.folder / "cluster.toml").write_text(text, "utf-8")
        self.workstation.pvegen("build", "--no-lint").check_returncode()

    def can_connect(self, address: str, port: int) -> bool:
        return self.workstation.can_connect(address, port)


def describe(rejected_port: int = 9100) -> str:
    return describe_cluster(real.get_target(), ["", SECOND_NODE.format(rejected_port)], tables=FIREWALL)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with Lab(describe()) as nodes:
        workstation = SSHWorkstation(
            nodes, tmp_path_factory.mktemp("workstation"), lambda number: f"10.0.0.{10 + number}"
        )
        for node in nodes.node.values():
            node.run(f"systemd-run {LISTEN}").check()
        yield Site(nodes, workstation)


@pytest.mark.release
def test_run_apply_enables_the_firewall_and_a_node_joins_despite_a_final_drop(site: Site) -> None:
    targets = [(f"10.0.0.{number}", port) for number in (11, 12) for port in (9100, 9200)]
    assert [site.can_connect(*target) for target in targets] == [True] * 4
    done = site.workstation.pvegen("run", "apply")
    assert done.returncode == 0 and done.stdout.count("has confirmed the firewall change") == 2, done.stdout
    assert [site.can_connect(*target) for target in targets] == [True, False, False, False]
    for node in site.nodes.node.values():
        # It would report each line that it skips.
        assert ".fw" not in node.run("pve-firewall status 2>&1", timeout=120).stdout
    assert "# Büro" in site.nodes["pve1"].read(CLUSTER_FW)


@pytest.mark.release
def test_the_import_has_nothing_to_do_after_proxmox_ve_has_rewritten_the_file(site: Site) -> None:
    nodes = site.nodes
    nodes["pve1"].run("pvesh set /cluster/firewall/options --enable 1", timeout=120).check()
    nodes.call("pve2", "verify", "--only", "firewall").expect(0)
    facts = [parse_facts(name, node.run(PROBE, timeout=120).stdout.encode()) for name, node in nodes.node.items()]
    imported = commented_toml.dump_commented_toml(*import_cluster(facts, get_builtin_targets()))
    assert "[[node.firewall.rule]]" in imported, imported
    assert not has_command_message(imported, "import", "other_thing", thing="firewall"), imported
    nodes.rebuild(imported)
    assert nodes.call("pve1", "check", "--only", "firewall").expect(0).changes == 0


def test_a_rule_that_locks_the_workstation_out_of_another_node_is_reverted(site: Site) -> None:
    before = site.nodes["pve1"].run(ALL_FILES).stdout
    site.describe(describe(rejected_port=22))
    done = site.workstation.pvegen("run", "apply")
    assert done.returncode == 1 and "The new login to pve2 failed" in done.stdout, done.stdout
    assert site.nodes["pve1"].run(ALL_FILES).stdout == before
    wait_until(lambda: site.can_connect("10.0.0.12", 22), "pve2 accepts SSH again", every=1)
    assert not site.can_connect("10.0.0.11", 9200)


def test_a_change_is_reverted_although_corosync_is_cut_and_the_script_was_killed(site: Site) -> None:
    """No description can block corosync, so a rule of iptables does it while the change is on trial."""
    first, blocking_rule = site.nodes["pve1"], "INPUT -p udp -j DROP"
    before = first.run(ALL_FILES).stdout
    site.nodes.rebuild(describe().replace("192.0.2.1", "10.0.0.8/29"))
    first.run("systemd-run --unit applying sh /root/pve1.sh apply --only firewall").check()
    first.run(f"{ON_TRIAL}; systemctl kill -s KILL applying", timeout=300).check()
    for node in site.nodes.node.values():
        node.run(f"iptables -w -I {blocking_rule}").check()
    opened = "iptables -S INPUT | grep -q 5404:5412"
    first.run(f"until {opened}; do sleep 1; done", timeout=60).check()
    for node in site.nodes.node.values():
        node.run(f"while [ -e {GUARD} ]; do sleep 1; done; ! {opened}", timeout=300).check()
    for node in site.nodes.node.values():
        node.run(f"iptables -w -D {blocking_rule}").check()
    assert first.run(ALL_FILES).stdout == before
    assert not site.can_connect("10.0.0.11", 9200)
    site.nodes.until_whole()


def test_an_unconfirmed_change_is_reverted_after_a_power_cut_of_all_nodes(site: Site) -> None:
    nodes = site.nodes
    before = nodes["pve1"].run(ALL_FILES).stdout
    nodes.rebuild(describe(rejected_port=22))
    nodes["pve1"].run("systemd-run sh /root/pve1.sh apply --only firewall --take-back").check()
    nodes["pve1"].run(ON_TRIAL, timeout=300).check()
    assert not site.can_connect("10.0.0.12", 22)
    for node in nodes.node.values():
        node.cut_power()
    nodes.start(*nodes.node)
    for node in nodes.node.values():
        node.run(f"while [ -e {GUARD} ]; do sleep 1; done", timeout=300).check()
    assert nodes["pve1"].run(ALL_FILES).stdout == before
    wait_until(lambda: site.can_connect("10.0.0.12", 22), "pve2 accepts SSH again", every=1)


EXCEPTIONS = {
    "pos": "the order of the tables is the order of the rules",
    "digest": "it only detects concurrent edits",
    "delete": "an option that is not described is left unchanged",
    "rename": "an object is identified by its name",
    "node": "the options of a node are in its own table",
    "group": "the name of a security group is `name`, like that of any other object",
    "nomatch": "such a member of an IP set starts with `!`",
}
"""The parameters of the API that are not keys, with the reason."""


def test_every_parameter_of_the_api_is_a_key_or_an_exception(site: Site) -> None:
    tables = {
        "PUT /cluster/firewall/options": Firewall,
        "PUT /nodes/pve1/firewall/options": NodeFirewall,
        "POST /cluster/firewall/rules": FirewallRule,
        "POST /cluster/firewall/aliases": FirewallAlias,
        "POST /cluster/firewall/ipset": FirewallIpset,
        "POST /cluster/firewall/ipset/probes": FirewallIpset,
        "POST /cluster/firewall/groups": FirewallGroup,
    }
    found = json.loads(site.nodes["pve1"].run(["perl", "-e", SCHEMA, *tables], timeout=120).check().stdout)
    assert set(found["macros"]) == set(known.MACROS)
    for call, table in tables.items():
        parameters = {name.replace("-", "_") for name in found[call]}
        assert parameters and parameters - table.KEYS.keys() - EXCEPTIONS.keys() == set(), call
