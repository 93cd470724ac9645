"""The place of the allowed ports among the rules, and what a plan says when that place changes a rule's effect."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.firewall_text_support import merge, run_chapter

PORT = "IN ACCEPT -source 10.0.0.20 -p tcp -dport 9100"
BLOCK, BLOCK_NAME = "IN DROP -source 10.0.0.20", "firewall/rule/IN_DROP_-source_10.0.0.20"
OWN = "IN ACCEPT -source 10.0.0.12 -p udp -dport 5404:5412"
ENABLED = "[OPTIONS];enable: 1"


def describe_format_2(*ports: str) -> str:
    return f"[group pvegen-allow];@complete;[group pvegen];@complete;{';'.join(ports)}"


def describe_format_3(*ports: str) -> str:
    return f"[group pvegen];@complete;[group pvegen-allow];@complete;{';'.join(ports)}"


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("described", ["", BLOCK])
def test_an_address_that_was_blocked_at_the_top_stays_blocked(described: str, awk: str) -> None:
    wanted = f"{describe_format_3(PORT)};[group pvegen];{OWN};[RULES];{described}"
    present = f"[RULES];{BLOCK};GROUP pvegen;GROUP pvegen-allow;[group pvegen];{OWN};[group pvegen-allow];{PORT}"
    top = [BLOCK, "GROUP pvegen"] if described else ["GROUP pvegen", BLOCK]
    assert merge(wanted, present, awk=awk)["cluster"][:4] == ["[RULES]", *top, "GROUP pvegen-allow"]


def test_the_first_allowed_port_follows_all_rules_and_the_last_one_takes_its_group_along() -> None:
    rules = f"[RULES];IN Ping(ACCEPT);{BLOCK}"
    opened = merge(f"{describe_format_3(PORT)};[RULES];IN Ping(ACCEPT)", rules)
    assert ";".join(opened["cluster"]) == f"{rules};GROUP pvegen-allow;[group pvegen-allow];{PORT}"
    closed = merge(describe_format_3(), ";".join(opened["cluster"]))
    assert ";".join(closed["cluster"]) == rules
    assert "risky" not in opened and "risky" not in closed


@pytest.mark.parametrize("limit", ["", " -i vmbr0"])
def test_the_ports_change_their_group_with_the_format_and_keep_a_limit_to_an_interface(limit: str) -> None:
    new = ";".join(merge(describe_format_3(PORT), f"[RULES];GROUP pvegen{limit};[group pvegen];{PORT}")["cluster"])
    assert new == f"[RULES];GROUP pvegen-allow{limit};[group pvegen-allow];{PORT}"
    assert "change" not in merge(describe_format_3(PORT), new)
    assert "pvegen-allow" not in str(merge(describe_format_2(PORT), new)["cluster"])


def list_warnings(pve: Path, present: str, wanted: str, host: str = "", awk: str = AWKS[0]) -> list[str]:
    files = {"firewall/cluster.fw": f"{ENABLED};{present}", "nodes/pve2/host.fw": host}
    commands = """other_nodes=pve2=10.0.0.12 enabled=1 new_enable='' is_removing=''
        note_warning() { echo "$1"; }
        merge_firewall; warn_of_rule_order"""
    return run_chapter(pve, files, wanted, commands, awk)


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_a_plan_names_the_rule_that_a_moved_group_defeats(tmp_path: Path, awk: str) -> None:
    present = f"[RULES];{BLOCK};IN DROP -p udp;GROUP pvegen;[group pvegen];{PORT}"
    assert list_warnings(tmp_path, present, describe_format_2(PORT), f"[RULES];{BLOCK}", awk) == [
        f"{name} will no longer block these connections, which are accepted before it: {PORT}"
        for name in (BLOCK_NAME, BLOCK_NAME.replace("rule", "node/pve2"))
    ]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("rules", "host", "names"),
    [
        (f"GROUP pvegen;{BLOCK};IN DROP -p udp;|IN DROP", "", [BLOCK_NAME]),
        ("GROUP pvegen", "[RULES];GROUP pvegen;IN REJECT", ["firewall/node/pve2/IN_REJECT"]),
        ("GROUP pvegen;GROUP theirs;[group theirs];IN DROP", "", ["firewall/group/theirs/IN_DROP"]),
        ("GROUP pvegen;IN ACCEPT -source 10.0.0.0/24;IN DROP", "", []),
        (f"{BLOCK};GROUP pvegen", "", []),
    ],
    ids=["cluster", "node", "group", "accepted", "blocked-before"],
)
def test_the_move_to_format_3_names_each_rule_that_begins_to_block_an_allowed_port(
    tmp_path: Path, rules: str, host: str, names: list[str]
) -> None:
    warnings = list_warnings(tmp_path, f"[group pvegen];{PORT};[RULES];{rules}", describe_format_3(PORT), host)
    assert warnings == [f"{name} will take effect before allow, and may block: {PORT}" for name in names]


SSH, HTTP = "IN ACCEPT -source 10.0.5.0/24 -p tcp -dport 2222", "IN ACCEPT -p tcp -dport 80"
FIRST = "GROUP pvegen;"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("rules", "config", "missing"),
    [
        (f"{FIRST}IN DROP", "", [SSH]),
        (f"{FIRST}IN DROP", "acme: domains=pve1.example.org", [SSH, HTTP]),
        (f"{FIRST}IN Web(DROP)", "acmedomain0: pve1.example.org,plugin=standalone", [HTTP]),
        (f"{FIRST}IN Web(DROP)", "acmedomain0: pve1.example.org,plugin=dns", []),
        (f"{FIRST}IN ACCEPT -source 10.0.0.0/16;IN DROP", "acme: domains=pve1.example.org", [HTTP]),
        (f"{FIRST}IN DROP -source 10.0.5.9", "acme: domains=pve1.example.org", []),
        (f"IN DROP;{FIRST}", "", []),
    ],
    ids=["ssh", "acme", "standalone", "dns", "accepted", "one-address", "blocked-before"],
)
def test_a_change_that_closes_an_allowed_port_of_sshd_or_acme_is_refused(
    tmp_path: Path, rules: str, config: str, missing: list[str]
) -> None:
    files = {"firewall/cluster.fw": f"{ENABLED};[RULES];{rules};[group pvegen];{SSH};{HTTP};{PORT}"}
    files["nodes/pve1/config"] = config
    commands = """print_sshd_settings() { printf 'listenaddress [::]:%s\\n' 22 2222; }
        keeps_needed_ports_open '' || echo "$actual" """
    assert run_chapter(tmp_path, files, describe_format_3(SSH, HTTP, PORT), commands) == missing


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("name", "text", "rule"),
    [
        ("ceph.conf", "[global]\npublic_network = 10.0.7.0/24", "IN ACCEPT -source 10.0.7.0/24 -p tcp -dport 3300"),
        ("sdn/zones.cfg", "vxlan: wide\n\tpeers 10.0.0.12", "IN ACCEPT -source 10.0.0.12 -p udp -dport 4789"),
    ],
)
def test_the_move_to_format_3_is_refused_if_it_blocks_ceph_or_an_overlay(
    tmp_path: Path, name: str, text: str, rule: str
) -> None:
    files = {name: text, "firewall/cluster.fw": f"{ENABLED};[RULES];GROUP pvegen;IN DROP;[group pvegen];{rule}"}
    commands = "keeps_no_ceph && keeps_overlays_open '' || echo \"$actual\""
    assert run_chapter(tmp_path, files, describe_format_3(rule), commands) == [rule]
    assert run_chapter(tmp_path, files, f"{describe_format_3(rule)};[RULES];{rule}", commands) == []


@pytest.mark.not_quick
def test_a_plan_shows_the_access_of_each_node_whose_own_rules_change_it(tmp_path: Path) -> None:
    wanted = "[IPSET management];10.0.5.0/24;@file node/pve2;[RULES];IN SSH(ACCEPT) -source 192.0.2.7"
    commands = """other_nodes='pve2=10.0.0.12 pve3=10.0.0.13' member_nodes='pve1 pve2 pve3' new_enable=1 is_removing=''
        merge_firewall; print_management_access merged"""
    lines = run_chapter(tmp_path, {}, wanted, commands)
    assert [line.partition(", ")[0] for line in lines] == [
        "port 22,8006 is open to: 10.0.5.0/24",
        "port 22 of pve2 is open to: 192.0.2.7",
        "port 8006 of pve2 is open to: 10.0.5.0/24",
    ]


ALLOW = "GROUP pvegen-allow"
ACME = "acme: domains=pve.example.org"


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("rules", "port", "other_files", "closing_rule"),
    [
        ("IN DROP", PORT, {}, "firewall/rule/IN_DROP"),
        (BLOCK, PORT, {}, BLOCK_NAME),
        ("IN ACCEPT -source 10.0.0.0/24 -p tcp -dport 22;IN REJECT", PORT, {}, "firewall/rule/IN_REJECT"),
        ("IN ACCEPT -source 10.0.0.0/24;IN DROP", PORT, {}, ""),
        ("IN ACCEPT -i vmbr0 -p tcp -dport 9100;IN DROP", PORT, {}, ""),
        ("IN DROP -i vmbr1;IN DROP -p udp;|IN DROP;OUT DROP", PORT, {}, ""),
        (BLOCK, HTTP, {}, ""),
        ("IN Ping(ACCEPT)", PORT, {"nodes/pve1/host.fw": "[RULES];IN DROP"}, "firewall/node/pve1/IN_DROP"),
        ("IN DROP", PORT, {"nodes/pve1/host.fw": "[OPTIONS];enable: 0"}, ""),
        ("IN DROP", HTTP, {"nodes/pve1/config": ACME}, "firewall/rule/IN_DROP"),
        ("IN DROP", HTTP, {"nodes/pve2/config": ACME}, ""),
    ],
)
def test_verify_fails_if_a_rule_blocks_all_sources_of_an_allowed_port(
    tmp_path: Path, rules: str, port: str, other_files: dict[str, str], closing_rule: str, awk: str
) -> None:
    files = {"firewall/cluster.fw": f"{ENABLED};[RULES];{rules};{ALLOW};[group pvegen-allow];{port}", **other_files}
    wanted = f"{describe_format_3(port)};[RULES];{rules};@file node/pve1;{files.get('nodes/pve1/host.fw', '')}"
    commands = """enabled=1 new_enable='' is_removing=''
        print_sshd_settings() { :; }
        failed() { echo "$3"; }
        merge_firewall; verify_allowed_ports"""
    failures = run_chapter(tmp_path, files, wanted, commands, awk)
    assert failures == ([f"{closing_rule} takes effect before allow, and blocks: {port}"] if closing_rule else [])
