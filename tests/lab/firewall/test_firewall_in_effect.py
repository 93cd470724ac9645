"""The firewall of one real node, judged by connections and by the kernel's rules. Each test continues the previous one."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from helpers import workstation
from helpers.runtime_support import read_chapters
from sandbox.waiting import wait_until
from scripts import support
from scripts.firewall_support import CLUSTER_FW, ON_TRIAL
from scripts.import_cluster_support import PROBE

from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("firewall-in-effect")]

NODE, OFFICE, NEIGHBOUR = "10.0.0.11", "10.0.0.1", "10.0.0.77"
STEP = ("--only", "firewall")
# Proxmox VE accepts the host bits, and reports an IP set with them as pending forever.
RENTED_HOST = f"""[OPTIONS]
enable: 1
[ALIASES]
local_network 10.0.0.11/30
office {OFFICE}
[IPSET probes]
192.168.7.1/24
[RULES]
IN SSH(ACCEPT) -source office
IN ACCEPT -source office -p tcp -dport 8006
"""
FIREWALL = '[firewall]\nmanagement = ["10.0.0.8/30"]\n'
# Proxmox VE accepts this rule. iptables rejects it, because the fixture removes its extension for SCTP.
REJECTED_RULE = '[[firewall.rule]]\ntype = "in"\naction = "ACCEPT"\nproto = "sctp"\ndport = 3868\n'
SDN = """
[sdn]
controller = [{ controller = "evpn", type = "evpn", asn = 65000, peers = ["10.0.0.2"] }]
zone = [{ zone = "one", type = "simple", ipam = "pve", dhcp = "dnsmasq" }]
vnet = [{ vnet = "dual", zone = "one" }]
subnet = [{ subnet = "10.1.0.0/24", vnet = "dual", gateway = "10.1.0.1" }, { subnet = "fd01::/64", vnet = "dual", gateway = "fd01::1" }]
"""


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    with Lab(description(real.get_target(), 1)) as nodes:
        nodes.switch.ip(f"address add {NEIGHBOUR}/24 dev sw0")
        nodes["pve1"].run("rm /usr/lib/*/xtables/libxt_sctp.so").check()
        nodes.apply("pve1").expect(0)
        yield nodes


def list_open_ports(lab: Lab, source: str) -> list[int]:
    def can_connect(port: int) -> bool:
        program = f"import socket; socket.create_connection(({NODE!r}, {port}), 3, ({source!r}, 0))"
        words = [*lab.switch.enter(), sys.executable, "-c", program]
        return subprocess.run(words, capture_output=True, check=False).returncode == 0

    return [port for port in (22, 8006) if can_connect(port)]


def describe(lab: Lab, tables: str) -> None:
    """Replaces the description. The objects of earlier tests stay, as if they had been created manually."""
    lab["pve1"].run(f"rm -f /etc/pve/pvegen-described {support.STATE}/mypve/described").check()
    lab.rebuild(description(real.get_target(), 1, tables=FIREWALL + tables))


def read_kernel_rules(lab: Lab) -> str:
    return lab["pve1"].run("{ iptables-save; ip6tables-save; } | grep -e '^-A'").stdout


def run_step(lab: Lab, command: str) -> support.Run:
    return lab.call("pve1", command, *STEP)


def test_an_imported_local_network_keeps_a_neighbour_out(lab: Lab) -> None:
    node = lab["pve1"]
    assert list_open_ports(lab, NEIGHBOUR) == [22, 8006]
    node.run(f"mkdir -p /etc/pve/firewall && cat >{CLUSTER_FW}", stdin=RENTED_HOST).check()
    wait_until(lambda: "PVEFW-HOST-IN" in read_kernel_rules(lab), "the rules are loaded", every=1)
    facts = parse_facts("pve1", node.run(PROBE, timeout=120).stdout.encode())
    lab.rebuild(commented_toml.dump_commented_toml(*import_cluster([facts], get_builtin_targets())))
    assert run_step(lab, "apply").expect(0).changes == 1
    assert f"port 22,8006 is open to: {OFFICE}, 10.0.0.11/30\n" in run_step(lab, "verify").expect(0).stdout
    assert (list_open_ports(lab, OFFICE), list_open_ports(lab, NEIGHBOUR)) == ([22, 8006], [])


def test_a_rule_set_that_iptables_rejects_is_restored_with_the_error(lab: Lab) -> None:
    files, rules = lab["pve1"].read(CLUSTER_FW), read_kernel_rules(lab)
    describe(lab, REJECTED_RULE)
    stopped = run_step(lab, "apply").expect(1).stdout
    assert 'unknown option "--dport"' in stopped, stopped
    assert lab["pve1"].read(CLUSTER_FW) == files
    # As at a boot, the kernel starts without rules.
    lab["pve1"].run("systemctl restart pve-firewall", timeout=120).check()
    wait_until(lambda: sorted(read_kernel_rules(lab).splitlines()) == sorted(rules.splitlines()), "the rules", every=1)
    assert list_open_ports(lab, NEIGHBOUR) == []


def test_a_rule_that_proxmox_ve_skips_is_restored_with_the_error(lab: Lab) -> None:
    files = lab["pve1"].read(CLUSTER_FW)
    describe(lab, '[[firewall.rule]]\ntype = "in"\naction = "ACCEPT"\nsource = "+sdn/missing-all"\n')
    support.edit(lab["pve1"], (" 90 have_guards_reported", " 20 have_guards_reported"))
    stopped = run_step(lab, "apply").expect(1).stdout
    assert "no such ipset 'missing-all'" in stopped, stopped
    assert lab["pve1"].read(CLUSTER_FW) == files


def test_a_broken_firewall_fails_verify_and_can_be_repaired(lab: Lab) -> None:
    node = lab["pve1"]
    node.run(f"sed -i 's/^.RULES.$/&\\nIN ACCEPT -p sctp -dport 3868/' {CLUSTER_FW}").check()
    node.run("systemctl restart pve-firewall", timeout=120).check()
    describe(lab, REJECTED_RULE)
    assert run_step(lab, "verify").expect(1).failure_ids == ["firewall.in_effect"]
    assert list_open_ports(lab, NEIGHBOUR) == [22, 8006]

    describe(lab, REJECTED_RULE + "enable = false\n")
    with ThreadPoolExecutor() as pool:
        applied = pool.submit(run_step, lab, "apply")
        node.run(ON_TRIAL, timeout=300).check()
        node.run("sh /root/pve1.sh confirm").check()
        applied.result().expect(0)
    assert list_open_ports(lab, NEIGHBOUR) == []


def test_the_kernel_accepts_the_rules_for_dns_dhcpv6_and_bfd(lab: Lab) -> None:
    describe(lab, SDN)
    run_step(lab, "apply").expect(0)
    rules = read_kernel_rules(lab)
    for rule in (
        "-s 10.1.0.0/24 -p udp -m udp --dport 53",
        "-s 10.0.0.2/32 -p udp -m udp --dport 3784",
        "-s fe80::/10 -i dual -p udp -m udp --dport 547",
        "-d fe80::/10 -o dual -p udp -m udp --dport 546",
    ):
        assert rule in rules


def test_without_the_alias_verify_names_the_subnet_that_has_access(lab: Lab) -> None:
    lab["pve1"].run(f"sed -i /^local_network/d {CLUSTER_FW}").check()
    assert "10.0.0.0/24 (this node's subnet)" in run_step(lab, "verify").expect(0).stdout
    assert list_open_ports(lab, NEIGHBOUR) == [22, 8006]


@pytest.mark.parametrize(
    ("cidr", "route", "expected"),
    [
        ("172.20.7.11/24", "172.0.0.0/7", "172.20.7.0/24"),
        ("172.20.7.11/24", "172.16.0.0/12", "172.16.0.0/12"),
        ("172.20.7.11/32", "172.20.7.1/32", "127.0.0.0/8"),
        ("fd0a::11/64", "fd00::/64", "fd0a:0000:0000:0000:0000:0000:0000:0000/64"),
    ],
)
def test_the_detected_network_is_that_of_proxmox_ve(lab: Lab, cidr: str, route: str, expected: str) -> None:
    # On a standalone node, Proxmox VE resolves the host name. Each case has its own /etc/hosts.
    functions = workstation.get_renderer().get_runtime("ifupdown2").text + read_chapters("firewall")
    commands = f"""
        node=pve1
        printf '%s pve1\\n' 127.0.1.1 {cidr.partition("/")[0]} >/root/test-hosts
        mount --bind /root/test-hosts /etc/hosts
        ip link add test0 up type bridge
        ip address add {cidr} dev test0
        ip route add {route} dev test0
        pve-firewall localnet | grep -e '^network auto detect: '
        echo "script: $(get_detected_network)"
        ip link delete test0
    """
    done = lab["pve1"].run("unshare -m sh -s", stdin=functions + commands)
    assert done.stdout == f"network auto detect: {expected}\nscript: {expected}\n", done.stderr
