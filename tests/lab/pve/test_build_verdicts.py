"""Compares the build's verdicts with those of Proxmox VE's own Perl code. No node is booted."""

from __future__ import annotations

import json
import random
import subprocess
from itertools import product
from typing import Any

import pytest
from helpers.workstation import describe_small_cluster

from lab import real
from pvegen.describe.load import load_description_text
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.pve.acme import DNS_APIS
from pvegen.pve.ha_rules import Rule, find_conflicts
from pvegen.tables.acme.model import ALIAS, DOMAIN
from pvegen.tables.ceph.model import FS_NAME, POOL_NAME
from pvegen.tables.firewall.kinds import is_usable_rate_limit
from pvegen.tables.storage.kinds import NVME_PORTAL

pytestmark = [pytest.mark.lab, pytest.mark.real]

GUESTS = ["ct:104", "vm:100", "vm:101", "vm:102", "vm:103", "vm:1000", "vm:105"]
NODES = ["pve1", "pve2", "pve3"]
JUDGE_RULES = """
use PVE::HA::Rules; use PVE::HA::Rules::NodeAffinity; use PVE::HA::Rules::ResourceAffinity;
$_->register() for qw(PVE::HA::Rules::NodeAffinity PVE::HA::Rules::ResourceAffinity);
PVE::HA::Rules->init(property_isolation => 1);
sub judge {
    my $rules = PVE::HA::Rules->parse_config("rules.cfg", shift);
    return [sort keys PVE::HA::Rules->check_feasibility($rules, [qw(pve1 pve2 pve3)])->%*];
}
"""
JUDGE_NAMES = """
use PVE::NodeConfig; use PVE::API2::Ceph::Pool; use PVE::API2::Ceph::FS;
my %schemas = (
    domain => { type => "string", format => "pve-acme-domain" },
    alias => { type => "string", format => "pve-acme-alias" },
    pool => PVE::API2::Ceph::Pool->map_method_by_name("createpool")->{parameters}{properties}{name},
    fs => PVE::API2::Ceph::FS->map_method_by_name("createfs")->{parameters}{properties}{name},
);
sub judge {
    my $name = shift;
    return [grep { eval { PVE::JSONSchema::validate($name, $schemas{$_}); 1 } } sort keys %schemas];
}
"""


