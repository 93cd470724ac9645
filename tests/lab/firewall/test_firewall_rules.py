"""Rules from the web interface, and sshd's port, on one real node. Each test continues the previous one."""

from __future__ import annotations

import json
import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from helpers.awk_support import FIREWALL_CHAINS, run_awk
from scripts import support
from scripts.firewall_support import CLUSTER_FW, ON_TRIAL

from lab import real
from lab.cluster import Lab
from lab.descriptions import description

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("firewall-rules")]

FIREWALL = """
[firewall]
management = ["10.0.0.0/24"]
allow = [ALLOW]
group = [{ name = "base", rule = [
    { type = "in", action = "ACCEPT", macro = "Ping" },
    { type = "in", action = "DROP", macro = "Telnet" },
] }]
rule = [{ type = "group", action = "base" }]
"""
SSH_PORT = '[[file]]\npath = "/etc/ssh/sshd_config.d/10-port.conf"\ncontent = "Port 2222\\n"\n'
SSH = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no root@10.0.0.11"
ADD_RULE = "pvesh create {}/firewall/rules --type in --action ACCEPT --enable 1 {}"
PRINT_MACROS = "use PVE::Firewall; use JSON; print encode_json(scalar PVE::Firewall::get_macros())"


def describe(allow: str = '"9100/tcp"', files: str = "") -> str:
    return description(real.get_target(), 1, tables=FIREWALL.replace("ALLOW", allow) + files)


def run_step(lab: Lab, command: str, step: str = "firewall") -> support.Run:
    return lab.call("pve1", command, "--only", step)


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    with Lab(describe()) as nodes:
        nodes.apply("pve1").expect(0)
        with ThreadPoolExecutor() as pool:
            applied = pool.submit(run_step, nodes, "apply")
            nodes["pve1"].run(f"{ON_TRIAL}; {SSH} sh /root/pve1.sh confirm", timeout=300).check()
            applied.result().expect(0)
        yield nodes


def test_a_new_rule_fails_verify_only_if_it_changes_a_described_verdict(lab: Lab) -> None:
    node = lab["pve1"]
    node.run(ADD_RULE.format("/cluster", "--macro HTTPS"), timeout=120).check()
    node.run(ADD_RULE.format("/nodes/pve1", "--proto tcp --dport 8080"), timeout=120).check()
    assert "IN HTTPS(ACCEPT)\nGROUP base\nGROUP pvegen-allow\n" in node.read(CLUSTER_FW)
    run_step(lab, "verify").expect(0)

    node.run(ADD_RULE.format("/nodes/pve1", "--proto tcp --dport 20:25 --source 10.9.0.1"), timeout=120).check()
    [fault] = run_step(lab, "verify").expect(1).failure_ids
    assert fault.startswith("firewall.overrides|") and "20:25" in fault


def test_sshd_moves_only_to_a_port_that_is_open(lab: Lab) -> None:
    lab.rebuild(describe(files=SSH_PORT))
    assert run_step(lab, "apply", "files").expect(78).failure_ids == ["firewall.blocks_ssh|port=2222"]
    lab.rebuild(describe('"2222/tcp from 10.0.0.0/24"', SSH_PORT))
    run_step(lab, "apply").expect(0)
    run_step(lab, "check", "files").expect(2)


def test_the_macros_have_the_services_of_proxmox_ve(lab: Lab) -> None:
    def get_number(protocol: str) -> str:
        return protocol if protocol.isdigit() else str(socket.getprotobyname(protocol.replace("icmpv6", "ipv6-icmp")))

    macros = json.loads(lab["pve1"].run(["perl", "-e", PRINT_MACROS], timeout=120).check().stdout)
    real_services = {
        (name.lower(), get_number(rule["proto"]), port)
        for name, rules in macros.items()
        for rule in rules
        if isinstance(rule, dict) and rule.get("sport") != "137"
        for port in ("" if "icmp" in rule["proto"] else rule.get("dport", "")).split(",")
    }
    lines = run_awk(FIREWALL_CHAINS, "BEGIN { for (Name in Macro) print Name, Macro[Name] }").splitlines()
    known_services = {
        (name, service.partition("=")[0], port)
        for name, *services in map(str.split, lines)
        for service in services
        for port in service.partition("=")[2].split(",")
    }
    # These are only in the separate table for IPv6.
    assert known_services ^ real_services == {("ping", "58", ""), ("trcrt", "58", "")}