def judge_with_perl(program: str, inputs: list[Any]) -> list[Any]:
    """Returns what the program's function `judge` returns for each input."""
    root = real.find_root()
    assert root
    frame = "use JSON; local $/; print encode_json([map { judge($_) } decode_json(<STDIN>)->@*]);"
    command = ["chroot", str(root.path), "perl", "-e", program + frame]
    done = subprocess.run(command, input=json.dumps(inputs), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return list(json.loads(done.stdout))


def generate_rules(chance: random.Random) -> list[Rule]:
    rules = []
    for number in range(chance.randint(1, 5)):
        kind = chance.choice(["node", "positive", "negative"])
        nodes = {node: chance.choice([0, 0, 0, 0, 2]) for node in chance.sample(NODES, chance.randint(1, 3))}
        guests = frozenset(chance.sample(GUESTS, chance.choice([1, 2, 2, 2, 2, 2, 3, 4])))
        rules.append(Rule(f"rule{number}", kind, guests, nodes if kind == "node" else {}))
    return rules


def format_rule(rule: Rule) -> str:
    resources = f"\tresources {','.join(sorted(rule.resources))}\n\n"
    if rule.kind != "node":
        return f"resource-affinity: {rule.name}\n\taffinity {rule.kind}\n{resources}"
    nodes = ",".join(f"{node}:{priority}" for node, priority in rule.nodes.items())
    return f"node-affinity: {rule.name}\n\tnodes {nodes}\n{resources}"


def test_the_same_sets_of_ha_rules_are_rejected() -> None:
    if real.get_target() != "pve-9":
        pytest.skip("HA rules need Proxmox VE 9")
    chance = random.Random(1)
    cases = [generate_rules(chance) for _ in range(5000)]
    verdicts = judge_with_perl(JUDGE_RULES, ["".join(map(format_rule, rules)) for rules in cases])
    reasons = set()
    for rules, rejected in zip(cases, verdicts, strict=True):
        conflicts = list(find_conflicts(rules, len(NODES)))
        assert bool(conflicts) == bool(rejected), rules
        assert {rule.name for conflict in conflicts for rule in conflict.rules} <= set(rejected), rules
        reasons |= {conflicts[0].reason} if len(conflicts) == 1 else set()
    assert len(reasons) == 7 and verdicts.count([]) > 500


def test_every_acme_and_ceph_name_that_builds_is_accepted() -> None:
    chance = random.Random(1)
    names = ["".join(chance.choices("aaaB11..-_*:/ ", k=chance.randint(1, 6))) for _ in range(3000)]
    kinds = {"domain": DOMAIN, "alias": ALIAS, "pool": POOL_NAME, "fs": FS_NAME}
    seen = set()
    for name, accepted in zip(names, judge_with_perl(JUDGE_NAMES, names), strict=True):
        ours = {use for use, kind in kinds.items() if is_valid_for_value_type(kind, name)}
        assert ours <= set(accepted), name
        seen |= ours
    assert seen == set(kinds)


def test_every_dns_api_builds() -> None:
    program = "use PVE::ACME::DNSChallenge; sub judge { PVE::ACME::DNSChallenge->properties()->{api}{enum}->@* }"
    assert {"cf", "myapi"} <= set(judge_with_perl(program, [0])) <= DNS_APIS


def judge_formats(modules: str, schema: str, values: list[str]) -> list[bool]:
    """Returns for each value whether it fits a schema, which is given as Perl code."""
    if real.get_target() != "pve-9":
        pytest.skip("these limits need Proxmox VE 9.3")
    uses = "".join(f"use {module};" for module in modules.split())
    judge = f"sub judge {{ eval {{ PVE::JSONSchema::validate(shift, {schema}); 1 }} || 0 }}"
    verdicts = list(map(bool, judge_with_perl(uses + judge, values)))
    assert any(verdicts) and not all(verdicts)
    return verdicts


def test_the_same_log_rate_limits_are_rejected() -> None:
    counts, bursts = (1, 2, 3, 4, 10000, 10001, 99999), ("", ",burst=0", ",burst=1", ",burst=37", ",burst=38", ",burst=10000", ",burst=10001")  # fmt: skip
    rates = ["", *(f",rate={count}/{unit}" for count in counts for unit in ("second", "minute", "hour", "day"))]
    limits = ["".join(parts) for parts in product(("1", "enable=1", "0", "enable=0"), rates, bursts)]
    verdicts = judge_formats("PVE::Firewall", "$PVE::Firewall::cluster_option_properties->{log_ratelimit}", limits)
    assert list(map(is_usable_rate_limit, limits)) == verdicts


def test_the_same_nvme_portals_are_rejected() -> None:
    hosts = "10.0.0.9 10.0.0.256 010.0.0.9 0.0.0.0 224.0.0.1 255.255.255.255 169.254.0.1 nas fd00::9 [fd00::9] [::] [fe80::1] [ff02::1] [::ffff:0.0.0.0] [::ffff:10.0.0.9]"
    portals = [host + port for host in hosts.split() for port in ("", ":0", ":4420", ":65536")]
    verdicts = judge_formats("PVE::Storage", '{ type => "string", format => "pve-storage-nvme-portal" }', portals)
    assert [is_valid_for_value_type(NVME_PORTAL, portal) for portal in portals] == verdicts


SDN_NAMES = {
    "alias": ("VnetPlugin", '[[sdn.zone]]\nzone = "red"\ntype = "simple"\n[[sdn.vnet]]\nvnet = "web"\nzone = "red"'),
    "isis-domain": (
        "Controllers::IsisPlugin",
        '[[sdn.controller]]\ncontroller = "isispve1"\ntype = "isis"\nnode = "pve1"\nisis-ifaces = ["eth1"]\n'
        'isis-net = "49.0001.1921.6800.1002.00"',
    ),
}


@pytest.mark.parametrize("key", SDN_NAMES)
def test_the_same_characters_are_rejected_in_sdn_names(key: str) -> None:
    plugin, table = SDN_NAMES[key]
    names = [f"a{chr(code)}b" for code in range(32, 127)]
    module = f"PVE::Network::SDN::{plugin}"
    verdicts = judge_formats(f"PVE::Network::SDN {module}", f'{module}->properties()->{{"{key}"}}', names)
    head = describe_small_cluster(target="pve-9", nodes=["pve1"])
    for name, is_accepted in zip(names, verdicts, strict=True):
        found = load_description_text("x", f"{head}{table}\n{key} = {json.dumps(name)}\n").diagnostics
        assert (not found) == is_accepted, name
